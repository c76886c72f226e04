// base/disk_space.hpp: how much of a disk the program may use. etcd may be on the same disk, and
// stops if that is full even for a moment.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <vector>

#include "base/result.hpp"

namespace etcdmon {

struct DiskSpace {
  std::uint64_t capacity = 0;
  std::uint64_t available = 0;
  bool has_kubelet = false;  ///< a kubelet evicts pods when this disk is low on space

  bool operator==(const DiskSpace&) const = default;
};

/// Of the file system on which `directory` is, or would be created. nullopt: unknown.
std::optional<DiskSpace> read_disk_space(const std::filesystem::path& directory);
/// Limits the figures to 1 EiB, so that sizes can be added to them. File systems without a size,
/// such as mounted buckets, report up to 16 EiB.
DiskSpace to_disk_space(const std::filesystem::space_info& space);

/// Paths on the file systems that a kubelet watches, on a node or in a pod. Empty: there is no
/// kubelet. They need not exist.
std::vector<std::filesystem::path> kubelet_paths(const std::filesystem::path& root = "/");
/// On a kubelet's disk, files should not keep growing below this much free space. 0: it is another
/// disk, or the user has set `min_free`.
std::uint64_t kubelet_reserve(const DiskSpace& disk, std::uint64_t min_free);

struct SpaceRequest {
  std::uint64_t bytes = 0;           ///< that are going to be written
  std::uint64_t database_bytes = 0;  ///< the largest database that the caller knows
  std::uint64_t min_free = 0;        ///< `backup.min_free_space`; 0: not set
};

/// The floor, which must remain free after the request: `min_free`, or else the database
/// plus 256 MB, which lets etcd defragment and add files to its write-ahead log.
std::uint64_t reserved_space(const SpaceRequest& request);
/// The largest `request.bytes` that would be granted.
std::uint64_t grantable_space(const DiskSpace& disk, const SpaceRequest& request);

/// Call it before writing a large file. It does not reserve anything, so a long write repeats the
/// call. If the free space is unknown, the request is granted.
/// Errors: kResourceExhausted, with the figures and the setting.
Result<void> grant_space(const std::filesystem::path& directory, const SpaceRequest& request);
/// The same for a disk that was already measured.
Result<void> grant_space(const std::filesystem::path& directory, const DiskSpace& disk,
                         const SpaceRequest& request);

}  // namespace etcdmon
