// `ctl history`: prints the versions of a key. bursts.cpp lists the changes of several keys.
#include <algorithm>
#include <functional>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/printable_text.hpp"
#include "base/shell_word.hpp"
#include "base/units.hpp"
#include "ctl/commands/bursts.hpp"
#include "ctl/commands/commands.hpp"
#include "ctl/commands/history_flags.hpp"
#include "ctl/commands/object_names.hpp"
#include "ctl/context/command_context.hpp"
#include "ctl/files/key_pages.hpp"
#include "ctl/output/time_fields.hpp"
#include "ctl/text/go_json_writer.hpp"
#include "etcd/redact.hpp"
#include "recovery/history/timeline_text.hpp"
#include "recovery/undo/burst_text.hpp"
#include "recovery/undo/kept_values.hpp"
#include "recovery/undo/undelete_plan.hpp"
#include "recovery/undo/value_difference.hpp"
#include "snapshot/kubernetes.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

using NeedKind = recovery::Need::Kind;

constexpr std::size_t kShownValueBytes = 60;
constexpr std::size_t kShownFields = 5;

std::string summary_of_value(const wire::KeyValue& kv) {
  const auto& value = kv.value();
  if (const auto encryption = recovery::encryption_of(value); !encryption.empty())
    return "encrypted with " + go_quoted(encryption);
  if (const auto object = recovery::read_object(value)) {
    const auto writer = snapshot::last_manager_of(value);
    return fmt::format("{}{}{}", go_quoted(object->kind),
                       object->is_terminating ? ", terminating" : "",
                       writer.empty() ? "" : ", last managed by " + go_quoted(writer));
  }
  return go_quoted(std::string_view(value).substr(0, kShownValueBytes)) +
         (value.size() > kShownValueBytes ? "..." : "");
}

std::string list_of_fields(std::span<const std::string> fields) {
  const auto shown = fields.first(std::min(fields.size(), kShownFields));
  const auto more = fields.size() - shown.size();
  return printable_line(fmt::format("{}{}", fmt::join(shown, ", "),
                                    more == 0 ? "" : fmt::format(" and {} more", more)));
}

/// Prints one line for each change, and another one with the changed fields of an object.
class HistoryLines {
 public:
  HistoryLines(Printer& printer, bool as_json, recovery::HistoryReader& reader,
               const recovery::Period& period)
      : printer_(printer), as_json_(as_json), reader_(reader), period_(period) {}

  /// Changes outside it are followed, but not printed.
  const recovery::Period& period() const { return period_; }
  bool has_printed() const { return last_.kv.mod_revision() != 0; }
  /// The revision of the last change; 0: there is none.
  std::int64_t revision() const { return revision_; }
  /// Whether the key exists after the last line.
  bool exists() const { return exists_; }

  /// Whether the time of some line may select another version.
  bool has_vague_time() const { return has_vague_time_; }

  /// The key was deleted after the last line, at an unknown revision.
  void set_deleted() { exists_ = false; }

  /// Is printed before the first line of text.
  void set_heading(std::string heading) { heading_ = std::move(heading); }
  /// Of the next lines.
  void set_source(recovery::ValueSource source) { source_ = std::move(source); }
  /// The error with which reading the times of the lines has ended.
  const Result<void>& timed() const { return timed_; }

  /// Prints the value that the last line replaced. Empty: that line is not an update.
  std::string command_for_old_value() const {
    if (!exists_ || previous_.kv.create_revision() != last_.kv.create_revision()) return {};
    return recovery::command_to_read(
        reader_.history()->commands, previous_.source,
        {previous_.kv.key(), previous_.kv.value(), previous_.kv.mod_revision()});
  }

  /// Prints the newest value of the lines. Empty: there is none.
  std::string command_for_last_value() const {
    const auto& last = last_.kv.version() > 0 ? last_ : previous_;
    if (last.kv.version() == 0) return {};
    return recovery::command_to_read(reader_.history()->commands, last.source,
                                     {last.kv.key(), last.kv.value(), last.kv.mod_revision()});
  }

