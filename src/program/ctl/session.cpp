#include "ctl/session.hpp"

#include <cstdio>
#include <cstdlib>
#include <exception>
#include <string_view>
#include <utility>

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/signal_set.hpp>
#include <fmt/format.h>

#include "async/run_on.hpp"
#include "base/connection_fix.hpp"
#include "ctl/changes/cluster_binding.hpp"
#include "ctl/commands/history_flags.hpp"
#include "ctl/commands/object_names.hpp"
#include "ctl/context/command_context.hpp"
#include "ctl/terminal/interruptible_write.hpp"
#include "etcd/client.hpp"
#include "os/signals.hpp"

namespace etcdmon::ctl {

namespace {

// What a command shares with the next one.
struct SharedParts {
  net::Resolver& resolver;
  KeptConnection* kept;  ///< nullptr: there is no next one
};

// The first request cancels the command, the second one ends the process at once.
void exit_at_second_request(int signal, int count) {
  if (count > 1) std::_Exit(kEndedBySignal + signal);
}

struct Run {
  Run(Executor executor, const CtlCommand& c, Request r, Printer& p, SharedParts shared)
      : command(c),
        request(std::move(r)),
        printer(p),
        context(executor, shared.resolver, request.flags, terminal, shared.kept),
        signals(executor, os::kSigInt, os::kSigTerm) {}

