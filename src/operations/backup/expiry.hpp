// backup/expiry.hpp: which backups and segments of one cluster are deleted. Pure.
#pragma once

#include <string>
#include <vector>

#include "backup/catalogue.hpp"
#include "backup/settings.hpp"

namespace etcdmon::backup {

struct ExpiredBackups {
  std::vector<BackupRecord> backups{};
  std::string warning{};
};

/// Applies expired_backups(), and keeps those that the change log needs. If the segments could not
/// be listed, it keeps those that the last `changes.keep_for` may need, and warns.
ExpiredBackups backups_to_delete(const std::vector<BackupRecord>& backups,
                                 const Result<std::vector<StoredSegment>>& segments,
                                 const BackupSettings& settings, WallTime now,
                                 const Uptime& uptime);

/// `files`: with the backups that remain. If a record could not be read, the segments that may
/// continue its backup are kept.
std::vector<StoredSegment> segments_to_delete(const StoredFiles& files, bool has_unreadable_record,
                                              const ChangeLogSettings& settings, WallTime now,
                                              const Uptime& uptime);

}  // namespace etcdmon::backup