  void print(wire::KeyValue kv, bool is_deletion) {
    revision_ = kv.mod_revision();
    exists_ = !is_deletion;
    const std::string_view change = is_deletion         ? "deleted"
                                    : kv.version() == 1 ? "created"
                                                        : "updated";
    const auto size = kv.value().size();
    if (timed_ && !reader_.times().is_logged(revision_))
      timed_ = reader_.read_times({&revision_, 1});
    auto time = reader_.times().of(revision_);
    if (!period_.overlaps({revision_, revision_}, time)) {
      unprinted_ = std::move(kv);
      return;
    }
    const auto fields = fields_changed_by(kv);
    if (!as_json_ && !has_printed()) {
      if (!heading_.empty()) printer_.line(heading_);
      row("REVISION", "CHANGE", "VERSION", "SIZE", "VALUE");
    }
    previous_ = std::exchange(last_, {kv, source_});
    const auto deleted = recovery::deletion_time_of(kv.value());
    const bool is_exact = time && time->earliest == time->latest;
    if (deleted && !is_exact && !recovery::is_terminating_object(previous_.kv.value()))
      time = recovery::ChangeTime{*deleted, *deleted};
    // A time that two versions share selects the later one.
    has_vague_time_ |= time && (!is_exact || time->latest <= latest_time_);
    if (time) latest_time_ = time->latest;
    const auto when = time ? "  at " + recovery::time_text(*time) : std::string();
    if (!printer_.shows_secrets()) etcd::redact(kv);
    if (as_json_) return print_json(kv, change, size, time, fields);
    if (is_deletion) return printer_.line(fmt::format("{:>10}  {}{}", revision_, change, when));
    const auto lease = static_cast<std::uint64_t>(kv.lease());
    row(fmt::to_string(revision_), change, fmt::to_string(kv.version()), human_bytes(size),
        summary_of_value(kv) + (lease == 0 ? "" : fmt::format(", lease {:x}", lease)) + when);
    if (!fields.empty())
      printer_.line(fmt::format("{:>12}changed: {}", "", list_of_fields(fields)));
  }

 private:
  struct Version {
    wire::KeyValue kv{};
    recovery::ValueSource source{};
  };

  // Empty unless the version just before `kv` is known.
  std::vector<std::string> fields_changed_by(const wire::KeyValue& kv) const {
    const auto& old = unprinted_.mod_revision() > last_.kv.mod_revision() ? unprinted_ : last_.kv;
    if (old.create_revision() != kv.create_revision() || old.version() + 1 != kv.version() ||
        !recovery::read_object(kv.value()))
      return {};
    return recovery::changed_fields(old.value(), kv.value());
  }

  void row(std::string_view revision, std::string_view change, std::string_view version,
           std::string_view size, std::string_view value) {
    printer_.line(
        fmt::format("{:>10}  {:<7}  {:>7}  {:>9}  {}", revision, change, version, size, value));
  }

  void print_json(const wire::KeyValue& kv, std::string_view change, std::size_t size,
                  const std::optional<recovery::ChangeTime>& time,
                  const std::vector<std::string>& fields) {
    std::string line;
    GoJsonWriter json(line);
    json.open('{').field("revision", revision_).field("change", change);
    if (exists_) {
      json.field("version", kv.version()).field("size_bytes", size).some("lease", kv.lease());
      json.key("value").bytes(kv.value());
    }
    if (!fields.empty()) json.list("changed_fields", fields);
    write_time_fields(json, time);
    if (const auto* const timeline = reader_.timeline())
      json.field("history", recovery::history_argument(*timeline));
    json.close('}');
    printer_.line(line);
  }

  Printer& printer_;
  bool as_json_;
  recovery::HistoryReader& reader_;
  recovery::Period period_;
  std::string heading_;
  recovery::ValueSource source_;
  Result<void> timed_;
  Version previous_;
  Version last_;
  wire::KeyValue unprinted_;  ///< the last version outside the period
  std::int64_t revision_ = 0;
  WallTime latest_time_;
  bool exists_ = false;
  bool has_vague_time_ = false;
};

