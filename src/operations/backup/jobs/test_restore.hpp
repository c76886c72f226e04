// backup/jobs/test_restore.hpp: restores a snapshot into a temporary etcd, and checks its data.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "async/task.hpp"
#include "backup/database_file.hpp"
#include "backup/record.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"
#include "etcd/client.hpp"

namespace etcdmon::backup {

struct RestoreTest {
  BackupRecord backup{};
  std::string file{};                    ///< the snapshot
  std::vector<std::string> etcd_dirs{};  ///< searched before PATH
  std::string scratch_directory{};       ///< must exist
  Result<void> space{};  ///< whether `scratch_directory` has room for the restored member
  std::optional<DatabaseFile> contents{};  ///< of `file`, if the caller has just read it
};

/// Restores the backup into a temporary directory, starts etcd with it on loopback, and compares
/// revision, number of keys and hash with those in the file. Only faults of the backup make it
/// fail; without the programs, the space or the time for it, it is "not verified".
/// Cancel: ends etcd and removes the directory.
Task<Verification> restore_and_compare(RestoreTest test, Deadline deadline);

/// Whether `etcd_dirs` or PATH have the programs for backups of this etcd `version`.
Task<bool> has_restore_tools(std::vector<std::string> etcd_dirs, std::string version,
                             Deadline deadline);

}  // namespace etcdmon::backup
