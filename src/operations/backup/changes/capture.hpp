// backup/changes/capture.hpp: stores all changes of one cluster. It is the whole work of the
// process `backup capture`.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "async/event.hpp"
#include "async/task_scope.hpp"
#include "backup/changes/capture_directory.hpp"
#include "backup/changes/change_watch.hpp"
#include "backup/changes/status.hpp"
#include "backup/changes/storage_thread.hpp"

namespace etcdmon::backup {

/// Resumes after the last stored segment. It survives every failure of the cluster and of the
/// storage, and reports it. It does not take backups, but reports when it needs one.
///
/// Threads:  the loop only.
/// Lifetime: until the process ends, since a call to the storage may hang. Killing the process at
///           any time loses nothing, as long as the next capture can catch up from etcd.
class Capture {
 public:
  struct Options {
    Job::Options job{};
    ChangeWatch::FindCluster find_cluster{};
    model::KnownCluster known{};
    /// The last one that an earlier process has reported; nullopt: use the newest backup.
    std::optional<BacklogBasis> basis{};
    /// Earlier processes have failed at the next revision, so a new chain begins.
    bool skips_backlog = false;
    /// Called after each change, and at least every ten seconds.
    std::function<void(const CaptureReport&)> on_report{};
  };

  Capture(Executor executor, Options options);

  void start();
  /// Checks that the member is up to date, closes the open segment, and reads the list of backups
  /// again.
  void refresh();
  /// Stores what it has received, or leaves it in the CaptureDirectory if the storage does not take
  /// it by `deadline`. False: neither has worked.
  Task<bool> finish(Deadline deadline);

 private:
  /// What is known about the storage.
  struct Stored {
    StoredFiles listing{};  ///< without foreign histories
    ClusterId listed_for{};
    std::string fingerprint{};  ///< of all backups
    std::vector<OtherCluster> others{};
    bool has_adopted = false;  ///< segments of the CaptureDirectory are still in the spool
    bool knows_retention = false;
    bool is_ambiguous = false;            ///< `listing` has the files of two clusters
    std::optional<WallTime> listed_at{};  ///< nullopt: not yet
    SteadyTime next_listing{};
    std::optional<SegmentName> last{};    ///< that has left the spool, or was found at the start
    BacklogBasis basis{};                 ///< at about the end of `last`
    std::deque<StoredSegment> expired{};  ///< no longer in `listing`, but not deleted yet
    std::optional<SteadyTime> busy_since{};
    std::string trouble{};
    ChangeLogStatus status{};
    std::optional<Chain> planned_chain{};
    RoomPlan plan{};
    std::optional<Volume> volume{};  ///< at the last probe; nullopt: unlimited
    std::uint64_t log_bytes = 0;     ///< at that time
    /// The log may always regain this size, or a full disk would shrink it with each deletion. It
    /// includes the space of the backups that were deleted for the log.
    std::uint64_t largest_log_bytes = 0;
    bool is_volume_small = false;  ///< it has less room than the settings allow
    bool fits_extra_backup = true;
    bool is_probed = false;   ///< since the last write or wait
    bool is_overdue = false;  ///< a command has asked for segments that are still in the spool
    /// The end of this monitor's log at the start, until the cluster has been compared with it.
    std::optional<SegmentName> resumed{};
    std::int64_t lost_revision = 0;  ///< see CaptureReport
  };

  /// What is known about other monitors that write to the same folder, for the same cluster ID.
  struct OtherWriters {
    std::size_t segments = 0;  ///< that they have stored while this capture ran
    bool has_warned = false;
    bool has_joined = false;
    /// Their newest chain cannot be of the watched cluster, but the files do not show that yet.
    std::optional<Chain> rival{};
    /// A backup from then on shows it, even if this cluster is idle; nullopt: none is needed.
    std::optional<WallTime> backup_after{};
  };

  Task<> close_segments();
  /// Returns at once while the storage fails.
  Task<> wait_until_stored(Deadline deadline);
  Task<> serve_storage();
  /// Returns how long to wait before the next step.
  Task<Duration> storage_step();
  Task<Duration> read_storage();
  void start_watch();
  ClusterId cluster_id() const;
  /// Before `listed` replaces the known segments.
  void notice_other_writer(const std::vector<StoredSegment>& listed);
  void notice_rival(WallTime now);
  void remember_chain();
  void notice_rollback();
  Task<> probe_storage();
  /// On a disk where the files must stop growing, the log grows in place of backups.
  Task<> grow_on_volume();
  /// The listing has only files of the watched cluster, and their retention is known.
  bool may_delete() const;
  Task<Duration> store(FinishedSegment segment);
  Task<> delete_some();
  /// With a `max_size` that the disk has room for: see SpaceBudget.
  ChangeLogSettings fit_to_volume();
  void plan(std::uint64_t next_bytes);
  void on_watch_changed();
  void set_state(CaptureReport& report) const;
  void write_stall(const CaptureReport& report);
  void report();

  Executor executor_;
  Options options_;
  StorageThread storage_;
  CaptureDirectory directory_;
  Spool spool_;
  std::optional<Recorder> recorder_;  ///< after the first listing
  std::optional<ChangeWatch> watch_;
  Stored stored_;
  OtherWriters writers_;
  async::Event flush_;
  async::Event storage_work_;
  CaptureReport reported_;
  SteadyTime reported_at_{};
  async::TaskScope scope_;
};

}  // namespace etcdmon::backup