// Prints the changes before `end`. Says where they are from, and where some may be missing.
Result<void> print_stored_history(const recovery::KeyHistory& history, const std::string& key,
                                  std::int64_t end, bool names_sources, HistoryLines& lines) {
  std::vector<std::pair<const recovery::KeyHistory::Part*, std::int64_t>> last_in;
  auto done = history.visit(etcd::KeyRange::one(key), [&](const snapshot::KeyEntry& entry) {
    if (entry.revision >= end) return;
    lines.set_source(history.source_of(entry.key));
    lines.print(to_key_value(entry), entry.is_deletion);
    const auto* const part = &history.part_of(entry.key);
    if (last_in.empty() || last_in.back().first != part) last_in.emplace_back(part, 0);
    last_in.back().second = entry.revision;
  });
  if (!names_sources) return done;
  for (const auto& [part, revision] : last_in) {
    Terminal::note(fmt::format(
        "Changes up to revision {} are from {}", revision,
        part->file->log.has_changes()
            ? fmt::format("the backup {} and the change log.", part->path)
            : fmt::format("{}: --file={}", part->is_backup ? "a backup" : "a saved file",
                          shell_word(part->path))));
  }
  return done;
}

recovery::Need need_for_versions(const recovery::KeyTarget& target,
                                 const recovery::Period& period) {
  // If no key is known, the word may still turn out to be a prefix.
  return {.kind = NeedKind::kVersions,
          .keys = target.is_found ? etcd::KeyRange::one(target.word) : target.keys().range,
          .since = period.from,
          .key = target.word};
}

// They follow the stored ones.
void print_live_versions(const recovery::LiveVersions& live, const std::string& key,
                         HistoryLines& lines) {
  if (lines.exists() && !live.existed_at_compaction()) {
    lines.set_deleted();
    Terminal::note(fmt::format("The key was deleted at an unknown revision between {} and {}.",
                               lines.revision(), live.compact_revision));
  }
  lines.set_source({.compact_revision = live.compact_revision});
  for (const auto& each : live.versions)
    lines.print(to_key_value(each.entry_of(key)), each.version == 0);
}

// What the timelines from before a restore have.
struct EarlierVersions {
  bool are_printed = false;
  bool has_longer_keys = false;  ///< the word is a prefix there
  bool has_failed = false;
  std::string command{};   ///< prints the last value that is listed
  std::string undelete{};  ///< writes it again; empty: the key was deleted before the restore
};

using PrintEarlier = std::function<Result<void>()>;

// Returns the compacted revision. Calls `print_earlier` once the reader knows the cluster.
Task<Result<std::int64_t>> print_key_history(recovery::HistoryReader& reader,
                                             const recovery::KeyTarget& target, HistoryLines& lines,
                                             const PrintEarlier& print_earlier) {
  recovery::Need need{.kind = NeedKind::kCoverage, .keys = etcd::KeyRange::one(target.word)};
  const auto listed = co_await reader.read(need);
  if (!listed) co_return listed.error();
  if (const auto earlier = print_earlier(); !earlier) co_return earlier.error();
  need = need_for_versions(target, lines.period());
  const auto read = co_await reader.read(need);
  if (!read) co_return read.error();
  const auto& live = read->live_versions;
  const auto end = live != nullptr ? live->first_revision() : recovery::kAllRevisions.last;
  const auto& file = reader.options().file;
  const auto done = print_stored_history(*read->history, target.word, end, file == nullptr, lines);
  if (!done) co_return done.error();
  if (live == nullptr) co_return file ? file->log.compact_revision() : 0;
  print_live_versions(*live, target.word, lines);
  co_return live->compact_revision;
}

Exit finish_history(const Request& request, const recovery::HistoryReader& reader,
                    const HistoryLines& lines, const EarlierVersions& earlier,
                    std::int64_t compacted) {
  if (compacted > 0)
    Terminal::note(fmt::format("The history before revision {} has been compacted.", compacted));
  for (const auto& line : reader.describe_coverage()) Terminal::note(line);
  if (lines.has_vague_time()) {
    Terminal::note(fmt::format(
        "Some times are not exact enough to select their version. Give --at or --to its revision "
        "instead, such as r{}.",
        lines.revision()));
  }
  if (!earlier.command.empty())
    Terminal::note("This command prints the last value from before the restore:\n  " +
                   earlier.command);
  if (const auto command = lines.command_for_old_value(); !command.empty())
    Terminal::note("This command prints the previous value:\n  " + command);
  if (reader.is_cluster_down()) {
    return {ExitCode::kError,
            fmt::format("the list ends at revision {}, because the cluster cannot be read",
                        reader.history()->newest().revision())};
  }
  if (reader.has_failed() || earlier.has_failed) return {ExitCode::kError, kIncompleteList};
  if (lines.has_printed() || earlier.are_printed) return {};
  return {ExitCode::kError,
          fmt::format("{} has no stored versions{}", go_quoted(request.arguments[0]),
                      lines.revision() == 0 ? "" : " in that period")};
}

