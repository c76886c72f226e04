// backup/retention.hpp: which backups are deleted.
#pragma once

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "backup/record.hpp"

namespace etcdmon::backup {

struct Retention {
  std::size_t keep_count = 0;  ///< 0: no limit
  Duration keep_for{0};        ///< 0: no limit
  /// Of how many days and weeks (UTC, from Monday) the first backup is kept, within the limits
  /// above. Their sum is less than `keep_count`.
  std::size_t keep_daily = 0;
  std::size_t keep_weekly = 0;
  /// Of the backups that follow a deletion, for each Reason. They are not part of `keep_count`.
  std::size_t keep_deletions = 0;
  /// Of the extra backups of the change log, which are not part of `keep_count` either; 0: no
  /// limit.
  std::size_t keep_extra = 0;
  /// Names of the backups that stored changes continue or lead to; nullopt: unknown. Other extra
  /// backups are of no use.
  std::optional<std::set<std::string>> in_change_log{};
  /// Names of the backups with which the change log begins, or begins again after a gap; the newest
  /// first. If daily backups are kept, these get up to half of the remaining `keep_count`.
  std::vector<std::string> bases{};
};

/// The backups to delete, of those of one cluster. Keeps the newest one that was restored, and the
/// newest one that is not known to be bad. Bad ones do not count, and are deleted once there is a
/// newer good one or `keep_count` newer bad ones. The last one before a loss of data (see
/// find_losses()) is always kept, as is the last good one until then; neither counts.
///
/// Backups with a Reason have limits of their own, so they never displace the others.
///
/// Daily and weekly backups are part of `keep_count`, and the newest backups get the rest. Days and
/// weeks without a backup do not count.
///
/// The time between two backups is that of the machine's uptime, or, after a restart of the
/// machine, that of the clock. Of the latter, unusually long ones count like the others: they may
/// be jumps of the clock. The longest time of all makes no backup older, so that an outage deletes
/// none.
std::vector<BackupRecord> expired_backups(std::vector<BackupRecord> backups,
                                          const Retention& retention, WallTime now,
                                          const Uptime& uptime);

/// The backup that a restore relies on, which nothing deletes: the newest good one, or without one
/// the newest that is not bad.
std::optional<BackupRecord> last_verified_backup(std::vector<BackupRecord> backups);

/// The backups that may be deleted to make room for a new one, in that order: bad ones, extra ones,
/// and then the others, the oldest first. Keeps last_verified_backup(), and those before a loss of
/// data.
std::vector<BackupRecord> replaceable_backups(std::vector<BackupRecord> backups);

/// Names the newest backup with a time in the future, and what to do; empty: there is none.
std::string clock_notice(const std::vector<BackupRecord>& backups, WallTime now);

}  // namespace etcdmon::backup
