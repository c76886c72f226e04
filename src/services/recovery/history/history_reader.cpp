#include "recovery/history/history_reader.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "backup/encryption.hpp"
#include "base/time_text.hpp"
#include "etcd/kv.hpp"
#include "recovery/history/cluster_history.hpp"
#include "recovery/history/timeline_text.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::recovery {

namespace {

// Each backup may have to be downloaded and unpacked.
constexpr std::size_t kMaxSearchedBackups = 32;
constexpr std::uint64_t kMaxSearchedBytes = 8'000'000'000;
constexpr std::size_t kMaxNamedProblems = 10;
constexpr auto kAnyRevision = kAllRevisions.last;
constexpr std::chrono::minutes kLongestWait{1};
// After the monitor has closed a segment.
constexpr std::chrono::seconds kStoringTime{15};
constexpr std::chrono::seconds kListInterval{2};

// After a linearizable read, the member has applied all confirmed changes.
Task<Result<wire::RangeResponse>> read_any_key(etcd::MemberConnections& cluster) {
  etcd::Kv kv(cluster.cluster());
  etcd::GetOptions any{.range = etcd::KeyRange::one("/"), .count_only = true};
  co_return co_await kv.get(std::move(any), cluster.deadline());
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
  // An excerpt has only some of the keys.
  if (snapshot::excerpt_facts_of(log))
    std::erase_if(expected, [&found](const auto& each) { return !found.contains(each.first); });
  return done && log.revision() <= live.header().revision() && found == expected;
}

// The newest state that is stored: the end of the change log, or a later backup.
struct StoredEnd {
  std::int64_t revision = 0;
  WallTime time{};
  std::optional<ClusterId> cluster{};
};

std::optional<StoredEnd> end_of_stored(const ChangeLogReader& log) {
  std::optional<StoredEnd> end;
  if (const auto& all = log.catalogue().coverage().stretches; !all.empty())
    end = StoredEnd{all.back().last, all.back().until, all.back().chain.cluster};
  for (const auto& each : log.catalogue().files().backups) {
    if (!each.is_bad() && (!end || each.taken_at > end->time))
      end = StoredEnd{each.revision, each.taken_at, each.cluster_id};
  }
  return end;
}

// A later backup does not count: it lacks the changes that were compacted before it was taken.
bool ends_before(const ChangeLogReader& log, std::int64_t revision) {
  const auto& stretches = log.catalogue().coverage().stretches;
  return (stretches.empty() ? 0 : stretches.back().last) < revision;
}

Error not_stored(WallTime time, const StoredEnd& end) {
  return {ErrorCode::kOutOfRange,
          fmt::format("the changes up to {} are not stored. The newest stored state is from {}: "
                      "specify r{} for it",
                      exact_time(time), to_rfc3339(end.time), end.revision)};
}

std::string choice_of_revisions(RevisionRange changes) {
  return fmt::format(
      "These keys changed at about that time, and etcd does not record exactly when. A revision "
      "needs no waiting: r{} is the state before these changes, and r{} the one after them. "
      "`ctl history` lists them.",
      changes.first - 1, changes.last);
}

}  // namespace

bool is_cluster_down(const Error& error) {
  return error.code == ErrorCode::kUnavailable || error.code == ErrorCode::kDeadlineExceeded;
}

HistoryReader::HistoryReader(const MonitorData& monitor, Options options)
    : monitor_(monitor),
      options_(std::move(options)),
      history_{.commands = options_.commands},
      times_(SystemClock{}.now().wall) {}

void HistoryReader::report_problem(std::string_view clause) {
  if (++problems_ <= kMaxNamedProblems) options_.note(fmt::format("Warning: {}", clause));
  if (problems_ == kMaxNamedProblems + 1) options_.note("Warning: more files cannot be used.");
}

void HistoryReader::use_file(const SharedDatabase& file) {
  history_.parts = KeyHistory::of(file).parts;
  stored_.is_listed = true;
}

