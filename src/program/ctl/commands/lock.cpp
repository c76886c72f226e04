// `ctl lock` and `ctl elect`.
#include <exception>
#include <optional>
#include <utility>

#include <boost/asio/experimental/awaitable_operators.hpp>
#include <boost/asio/this_coro.hpp>
#include <fmt/format.h>

#include "async/subprocess.hpp"
#include "ctl/commands/commands.hpp"
#include "ctl/context/command_context.hpp"
#include "ctl/input/put_input.hpp"
#include "etcd/concurrency.hpp"
#include "os/signals.hpp"
#include "os/terminal.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

using namespace asio::experimental::awaitable_operators;  // NOLINT(google-build-using-namespace)

constexpr std::chrono::seconds kElectionTtl{60};
constexpr std::chrono::seconds kGrace{5};

// Prints the key of the lock in the format of `get`.
Task<Exit> print_lock(CommandContext& context, const etcd::HeldLock& lock, Printer& printer) {
  etcd::Kv kv(context.cluster());
  etcd::GetOptions options{.range = etcd::KeyRange::one(lock.key)};
  const auto reply = co_await kv.get(std::move(options), context.deadline());
  if (!reply) co_return failed(reply.error());
  if (reply->kvs().empty()) co_return Exit{ExitCode::kError, "lock lost on init"};
  printer.get(*reply, RangePart{});
  if (!printer.error().empty()) co_return printed(printer);
  printer.flush();
  co_return Exit{};
}

// Waits until the command ends; nullopt: the lock was lost before. After an interruption the lock
// is still held until the command has cleaned up.
Task<std::optional<async::ExitStatus>> wait_for_command(CommandContext& context,
                                                        async::Subprocess& child,
                                                        bool shares_terminal) {
  for (;;) {
    auto either = child.wait() || context.lease().lost();
    try {
      auto ended = co_await std::move(either);
      if (ended.index() == 1) co_return std::nullopt;
      co_return std::get<0>(ended);
    } catch (const std::exception&) {
      if (!async::is_cancelled(std::current_exception())) throw;
    }
    co_await asio::this_coro::reset_cancellation_state();
    const bool received_signal =
        shares_terminal && context.signal() == os::kSigInt && os::is_in_foreground();
    if (!received_signal) (void)child.signal(os::kSigTerm);
  }
}

// Runs the command while the lock is held, and returns its exit code.
Task<Exit> run_locked(CommandContext& context, const etcd::HeldLock& lock,
                      std::vector<std::string> command) {
  async::Subprocess::Options options{.argv = std::move(command)};
  options.in = async::Stdio::inherit();
  // With a process group of its own, the command's child processes are stopped too. Otherwise they
  // could continue after another client got the lock.
  const bool shares_terminal = os::is_in_foreground();
  options.own_group = !shares_terminal;
  options.environment = {{"ETCD_LOCK_KEY", lock.key},
                         {"ETCD_LOCK_REV", std::to_string(lock.revision)}};
  auto child = async::Subprocess::start(context.executor(), std::move(options));
  if (!child) co_return Exit{ExitCode::kError, child.error().message};
  const auto status = co_await wait_for_command(context, *child, shares_terminal);
  if (!status) {
    const auto stopped = co_await child->stop(kGrace, os::kSigTerm);
    co_return Exit{
        ExitCode::kError,
        fmt::format("the lock was lost while the command was running; the command was stopped ({})",
                    async::to_string(stopped))};
  }
  if (status->ok()) co_return Exit{};
  co_return Exit{static_cast<ExitCode>(status->code),
                 status->signal == 0 ? fmt::format("exit status {}", status->code)
                                     : async::to_string(*status)};
}

// An interruption is the normal end of these commands.
Task<Exit> until_interrupted(Task<Exit> waiting) {
  try {
    co_return co_await std::move(waiting);
  } catch (const std::exception&) {
    if (!async::is_cancelled(std::current_exception())) throw;
  }
  co_return Exit{};
}

Task<Exit> wait_until_lost(etcd::LeaseSession& lease) {
  co_await lease.lost();
  co_return Exit{ExitCode::kError, "session expired", ErrorReason::kSessionExpired};
}

// Holds the lock until it is interrupted or lost. Closing the context releases it.
Task<Exit> hold(CommandContext& context, etcd::LockOptions options, std::chrono::seconds ttl,
                std::vector<std::string> command, Printer& printer) {
  auto& lease = context.lease();
  const auto opened = co_await lease.open(ttl, context.deadline());
  if (!opened) co_return failed(opened.error());
  options.lease = lease.id();
  const auto lock =
      co_await etcd::acquire_lock(context.cluster(), std::move(options), Deadline::max());
  if (!lock) co_return failed(lock.error());
  if (!command.empty()) {
    const auto exit = co_await run_locked(context, *lock, std::move(command));
    const auto released = co_await etcd::release_lock(context.cluster(), *lock, context.deadline());
    if (exit.code == ExitCode::kOk && !released) co_return failed(released.error());
    co_return exit;
  }
  const auto printed = co_await print_lock(context, *lock, printer);
  if (printed.code != ExitCode::kOk) co_return printed;
  auto held = wait_until_lost(lease);
  co_return co_await until_interrupted(std::move(held));
}

Task<Exit> observe(CommandContext& context, std::string name, Printer& printer) {
  etcd::LockHolderWatch holders(context.cluster(), name);
  for (;;) {
    const auto holder = co_await holders.next();
    if (!holder) co_return failed(holder.error());
    printer.get(*holder, RangePart{});
    if (!printer.error().empty()) co_return printed(printer);
    if (!printer.flush()) co_return output_closed();
  }
}

}  // namespace

Task<Exit> run_lock(CommandContext& context, const Request& request, Printer& printer) {
  const auto& arguments = request.arguments;
  if (arguments.empty())
    co_return bad_arguments("lock takes a lock name argument and an optional command to execute");
  etcd::LockOptions options{.name = arguments[0]};
  std::vector<std::string> command(arguments.begin() + 1, arguments.end());
  const std::chrono::seconds ttl(request.flags.number("ttl"));
  co_return co_await hold(context, std::move(options), ttl, std::move(command), printer);
}

Task<Exit> run_elect(CommandContext& context, const Request& request, Printer& printer) {
  const auto& arguments = request.arguments;
  const bool listen = request.flags.on("listen");
  if (arguments.empty() || arguments.size() > 2)
    co_return bad_arguments(
        "elect takes one election name argument and an optional proposal argument");
  if (arguments.size() == 1 && !listen)
    co_return bad_arguments("no proposal argument but -l not set");
  if (arguments.size() == 2 && listen) co_return bad_arguments("proposal given but -l is set");
  if (arguments.size() == 2) {
    if (auto refused = refuse_placeholder(arguments[0], arguments[1]))
      co_return *std::move(refused);
  }
  if (listen) {
    auto observed = observe(context, arguments[0], printer);
    co_return co_await until_interrupted(std::move(observed));
  }
  etcd::LockOptions options{.name = arguments[0], .value = arguments[1]};
  auto exit = co_await hold(context, std::move(options), kElectionTtl, {}, printer);
  if (exit.reason == ErrorReason::kSessionExpired) exit.message.insert(0, "elect: ");
  co_return exit;
}

}  // namespace etcdmon::ctl
