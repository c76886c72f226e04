// archiver/capture_tracker.hpp: what the reports of a cluster's capture mean: its state and lag,
// when it gets a backup, and when it is restarted. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "alert/rules/rule_input.hpp"
#include "backup/changes/status.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::archiver {

class CaptureTracker {
 public:
  /// Of a capture that works.
  static constexpr std::chrono::seconds kLongestSilence{60};

  CaptureTracker() { report_.log.state = backup::CaptureState::kStarting; }

  /// `leader_revision`: at the last pulse; nullopt: no leader answers.
  void add(backup::CaptureReport report, std::optional<std::int64_t> leader_revision,
           const Now& now);
  /// The process has ended or was restarted. It is stalled until a new one works.
  void fail(const std::string& why);
  /// Two processes in a row have failed while they were watching, without storing anything in
  /// between. A third one would probably fail at the same revision.
  bool must_skip_backlog() const { return failed_.processes >= 2; }
  /// The watched member has fallen behind the leader, which the capture cannot see by itself. If
  /// the member has the changes, it gets minutes to send them, since a new watch would add to its
  /// work.
  bool is_stuck(SteadyTime now) const;
  /// True when the watched member begins to miss pulses or to lag. The capture must then check it,
  /// since a member that is cut off looks like an idle cluster from there. Also true when its
  /// database has shrunk, which the capture must measure.
  bool add_pulse(const model::Observation& seen, std::optional<std::int64_t> leader_revision,
                 SteadyTime now);

  /// After each attempt to take a backup. `was_extra`: it was taken only for the change log.
  void note_backup(const Now& began, const Now& ended, bool was_extra, bool has_succeeded);
  /// When to take the backup that the log needs; nullopt: it needs none. The wait doubles with each
  /// extra backup of the last hour, since a snapshot loads its member. After a failure, it begins
  /// at 2 seconds and doubles up to a minute.
  std::optional<SteadyTime> backup_due() const;
  /// The changes that are stored now continue no backup, so they cannot be restored.
  bool lacks_base() const { return report_.need == backup::BackupNeed::kBase; }

  const backup::CaptureReport& report() const { return report_; }
  /// Changes are being stored, and they continue a backup.
  bool is_whole() const;
  /// The revision from which on the log has or is getting every change, also while the capture
  /// moves to another member; nullopt: it is not whole.
  std::optional<std::int64_t> logged_since() const;
  backup::ChangeLogStatus status(WallTime now) const;
  model::ChangeLogFacts facts(WallTime now) const;
  /// A clause for BackupFacts::trouble, without the wait of an alert. Empty: changes are being
  /// stored, or only the cluster is missing.
  std::string trouble() const;
  /// For the rule ChangeLogStalled. A cluster without a leader has no changes to lose.
  std::optional<alert::Finding> finding(const std::string& cluster, bool has_leader,
                                        SteadyTime now) const;

 private:
  struct Target {
    std::int64_t revision = 0;
    SteadyTime since{};
  };

  struct Pulses {
    std::uint64_t rounds = 0;
    std::optional<std::int64_t> leader_revision{};  ///< in that round
    bool is_checked = false;                        ///< since the member was last up to date
    bool lags = false;                              ///< the watched member, in that round
    SteadyTime next_check{};
  };

  struct Failures {
    int processes = 0;
    std::optional<std::int64_t> stored_revision{};
  };

  std::optional<Duration> lag(WallTime now) const;

  backup::CaptureReport report_;
  std::string failure_;
  std::optional<WallTime> complete_until_;  ///< every change up to this time is stored
  bool is_complete_ = false;                ///< at the last report
  std::optional<Target> behind_;            ///< the leader's revision that it has yet to reach
  Pulses pulses_;
  Failures failed_;
  WallTime backup_ended_{};
  std::vector<SteadyTime> extra_backups_;
  SteadyTime next_extra_backup_{};
  unsigned failed_backups_ = 0;  ///< in a row
};

}  // namespace etcdmon::archiver
