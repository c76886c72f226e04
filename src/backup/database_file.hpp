// backup/database_file.hpp: what a snapshot, or the member/snap/db of a stopped member, contains.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "backup/record.hpp"

namespace etcdmon::backup {

struct DatabaseFile {
  BackupRecord record{};
  bool has_checksum = true;  ///< false: it is a member/snap/db
  bool has_nospace_alarm = false;
  bool has_corrupt_alarm = false;
  std::map<std::string, std::int64_t> objects{};  ///< of Kubernetes, by resource: "pods"
};

inline constexpr std::string_view kAboutMemberDatabase =
    "This is a member's database file, not a snapshot: it has no checksum, and may be missing the "
    "latest writes.";

enum class Accept : std::uint8_t { kSnapshot, kAnyDatabase };

/// Reads the whole file.
/// Errors: kDataLoss: damaged or truncated; kFailedPrecondition: a running etcd uses it;
///         kNotFound, kPermissionDenied, kInvalidArgument.
Result<DatabaseFile> read_database_file(const std::string& path, Accept accept);

}  // namespace etcdmon::backup
