#include "backup/backup_tracker.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <sstream>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "backup/record.hpp"

namespace etcdmon::backup {

namespace {

// Before the name of a cluster, which has no slash.
constexpr std::string_view kInDirectory = "directory/";
constexpr std::string_view kMade = "made/";
constexpr std::string_view kFailures = "failures/";
constexpr std::array<std::string_view, 3> kNotes{"backlog/", "inventory/", "revisions/"};
constexpr std::chrono::minutes kSaveRevisionsEvery{10};
constexpr std::chrono::seconds kWaitForRevisions{3};

store::Record record_of(std::string key, WallTime at) {
  return {store::Kind::kBackup, std::move(key), fmt::format("{}", at.time_since_epoch().count())};
}

// "2 1797933600000000000 the disk is full". Earlier releases ignore what is not a single number.
ScheduleState parse_failures(const std::string& body) {
  std::istringstream fields(body);
  ScheduleState state;
  std::int64_t time = 0;
  if (!(fields >> state.failures >> time)) return {};
  state.last_failure = WallTime(Duration(time));
  std::getline(fields >> std::ws, state.why);
  return state;
}

}  // namespace

BackupTracker::BackupTracker(Executor executor, store::StateStore& store, OnBackup on_backup,
                             RevisionOf revision_of, const Logger& logger)
    : store_(store),
      on_backup_(std::move(on_backup)),
      revision_of_(std::move(revision_of)),
      logger_(logger),
      scope_(executor, logger) {}

Result<void> BackupTracker::add(const Directories& directories) {
  ETCDMON_TRY(const auto records, store_.load(store::Kind::kBackup));
  for (const auto& [name, directory] : directories) {
    auto& cluster = clusters_[name] = {};
    cluster.watched.directory = directory;
    if (!directory.empty()) cluster.directory = std::make_shared<SnapshotDirectory>(directory);
  }
  for (const auto& record : records) {
    const auto name = record.key.substr(record.key.find('/') + 1);
    if (directories.contains(name)) restore(record, name, clusters_.at(name));
  }
  added_.set();
  if (!std::exchange(scans_, true)) scope_.spawn("backups", scan_directories());
  return {};
}

void BackupTracker::restore(const store::Record& record, const std::string& name,
                            Cluster& cluster) const {
  if (record.key.starts_with(kFailures)) {
    cluster.failures = parse_failures(record.body);
    return;
  }
  for (std::size_t i = 0; i < kNotes.size(); ++i) {
    if (!record.key.starts_with(kNotes.at(i))) continue;
    cluster.notes[static_cast<Note>(i)] = record.body;
    if (static_cast<Note>(i) == Note::kRevisions)
      cluster.revisions = RevisionHistory::parse(record.body);
    return;
  }
  std::int64_t time = 0;
  const auto* const end = record.body.data() + record.body.size();
  if (std::from_chars(record.body.data(), end, time).ptr != end) return;
  const WallTime at{Duration(time)};
  if (record.key.starts_with(kMade)) {
    cluster.last_made = at;
  } else if (record.key.starts_with(kInDirectory)) {
    cluster.saved = at;
    if (cluster.directory) cluster.directory->restore_last_valid(at);
  } else {
    cluster.reported = at;
    publish(name, cluster);
  }
}

// Right after the start, no member has answered yet, and a copy of old data would count as new.
Task<> BackupTracker::wait_for_revisions() {
  const auto lacks_revision = [this](const auto& each) {
    const auto& [name, cluster] = each;
    return cluster.directory && !cluster.watched.is_scanned && revision_of_(name) == 0;
  };
  const auto end = std::chrono::steady_clock::now() + kWaitForRevisions;
  while (std::ranges::any_of(clusters_, lacks_revision) && std::chrono::steady_clock::now() < end)
    co_await async::sleep_for(std::chrono::milliseconds(50));
}

void BackupTracker::note_revision(const std::string& name, Cluster& cluster) {
  const auto revision = revision_of_(name);
  if (revision == 0) return;
  const auto now = SystemClock{}.now();
  cluster.revisions.add(now.wall, revision);
  if (cluster.revisions_saved_at && now.steady - *cluster.revisions_saved_at < kSaveRevisionsEvery)
    return;
  cluster.revisions_saved_at = now.steady;
  set_note(name, Note::kRevisions, cluster.revisions.to_text());
}

std::optional<WatchedBackups> BackupTracker::watched(const std::string& name) const {
  const auto found = clusters_.find(name);
  if (found == clusters_.end() || !found->second.directory) return std::nullopt;
  return found->second.watched;
}

Task<> BackupTracker::scan_directories() {
  while (true) {
    added_.reset();
    co_await wait_for_revisions();
    std::vector<std::string> names;
    for (const auto& [name, cluster] : clusters_) names.push_back(name);
    for (const auto& name : names) {
      co_await correct_reported(name);
      co_await scan_directory(name);
    }
    co_await added_.wait_until(std::chrono::steady_clock::now() + kScanInterval);
  }
}

// A reload may remove the cluster during each wait, here and below.
Task<> BackupTracker::scan_directory(std::string name) {
  auto cluster = clusters_.find(name);
  if (cluster == clusters_.end() || !cluster->second.directory) co_return;
  const auto directory = cluster->second.directory;
  note_revision(name, cluster->second);
  auto job = [directory, revisions = cluster->second.revisions] {
    return directory->scan(SystemClock{}.now().wall, revisions);
  };
  auto found = co_await pool_.run(std::move(job));
  cluster = clusters_.find(name);
  if (!found || cluster == clusters_.end() || cluster->second.directory != directory) co_return;
  auto& watched = cluster->second.watched;
  if (found->trouble != watched.newest.trouble && !found->trouble.empty())
    logger_.warn("invalid backup ignored", {{"cluster", name}, {"why", found->trouble}});
  watched.is_scanned = found->last || found->none_since;
  watched.newest = *std::move(found);
  publish(name, cluster->second);
  co_await save_last_valid(std::move(name));
}

// The clock was ahead when the backup was reported.
Task<> BackupTracker::correct_reported(std::string name) {
  const auto now = SystemClock{}.now().wall;
  if (!clusters_.contains(name)) co_return;
  const auto& reported = clusters_.at(name).reported;
  if (!reported || !is_from_future(*reported, now)) co_return;
  // After an error, the next scan tries again.
  (void)co_await report(std::move(name), now);
}

// Otherwise a restart would make a directory without valid snapshots as good as new.
Task<> BackupTracker::save_last_valid(std::string name) {
  const auto& cluster = clusters_.at(name);
  const auto last = cluster.directory->last_valid();
  if (!last || last == cluster.saved) co_return;
  store::Change change;
  change.put.push_back(record_of(std::string(kInDirectory) + name, *last));
  // After an error, the next scan tries again.
  const auto saved = co_await store_.commit(std::move(change));
  if (saved && clusters_.contains(name)) clusters_.at(name).saved = last;
}

// Otherwise a restart would make a monitor whose backups always fail as good as new.
Task<> BackupTracker::save(store::Change change) {
  // After an error, the next backup tries again.
  (void)co_await store_.commit(std::move(change));
}

ScheduleState BackupTracker::failures(const std::string& name) const {
  const auto found = clusters_.find(name);
  return found == clusters_.end() ? ScheduleState() : found->second.failures;
}

void BackupTracker::set_failures(const std::string& name, const ScheduleState& state) {
  const auto time = state.last_failure.value_or(WallTime()).time_since_epoch().count();
  store::Change change;
  change.put.push_back({store::Kind::kBackup, std::string(kFailures) + name,
                        fmt::format("{} {} {}", state.failures, time, state.why)});
  scope_.spawn("failed backups", save(std::move(change)));
}

std::string BackupTracker::note(const std::string& name, Note kind) const {
  const auto found = clusters_.find(name);
  if (found == clusters_.end() || !found->second.notes.contains(kind)) return {};
  return found->second.notes.at(kind);
}

void BackupTracker::set_note(const std::string& name, Note kind, std::string text) {
  if (std::exchange(clusters_[name].notes[kind], text) == text) return;
  store::Change change;
  change.put.push_back({store::Kind::kBackup,
                        std::string(kNotes.at(static_cast<std::size_t>(kind))) + name,
                        std::move(text)});
  scope_.spawn("note on backups", save(std::move(change)));
}

void BackupTracker::set_made(const std::string& name, model::BackupFacts facts) {
  auto& cluster = clusters_[name];
  const auto now = SystemClock{}.now().wall;
  if (facts.last) facts.last = time_for_age(*facts.last, cluster.last_made, now);
  auto last = facts.last ? facts.last : cluster.last_made;
  last = time_for_age(last.value_or(facts.none_since.value_or(now)), std::nullopt, now);
  if (!facts.last) facts.none_since = last;
  cluster.made = std::move(facts);
  if (last != cluster.last_made) {
    cluster.last_made = last;
    store::Change change;
    change.put.push_back(record_of(std::string(kMade) + name, *last));
    scope_.spawn("last backup", save(std::move(change)));
  }
  publish(name, cluster);
}

void BackupTracker::forget_made(const std::string& name) {
  auto& cluster = clusters_[name];
  if (!cluster.made) return;
  cluster.made.reset();
  publish(name, cluster);
}

void BackupTracker::publish(const std::string& name, const Cluster& cluster) const {
  auto facts = cluster.watched.newest;
  if (const auto& made = cluster.made) {
    const bool is_newer =
        made->last ? !facts.last || *made->last > *facts.last : !facts.last && !facts.none_since;
    if (is_newer) facts = *made;
    if (!made->trouble.empty()) facts.trouble = made->trouble;
    facts.restore_time = made->restore_time;
    facts.unread = made->unread.empty() ? cluster.watched.newest.unread : made->unread;
  }
  if (cluster.reported && (!facts.last || *cluster.reported > *facts.last)) {
    facts.last = cluster.reported;
    facts.source = "reported";
    facts.verification.clear();
  }
  on_backup_(name, facts);
}

Task<Result<void>> BackupTracker::report(std::string cluster, WallTime at) {
  store::Change change;
  change.put.push_back(record_of(cluster, at));
  const auto saved = co_await store_.commit(std::move(change));
  if (!saved) co_return saved.error();
  auto& known = clusters_[cluster];
  known.reported = at;
  publish(cluster, known);
  co_return Result<void>{};
}

Task<> BackupTracker::stop(Deadline deadline) {
  co_await scope_.close();
  static_cast<void>(co_await pool_.close(deadline));
}

}  // namespace etcdmon::backup
