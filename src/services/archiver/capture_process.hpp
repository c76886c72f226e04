// archiver/capture_process.hpp: keeps `etcd-monitor backup capture` running for one cluster.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "archiver/capture_tracker.hpp"
#include "archiver/host.hpp"
#include "async/event.hpp"
#include "async/subprocess.hpp"
#include "async/task_scope.hpp"
#include "base/log.hpp"

namespace etcdmon::archiver {

/// Starts the process again if it ends, stops reporting, or is stuck. Publishes its state.
///
/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction; the references outlive it.
class CaptureProcess {
 public:
  struct Parts {
    Executor executor;
    Host& host;
    backup::BackupTracker& notes;
    std::string cluster;
    /// The log needs a backup, or the stored backups have changed.
    std::function<void()> on_change;
    std::function<void()> on_trouble;  ///< CaptureTracker::trouble() has changed
    Logger logger;
  };

  explicit CaptureProcess(Parts parts);

  /// Starts, restarts or ends the process, as the settings require.
  void reload() { reload_.set(); }
  /// The process gets a moment to store what it has received.
  Task<> stop();

  /// Has it close the open segment, and read the list of backups again.
  void refresh();
  /// Returns when the watch is open or has failed, and after some seconds at the latest. A backup
  /// that begins earlier cannot be continued, or is followed by changes with the previous key.
  Task<> wait_for_start();
  /// Returns when the revision is stored, and after some seconds at the latest.
  Task<> wait_until_stored(std::int64_t revision);

  /// True once if the first listing had no segments.
  bool take_first_start() { return is_new_.has_value() && std::exchange(*is_new_, false); }
  bool is_on() const { return parts_.host.settings().logs_changes(); }
  /// At the last pulse; nullopt: no leader answers.
  std::optional<std::int64_t> leader_revision() const;
  CaptureTracker& tracker() { return tracker_; }
  const CaptureTracker& tracker() const { return tracker_; }

 private:
  Task<> supervise();
  /// Returns why the process has ended; empty: the settings have changed.
  Task<std::string> run();
  Task<> read_reports(std::shared_ptr<async::Subprocess> child);
  Task<> read_messages(std::shared_ptr<async::Subprocess> child);
  std::vector<std::string> arguments() const;
  /// The process has the settings from before a reload.
  bool is_outdated() const;
  void accept(backup::CaptureReport report);
  void log_changes(const backup::ChangeLogStatus& before);
  void publish();

  Parts parts_;
  CaptureTracker tracker_;
  std::shared_ptr<async::Subprocess> child_;  ///< null: none runs
  bool has_reported_ = false;                 ///< so it is ready for signals
  bool has_ended_ = false;
  std::string configuration_;  ///< of the process
  struct Published {
    bool has_finding = false;
    std::string trouble{};
  } published_;
  std::optional<bool> is_new_;  ///< nullopt: not listed yet
  SteadyTime heard_at_{};
  std::string last_message_;
  std::optional<WallTime> logged_gap_;  ///< its beginning
  async::Event reload_;                 ///< or another reason to look at the process
  async::Event reported_;
  async::TaskScope readers_;
  async::TaskScope scope_;
};

}  // namespace etcdmon::archiver
