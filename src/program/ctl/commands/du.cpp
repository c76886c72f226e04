// `ctl du`: reads all keys and reports their number and size by prefix.
#include <algorithm>

#include "ctl/analysis/prefix_usage.hpp"
#include "ctl/analysis/throttled_read.hpp"
#include "ctl/commands/arguments.hpp"
#include "ctl/commands/commands.hpp"
#include "ctl/context/command_context.hpp"
#include "ctl/terminal/transfer_progress.hpp"
#include "etcd/kv.hpp"
#include "etcd/range_pages.hpp"
#include "os/terminal.hpp"
#include "recovery/history/database_file.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

Result<void> measure_file(const recovery::JoinedLog& log, const etcd::GetOptions& options,
                          bool shows_old, UsageReport& report) {
  // The change log does not tell which old revisions the database had.
  if (shows_old) report.show_old_revisions();
  const auto add_old = [&](const snapshot::KeyEntry& entry) {
    if (shows_old) report.add_old(entry.key, entry.value.size());
  };
  ETCDMON_TRY(const auto keys, log.keys_at(options.range, options.revision, add_old));
  for (const auto key : keys) {
    const auto entry = log.at(key);
    report.add(entry.key, entry.value.size(), entry.version);
  }
  return {};
}

}  // namespace

Task<Exit> run_du(CommandContext& context, const Request& request, Printer& printer) {
  if (request.arguments.size() > 1) co_return bad_arguments("du command takes at most one prefix");
  const auto options = parse_report(request);
  if (!options) co_return options.error();
  UsageReport report(options->grouping);
  const etcd::GetOptions keys{.range = etcd::KeyRange::prefix(options->grouping.prefix),
                              .revision = std::max<std::int64_t>(0, request.flags.number("rev")),
                              .consistency = etcd::Consistency::kSerializable};
  if (request.file) {
    const auto measured =
        measure_file(request.file->log, keys, !request.flags.is_set("at"), report);
    if (!measured) co_return failed(measured.error());
    printer.line(to_text(report, options->top, options->format));
    co_return Exit{};
  }
  const auto member = co_await connect_to_follower(context);
  etcd::RangePages pages(*member.connection, keys, kSmallPageBytes);
  ReadThrottle throttle(context, request.flags);
  PacedSource source{member.connection};
  TransferProgress progress;
  const bool is_terminal = os::is_terminal(os::kStderr);
  while (!pages.done()) {
    const auto requested = std::chrono::steady_clock::now();
    auto page = co_await pages.next(context.deadline());
    if (!page) {
      progress.clear();
      co_return failed(page.error());
    }
    if (!*page) break;
    co_await throttle.pause_after(**page, requested, pages.requests(), source);
    for (const auto& kv : (*page)->kvs()) report.add(kv);
    if (is_terminal) progress.show_keys(report.total().keys, (*page)->count());
  }
  progress.clear();
  printer.line(to_text(report, options->top, options->format));
  co_return Exit{};
}

}  // namespace etcdmon::ctl
