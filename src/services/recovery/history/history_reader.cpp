#include "recovery/history/history_reader.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "backup/encryption.hpp"
#include "base/time_text.hpp"
#include "base/units.hpp"
#include "etcd/kv.hpp"
#include "recovery/history/timeline_text.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::recovery {

namespace {

// Each backup may have to be downloaded and unpacked.
constexpr std::size_t kMaxSearchedBackups = 32;
constexpr std::uint64_t kMaxSearchedBytes = 8'000'000'000;
constexpr std::size_t kMaxNamedProblems = 10;
constexpr std::int64_t kSampledKeysOfCluster = 100;

bool means_outage(const Error& error) {
  return error.code == ErrorCode::kUnavailable || error.code == ErrorCode::kDeadlineExceeded;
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

// All but the backups that were not read.
void add_change_log(StoredInventory& stored, const ChangeLogReader& log) {
  std::map<std::int64_t, WallTime, std::greater<>> bases;
  for (const auto* const stretch : log.stretches()) {
    stored.stretches.push_back({{stretch->first, stretch->last}, stretch->until});
    for (const auto& each : stretch->segments)
      stored.segments.push_back({each.name.last, each.name.until});
    for (const auto& each : stretch->backups) bases.emplace(each.revision, each.taken_at);
  }
  for (const auto& [revision, time] : bases) stored.bases.push_back({revision, time});
  auto& end = stored.end;
  if (const auto& all = log.catalogue().coverage().stretches; !all.empty())
    end = StoredInventory::End{all.back().last, all.back().until, all.back().chain.cluster};
  for (const auto& each : log.catalogue().files().backups) {
    if (!each.is_bad() && (!end || each.taken_at > end->time))
      end = StoredInventory::End{each.revision, each.taken_at, each.cluster_id};
  }
}

}  // namespace

HistoryReader::HistoryReader(const MonitorData& monitor, etcd::MemberConnections& cluster,
                             Options options)
    : monitor_(monitor),
      connections_(cluster),
      options_(std::move(options)),
      times_(SystemClock{}.now().wall) {
  auto history = options_.file ? KeyHistory::of(options_.file) : KeyHistory();
  history.commands = options_.commands;
  history_ = std::make_shared<const KeyHistory>(std::move(history));
}

Inventory HistoryReader::inventory() const {
  Inventory known{.contact = cluster_.contact,
                  .revision = cluster_.revision,
                  .compact_revision = cluster_.compact_revision,
                  .end_of_gaps = history_->end_of_gaps(),
                  .has_revert_record = revert_record_ != nullptr,
                  .stored = {.is_listed = stored_.is_listed,
                             .was_given_up = stored_.was_given_up,
                             .was_asked_to_store = store_request_ != StoreRequest::kNotSent,
                             .can_read_backups = can_read_backups()}};
  if (options_.timeline) known.origin = Inventory::Origin::kEarlierTimeline;
  if (options_.file) known.origin = Inventory::Origin::kFile;
  if (cluster_.file) known.skipped_until = facts_of(cluster_.file->log.base()).skipped_until;
  if (cluster_.versions) known.versions_from = cluster_.versions->first_revision();
  for (const auto& part : history_->parts) {
    const auto& log = part.file->log;
    known.parts.push_back({log.compact_revision(), log.revision(), log.base().revision(),
                           part.is_partial, log.has_changes()});
  }
  if (!stored_.log) return known;
  add_change_log(known.stored, *stored_.log);
  for (const auto& each : stored_.log->backups()) {
    if (each.revision > cluster_.revision || stored_.read_backups.contains(each.name) ||
        known.contains(each.compact_revision, each.revision))
      continue;
    known.stored.backups.push_back({each.name, each.compact_revision, each.revision,
                                    each.follows_deletion(),
                                    each.reason == backup::Reason::kMassDeletion});
  }
  return known;
}

Result<std::optional<Read>> HistoryReader::next_read(const Need& need, std::span<const Read> done) {
  auto next = plan_read(inventory(), need, done);
  // A list that is about to be replaced is not compared with the cluster.
  if (!stored_.log || stored_.has_timeline || (next && next->source == Read::Source::kStoreNow))
    return next;
  if (const auto selected = select_present_timeline(); !selected) return selected.error();
  return plan_read(inventory(), need, done);
}

Task<Result<ReadResult>> HistoryReader::read(Need need, Examine examine) {
  for (std::vector<Read> done;;) {
    auto next = next_read(need, done);
    if (!next) co_return next.error();
    if (!*next) co_return result_for(need);
    auto& step = done.emplace_back(**std::move(next));
    Result<void> outcome;
    if (step.asks_cluster()) {
      outcome = co_await ask_cluster(step, need);
    } else {
      outcome = read_file(step, need);
    }
    if (outcome && examine && !history_->parts.empty()) outcome = co_await examine(step, need);
    if (!outcome) co_return outcome.error();
  }
}

Result<ReadResult> HistoryReader::result_for(const Need& need) const {
  ReadResult result{.history = history_};
  if (need.kind == Need::Kind::kRevert) result.revert_record = revert_record_;
  if (need.kind == Need::Kind::kVersions) result.live_versions = cluster_.versions;
  if (need.kind == Need::Kind::kState) {
    ETCDMON_TRY(result.state, state_at_revision(need.revisions.last));
  }
  return result;
}

Result<ReadResult> HistoryReader::read_files(const Need& need) {
  for (std::vector<Read> done;;) {
    ETCDMON_TRY(auto next, next_read(need, done));
    if (!next || next->asks_cluster()) return result_for(need);
    if (const auto outcome = read_file(done.emplace_back(*std::move(next)), need); !outcome)
      return outcome.error();
  }
}

Task<Result<void>> HistoryReader::ask_cluster(const Read& read, const Need& need) {
  Result<void> done;
  if (read.source == Read::Source::kSample) co_return co_await sample_cluster(read.keys);
  if (read.source == Read::Source::kKeyVersions) co_return co_await read_key_versions(need.key);
  if (read.source == Read::Source::kProbe) {
    const auto now = co_await read_any_key();
    cluster_.contact = Inventory::Contact::kReachable;
    if (!now && means_outage(now.error())) done = now.error();
  } else if (read.source == Read::Source::kClusterState) {
    done = co_await read_cluster_state(read.revisions.last);
  } else {
    done = co_await read_cluster(read);
  }
  if (done) co_return done;
  if (need.kind == Need::Kind::kState) {
    for (const auto& line : describe_coverage()) options_.note(line);
    co_return with_context(done.error(),
                           fmt::format("revision {} is not in a backup or the change log, and the "
                                       "cluster cannot be read",
                                       need.revisions.last));
  }
  // A list can do without the cluster. A command that writes cannot.
  const bool only_lists = need.kind == Need::Kind::kLiveNames ||
                          (need.kind == Need::Kind::kDeletions && need.deletions.is_list());
  if (!only_lists || !means_outage(done.error())) co_return done;
  cluster_ = {.contact = Inventory::Contact::kDown, .outage = done.error()};
  co_return Result<void>{};
}

Result<void> HistoryReader::read_file(Read& read, const Need& need) {
  using enum Read::Source;
  const auto listing = read.is_optional ? Listing::kOptional : Listing::kRequired;
  switch (read.source) {
    case kTimeline:
      return select_earlier_timeline();
    case kEndOfTimeline:
      return read_end_of_timeline();
    case kNewestBackup:
      return read_newest_backup();
    case kSavedValues:
    case kSavedSnapshots:
    case kSavedFiles:
      read_saved_files({.snapshots = read.source != kSavedValues,
                        .deleted_values = read.source != kSavedSnapshots,
                        .revision = read.revisions.first});
      break;
    case kSavedRevert:
      read_saved_revert(need.revert_id);
      break;
    case kList:
      return list_stored(listing);
    case kStoreNow:
      return ask_to_store() ? list_stored(listing) : Result<void>();
    case kChangeLog:
      return read_changes({read.revisions, read.changes, read.keys});
    case kBackups: {
      auto done = read_backups(read);
      if (need.kind != Need::Kind::kDeletions && !read.postponed.empty()) {
        options_.note(
            fmt::format("The backup {} and older ones were not searched. --file reads them.",
                        read.postponed.front()));
      }
      return done;
    }
    case kTimes:  // only the caller knows the revisions of its deletions
    case kProbe:
    case kSample:
    case kKeyVersions:
    case kClusterState:
    case kRecentCluster:
    case kCluster:
      break;
  }
  return {};
}

void HistoryReader::change_history(const std::function<void(KeyHistory&)>& change) {
  KeyHistory next{history_->parts, history_->commands, history_->saved,
                  std::exchange(history_->objects, {})};
  change(next);
  history_ = std::make_shared<const KeyHistory>(std::move(next));
}

void HistoryReader::set_saved(KeyHistory::Saved saved) {
  change_history([&saved](KeyHistory& history) { history.saved = std::move(saved); });
}

void HistoryReader::report_problem(std::string_view clause) {
  if (++problems_ <= kMaxNamedProblems) options_.note(fmt::format("Warning: {}", clause));
  if (problems_ == kMaxNamedProblems + 1) options_.note("Warning: more files cannot be used.");
}

// After a linearizable read, the member has applied all confirmed changes.
Task<Result<wire::RangeResponse>> HistoryReader::read_any_key() {
  etcd::Kv kv(connections_.cluster());
  etcd::GetOptions any{.range = etcd::KeyRange::one(options_.scope.any_key()), .count_only = true};
  co_return co_await kv.get(std::move(any), connections_.deadline());
}

Task<Result<void>> HistoryReader::sample_cluster(etcd::KeyRange own) {
  etcd::Kv kv(connections_.cluster());
  etcd::GetOptions first{
      .range = etcd::KeyRange::all(), .limit = kSampledKeysOfCluster, .keys_only = true};
  auto sample = co_await kv.get(first, connections_.deadline());
  if (!sample && sample.error().code == ErrorCode::kPermissionDenied) {
    first.range = std::move(own);
    sample = co_await kv.get(first, connections_.deadline());
  }
  if (!sample) co_return sample.error();
  const auto& header = sample->header();
  change_history([&header](KeyHistory& history) {
    history.commands.cluster_flag = cluster_id_flag(ClusterId{header.cluster_id()});
  });
  std::vector<snapshot::KeyEntry> entries;
  for (const auto& each : sample->kvs())
    entries.push_back({.key = each.key(), .revision = each.mod_revision()});
  const auto fits = [this, keys = *sample](const snapshot::KeyLog& log) {
    return log.compact_revision() <= cluster_.compact_revision && has_unchanged_keys(log, keys);
  };
  cluster_ = {.contact = Inventory::Contact::kSampled,
              .id = header.cluster_id(),
              .revision = header.revision(),
              .compact_revision = 0,
              .fits = fits,
              .known = KnownChanges::of(entries, header.revision())};
  monitor_.add_observed_times(times_);
  co_return Result<void>{};
}

ClusterHistoryOptions HistoryReader::cluster_options(std::int64_t min_revision) const {
  return {.scope = options_.scope,
          .min_revision = min_revision,
          .directory = options_.saved_directory,
          .min_free_space = monitor_.storage_policy().min_free_space,
          .on_progress = options_.on_progress,
          .on_search = options_.on_search};
}

Task<Result<void>> HistoryReader::read_key_versions(std::string key) {
  auto wanted = cluster_options(cluster_.revision);
  wanted.scope = {.word = key};
  wanted.extent = ClusterHistoryOptions::Extent::kOneKey;
  const auto file = co_await read_cluster_history(connections_, std::move(wanted));
  clear_progress();
  if (!file) co_return file.error();
  auto versions = LiveVersions::of((*file)->log, key);
  if (!versions) co_return versions.error();
  cluster_.compact_revision = versions->compact_revision;
  cluster_.versions = std::make_shared<const LiveVersions>(*std::move(versions));
  co_return Result<void>{};
}

// Only an outage is an error, since the plan has other ways to that revision.
Task<Result<void>> HistoryReader::read_cluster_state(std::int64_t revision) {
  const auto now = co_await read_any_key();
  if (!now && means_outage(now.error())) co_return now.error();
  if (!now) co_return Result<void>{};
  const auto file = co_await read_state_of_scope(connections_, options_.scope, revision);
  if (!file) co_return Result<void>{};
  change_history([&](KeyHistory& history) {
    history.parts = {{.file = *file}};
    history.commands.cluster_flag = cluster_id_flag(ClusterId{now->header().cluster_id()});
  });
  co_return Result<void>{};
}

Task<Result<void>> HistoryReader::read_cluster(const Read& read) {
  const auto now = co_await read_any_key();
  if (!now && now.error().code != ErrorCode::kPermissionDenied) co_return now.error();
  if (!now) co_return history_failure(now.error());
  auto wanted = cluster_options(now->header().revision());
  wanted.since = read.revisions.first;
  if (read.source == Read::Source::kRecentCluster)
    wanted.extent = ClusterHistoryOptions::Extent::kLastDeletion;
  const auto file = co_await read_cluster_history(connections_, std::move(wanted));
  clear_progress();
  if (!file) co_return file.error();
  const auto id = now->header().cluster_id();
  const auto& log = (*file)->log;
  change_history([&](KeyHistory& history) {
    history.parts = {{.file = *file}};
    history.commands.cluster_flag = cluster_id_flag(ClusterId{id});
  });
  saved_.emplace(monitor_,
                 SavedHistory::Options{options_.saved_directory, id, log.compact_revision(),
                                       options_.scope, options_.note});
  if (!cluster_.file) monitor_.add_observed_times(times_);
  cluster_ = {.contact = Inventory::Contact::kRead,
              .id = id,
              .revision = log.revision(),
              .compact_revision = log.compact_revision(),
              .file = *file};
  co_return Result<void>{};
}

void HistoryReader::read_saved_files(SavedFiles wanted) {
  auto joined = KeyHistory{history_->parts};
  const bool has_grown =
      saved_ ? saved_->add_to(joined, wanted)
             : SavedHistory(monitor_, {options_.saved_directory, cluster_.id.value_or(0),
                                       cluster_.compact_revision, options_.scope, options_.note})
                   .add_to(joined, wanted, cluster_.fits);
  if (has_grown)
    change_history([&joined](KeyHistory& history) { history.parts = std::move(joined.parts); });
}

void HistoryReader::read_saved_revert(std::uint64_t id) {
  const auto path = saved_->path_of(SavedHistory::Kind::kReplaced, id);
  if (path.empty()) return;
  const auto file = saved_->open(path);
  if (file) revert_record_ = *file;
  if (!file) options_.note("Warning: a saved file is not used: " + file.error().message);
}

Result<void> HistoryReader::list_stored(Listing listing) {
  if (stored_.was_given_up) --problems_;
  stored_ = {.is_listed = true};
  auto files = monitor_.list(listing);
  if (!files && files.error().code == ErrorCode::kCancelled) return files.error();
  stored_.was_given_up = !files && listing == Listing::kOptional;
  stored_.is_configured = !files || files->has_value();
  if (!files) report_problem("the backups cannot be listed: " + files.error().message);
  stored_.is_accessible = files.has_value();
  if (!files || !*files) return {};
  const auto is_encrypted = [](const auto& record) { return record.encryption.has_value(); };
  if (backup::age_key_file().empty() && std::ranges::any_of((*files)->backups, is_encrypted))
    stored_.is_accessible = false;
  stored_.segment_interval = (*files)->segment_interval;
  stored_.stall = (*files)->stall;
  stored_.has_unread_records = (*files)->has_unread_records;
  const Notes problem = [this](std::string_view clause) { report_problem(clause); };
  const Notes doubt = [this](std::string_view sentences) {
    if (std::ranges::count(doubts_, sentences) > 0) return;
    options_.note("Warning: " + doubts_.emplace_back(sentences));
  };
  if (cluster_.id) (*files)->cluster.id = ClusterId{*cluster_.id};
  stored_.log = std::make_unique<ChangeLogReader>(
      monitor_, **std::move(files), times_,
      ChangeLogReader::Reports{options_.note, problem, doubt, options_.on_progress});
  if (const auto& why = stored_.log->catalogue().doubt_about_writer(); !why.empty())
    doubt(why + ".");
  return {};
}

bool HistoryReader::ask_to_store() {
  store_request_ = monitor_.ask_to_store() ? StoreRequest::kDone : StoreRequest::kUnanswered;
  return store_request_ == StoreRequest::kDone;
}

Result<void> HistoryReader::select_present_timeline() {
  stored_.has_timeline = true;
  if (const auto one = stored_.log->catalogue().require_one_cluster(); !one) {
    report_problem(one.error().message);
    stored_.log.reset();
    return {};
  }
  auto known = cluster_.known;
  if (cluster_.file && !stored_.log->stretches().empty()) {
    ETCDMON_TRY(known, KnownChanges::of(cluster_.file->log.base()));
  }
  stored_.log->set_present_history(std::move(known));
  return {};
}

Result<void> HistoryReader::select_earlier_timeline() {
  if (auto listed = list_stored(Listing::kRequired); !listed) return listed;
  if (!stored_.log)
    return Error{ErrorCode::kFailedPrecondition, "--history needs backups: " + advice_for_older()};
  if (auto one = stored_.log->catalogue().require_one_cluster(); !one) return one;
  const auto time = *options_.timeline;
  const auto all = earlier_timelines();
  const auto found = std::ranges::find_if(all, [time](const auto& each) { return each.has(time); });
  if (found == all.end()) return no_timeline_at(time, all);
  stored_.log->select(*found);
  stored_.has_timeline = true;
  change_history([&found](KeyHistory& history) {
    history.commands.history_flag = " --history=" + history_argument(*found);
  });
  return {};
}

// Adds what a snapshot at that moment would have had.
Result<void> HistoryReader::read_end_of_timeline() {
  const auto last = timeline()->last_revision;
  if (auto added = read_changes({{last, last}, NeededChanges::kAll}); !added) return added;
  if (!history_->has(last))
    return Error{ErrorCode::kUnavailable, title_of(*timeline()) + " cannot be read"};
  cluster_.revision = last;
  cluster_.compact_revision = history_->newest().compact_revision();
  return {};
}

Result<void> HistoryReader::read_newest_backup() {
  if (const auto listed = read_files({.kind = Need::Kind::kCoverage}); !listed)
    return listed.error();
  for (const auto& each :
       stored_.log ? stored_.log->backups() : std::vector<backup::BackupRecord>()) {
    Read one{.source = Read::Source::kBackups, .backups = {each.name}};
    if (auto added = read_backups(one); !added) return added;
    if (history_->parts.empty()) continue;
    change_history([&each](KeyHistory& history) {
      history.commands.cluster_flag = cluster_id_flag(each.cluster_id.value_or(ClusterId()));
    });
    options_.note("Warning: the cluster cannot be read: " + cluster_.outage->message);
    return {};
  }
  return *cluster_.outage;
}

// Only those that the cluster has compacted.
Result<void> HistoryReader::read_changes(ChangeQuery query) {
  if (cluster_.compact_revision == 0) return {};
  query.revisions.last = std::min(query.revisions.last, cluster_.compact_revision);
  ETCDMON_TRY(auto parts, stored_.log->read(query, *history_));
  for (auto& part : parts) {
    stored_.read_backups.insert(part.path);
    add_part(std::move(part));
  }
  return {};
}

Result<void> HistoryReader::read_times(std::span<const std::int64_t> revisions) {
  return stored_.log ? stored_.log->read_times(revisions) : Result<void>();
}

bool HistoryReader::can_read_backups() const {
  return stored_.read_backups.size() < kMaxSearchedBackups &&
         stored_.read_bytes < kMaxSearchedBytes;
}

Result<void> HistoryReader::read_backups(Read& read) {
  const auto& records = stored_.log->catalogue().files().backups;
  auto next = read.backups.begin();
  for (; next != read.backups.end() && can_read_backups(); ++next) {
    stored_.read_backups.insert(*next);
    const auto record = std::ranges::find(records, *next, &backup::BackupRecord::name);
    if (record != records.end()) stored_.read_bytes += record->bytes;
    const auto file = open_database(monitor_, *next);
    // Only an interruption is an error, since the other files may be enough.
    if (!file && file.error().code == ErrorCode::kCancelled) return file.error();
    if (file) add_part({.file = *file, .path = *next, .is_backup = true});
    if (!file) report_problem("not all backups were searched: " + file.error().message);
  }
  read.postponed.insert(read.postponed.begin(), next, read.backups.end());
  read.backups.erase(next, read.backups.end());
  stored_.has_skipped_backups = !read.postponed.empty();
  return {};
}

void HistoryReader::add_part(KeyHistory::Part part) {
  const auto name = part.path;
  bool fits = !cluster_.fits || cluster_.fits(part.file->log.base());
  if (fits) change_history([&](KeyHistory& history) { fits = history.insert(std::move(part)); });
  if (fits) return;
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

std::vector<backup::Timeline> HistoryReader::earlier_timelines() const {
  if (!stored_.log || timeline() != nullptr) return {};
  return stored_.log->catalogue().earlier_timelines();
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

// Those that a monitor may be about to store. One that has just stored its changes has no others.
std::optional<RevisionRange> HistoryReader::awaited_revisions() const {
  if (!is_capturing() || store_request_ == StoreRequest::kDone) return std::nullopt;
  return inventory().unstored();
}

bool HistoryReader::has_stalled_changes() const {
  return stored_.stall && stored_.stall->unstored_revision != 0 && inventory().unstored();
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
  if (has_stalled_changes()) {
    lines.push_back(
        fmt::format("The monitor cannot store its newest changes: {}.", stored_.stall->why));
  } else if (coverage.open_gap) {
    lines.push_back(
        fmt::format("It continues only with the next backup, because {}.", coverage.open_gap->why));
  } else if (const auto awaited = awaited_revisions(); awaited && !lines.empty()) {
    lines.push_back(fmt::format(
        "etcd has compacted the revisions {} to {}, and they are not stored yet. A running monitor "
        "stores them within {}.",
        awaited->first, awaited->last, human_duration(*stored_.segment_interval)));
  }
  return lines;
}

std::string HistoryReader::advice_for_older(std::int64_t revision) const {
  if (!stored_.is_configured) {
    return monitor_.flags().empty() ? "--config reads the monitor's backups and change log"
                                    : "the monitor's configuration has no backups";
  }
  if (!is_complete() || stored_.has_unread_records)
    return "some of the monitor's files cannot be read";
  if (stored_.has_skipped_backups)
    return "the change log and the backups that were searched do not have it either";
  if (has_stalled_changes() && revision >= inventory().unstored()->first)
    return fmt::format("the change log has stalled ({}). Fix that, and run the command again",
                       stored_.stall->why);
  const auto awaited = awaited_revisions();
  if (!awaited || revision < awaited->first)
    return "the monitor's backups and change log do not have it either";
  return fmt::format(
      "the monitor's backups and change log do not have it yet. They end at revision {}; if the "
      "monitor is running, run the command again in {}",
      awaited->first - 1, human_duration(*stored_.segment_interval));
}

}  // namespace etcdmon::recovery
