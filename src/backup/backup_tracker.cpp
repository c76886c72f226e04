#include "backup/backup_tracker.hpp"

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

BackupTracker::BackupTracker(Executor executor, const Directories& directories,
                             store::StateStore& store, OnBackup on_backup, const Logger& logger)
    : store_(store), on_backup_(std::move(on_backup)), logger_(logger), scope_(executor, logger) {
  for (const auto& [name, directory] : directories) {
    auto& cluster = clusters_[name];
    if (!directory.empty()) cluster.directory = std::make_shared<SnapshotDirectory>(directory);
  }
}

Result<void> BackupTracker::start() {
  ETCDMON_TRY(const auto records, store_.load(store::Kind::kBackup));
  for (const auto& record : records) {
    const bool in_directory = record.key.starts_with(kInDirectory);
    const bool is_made = record.key.starts_with(kMade);
    const auto slash = record.key.find('/');
    const auto cluster = clusters_.find(record.key.substr(slash + 1));
    if (cluster != clusters_.end() && record.key.starts_with(kFailures)) {
      cluster->second.failures = parse_failures(record.body);
      continue;
    }
    std::int64_t time = 0;
    const auto* const end = record.body.data() + record.body.size();
    const bool valid = std::from_chars(record.body.data(), end, time).ptr == end;
    if (cluster == clusters_.end() || !valid) continue;
    if (is_made) {
      cluster->second.last_made = WallTime(Duration(time));
      continue;
    }
    if (in_directory) {
      cluster->second.saved = WallTime(Duration(time));
      if (cluster->second.directory)
        cluster->second.directory->restore_last_valid(*cluster->second.saved);
      continue;
    }
    cluster->second.reported = WallTime(Duration(time));
    publish(cluster->first, cluster->second);
  }
  scope_.spawn("backups", scan_directories());
  return {};
}

Task<> BackupTracker::scan_directories() {
  while (true) {
    for (auto& [name, cluster] : clusters_) {
      co_await correct_reported(name);
      if (!cluster.directory) continue;
      auto job = [directory = cluster.directory] {
        return directory->scan(SystemClock{}.now().wall);
      };
      auto found = co_await pool_.run(std::move(job));
      if (!found) continue;
      if (found->trouble != cluster.found.trouble && !found->trouble.empty())
        logger_.warn("invalid backup ignored", {{"cluster", name}, {"why", found->trouble}});
      cluster.found = *std::move(found);
      publish(name, cluster);
      co_await save_last_valid(name);
    }
    co_await async::sleep_for(kScanInterval);
  }
}

// The clock was ahead when the backup was reported.
Task<> BackupTracker::correct_reported(std::string name) {
  const auto now = SystemClock{}.now().wall;
  const auto& reported = clusters_.at(name).reported;
  if (!reported || !is_from_future(*reported, now)) co_return;
  // After an error, the next scan tries again.
  (void)co_await report(std::move(name), now);
}

// Otherwise a restart would make a directory without valid snapshots as good as new.
Task<> BackupTracker::save_last_valid(std::string name) {
  auto& cluster = clusters_.at(name);
  const auto last = cluster.directory->last_valid();
  if (!last || last == cluster.saved) co_return;
  store::Change change;
  change.put.push_back(record_of(std::string(kInDirectory) + name, *last));
  // After an error, the next scan tries again.
  const auto saved = co_await store_.commit(std::move(change));
  if (saved) cluster.saved = last;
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
  auto facts = cluster.found;
  if (const auto& made = cluster.made) {
    const bool is_newer =
        made->last ? !facts.last || *made->last > *facts.last : !facts.last && !facts.none_since;
    if (is_newer) facts = *made;
    if (facts.trouble.empty()) facts.trouble = made->trouble;
    facts.restore_time = made->restore_time;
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
