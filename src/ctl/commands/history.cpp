// `ctl history`: prints every stored version and deletion of a key.
#include <chrono>
#include <map>
#include <memory>
#include <utility>

#include <fmt/format.h>

#include "async/timeout.hpp"
#include "base/shell_word.hpp"
#include "base/units.hpp"
#include "ctl/commands/commands.hpp"
#include "ctl/commands/object_names.hpp"
#include "ctl/context/command_context.hpp"
#include "ctl/files/key_pages.hpp"
#include "ctl/output/time_fields.hpp"
#include "ctl/text/go_json_writer.hpp"
#include "ctl/undelete/deletion_text.hpp"
#include "ctl/undelete/history_snapshots.hpp"
#include "etcd/redact.hpp"
#include "etcd/watch.hpp"
#include "recovery/history/database_file.hpp"
#include "recovery/history/monitor_records.hpp"
#include "recovery/undo/undelete_plan.hpp"
#include "snapshot/kubernetes.hpp"
#include "wire/rpc.pb.h"
#include "wire/watch.pb.h"

namespace etcdmon::ctl {

namespace {

constexpr std::size_t kShownValueBytes = 60;
constexpr std::int64_t kComparedKeys = 100;
// Before 3.4.25 and 3.5.8, etcd reports progress at once, even if past events are still to come. It
// sends those every 100 ms.
constexpr std::chrono::seconds kProgressInterval{1};

std::string summary_of_value(const wire::KeyValue& kv) {
  const auto& value = kv.value();
  if (const auto encryption = recovery::encryption_of(value); !encryption.empty())
    return "encrypted with " + go_quoted(encryption);
  if (const auto object = recovery::read_object(value)) {
    const auto writer = snapshot::writer_of(value);
    return fmt::format("{}{}{}", go_quoted(object->kind),
                       object->is_terminating ? ", terminating" : "",
                       writer.empty() ? "" : ", last managed by " + go_quoted(writer));
  }
  return go_quoted(std::string_view(value).substr(0, kShownValueBytes)) +
         (value.size() > kShownValueBytes ? "..." : "");
}

/// Prints one line for each change.
class HistoryLines {
 public:
  HistoryLines(Printer& printer, bool as_json, recovery::RevisionTimes times)
      : printer_(printer), as_json_(as_json), times_(std::move(times)) {}

  /// The revision of the last line; 0: there is none.
  std::int64_t revision() const { return revision_; }
  /// Whether the key exists after the last line.
  bool exists() const { return exists_; }

  /// The key was deleted after the last line, at an unknown revision.
  void set_deleted() { exists_ = false; }

  /// The next lines are from this file, or from the cluster if it is empty.
  void set_source(std::string file, std::int64_t compacted) {
    file_ = std::move(file);
    compacted_ = compacted;
  }

  /// Prints the value that the last line replaced. Empty: that line is not an update.
  std::string command_for_old_value(const FlagValues& flags) const {
    if (!exists_ || previous_.kv.create_revision() != last_.kv.create_revision()) return {};
    return recovery::command_to_read(
        ctl_for_same_cluster(flags), previous_.file,
        {previous_.kv.key(), previous_.kv.value(), previous_.readable_at});
  }

  void print(wire::KeyValue kv, bool is_deletion) {
    if (!as_json_ && revision_ == 0) row("REVISION", "CHANGE", "VERSION", "SIZE", "VALUE");
    revision_ = kv.mod_revision();
    exists_ = !is_deletion;
    const std::string_view change = is_deletion         ? "deleted"
                                    : kv.version() == 1 ? "created"
                                                        : "updated";
    const auto size = kv.value().size();
    previous_ = std::exchange(last_, {kv, file_, std::max(revision_, compacted_)});
    auto time = times_.of(revision_);
    const auto deleted = recovery::deletion_time_of(kv.value());
    if (deleted && !recovery::is_terminating_object(previous_.kv.value()))
      time = recovery::ChangeTime{*deleted, *deleted};
    const auto when = time ? "  at " + recovery::time_text(*time) : std::string();
    if (!printer_.shows_secrets()) etcd::redact(kv);
    if (as_json_) return print_json(kv, change, size, time);
    if (is_deletion) return printer_.line(fmt::format("{:>10}  {}{}", revision_, change, when));
    const auto lease = static_cast<std::uint64_t>(kv.lease());
    row(fmt::to_string(revision_), change, fmt::to_string(kv.version()), human_bytes(size),
        summary_of_value(kv) + (lease == 0 ? "" : fmt::format(", lease {:x}", lease)) + when);
  }

 private:
  struct Version {
    wire::KeyValue kv{};
    std::string file{};
    std::int64_t readable_at = 0;
  };