  Terminal terminal;
  const CtlCommand& command;
  Request request;
  Printer& printer;
  CommandContext context;
  asio::basic_signal_set<Executor> signals;
  os::StopRequests stop_requests{{.handler = &exit_at_second_request,
                                  .wakes_loop = true,
                                  .interrupts_output = true,
                                  // These have keys to delete.
                                  .stops_on_hang_up = command.path.starts_with("check ")}};
  asio::cancellation_signal cancel;
  Exit exit{};
  std::exception_ptr failure;
};

Task<Exit> run_command(Run& run) {
  Result<void> opened;
  if (!reads_only_file(run.command.path, run.request)) opened = co_await run.context.open();
  if (!opened) {
    auto exit = failed(opened.error());
    if (opened.error().code == ErrorCode::kInvalidArgument) exit.code = ExitCode::kBadArguments;
    co_return exit;
  }
  auto refusal = co_await check_cluster_id_flag(run.context, run.request.flags);
  if (refusal) co_return *std::move(refusal);
  const auto path = run.command.path;
  if (const auto& flags = run.request.flags;
      flags.is_set("history") && flags.find("at") != nullptr && !flags.is_set("at"))
    co_return bad_arguments("--history needs --at with a revision, such as --at=r48211");
  if (run.request.flags.is_set("at")) {
    auto failure = co_await apply_at_flag(run.context, std::string(path), run.request);
    // For `diff`, exit code 1 means a difference.
    if (failure && path == "diff" && failure->code == ExitCode::kError)
      failure->code = ExitCode::kBadConnection;
    if (failure) co_return *std::move(failure);
  }
  // These look names up in the history that they read first.
  const bool reads_history = path == "undelete" || path == "deletions" || path == "revert" ||
                             path == "history" || path == "diff";
  if (run.request.flags.find("namespace") != nullptr && !reads_history) {
    auto wrong = co_await replace_object_names(run.context, std::string(path), run.request);
    if (wrong) co_return *std::move(wrong);
  }
  co_return co_await run.command.run(run.context, run.request, run.printer);
}

void wait_for_signal(Run& run) {
  run.signals.async_wait([&run](boost::system::error_code error, int number) {
    if (error) return;
    run.context.set_signal(number);
    run.cancel.emit(asio::cancellation_type::terminal);
  });
}

void close_context(Run& run, Loop& loop) {
  asio::co_spawn(loop, run.context.close(), [&run, &loop](const std::exception_ptr& failure) {
    if (failure && !run.failure) run.failure = failure;
    run.signals.cancel();
    loop.stop();
  });
}

// The flag to change; empty: none helps.
std::string_view fix_for(const Exit& exit) {
  switch (exit.reason) {
    case ErrorReason::kMessageTooLarge:
      if (exit.cause != Cause::kLocal) return {};
      return "Raise --max-request-bytes for this command (default: 2 MiB) and on every etcd member "
             "(default: 1.5 MiB).";
    case ErrorReason::kRequestTooLarge:
      return "Raise --max-request-bytes on every etcd member (default: 1.5 MiB).";
    case ErrorReason::kTooManyOperations:
      return "Use smaller transactions (make-mirror: --max-txn-ops), or raise --max-txn-ops on "
             "every etcd member (default: 128).";
    // The flags for a login are those of etcdctl, which differ from the monitor's.
    case ErrorReason::kNoUser:
    case ErrorReason::kWrongPassword:
      return {};
    default:
      return connection_fix(exit.reason);
  }
}

void print_closing_note(const Request& request) {
  if (!request.closing_note->empty()) Terminal::note(*request.closing_note);
}

int exit_code(Run& run) {
  if (run.context.signal() != 0) {
    print_closing_note(run.request);
    // A failure counts even then: `lock l -- deploy` may never have got the lock.
    const bool ended_normally = run.command.ends_by_signal && !run.failure;
    return ended_normally ? static_cast<int>(run.exit.code) : kEndedBySignal + run.context.signal();
  }
  if (run.failure && !async::is_cancelled(run.failure)) std::rethrow_exception(run.failure);
  const bool flushed = run.printer.flush();
  if (const int signal = signal_that_ended_output(); signal != 0) return kEndedBySignal + signal;
  print_closing_note(run.request);
  // etcdctl exits at the first reply that it cannot print, so this error comes first.
  if (!run.printer.error().empty()) run.exit = printed(run.printer);
  if (!flushed && run.exit.code == ExitCode::kOk) run.exit = output_closed();
  if (!run.exit.message.empty()) fmt::print(stderr, "Error: {}\n", run.exit.message);
  if (const auto fix = fix_for(run.exit); !fix.empty()) Terminal::note(fix);
  return static_cast<int>(run.exit.code);
}

Task<bool> close_connection(etcd::ClusterConnection& connection) {
  co_await connection.close();
  co_return true;
}

}  // namespace

Exit failed(const Error& error) {
  // etcdctl reports a failed login as a connection error.
  if (const auto message = etcd::login_failure(error))
    return {ExitCode::kBadConnection, std::string(*message)};
  return {ExitCode::kError, error.message, error.reason, error.cause};
}

Exit bad_arguments(std::string message) {
  return {ExitCode::kBadArguments, std::move(message)};
}

Exit output_closed() {
  return {ExitCode::kIo, "cannot write to standard output"};
}

Exit printed(const Printer& printer) {
  if (printer.error().empty()) return {};
  return {ExitCode::kBadFeature, printer.error()};
}

Session::~Session() {
  if (!kept_.cluster) return;
  loop_.restart();
  run_on(loop_, close_connection(*kept_.cluster));
}

int Session::run(const CtlCommand& command, Request request, Printer& printer) {
  // Handles what arrived since the last command: the member may have closed the connection.
  loop_.restart();
  loop_.poll();
  loop_.restart();
  const bool in_script = use_ == Use::kScript;
  Run run(loop_.get_executor(), command, std::move(request), printer,
          {resolver_, in_script ? &kept_ : nullptr});
  wait_for_signal(run);
  forget_ended_output();
  auto done = [this, &run](std::exception_ptr failure, Exit exit) {
    run.failure = std::move(failure);
    run.exit = std::move(exit);
    close_context(run, loop_);
  };
  asio::co_spawn(loop_, run_command(run),
                 asio::bind_cancellation_slot(run.cancel.slot(), std::move(done)));
  loop_.run();
  const int code = exit_code(run);
  // Destructors would wait for a thread that still reads standard input.
  if (run.context.signal() != 0) {
    printer.flush();
    std::fflush(nullptr);
    // Even if this is the command's normal end, the rest of the script did not run.
    std::_Exit(in_script ? kEndedBySignal + run.context.signal() : code);
  }
  return code;
}

}  // namespace etcdmon::ctl
