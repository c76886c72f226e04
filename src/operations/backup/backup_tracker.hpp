// backup/backup_tracker.hpp: the time of each cluster's last good backup.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "async/blocking_pool.hpp"
#include "async/event.hpp"
#include "async/task_scope.hpp"
#include "backup/page.hpp"
#include "backup/schedule.hpp"
#include "backup/snapshot_directory.hpp"
#include "base/log.hpp"
#include "store/state_store.hpp"

namespace etcdmon::backup {

/// Uses the newest valid snapshot in the cluster's `backup_directory`, the last backup that was
/// reported over HTTP, or the newest usable one that this monitor made: whichever is the newest.
/// Reported backups survive a restart.
///
/// Threads:  the loop only; files are read on a separate thread.
/// Lifetime: stop() must have completed before destruction; `store` outlives it.
class BackupTracker {
 public:
  static constexpr std::chrono::minutes kScanInterval{1};

  using OnBackup =
      std::function<void(const std::string& cluster, const model::BackupFacts& backup)>;
  /// The present revision of a cluster; 0: unknown.
  using RevisionOf = std::function<std::int64_t(const std::string& cluster)>;
  /// Backup directory by cluster name; empty: the cluster has none.
  using Directories = std::map<std::string, std::string>;

  BackupTracker(Executor executor, store::StateStore& store, OnBackup on_backup,
                RevisionOf revision_of, const Logger& logger);

  /// Begins to track these clusters. Blocks while it loads their reported backups.
  /// Errors: kDataLoss.
  Result<void> add(const Directories& directories);
  void remove(const std::string& cluster) { clusters_.erase(cluster); }
  Task<> stop(Deadline deadline);

  /// Records a good backup that another program made. It is saved when this returns.
  /// Errors: those of the store.
  Task<Result<void>> report(std::string cluster, WallTime at);

  /// nullopt: the cluster has no `backup_directory`.
  std::optional<WatchedBackups> watched(const std::string& cluster) const;

  /// The backups that this monitor makes.
  void set_made(const std::string& cluster, model::BackupFacts facts);
  /// The failed attempts of the schedule, which survive a restart. `newest` is not saved.
  ScheduleState failures(const std::string& cluster) const;
  void set_failures(const std::string& cluster, const ScheduleState& state);
  /// Other facts that survive a restart. Earlier releases ignore a text that is not a number.
  enum class Note : std::uint8_t {
    kBacklogBasis,
    kInventory,
    kRevisions,
  };
  /// Empty: there is none.
  std::string note(const std::string& cluster, Note kind) const;
  void set_note(const std::string& cluster, Note kind, std::string text);
  /// After backups were disabled.
  void forget_made(const std::string& cluster);

 private:
  struct Cluster {
    std::shared_ptr<SnapshotDirectory> directory;  ///< null: none is configured
    WatchedBackups watched;
    RevisionHistory revisions;  ///< only if there is a directory
    std::optional<SteadyTime> revisions_saved_at;
    std::optional<WallTime> reported;
    std::optional<WallTime> saved;  ///< SnapshotDirectory::last_valid() in state.db
    std::optional<model::BackupFacts> made;
    /// Time of the last usable backup of this monitor, or since when there is known to be none.
    std::optional<WallTime> last_made;
    ScheduleState failures;  ///< at the start
    std::map<Note, std::string> notes;
  };

  void restore(const store::Record& record, const std::string& name, Cluster& cluster) const;
  Task<> scan_directories();
  Task<> wait_for_revisions();
  void note_revision(const std::string& name, Cluster& cluster);
  Task<> scan_directory(std::string name);
  Task<> correct_reported(std::string name);
  Task<> save_last_valid(std::string name);
  Task<> save(store::Change change);
  void publish(const std::string& name, const Cluster& cluster) const;

  store::StateStore& store_;
  OnBackup on_backup_;
  RevisionOf revision_of_;
  Logger logger_;
  std::map<std::string, Cluster> clusters_;
  async::BlockingPool pool_{{.name = "backups", .threads = 1}};
  async::Event added_;
  bool scans_ = false;
  async::TaskScope scope_;
};

}  // namespace etcdmon::backup