Task<Result<void>> HistoryReader::use_cluster(etcd::MemberConnections& cluster) {
  const auto now = co_await read_any_key(cluster);
  if (!now && now.error().code != ErrorCode::kPermissionDenied) co_return now.error();
  if (!now) co_return history_failure(now.error());
  ClusterHistoryOptions wanted{options_.scope, now->header().revision(), options_.saved_directory,
                               monitor_.storage_policy().min_free_space, options_.on_progress};
  auto file = co_await read_cluster_history(cluster, std::move(wanted));
  if (!file) co_return file.error();
  fresh_ = *std::move(file);
  history_.parts = {{.file = fresh_}};
  history_.commands.cluster_flag = cluster_id_flag(ClusterId{now->header().cluster_id()});
  saved_.emplace(monitor_, SavedHistory::Options{
                               options_.saved_directory, now->header().cluster_id(),
                               fresh_->log.compact_revision(), options_.scope, options_.note});
  cluster_ = Cluster{.id = now->header().cluster_id(),
                     .revision = history_.newest().revision(),
                     .compact_revision = history_.newest().compact_revision()};
  stored_ = {};
  monitor_.add_observed_times(times_);
  co_return Result<void>{};
}

void HistoryReader::use_sample(const wire::RangeResponse& keys) {
  if (cluster_) return;
  history_.commands.cluster_flag = cluster_id_flag(ClusterId{keys.header().cluster_id()});
  std::vector<snapshot::KeyEntry> entries;
  for (const auto& kv : keys.kvs())
    entries.push_back({.key = kv.key(), .revision = kv.mod_revision()});
  const auto fits = [this, keys](const snapshot::KeyLog& log) {
    return log.compact_revision() <= cluster_->compact_revision && has_unchanged_keys(log, keys);
  };
  cluster_ = Cluster{.id = keys.header().cluster_id(),
                     .revision = keys.header().revision(),
                     .fits = fits,
                     .known = KnownChanges::of(entries, keys.header().revision())};
  monitor_.add_observed_times(times_);
}

Result<SharedDatabase> HistoryReader::use_newest_backup() {
  cluster_ = Cluster{.revision = kAnyRevision, .compact_revision = kAnyRevision};
  ETCDMON_TRY(const auto backups, unread_backups());
  for (const auto& each : backups) {
    if (const auto added = add_backup(each); !added) return added.error();
    if (history_.parts.empty()) continue;
    history_.commands.cluster_flag = cluster_id_flag(each.cluster_id.value_or(ClusterId()));
    return history_.parts.back().file;
  }
  return SharedDatabase();
}

Result<void> HistoryReader::use_timeline(WallTime time) {
  cluster_ = Cluster{.revision = kAnyRevision, .compact_revision = kAnyRevision};
  if (auto listed = list_stored(Need::kRequired); !listed) return listed;
  if (!stored_.log)
    return Error{ErrorCode::kFailedPrecondition, "--history needs backups: " + advice_for_older()};
  if (auto one = stored_.log->catalogue().require_one_cluster(); !one) return one;
  const auto all = earlier_timelines();
  const auto found = std::ranges::find_if(all, [time](const auto& each) { return each.has(time); });
  if (found == all.end()) return no_timeline_at(time, all);
  stored_.log->select(*found);
  stored_.knows_present = true;
  history_.commands.history_flag = " --history=" + history_argument(*found);
  return {};
}

Result<void> HistoryReader::add_end_of_timeline() {
  const auto last = timeline()->last_revision;
  if (auto added = add_changes({{last, last}, NeededChanges::kAll}); !added) return added;
  if (!history_.has(last))
    return Error{ErrorCode::kUnavailable, title_of(*timeline()) + " cannot be read"};
  cluster_ = Cluster{.revision = last, .compact_revision = history_.newest().compact_revision()};
  return {};
}

std::vector<backup::Timeline> HistoryReader::earlier_timelines() const {
  if (!stored_.log || timeline() != nullptr) return {};
  return stored_.log->catalogue().earlier_timelines();
}

void HistoryReader::add_saved_files(std::int64_t compact_revision) {
  cluster_->compact_revision = compact_revision;
  // The monitor's files were listed before it was known that they are needed.
  const bool is_behind =
      is_capturing() && stored_.log && ends_before(*stored_.log, compact_revision);
  if (stored_.was_given_up) --problems_;
  if (stored_.was_given_up || is_behind) stored_ = {};
  if (!history_.parts.empty()) return;
  SavedHistory saved(monitor_, {options_.saved_directory, cluster_->id.value_or(0),
                                compact_revision, options_.scope, options_.note});
  saved.add_to(history_, {.snapshots = true, .deleted_values = true}, cluster_->fits);
}

bool HistoryReader::add_saved_files(SavedFiles wanted) {
  return saved_ && saved_->add_to(history_, wanted);
}

