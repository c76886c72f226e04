// `ctl watch`.
#include "etcd/watch.hpp"

#include <memory>
#include <utility>

#include <fmt/format.h>

#include "async/subprocess.hpp"
#include "async/task_scope.hpp"
#include "base/go_text.hpp"
#include "ctl/commands/arguments.hpp"
#include "ctl/commands/commands.hpp"
#include "ctl/context/command_context.hpp"
#include "ctl/input/watch_input.hpp"
#include "os/process.hpp"
#include "wire/watch.pb.h"

namespace etcdmon::ctl {

namespace {

WatchEnvironment watch_environment() {
  return {os::variable("ETCDCTL_WATCH_KEY"), os::variable("ETCDCTL_WATCH_RANGE_END")};
}

Parsed<etcd::WatchOptions> options_of(const CommandContext& context, const Request& request,
                                      const WatchTarget& target) {
  const auto& flags = request.flags;
  etcd::WatchOptions options{.range = {target.key, target.range_end.value_or("")},
                             .start_revision = flags.number("rev"),
                             .previous = flags.on("prev-kv"),
                             .progress_notify = flags.on("progress-notify"),
                             .fragment = etcd::needs_fragments(context.connection_options())};
  if (flags.on("prefix")) {
    if (target.range_end) return misuse("`range_end` and `--prefix` are mutually exclusive");
    options.range = etcd::KeyRange::prefix(target.key);
  }
  return options;
}

// Runs the command for each event, one after the other.
Task<Exit> run_for_events(CommandContext& context, const wire::WatchResponse& response,
                          const std::vector<std::string>& command) {
  for (const auto& event : response.events()) {
    async::Subprocess::Options options{.argv = command};
    options.in = async::Stdio::inherit();
    options.environment = {
        {"ETCD_WATCH_REVISION", std::to_string(response.header().revision())},
        {"ETCD_WATCH_EVENT_TYPE", event.type() == wire::Event::DELETE ? "\"DELETE\"" : "\"PUT\""},
        {"ETCD_WATCH_KEY", go_quoted(event.kv().key())},
        {"ETCD_WATCH_VALUE", go_quoted(event.kv().value())}};
    auto child = async::Subprocess::start(context.executor(), std::move(options));
    if (!child)
      co_return Exit{ExitCode::kError, fmt::format("command {}: {}", go_quoted(command.front()),
                                                   child.error().message)};
    const auto status = co_await child->wait();
    if (!status.ok())
      co_return Exit{ExitCode::kError,
                     fmt::format("command {} error ({})", go_quoted(command.front()),
                                 async::to_string(status))};
  }
  co_return Exit{};
}

// Like etcdctl, shows nothing else of a watch that was refused.
wire::WatchResponse without_details(const wire::WatchResponse& cancelled) {
  if (!cancelled.created()) return cancelled;
  wire::WatchResponse refused;
  refused.set_canceled(true);
  return refused;
}

// Runs until the server cancels the watch or the output is closed.
Task<Exit> print_events(CommandContext& context, std::shared_ptr<etcd::Watch> watch,
                        std::vector<std::string> command, Printer& printer) {
  watch->on_interrupted([&broken = *watch](const Error& error) {
    const auto revision = broken.next_revision();
    Terminal::note(fmt::format("watch interrupted ({}); resuming{}", error.message,
                               revision > 0 ? fmt::format(" at revision {}", revision) : ""));
  });
  for (;;) {
    auto response = co_await watch->next();
    if (!response) {
      if (const auto* last = watch->cancel_response()) printer.watch(without_details(*last));
      Terminal::note(fmt::format("watch was canceled ({})", response.error().message));
      if (watch->compact_revision() > 0)
        Terminal::note(fmt::format("the oldest revision that can be watched is {}",
                                   watch->compact_revision()));
      co_return Exit{ExitCode::kInterrupted, "watch is canceled by the server"};
    }
    if (response->created()) continue;
    if (response->events().empty())
      printer.line(fmt::format("progress notify: {}", response->header().revision()));
    printer.watch(*response);
    if (!printer.error().empty()) co_return printed(printer);
    if (!printer.flush()) co_return output_closed();
    if (command.empty()) continue;
    auto ran = co_await run_for_events(context, *response, command);
    if (ran.code != ExitCode::kOk) co_return ran;
  }
}

// For `watch -i`: reports an error but does not end the other watches.
Task<> print_interactive_watch(CommandContext& context, std::shared_ptr<etcd::Watch> watch,
                               std::vector<std::string> command, Printer& printer) {
  const auto exit = co_await print_events(context, std::move(watch), std::move(command), printer);
  if (!exit.message.empty()) Terminal::note(fmt::format("Error: {}", exit.message));
}

Task<Exit> watch_interactively(CommandContext& context, async::TaskScope& watches,
                               Printer& printer) {
  std::vector<std::weak_ptr<etcd::Watch>> running;
  for (;;) {
    const auto line = co_await context.terminal().read_line();
    if (!line || !*line)
      co_return Exit{ExitCode::kInvalidInput, "error reading watch request line: EOF"};
    const auto parsed = parse_watch_line(**line, watch_environment());
    if (const auto* invalid = std::get_if<InvalidLine>(&parsed)) {
      Terminal::note(invalid->message);
    } else if (const auto* exit = std::get_if<Exit>(&parsed)) {
      co_return *exit;
    } else if (const auto* asked = std::get_if<WatchLine>(&parsed)) {
      auto options = options_of(context, asked->request, asked->target);
      if (!options) {
        Terminal::note(fmt::format("Invalid command {} ({})", **line, options.error().message));
        continue;
      }
      auto watch = std::make_shared<etcd::Watch>(context.cluster(), *std::move(options));
      running.push_back(watch);
      watches.spawn("watch", print_interactive_watch(context, std::move(watch),
                                                     asked->target.command, printer));
    } else {
      for (const auto& one : running) {
        if (const auto watch = one.lock()) co_await watch->request_progress();
      }
    }
  }
}

}  // namespace

Task<Exit> run_watch(CommandContext& context, const Request& request, Printer& printer) {
  if (request.flags.on("interactive"))
    co_return co_await watch_interactively(context, context.side_tasks(), printer);
  const auto target = watch_target(request, watch_environment());
  if (!target) co_return target.error();
  auto options = options_of(context, request, *target);
  if (!options) co_return options.error();
  auto watch = std::make_shared<etcd::Watch>(context.cluster(), *std::move(options));
  co_return co_await print_events(context, std::move(watch), target->command, printer);
}

}  // namespace etcdmon::ctl
