// backup/jobs/upkeep.hpp: lists an archive, and deletes what has expired or was left behind.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "backup/archive.hpp"
#include "backup/page.hpp"

namespace etcdmon::backup {

/// For `backup list`. The backups are listed even if the change log cannot be read. Also deletes
/// the snapshots and the restored data that killed processes have left on this machine.
Result<BackupsPage> read_page(Archive& archive);

struct Deletion {
  std::vector<std::string> names{};  ///< of the deleted backups
  std::string notice{};              ///< see clock_notice()
  std::string warning{};             ///< the change log or a record cannot be read
  std::string recorded_retention{};  ///< the limits that came from the folder; empty: none
};
/// Applies the retention of settle_retention(). Also deletes expired segments, which no capture may
/// be left to do. Errors: of the first file that could not be deleted.
Result<Deletion> delete_expired(Archive& archive, WallTime now, const Uptime& uptime);

/// Deletes what give_way() chooses, before the backup of a database of that size, and warns.
/// Returns the names of the deleted backups. Errors: those of grant_space().
Result<std::vector<std::string>> make_space(Archive& archive, std::uint64_t database_bytes);

/// Deletes what replaced_backup() chooses, after a backup was stored, and warns. Returns its name.
std::optional<std::string> replace_old_backup(Archive& archive, const BackupRecord& added);
/// The same for a change log that has outgrown its share of the disk. Returns the backup's size.
std::uint64_t give_way_to_changes(Archive& archive, std::uint64_t database_bytes);

}  // namespace etcdmon::backup
