// backup/database_file.hpp: what a snapshot, or the member/snap/db of a stopped member, contains.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "backup/record.hpp"
#include "snapshot/files/database.hpp"

namespace etcdmon::backup {

struct DatabaseFile {
  BackupRecord record{};
  bool has_checksum = true;  ///< false: it is a member/snap/db
  bool has_nospace_alarm = false;
  bool has_corrupt_alarm = false;
  std::map<std::string, std::int64_t> objects{};  ///< of Kubernetes, by resource: "pods"
  snapshot::UnpackedPath unpacked{};              ///< null: the file is not packed

  /// Also for files of other programs, and for records from before 0.10, which do not say so.
  bool is_doubtful() const {
    return record.is_doubtful() || (has_corrupt_alarm && !record.has_majority);
  }
};

inline constexpr std::string_view kAboutMemberDatabase =
    "This is a member's database file, not a snapshot: it has no checksum, and may be missing the "
    "latest writes.";

enum class Accept : std::uint8_t { kSnapshot, kAnyDatabase };

/// Reads the whole file. The record has the size and SHA-256 of the unpacked database.
/// Errors: those of snapshot::map_database() and snapshot::check_database().
Result<DatabaseFile> read_database_file(const std::string& path, Accept accept,
                                        const snapshot::UnpackOptions& options = {});

/// For the unpacked snapshot of a stored backup. Its SHA-256 proves that the record describes it,
/// so the keys are not read, and `objects` is empty. Errors: kDataLoss: it has changed; kNotFound.
Result<DatabaseFile> read_known_file(const std::string& path, const BackupRecord& record);

/// Whether the database `later` has the same history as `earlier` up to the revision of `earlier`.
/// False also if that cannot be proven, as after a compaction of that revision.
bool continues_history(const std::string& later, const std::string& earlier,
                       const snapshot::UnpackOptions& options = {});

/// The record of a stored backup, whose file may end with .gz or .zst, and .age.
/// Errors: kNotFound: the file is from another program; kPermissionDenied, kInvalidArgument.
Result<BackupRecord> read_record_beside(std::string_view path);

}  // namespace etcdmon::backup