Result<void> HistoryReader::list_stored(Need need) {
  stored_.is_listed = true;
  auto files = monitor_.list(need);
  stored_.was_given_up = !files && need == Need::kOptional;
  if (!files && files.error().code == ErrorCode::kCancelled) return files.error();
  stored_.is_configured = !files || files->has_value();
  if (!files) report_problem("the backups cannot be listed: " + files.error().message);
  stored_.is_accessible = files.has_value();
  if (!files || !*files) return {};
  const auto is_encrypted = [](const auto& record) { return record.encryption.has_value(); };
  if (backup::age_key_file().empty() && std::ranges::any_of((*files)->backups, is_encrypted))
    stored_.is_accessible = false;
  stored_.segment_interval = (*files)->segment_interval;
  const Notes problem = [this](std::string_view clause) { report_problem(clause); };
  const Notes doubt = [this](std::string_view sentences) {
    if (std::ranges::count(doubts_, sentences) > 0) return;
    options_.note("Warning: " + doubts_.emplace_back(sentences));
  };
  if (cluster_ && cluster_->id) (*files)->cluster.id = ClusterId{*cluster_->id};
  stored_.log = std::make_unique<ChangeLogReader>(
      monitor_, **std::move(files), times_,
      ChangeLogReader::Reports{options_.note, problem, doubt, options_.on_progress});
  if (const auto& why = stored_.log->catalogue().doubt_about_writer(); !why.empty())
    doubt(why + ".");
  return {};
}

Result<const ChangeLogReader*> HistoryReader::change_log() {
  if (!stored_.is_listed) {
    // Without a compaction, the cluster has all changes itself.
    const bool is_optional = is_answered_ || (cluster_ && cluster_->compact_revision == 0);
    const auto need = is_optional ? Need::kOptional : Need::kRequired;
    auto listed = list_stored(need);
    // What etcd has compacted since the last segment is only in the memory of the capture.
    const auto end = listed && stored_.log ? end_of_stored(*stored_.log) : std::nullopt;
    const bool is_live = end && cluster_ && cluster_->compact_revision != kAnyRevision;
    const bool lacks_changes = is_live && ends_before(*stored_.log, cluster_->compact_revision);
    const bool lacks_times = is_live && end->revision < cluster_->revision &&
                             backup::is_after_log(times_needed_until_, end->time);
    if ((lacks_changes || lacks_times) && monitor_.ask_to_store()) {
      stored_ = {};
      listed = list_stored(need);
    }
    if (!listed) return listed.error();
  }
  if (!stored_.log || !cluster_ || std::exchange(stored_.knows_present, true))
    return stored_.log.get();
  if (const auto one = stored_.log->catalogue().require_one_cluster(); !one) {
    report_problem(one.error().message);
    stored_.log.reset();
    return nullptr;
  }
  auto known = cluster_->known;
  if (fresh_ && !stored_.log->stretches().empty()) {
    ETCDMON_TRY(known, KnownChanges::of(fresh_->log.base()));
  }
  stored_.log->set_present_history(std::move(known));
  return stored_.log.get();
}

// The newest one that has not compacted the changes of `revision`; it may end before them.
const KeyHistory::Part* HistoryReader::snapshot_before(std::int64_t revision) const {
  const auto part = std::find_if(history_.parts.rbegin(), history_.parts.rend(), [&](auto& each) {
    return !each.is_partial && each.file->log.compact_revision() < revision;
  });
  return part == history_.parts.rend() ? nullptr : &*part;
}

// Visits the newest of the revisions that one snapshot has. Returns the next revision to search.
Result<std::int64_t> HistoryReader::search_snapshots(const BackwardSearch& search) const {
  const auto [first, last] = search.revisions;
  const auto* const part = snapshot_before(last);
  if (part == nullptr) return first - 1;
  const auto& log = part->file->log.base();
  if (log.revision() < last) return std::max(log.revision(), first - 1);
  const auto begin = std::max(first, log.compact_revision() + 1);
  const auto done = log.visit(search.keys.range, [&](const snapshot::KeyEntry& entry) {
    if (entry.revision >= begin && entry.revision <= search.revisions.last &&
        search.keys.has(entry.key))
      search.on_change(entry, times_.of(entry.revision));
  });
  if (!done) return done.error();
  const auto time = times_.of(begin);
  search.on_reached(begin, time ? std::optional(time->latest) : std::nullopt);
  return begin - 1;
}