// Damage is reported by the search that follows.
bool has_keys_with(const recovery::KeyHistory& history, const std::string& prefix) {
  bool is_found = false;
  const auto done = history.visit(etcd::KeyRange::prefix(prefix),
                                  [&is_found](const snapshot::KeyEntry&) { is_found = true; });
  return is_found || !done;
}

// The oldest timeline first, as in the list of one timeline.
Result<EarlierVersions> print_earlier_versions(CommandContext& context, const Request& request,
                                               const HistoryQuestion& question,
                                               const recovery::HistoryReader& present,
                                               Printer& printer) {
  auto timelines = timelines_in(question.period, present);
  std::ranges::reverse(timelines);
  const auto& target = question.target;
  constexpr auto kEnd = recovery::kAllRevisions.last;
  EarlierVersions found;
  for (const auto& timeline : timelines) {
    auto options = reader_options(request);
    options.timeline = timeline.until;
    recovery::HistoryReader reader(*request.monitor, context, std::move(options));
    HistoryLines lines(printer, request.flags.text("write-out") == "json", reader, question.period);
    lines.set_heading(fmt::format("In {}:", recovery::title_of(timeline)));
    ETCDMON_TRY(const auto read, reader.read_files(need_for_versions(target, question.period)));
    const auto& history = read.history;
    auto done = print_stored_history(*history, target.word, kEnd, false, lines);
    if (done) done = lines.timed();
    if (!done) return done.error();
    found.are_printed = found.are_printed || lines.has_printed();
    found.has_longer_keys = found.has_longer_keys || has_keys_with(*history, target.word);
    found.has_failed = found.has_failed || reader.has_failed();
    if (auto command = lines.command_for_last_value(); !command.empty())
      found.command = std::move(command);
    if (lines.exists()) {
      found.undelete = recovery::undelete_removed_command(
          reader.history()->commands,
          {.word = target.word, .match = recovery::KeyTarget::Match::kKey});
    }
  }
  return found;
}

// nullopt: there is no such key, but there are keys with that prefix.
Task<std::optional<Exit>> list_versions(CommandContext& context, const Request& request,
                                        const HistoryQuestion& question,
                                        recovery::HistoryReader& reader, Printer& printer) {
  const auto& target = question.target;
  HistoryLines lines(printer, request.flags.text("write-out") == "json", reader, question.period);
  EarlierVersions earlier;
  const PrintEarlier print_earlier = [&]() -> Result<void> {
    ETCDMON_TRY(earlier, print_earlier_versions(context, request, question, reader, printer));
    if (earlier.are_printed) lines.set_heading("In the present history:");
    return {};
  };
  const auto compacted = co_await print_key_history(reader, target, lines, print_earlier);
  if (!printer.flush()) co_return output_closed();
  if (!compacted) co_return reading_failed(context, compacted.error());
  if (!lines.timed()) co_return reading_failed(context, lines.timed().error());
  if (lines.revision() == 0 && !earlier.are_printed &&
      target.match == recovery::KeyTarget::Match::kPrefix &&
      (target.is_found || earlier.has_longer_keys || has_keys_with(*reader.history(), target.word)))
    co_return std::nullopt;
  for (const auto& note : target.notes) Terminal::note(note);
  if (earlier.are_printed && lines.revision() == 0)
    Terminal::note(earlier.undelete.empty()
                       ? "The present history does not have this key."
                       : "The restore removed this key. This command brings it back:\n  " +
                             earlier.undelete);
  co_return finish_history(request, reader, lines, earlier, *compacted);
}

