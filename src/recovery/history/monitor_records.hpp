// recovery/history/monitor_records.hpp: the monitor's backups and history of the cluster, which
// this module cannot read itself.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "recovery/history/revision_times.hpp"

namespace etcdmon::recovery {

struct ListedBackup {
  std::string name{};  ///< for open_database()
  std::int64_t revision = 0;
  std::uint64_t bytes = 0;
  bool follows_deletion = false;  ///< it was taken to save deleted keys
};

/// The functions block, and are empty if the monitor is unknown.
struct MonitorRecords {
  /// With which printed commands find the same monitor: " --config=monitor.yaml".
  std::string flags{};
  /// The connection flags that the configuration has set.
  std::vector<std::string> configured_flags{};
  /// Those of mass deletions first, otherwise newest first.
  std::function<Result<std::vector<ListedBackup>>(std::uint64_t cluster_id)> backups{};
  std::function<RevisionTimes()> times{};
};

/// For the whole process, and so for every command of a shell.
inline MonitorRecords& monitor_records() {
  static MonitorRecords records;
  return records;
}

}  // namespace etcdmon::recovery
