#include "base/disk_space.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "base/units.hpp"

namespace etcdmon {

namespace {

// etcd allocates its write-ahead log in files of 64 MB.
constexpr std::uint64_t kFloorBesideDatabase = 256'000'000;

std::uint64_t floor_of(const SpaceRequest& request) {
  return request.min_free > 0 ? request.min_free : request.database_bytes + kFloorBesideDatabase;
}

}  // namespace

std::optional<DiskSpace> read_disk_space(const std::filesystem::path& directory) {
  std::error_code failure;
  auto existing = std::filesystem::absolute(directory, failure);
  while (existing.has_relative_path() && !std::filesystem::exists(existing, failure))
    existing = existing.parent_path();
  const auto space = std::filesystem::space(existing, failure);
  // Some network file systems report a capacity of 0.
  if (failure || space.capacity == 0) return std::nullopt;
  return DiskSpace{.capacity = space.capacity, .available = space.available};
}

std::uint64_t reserved_space(const DiskSpace& disk, const SpaceRequest& request) {
  // By default, the kubelet evicts pods below 10 %.
  return std::max(floor_of(request), request.is_growth ? disk.capacity / 10 : 0);
}

std::uint64_t grantable_space(const DiskSpace& disk, const SpaceRequest& request) {
  return disk.available - std::min(disk.available, reserved_space(disk, request));
}

Result<void> grant_space(const std::filesystem::path& directory, const SpaceRequest& request) {
  const auto disk = read_disk_space(directory);
  return disk ? grant_space(directory, *disk, request) : Result<void>();
}

Result<void> grant_space(const std::filesystem::path& directory, const DiskSpace& disk,
                         const SpaceRequest& request) {
  const auto reserved = reserved_space(disk, request);
  if (disk.available >= reserved && request.bytes <= disk.available - reserved) return {};
  return Error{
      ErrorCode::kResourceExhausted,
      fmt::format("not enough disk space in {}: {} needed, {} free, and {} must stay free ({})",
                  directory.string(), human_bytes(request.bytes), human_bytes(disk.available),
                  human_bytes(reserved),
                  reserved > floor_of(request) ? "10 % of the disk" : "`backup.min_free_space`"),
      Cause::kLocal};
}

}  // namespace etcdmon
