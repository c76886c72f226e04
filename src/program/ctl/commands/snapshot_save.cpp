// `ctl snapshot save`.
#include <cstdio>
#include <functional>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "ctl/commands/commands.hpp"
#include "ctl/context/command_context.hpp"
#include "ctl/terminal/transfer_progress.hpp"
#include "etcd/snapshot.hpp"
#include "os/memory.hpp"
#include "os/terminal.hpp"

namespace etcdmon::ctl {

Task<Exit> run_snapshot_save(CommandContext& context, const Request& request, Printer& printer) {
  if (request.arguments.size() != 1) {
    const auto compat = request.flags.text("compat");
    const bool is_old = compat == "3.4" || compat == "3.5";
    co_return bad_arguments(is_old ? "snapshot save expects one argument"
                                   : "snapshot save expects one argument <filename>");
  }
  const auto& endpoints = context.endpoint_names();
  if (endpoints.size() > 1)
    co_return Exit{ExitCode::kInterrupted,
                   fmt::format("snapshot must be requested to one selected node, not multiple [{}]",
                               fmt::join(endpoints, " "))};
  // Keeps freed memory at the end of the heap: returning it to the system after every piece takes a
  // fifth of the time.
  os::keep_freed_memory(8 << 20);
  TransferProgress progress;
  etcd::SaveSnapshotOptions options{.path = request.arguments[0]};
  if (context.timeout_was_given()) options.deadline = context.deadline();
  if (os::is_terminal(os::kStderr)) options.on_progress = std::ref(progress);
  const auto saved =
      co_await etcd::save_snapshot(context.cluster(), context.files(), std::move(options));
  progress.clear();
  if (!saved) co_return Exit{ExitCode::kInterrupted, saved.error().message, saved.error().reason};
  printer.line(fmt::format("Snapshot saved at {}", request.arguments[0]));
  if (!saved->version.empty()) printer.line(fmt::format("Server version {}", saved->version));
  co_return Exit{};
}

}  // namespace etcdmon::ctl
