// backup/page.hpp: the backups of a cluster as JSON, for the API and `backup list -w json`.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "backup/changes/status.hpp"
#include "backup/record.hpp"
#include "backup/recorded_retention.hpp"
#include "backup/volume.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::backup {

/// With the monitor's settings. The user replaces TIME, KEY and PREFIX.
struct PointInTimeCommands {
  std::string get{};
  std::string revert{};
  std::string restore{};
};

/// The snapshots of another program, in `clusters[].backup_directory`.
struct WatchedBackups {
  std::string directory{};
  bool is_scanned = false;
  model::BackupFacts newest{};
};

struct BackupsPage {
  std::string cluster{};
  std::string location{};               ///< empty: no place for backups is configured
  std::vector<BackupRecord> backups{};  ///< the newest first
  ChangeLogStatus changes{};
  std::optional<Volume> volume{};   ///< nullopt: unknown
  std::set<std::string> deleted{};  ///< see read_deleted_backups()
  /// A clause: what could not be read, so that `backups` may lack some. Empty: it is complete.
  std::string unread{};
  /// The limits that apply although the settings do not state them.
  RetentionValues recorded_retention{};

  // Of a running monitor.
  std::optional<WallTime> next{};  ///< when the next backup is due
  std::string activity{};          ///< "backup", "verification"; empty: none
  std::string last_error{};        ///< of the last backup; empty: it succeeded
  std::string restore_command{};   ///< with the monitor's settings; empty: there is no backup
  std::optional<PointInTimeCommands> point_in_time_commands{};
  std::optional<WatchedBackups> watched{};
};

/// Data that was written since the newest backup that can be relied on would be lost: the recovery
/// point (RPO). nullopt: there is no such backup, or its time is unknown.
std::optional<Duration> recovery_point(const std::vector<BackupRecord>& backups, WallTime now);

/// The same, less what the change log adds to the backups.
std::optional<Duration> recovery_point(const BackupsPage& page, WallTime now);

std::string to_json_text(const BackupsPage& page, WallTime now);

}  // namespace etcdmon::backup
