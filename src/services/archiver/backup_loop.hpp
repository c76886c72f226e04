// archiver/backup_loop.hpp: makes and verifies the scheduled backups of all clusters, and knows the
// last backup of each.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "archiver/capture_process.hpp"
#include "archiver/encryption_progress.hpp"
#include "archiver/host.hpp"
#include "archiver/inventory.hpp"
#include "async/event.hpp"
#include "async/semaphore.hpp"
#include "async/subprocess.hpp"
#include "async/task_scope.hpp"
#include "backup/backup_tracker.hpp"
#include "backup/page.hpp"
#include "backup/schedule.hpp"
#include "base/log.hpp"
#include "interfaces/backup_service.hpp"
#include "os/signals.hpp"
#include "recovery/notices/recovery.hpp"
#include "store/state_store.hpp"

namespace etcdmon::archiver {

/// Runs `etcd-monitor backup list`, `now`, `verify` and `encrypt` as child processes, so that
/// neither a large snapshot nor a faulty disk can disturb the monitor. At most two run at a time,
/// plus one that saves a deletion. Each receives its configuration, with the secrets, on standard
/// input. Each cluster also has a CaptureProcess.
///
/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction; the references outlive it.
class BackupLoop : public interfaces::BackupService {
 public:
  BackupLoop(Executor executor, Host& host, store::StateStore& store, const Logger& logger);

  /// Begins with the configured clusters that it does not have yet. Blocks while it loads their
  /// reported backups. Errors: kDataLoss.
  Result<void> add_new();
  /// Ends the running backup of the cluster. Nothing of it remains.
  Task<> remove(std::string name);
  /// The same for all clusters.
  Task<> stop();
  /// Applies changed settings soon.
  void reload();

  Task<Result<void>> report(std::string cluster, WallTime at) override;
  Result<void> request_backup(const std::string& name) override;
  /// Takes a backup before any other work on the cluster. False: there is no such cluster.
  bool save_deletion(const std::string& name, backup::Reason reason);
  /// After another part of the monitor has made a backup.
  void list_again(const std::string& name);
  /// Has the capture store what it has received, without waiting for its interval.
  void store_changes(const std::string& name);
  /// What the last listing of each cluster has found.
  std::vector<backup::FolderRetention> recorded_retention() const;
  recovery::BackupState state(const std::string& name) const;
  /// For a cluster that has lost its data, or has older data than before. No text: there is none.
  model::Advice restore_step(const std::string& name) const;
  /// Whether a backup is being made or verified.
  bool is_running(const std::string& cluster) const {
    const auto found = clusters_.find(cluster);
    return found != clusters_.end() && !found->second.page.activity.empty();
  }
  /// Ends a backup or a verification that runs.
  void interrupt(const std::string& cluster) const {
    const auto found = clusters_.find(cluster);
    if (found != clusters_.end() && found->second.child)
      (void)found->second.child->signal(os::kSigTerm);
  }
  /// The newest first. Empty: there are none, or they could not be read.
  std::span<const backup::BackupRecord> records(const std::string& cluster) const;
  /// Empty: there is no such cluster.
  std::string page(const std::string& cluster, WallTime now) const override;
  /// See backup::recovery_point(). nullopt also if there is no such cluster.
  std::optional<Duration> recovery_point(const std::string& cluster, WallTime now) const;

 private:
  struct Cluster {
    backup::BackupsPage page{};
    std::optional<backup::BackupSettings> settings{};  ///< nullopt: those of the host apply
    backup::ScheduleState schedule{};
    Inventory inventory{};
    EncryptionProgress encryption{};
    bool is_encrypting = false;
    mutable std::vector<backup::CoveredTime> stretches{};  ///< state() returns a view of them
    bool may_have_fewer = false;       ///< backups than in the last listing, as after retention
    std::set<std::string> verified{};  ///< pending backups whose verification was tried
    std::set<std::string> repeated{};  ///< older ones whose verification was repeated
    std::optional<SteadyTime> next_repeat{};
    std::vector<std::string> recipients{};  ///< the configured ones, once a backup has had them
    std::string notice{};                   ///< the last one of clock_notice()
    std::vector<std::string> warnings{};    ///< of the last backup; they are not logged again
    /// When the newest backup was made that needs no event any more; nullopt: not read yet.
    std::optional<WallTime> reported{};
    std::shared_ptr<async::Subprocess> child{};  ///< null: none runs
    bool is_requested = false;  ///< by a user; until that backup is listed or has failed
    backup::Reason deletion = backup::Reason::kNone;  ///< the same for save_deletion()
    async::Event changed{};                           ///< another step is due
    std::unique_ptr<async::TaskScope> scope{};
    std::unique_ptr<CaptureProcess> capture{};
  };
  /// The output of a child process, or why it failed.
  using Output = Result<std::string>;

  /// With what the capture knows.
  backup::BackupsPage live_page(const Cluster& cluster, WallTime now) const;
  /// With the retention that the cluster's folder has recorded.
  const backup::BackupSettings& settings_of(const Cluster& cluster) const;
  void apply_recorded_retention(Cluster& cluster) const;
  Duration read_interval(const std::string& name) const;
  Task<> serve(std::string name);
  /// Returns when the next backup or verification may be due.
  Task<WallTime> step(std::string name);
  Task<Result<void>> read_backups(std::string name);
  void update_schedule(Cluster& cluster) const;
  void take_inventory(const std::string& name, Cluster& cluster);
  Task<> make_backup(std::string name, backup::Reason reason = backup::Reason::kNone);
  Task<> verify_new(std::string name);
  /// Verifies an older backup again, if that is due.
  Task<> repeat_verification(std::string name);
  /// Reports the files from before encryption was on, and encrypts some of them if that is due.
  Task<> encrypt_earlier(std::string name);
  Task<Output> run(std::string name, std::string subcommand, std::string argument = {});
  void note_failure(const std::string& name, Cluster& cluster, const std::string& why);
  void forget_failures(const std::string& name, Cluster& cluster);
  void report_failures(const std::string& name, const backup::Failures& failures) const;
  void publish(const std::string& name, const Cluster& cluster);
  void log_warnings(const std::string& name, Cluster& cluster,
                    std::vector<std::string> warnings) const;
  void log_room(const std::string& name, Cluster& cluster) const;
  /// Logs once that a backup has a time in the future.
  void log_wrong_clock(const std::string& name, Cluster& cluster) const;
  /// Also for a backup that an operator made with `etcd-monitor backup now`.
  void report_new_backup(const std::string& name, Cluster& cluster) const;
  void publish_event(const std::string& cluster, std::string text) const;

  Executor executor_;
  Host& host_;
  Logger logger_;
  backup::BackupTracker tracker_;
  std::map<std::string, Cluster> clusters_;
  async::Semaphore places_{2};
  async::Semaphore deletion_places_{1};
};

}  // namespace etcdmon::archiver