Result<SearchEnd> HistoryReader::search_backwards(const BackwardSearch& search) {
  if (fresh_ && search.revisions.first <= cluster_->compact_revision)
    add_saved_files(SavedFiles{.snapshots = true});
  ETCDMON_TRY(const auto* const log, change_log());
  const auto stretches = [log] {
    return log == nullptr ? std::vector<const backup::Stretch*>() : log->stretches();
  };
  auto next = history_.parts.empty() ? 0 : history_.newest().revision();
  if (const auto all = stretches(); !fresh_ && !all.empty())
    next = std::max(next, all.back()->last);
  next = std::min(next, search.revisions.last);
  SearchEnd end;
  bool goes_on = true;
  auto step = search;
  step.on_reached = [&](std::int64_t revision, std::optional<WallTime> time) {
    end.revision = revision;
    next = revision - 1;
    goes_on = !search.on_reached || search.on_reached(revision, time);
    return goes_on;
  };
  // Revision 1 has no changes.
  while (goes_on && next >= std::max<std::int64_t>(2, search.revisions.first)) {
    const backup::Stretch* stretch = nullptr;
    for (const auto* const each : stretches())
      if (each->first <= next) stretch = each;
    const bool is_logged = stretch != nullptr && stretch->last >= next;
    const auto* const part = snapshot_before(next);
    // The part between the previous source and this one is missing.
    if (const RevisionRange gap{next + 1, end.revision - 1};
        gap.first <= gap.last &&
        (is_logged || (part != nullptr && part->file->log.base().revision() >= next))) {
      end.gaps.push_back(gap);
      end.revision = gap.first;
      const auto began = is_logged ? std::optional(stretch->until) : std::nullopt;
      if (const auto done = search.on_gap ? search.on_gap(gap, began) : Result<void>(); !done)
        return done.error();
      continue;
    }
    step.revisions = {search.revisions.first, next};
    if (is_logged) {
      if (const auto done = stored_.log->search_backwards(*stretch, step); !done)
        return done.error();
      continue;
    }
    if (stretch != nullptr)
      step.revisions.first = std::max(step.revisions.first, stretch->last + 1);
    ETCDMON_TRY(next, search_snapshots(step));
  }
  for (const auto& gap : end.gaps)
    if (stored_.log) stored_.log->report_missing(gap);
  return end;
}

void HistoryReader::add_part(KeyHistory::Part part) {
  const auto name = part.path;
  const bool fits = !cluster_->fits || cluster_->fits(part.file->log.base());
  if (fits && history_.insert(std::move(part))) return;
  // The commands search the earlier timelines separately.
  for (const auto& timeline : earlier_timelines()) {
    for (const auto& each : stored_.log->catalogue().files().backups)
      if (each.name == name && timeline.has(each.taken_at)) return;
  }
  options_.note(
      fmt::format("Warning: the backup {} is not used: it is from before a restore, or from "
                  "another cluster with the same ID. --file reads it.",
                  name));
}

Result<void> HistoryReader::add_changes(ChangeQuery query) {
  ETCDMON_TRY(const auto* const log, change_log());
  if (log == nullptr || cluster_->compact_revision == 0) return {};
  query.revisions.last = std::min(query.revisions.last, cluster_->compact_revision);
  ETCDMON_TRY(auto parts, stored_.log->read(query, history_));
  for (auto& part : parts) {
    stored_.read_backups.insert(part.path);
    add_part(std::move(part));
  }
  return {};
}

Result<void> HistoryReader::add_times(std::span<const std::int64_t> revisions) {
  ETCDMON_TRY(const auto* const log, change_log());
  return log == nullptr ? Result<void>() : stored_.log->read_times(revisions);
}

Result<std::vector<backup::BackupRecord>> HistoryReader::unread_backups() {
  ETCDMON_TRY(const auto* const log, change_log());
  std::vector<backup::BackupRecord> unread;
  if (log == nullptr) return unread;
  for (const auto& each : log->backups()) {
    if (each.revision <= cluster_->revision && !stored_.read_backups.contains(each.name) &&
        !history_.contains(each.compact_revision, each.revision))
      unread.push_back(each);
  }
  return unread;
}

Result<bool> HistoryReader::add_backup(const backup::BackupRecord& record) {
  if (stored_.read_backups.size() >= kMaxSearchedBackups || stored_.read_bytes >= kMaxSearchedBytes)
    return false;
  stored_.read_backups.insert(record.name);
  stored_.read_bytes += record.bytes;
  const auto file = open_database(monitor_, record.name);
  // Only an interruption is an error, since the other files may be enough.
  if (!file && file.error().code == ErrorCode::kCancelled) return file.error();
  if (file) add_part({.file = *file, .path = record.name, .is_backup = true});
  if (!file) report_problem("not all backups were searched: " + file.error().message);
  return true;
}

