// backup/ages.hpp: how old backups are, even if the clock has jumped. expired_backups() describes
// the rules. Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "backup/record.hpp"

namespace etcdmon::backup {

struct Age {
  Duration elapsed{0};
  Duration without_outage{0};  ///< less the longest time between two backups
};

/// Expects the newest backup first, by order_time().
std::vector<Age> ages_of(const std::vector<BackupRecord>& backups, WallTime now,
                         const Uptime& uptime);

/// Age::elapsed of each backup. They may be in any order.
std::map<std::string, Duration> ages_by_name(std::vector<BackupRecord> backups, WallTime now,
                                             const Uptime& uptime);

}  // namespace etcdmon::backup
