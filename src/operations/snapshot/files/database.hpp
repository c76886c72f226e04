// snapshot/files/database.hpp: opens and checks a snapshot or a member's database, packed or not.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "snapshot/bolt_file.hpp"
#include "snapshot/files/extract.hpp"

namespace etcdmon::snapshot {

enum class DatabaseKind : std::uint8_t {
  kSnapshot,  ///< ends with a matching SHA-256
  kMember,    ///< member/snap/db, or a snapshot without its last 32 bytes: they look the same
};

/// The path of a temporary file. On Linux it is in no directory, so that its Secrets do not outlast
/// the process, however it ends. Child processes can open the path while a copy of this pointer
/// exists.
using UnpackedPath = std::shared_ptr<const std::string>;

struct MappedDatabase {
  MappedFile mapping;
  UnpackedPath unpacked{};  ///< null: the file is not packed
};

/// Does not check the database. Blocks while it unpacks the file.
/// Errors, which name the file: kFailedPrecondition: a running etcd uses it; kResourceExhausted: no
///         room to unpack it; kNotFound; those of extract_database().
Result<MappedDatabase> map_database(const std::string& path, const UnpackOptions& options = {});

/// Verifies the checksum of a snapshot, or the pages and revisions of a member's database.
/// Errors: kDataLoss: damaged or truncated; kInvalidArgument: not a database of etcd.
Result<DatabaseKind> check_database(std::string_view bytes);

struct HashedDatabase {
  DatabaseKind kind = DatabaseKind::kSnapshot;
  std::string sha256{};  ///< of all bytes, as sha256sum prints it
};
/// check_database() that also hashes the file in the same pass.
Result<HashedDatabase> hash_database(std::string_view bytes);

/// map_database() and check_database() for the daemon, which must not map a file that another
/// program may truncate: that raises SIGBUS. Only a member's database needs a temporary copy.
Result<DatabaseKind> check_database_file(const std::string& path,
                                         const UnpackOptions& options = {});

struct ScannedDatabase {
  DatabaseKind kind = DatabaseKind::kSnapshot;
  std::optional<std::int64_t> revision{};  ///< nullopt: unknown
};
/// check_database_file() that also finds the revision in the same pass.
Result<ScannedDatabase> scan_database_file(const std::string& path,
                                           const UnpackOptions& options = {});

/// Whether a large temporary file must stop growing in `directory`: a member on the same disk would
/// stop if the disk were full even for a moment.
bool is_nearly_full(const std::string& directory);

}  // namespace etcdmon::snapshot
