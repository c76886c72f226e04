// backup/schedule.hpp: when the next backup or verification of a cluster is due.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "backup/record.hpp"
#include "backup/settings.hpp"
#include "base/clock.hpp"

namespace etcdmon::backup {

struct ScheduleState {
  std::optional<WallTime> newest{};  ///< when the newest backup was taken, by any process
  int failures = 0;                  ///< consecutive failed attempts
  std::optional<WallTime> last_failure{};
  std::string why{};             ///< of the last failure
  bool retries_at_once = false;  ///< the monitor was restarted since, perhaps with a fix
};

/// Failed backups and verifications since the last backup that worked.
struct Failures {
  int count = 0;
  std::string why{};  ///< of the last one
};
/// `backups`: the newest first.
Failures failures_in_a_row(const ScheduleState& state, const std::vector<BackupRecord>& backups);

/// The wall time is used, so that a restart of the monitor neither adds nor skips a backup. After a
/// failure the next attempt follows in 5 minutes, then in 10, up to an hour.
WallTime next_backup(const ScheduleState& state, Duration interval, WallTime now);

/// Whether a key of `encryption` cannot decrypt `backup`. The changes after that backup are then of
/// no use to someone who has only that key. Also if it is not encrypted: it cannot test the key.
bool lacks_recipient(const BackupRecord& backup, const EncryptionSettings& encryption);

/// Or requested by a user. Other backups must not postpone the schedule. Null: there is none.
const BackupRecord* newest_scheduled(const std::vector<BackupRecord>& backups);
/// Of the pending backups, the newest scheduled one and all that have a reason.
std::set<std::string> due_verifications(const std::vector<BackupRecord>& backups);

struct DueBackup {
  WallTime at{};
  Reason reason = Reason::kNone;  ///< kChangeLog: only the log needs it by then

  bool operator==(const DueBackup&) const = default;
};
/// The earlier of the scheduled backup and the one that the change log needs at `needed`. Failures
/// delay both, unless the log `lacks_base`: no new change can be restored then, so `needed` alone
/// decides. `interval` 0: there is no schedule. nullopt: neither is due.
std::optional<DueBackup> due_backup(const ScheduleState& state, Duration interval,
                                    std::optional<WallTime> needed, WallTime now,
                                    bool lacks_base = false);

/// The older good backup whose last verification is the longest ago, without those in `tried`.
/// nullptr: none is as old as `interval`, or one was verified again within it. `backups`: the
/// newest first.
const BackupRecord* next_repeated_verification(const std::vector<BackupRecord>& backups,
                                               const std::set<std::string>& tried,
                                               Duration interval, WallTime now);

}  // namespace etcdmon::backup