Result<SharedDatabase> HistoryReader::state_at_revision(std::int64_t revision) {
  if (!history_.has(revision)) add_saved_files({.snapshots = true, .revision = revision});
  if (!history_.has(revision)) {
    const auto added = add_changes({{revision, revision}, NeededChanges::kLast});
    if (!added) return added.error();
  }
  if (!history_.has(revision)) {
    ETCDMON_TRY(const auto backups, unread_backups());
    // Of the backups that reach the revision, the oldest one has the longest history.
    const auto oldest = std::find_if(backups.rbegin(), backups.rend(), [&](const auto& each) {
      return each.revision >= revision && each.compact_revision <= revision;
    });
    if (oldest != backups.rend()) {
      if (const auto added = add_backup(*oldest); !added) return added.error();
    }
  }
  if (!history_.has(revision)) {
    return Error{
        ErrorCode::kOutOfRange,
        revision > cluster_->revision
            ? fmt::format("revision {} is a future revision: the cluster is at {}", revision,
                          cluster_->revision)
            : fmt::format("revision {} has been compacted: {}", revision, advice_for_older())};
  }
  const auto has_state = [revision](const KeyHistory::Part& each) {
    return !each.is_partial && each.file->log.revision() >= revision;
  };
  auto state = *std::ranges::find_if(history_.parts, has_state)->file;
  if (revision <= state.log.base().revision()) state.log = {state.log.base(), nullptr, revision};
  return std::make_shared<const DatabaseFile>(std::move(state));
}

// Whether the monitor is about to store the revisions that follow `after`.
bool HistoryReader::can_expect_segment(std::int64_t after) const {
  if (!stored_.segment_interval) return false;
  const auto next = times_.of(after + 1);
  return !next ||
         next->latest + *stored_.segment_interval + kStoringTime > SystemClock{}.now().wall;
}

// The first and the last of the revisions in which the keys have changed; {0, 0}: there is none.
// nullopt: unknown.
Task<std::optional<RevisionRange>> HistoryReader::find_changes_among(
    etcd::MemberConnections& cluster, RevisionRange revisions, const KeysInQuestion& keys) {
  if (!fresh_) {
    const auto saved = co_await use_cluster(cluster);
    if (!saved) co_return std::nullopt;
  }
  if (history_.newest().compact_revision() >= revisions.first) co_return std::nullopt;
  const auto found = co_await keys();
  const auto target = found.value_or(KeyTarget());
  const auto wanted = target.keys();
  RevisionRange changes;
  const auto done = history_.newest().visit(wanted.range, [&](const snapshot::KeyEntry& entry) {
    if (entry.revision >= revisions.first && entry.revision <= revisions.last &&
        wanted.has(entry.key))
      changes = {changes.first == 0 ? entry.revision : changes.first, entry.revision};
  });
  co_return done ? std::optional(changes) : std::nullopt;
}

// The revision with the state of `keys` at a time after the newest stored state. 0: that time is
// stored by now.
Task<Result<std::int64_t>> HistoryReader::revision_after_log(etcd::MemberConnections& cluster,

                                                             WallTime time,
                                                             const KeysInQuestion& keys) {
  const auto begun = std::chrono::steady_clock::now();
  for (bool is_first = true;; is_first = false) {
    if (!is_first) stored_ = {};
    if (const auto listed = stored_.is_listed ? Result<void>() : list_stored(Need::kRequired);
        !listed)
      co_return listed.error();
    if (!stored_.log) {
      co_return Error{
          ErrorCode::kFailedPrecondition,
          "only the monitor's change log knows the times of changes: " + advice_for_older()};
    }
    const auto end = end_of_stored(*stored_.log);
    if (!end || !backup::is_after_log(time, end->time)) co_return 0;
    const auto now = co_await read_any_key(cluster);
    const bool continues = now && now->header().revision() >= end->revision &&
                           (!end->cluster || end->cluster->value == now->header().cluster_id());
    if (!continues) co_return not_stored(time, *end);
    RevisionRange possible{end->revision, now->header().revision()};
    if (possible.first < possible.last && !fresh_) monitor_.add_observed_times(times_);
    possible = times_.revisions_at(time, possible);
    if (possible.last == end->revision) co_return end->revision;
    const auto patience =
        std::min<Duration>(stored_.segment_interval.value_or(Duration()), kLongestWait) +
        kStoringTime;
    const bool may_wait =
        can_expect_segment(end->revision) && std::chrono::steady_clock::now() < begun + patience;
    std::optional<RevisionRange> changes;
    const RevisionRange undecided{possible.first + 1, possible.last};
    if (is_first) changes = co_await find_changes_among(cluster, undecided, keys);
    if (changes && changes->first == 0) co_return possible.first;
    if (changes) options_.note(choice_of_revisions(*changes));
    if (!may_wait) co_return not_stored(time, *end);
    if (is_first) {
      options_.note(
          "Waiting for the monitor to store the exact times. If it runs on another host, that "
          "takes up to a minute.");
      if (monitor_.ask_to_store()) continue;
    }
    co_await async::sleep_for(kListInterval);
  }
}