bool is_certain_key(const recovery::KeyTarget& target) {
  return target.match == recovery::KeyTarget::Match::kKey && target.is_found;
}

// "/orders/1" may be a key that etcd has forgotten, even if "/orders/10" exists.
bool may_be_key(const Request& request, const recovery::KeyTarget& target,
                const recovery::KeyHistory& history) {
  if (target.match != recovery::KeyTarget::Match::kPrefix) return target.parent.empty();
  return !request.flags.on("prefix") && !target.word.ends_with('/') &&
         !has_keys_with(history, target.word + '/');
}

// Programs rely on `history namespace/NAME -w json` for the versions of that one object.
bool wants_object_only(const Request& request, const recovery::KeyTarget& target) {
  const auto& flags = request.flags;
  return target.match == recovery::KeyTarget::Match::kParent && flags.text("write-out") == "json" &&
         !flags.is_set("from") && !flags.is_set("to") && !has_object_names(flags);
}

Task<Exit> list_object(CommandContext& context, Request request, Printer& printer) {
  const auto set = request.flags.set(*request.flags.find("all-namespaces"), "true");
  if (!set) co_return failed(set.error());
  co_return co_await run_history(context, request, printer);
}

}  // namespace

Task<Exit> run_history(CommandContext& context, const Request& request, Printer& printer) {
  if (request.arguments.empty() || (request.arguments[0].empty() && !request.flags.on("prefix")))
    co_return bad_arguments("history needs one key, prefix or object; '' --prefix lists all keys");
  if (request.file && request.flags.is_set("snapshot-dir"))
    co_return bad_arguments("--snapshot-dir has no effect with --file");
  const auto format = request.flags.text("write-out");
  if (format != "simple" && format != "json")
    co_return Exit{ExitCode::kBadFeature, "history supports the output formats simple and json"};
  const auto period = parse_period_flags(request.flags);
  if (!period) co_return period.error();
  // The versions of one key need only the permission to read it.
  recovery::HistoryReader reader(*request.monitor, context, reader_options(request));
  recovery::Need need{.kind = NeedKind::kLiveNames};
  auto read = co_await reader.read(need);
  if (!read) co_return reading_failed(context, read.error());
  auto resolved = request;
  if (reader.is_cluster_down()) resolved.file = read->history->parts.back().file;
  auto places = KeyPlaces::of(*read->history);
  places.has_cluster = !resolved.file;
  auto target = co_await find_target(context, "history", resolved, std::move(places));
  if (!target) co_return target.error();
  if (wants_object_only(request, *target))
    co_return co_await list_object(context, request, printer);
  // The cluster's own history also has the keys that were just deleted.
  recovery::HistoryReader with_cluster(*request.monitor, context, reader_options(request));
  if (!resolved.file && !is_certain_key(*target)) {
    need.kind = NeedKind::kPastNames;
    read = co_await with_cluster.read(need);
    if (read)
      target = co_await find_target(context, "history", resolved, KeyPlaces::of(*read->history));
    if (!target) co_return target.error();
  }
  if (wants_object_only(request, *target))
    co_return co_await list_object(context, request, printer);
  const HistoryQuestion question{*std::move(target), *period};
  auto& source = resolved.file ? reader : with_cluster;
  if (may_be_key(request, question.target, *source.history())) {
    const auto exit = co_await list_versions(context, resolved, question, reader, printer);
    if (exit) co_return *exit;
  }
  // Bursts need the changes of other keys. A user who may not read them still gets the object's own
  // versions.
  if (!read && read.error().code == ErrorCode::kPermissionDenied &&
      question.target.match == recovery::KeyTarget::Match::kParent &&
      !has_object_names(request.flags)) {
    Terminal::note(
        "Only the versions of this object are listed. The changes of its objects need the root "
        "role.");
    co_return co_await list_object(context, request, printer);
  }
  if (!read) co_return reading_failed(context, read.error());
  auto exit = list_bursts(context, resolved, question, source, printer);
  if (context.signal() == 0) co_await recovery::keep_deleted_values(source, question.target);
  co_return exit;
}

}  // namespace etcdmon::ctl