  void row(std::string_view revision, std::string_view change, std::string_view version,
           std::string_view size, std::string_view value) {
    printer_.line(
        fmt::format("{:>10}  {:<7}  {:>7}  {:>9}  {}", revision, change, version, size, value));
  }

  void print_json(const wire::KeyValue& kv, std::string_view change, std::size_t size,
                  const std::optional<recovery::ChangeTime>& time) {
    std::string line;
    GoJsonWriter json(line);
    json.open('{').field("revision", revision_).field("change", change);
    if (exists_) {
      json.field("version", kv.version()).field("size_bytes", size).some("lease", kv.lease());
      json.key("value").bytes(kv.value());
    }
    write_time_fields(json, time);
    json.close('}');
    printer_.line(line);
  }

  Printer& printer_;
  bool as_json_;
  recovery::RevisionTimes times_;
  std::string file_;
  std::int64_t compacted_ = 0;
  Version previous_;
  Version last_;
  std::int64_t revision_ = 0;
  bool exists_ = false;
};

// These return the compacted revision.

Result<std::int64_t> print_file_history(const recovery::DatabaseFile& file, const std::string& key,
                                        HistoryLines& lines) {
  const auto& log = file.log;
  lines.set_source(file.name, log.compact_revision());
  const auto done = log.visit(etcd::KeyRange::one(key), [&lines](const snapshot::KeyEntry& entry) {
    lines.print(to_key_value(entry), entry.is_deletion);
  });
  if (!done) return done.error();
  return log.compact_revision();
}

Task<> keep_requesting_progress(std::weak_ptr<etcd::Watch> weak) {
  for (;;) {
    co_await async::sleep_for(kProgressInterval);
    const auto watch = weak.lock();
    if (!watch) co_return;
    co_await watch->request_progress();
  }
}

// A watch does not say when it has sent all past events. They are complete at the key's current
// version; if the key does not exist, at a progress notification after its deletion.
Task<Result<void>> print_past_events(CommandContext& context, etcd::Watch& watch,
                                     const wire::RangeResponse& now, HistoryLines& lines) {
  const bool exists = !now.kvs().empty();
  while (!exists || lines.revision() < now.kvs(0).mod_revision()) {
    const auto deadline =
        std::max(context.deadline(), std::chrono::steady_clock::now() + 3 * kProgressInterval);
    auto response = co_await async::with_deadline(watch.next(), deadline);
    if (!response) {
      co_return Error{ErrorCode::kDeadlineExceeded,
                      "the history is incomplete: etcd did not send it within --command-timeout"};
    }
    if (!*response) co_return response->error();
    auto& message = **response;
    for (auto& event : *message.mutable_events())
      lines.print(std::move(*event.mutable_kv()), event.type() == wire::Event::DELETE);
    const bool is_progress = message.events().empty() && !message.created();
    if (lines.revision() >= now.header().revision() || (is_progress && !exists && !lines.exists()))
      break;
  }
  co_return Result<void>{};
}

// Whether the snapshot has those of the cluster's keys that have not changed since its revision.
bool has_unchanged_keys(const snapshot::KeyLog& log, const wire::RangeResponse& live) {
  std::map<std::string_view, std::int64_t> expected;
  for (const auto& kv : live.kvs())
    if (kv.mod_revision() <= log.revision()) expected.emplace(kv.key(), kv.mod_revision());
  std::map<std::string_view, std::int64_t> found;
  const auto done = log.visit(etcd::KeyRange::all(), [&](const snapshot::KeyEntry& entry) {
    if (expected.contains(entry.key)) found[entry.key] = entry.revision;
  });
  return done && log.revision() <= live.header().revision() && found == expected;
}

// Prints the changes up to the compaction. `oldest`: the key at that revision.
Task<Result<void>> print_saved_history(CommandContext& context, const FlagValues& flags,
                                       const etcd::GetOptions& at,
                                       const wire::RangeResponse& oldest, HistoryLines& lines) {
  const HistorySnapshots snapshots(flags, oldest.header().cluster_id());
  if (snapshots.paths().empty()) co_return Result<void>{};
  etcd::Kv kv(context.cluster());
  etcd::GetOptions first{.range = etcd::KeyRange::all(), .limit = kComparedKeys, .keys_only = true};
  auto sample = co_await kv.get(std::move(first), context.deadline());
  // The user may be allowed to read only this key.
  const etcd::GetOptions own{.range = at.range};
  if (!sample) sample = co_await kv.get(own, context.deadline());
  if (!sample) co_return sample.error();
  const auto saved = snapshots.read([&](const snapshot::KeyLog& log) {
    return log.compact_revision() <= at.revision && has_unchanged_keys(log, *sample);
  });
  const auto end = oldest.kvs().empty() ? at.revision + 1 : oldest.kvs(0).mod_revision();
  std::map<std::string, std::int64_t> last_in;
  auto done = saved.visit(at.range, [&](const snapshot::KeyEntry& entry) {
    if (entry.revision >= end) return;
    const auto& part = saved.part_of(entry.key);
    lines.set_source(part.path, part.file->log.compact_revision());
    lines.print(to_key_value(entry), entry.is_deletion);
    last_in[part.path] = entry.revision;
  });
  for (const auto& [path, revision] : last_in) {
    Terminal::note(fmt::format("Changes up to revision {} are from a saved snapshot: --file={}",
                               revision, shell_word(path)));
  }
  if (lines.exists() && oldest.kvs().empty()) {
    lines.set_deleted();
    Terminal::note(fmt::format("The key was deleted at an unknown revision between {} and {}.",
                               lines.revision(), at.revision));
  }
  co_return done;
}

Task<Result<std::int64_t>> print_live_history(CommandContext& context, const FlagValues& flags,
                                              std::string key, HistoryLines& lines) {
  etcd::Kv kv(context.cluster());
  etcd::GetOptions options{.range = etcd::KeyRange::one(std::move(key))};
  const auto now = co_await kv.get(options, context.deadline());
  if (!now) co_return now.error();
  std::int64_t compacted = 0;
  // Only a watch reveals the compacted revision: it is cancelled if it begins before that.
  for (std::int64_t start = 1; start <= now->header().revision(); start = compacted + 1) {
    const auto watch = std::make_shared<etcd::Watch>(
        context.cluster(), etcd::WatchOptions{.range = options.range, .start_revision = start});
    context.side_tasks().spawn("history progress", keep_requesting_progress(watch));
    const auto done = co_await print_past_events(context, *watch, *now, lines);
    if (done) break;
    if (watch->compact_revision() < start || lines.revision() != 0) co_return done.error();
    options.revision = compacted = watch->compact_revision();
    const auto oldest = co_await kv.get(options, context.deadline());
    if (!oldest) co_return oldest.error();
    const auto saved = co_await print_saved_history(context, flags, options, *oldest, lines);
    if (!saved) co_return saved.error();
    lines.set_source({}, compacted);
    if (!oldest->kvs().empty()) lines.print(oldest->kvs(0), false);
  }
  co_return compacted;
}

Task<Result<std::int64_t>> print_key_history(CommandContext& context, const Request& request,
                                             HistoryLines& lines) {
  const auto& key = request.arguments[0];
  if (request.file) co_return print_file_history(*request.file, key, lines);
  co_return co_await print_live_history(context, request.flags, key, lines);
}

// "node/a" names an object if no key has that name. nullopt: there is no such resource.
Task<std::optional<Request>> as_object_request(CommandContext& context, Request request) {
  if (has_object_names(request.flags) ||
      !request.flags.set(*request.flags.find("all-namespaces"), "true"))
    co_return std::nullopt;
  const auto wrong = co_await replace_object_names(context, "history", request);
  if (wrong) co_return std::nullopt;
  co_return std::move(request);
}

}  // namespace

Task<Exit> run_history(CommandContext& context, const Request& request, Printer& printer) {
  if (request.arguments.size() != 1 || request.arguments[0].empty())
    co_return bad_arguments("history command needs one key");
  if (request.file && request.flags.is_set("snapshot-dir"))
    co_return bad_arguments("--snapshot-dir has no effect with --file");
  const auto format = request.flags.text("write-out");
  if (format != "simple" && format != "json")
    co_return Exit{ExitCode::kBadFeature, "history supports the output formats simple and json"};
  const auto& key = request.arguments[0];
  const auto& times = recovery::monitor_records().times;
  HistoryLines lines(printer, format == "json",
                     times && !request.file ? times() : recovery::RevisionTimes());
  auto compacted = co_await print_key_history(context, request, lines);
  if (lines.revision() == 0 &&
      (compacted || compacted.error().code == ErrorCode::kPermissionDenied)) {
    const auto named = co_await as_object_request(context, request);
    if (named) compacted = co_await print_key_history(context, *named, lines);
  }
  if (!printer.flush()) co_return output_closed();
  if (!compacted) co_return failed(compacted.error());
  if (*compacted > 0)
    Terminal::note(fmt::format("The history before revision {} has been compacted.", *compacted));
  if (const auto command = lines.command_for_old_value(request.flags); !command.empty())
    Terminal::note("This command prints the previous value:\n  " + command);
  if (lines.revision() != 0) co_return Exit{};
  co_return Exit{ExitCode::kError, fmt::format("{} has no stored versions", go_quoted(key))};
}

}  // namespace etcdmon::ctl