Task<Result<PastState>> HistoryReader::state_at(etcd::MemberConnections& cluster,

                                                backup::PointInTime point, KeysInQuestion keys) {
  if (point.time) {
    const auto revision = co_await revision_after_log(cluster, *point.time, keys);
    if (!revision) co_return revision.error();
    if (*revision == 0) co_return stored_.log->state_at(*point.time);
    point.revision = *revision;
  }
  if (!cluster_) cluster_ = Cluster{.revision = kAnyRevision, .compact_revision = kAnyRevision};
  auto state = state_at_revision(point.revision);
  if (timeline() != nullptr) {
    if (state) co_return PastState{.file = *std::move(state), .is_before_restore = true};
    if (state.error().code != ErrorCode::kOutOfRange) co_return state.error();
    co_return Error{ErrorCode::kOutOfRange, fmt::format("revision {} is not stored in {}",
                                                        point.revision, title_of(*timeline()))};
  }
  if (!state && state.error().code == ErrorCode::kOutOfRange && !fresh_) {
    const auto usable = describe_coverage();
    const bool is_configured = stored_.is_configured;
    const auto saved = co_await use_cluster(cluster);
    if (!saved) {
      for (const auto& line : usable) options_.note(line);
      co_return with_context(saved.error(),
                             fmt::format("revision {} is not in a backup or the change log, and "
                                         "the cluster cannot be read",
                                         point.revision));
    }
    // The monitor's files were searched above.
    stored_ = {.is_listed = true, .is_configured = is_configured};
    state = state_at_revision(point.revision);
  }
  if (!state) co_return state.error();
  co_return PastState{.file = *std::move(state)};
}

void HistoryReader::clear_progress() const {
  if (options_.on_progress) options_.on_progress(0, 0);
}

bool HistoryReader::is_logged(std::int64_t revision) const {
  if (!stored_.log || !stored_.is_accessible || !is_complete() || !doubts_.empty()) return false;
  return std::ranges::any_of(stored_.log->stretches(), [revision](const backup::Stretch* each) {
    return each->is_restorable() && each->backups.front().revision < revision &&
           revision <= each->last;
  });
}

std::vector<std::string> HistoryReader::describe_coverage() const {
  std::vector<std::string> lines;
  if (!stored_.log) return lines;
  const auto& coverage = stored_.log->catalogue().coverage();
  for (const auto* const stretch : stored_.log->stretches()) {
    const auto& each = *stretch;
    if (!each.is_restorable()) continue;
    lines.push_back(fmt::format("The change log covers {} to {} (revisions {} to {}).",
                                to_rfc3339(each.from()), to_rfc3339(each.until),
                                each.backups.front().revision, each.last));
    for (const auto& gap : coverage.gaps) {
      if (gap.after_revision != each.last) continue;
      lines.push_back(
          fmt::format("It has a gap until {}, because {}.", to_rfc3339(gap.until), gap.why));
    }
  }
  if (coverage.open_gap) {
    lines.push_back(
        fmt::format("It continues only with the next backup, because {}.", coverage.open_gap->why));
  }
  return lines;
}

std::string HistoryReader::advice_for_older() const {
  if (stored_.is_configured) {
    return is_complete() ? "the monitor's backups and change log do not have it either"
                         : "some of the monitor's files cannot be read";
  }
  return monitor_.flags().empty() ? "--config reads the monitor's backups and change log"
                                  : "the monitor's configuration has no backups";
}

}  // namespace etcdmon::recovery
