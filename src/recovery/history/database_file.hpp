// recovery/history/database_file.hpp: the snapshot, backup or member's database that --file names.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "base/result.hpp"
#include "snapshot/bolt_file.hpp"
#include "snapshot/key_log.hpp"

namespace etcdmon::recovery {

/// A file that was checked completely.
struct DatabaseFile {
  std::string name;  ///< as the user wrote it
  snapshot::MappedFile mapping;
  snapshot::KeyLog log;
  bool has_checksum = false;  ///< false: the database of a member
};
using SharedDatabase = std::shared_ptr<const DatabaseFile>;

/// Blocks while it reads the file.
/// Errors: kDataLoss: damaged or truncated; kInvalidArgument: not a database of etcd;
///         kFailedPrecondition: a running member uses it; those of the BackupSource.
Result<SharedDatabase> open_database(const std::string& name);

/// Maps the snapshot that a path or the name of a backup stands for.
using BackupSource = std::function<Result<snapshot::MappedFile>(const std::string& name)>;
/// For the whole process, and so for every command of a shell. Without a source, --file is the path
/// of a file: this module does not know the monitor's backups.
void set_backup_source(BackupSource source);

}  // namespace etcdmon::recovery
