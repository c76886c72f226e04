// recovery/history/database_file.hpp: a snapshot, a backup or a member's database, possibly
// continued by the change log.
#pragma once

#include <memory>
#include <string>

#include "base/result.hpp"
#include "recovery/history/joined_log.hpp"
#include "snapshot/bolt_file.hpp"

namespace etcdmon::recovery {

class MonitorData;

/// A file that was checked completely.
struct DatabaseFile {
  std::string name;  ///< as the user wrote it
  snapshot::MappedFile mapping;
  JoinedLog log;
  bool has_checksum = false;  ///< false: the database of a member
};
using SharedDatabase = std::shared_ptr<const DatabaseFile>;

/// Checks all of `mapping`. Errors: those of open_database() that are about the content.
Result<SharedDatabase> read_database(const std::string& name, snapshot::MappedFile mapping);

/// `name`: a path, or the name of a backup. Blocks while it reads the file.
/// Errors: kDataLoss: damaged or truncated; kInvalidArgument: not a database of etcd;
///         those of MonitorData::map().
Result<SharedDatabase> open_database(const MonitorData& monitor, const std::string& name);

}  // namespace etcdmon::recovery
