// backup/jobs/test_restore.hpp: verifies a backup by restoring it.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "backup/record.hpp"
#include "etcd/client.hpp"
#include "launcher/etcd_binary.hpp"

namespace etcdmon::backup {

/// The programs of one minor release of etcd.
struct RestoreTools {
  launcher::EtcdBinary etcd{};
  std::string restore{};  ///< etcdutl; of 3.4 etcdctl
};
/// Searches `directories`, then those in PATH. nullopt: this minor release is not there.
Task<std::optional<RestoreTools>> find_restore_tools(std::vector<std::string> directories,
                                                     std::string version, Deadline deadline);

struct RestoreTest {
  BackupRecord backup{};
  std::string file{};                    ///< the snapshot
  std::vector<std::string> etcd_dirs{};  ///< searched before PATH
  std::string scratch_directory{};       ///< must exist
  etcd::Credentials login{};             ///< with the root role, if the backup has authentication
};

/// Restores the backup into a temporary directory, starts etcd with it on loopback, and compares
/// revision, number of keys and hash with those in the file. Only faults of the backup make it
/// fail; without the programs, the space or the time for it, it is "not verified".
/// Cancel: ends etcd and removes the directory.
Task<Verification> restore_and_compare(RestoreTest test, Deadline deadline);

}  // namespace etcdmon::backup
