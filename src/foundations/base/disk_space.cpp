#include "base/disk_space.hpp"

#include <algorithm>
#include <string>
#include <string_view>

#include <fmt/format.h>

#include "base/units.hpp"
#include "os/file.hpp"

namespace etcdmon {

namespace {

// etcd allocates its write-ahead log in files of 64 MB.
constexpr std::uint64_t kFloorBesideDatabase = 256'000'000;

// By default, the kubelet evicts pods below 15 % (imagefs.available), also on a single disk.
constexpr std::uint64_t kKubeletReservePercent = 17;

std::optional<DiskSpace> measure_existing(const std::filesystem::path& path) {
  std::error_code failure;
  const auto space = std::filesystem::space(path, failure);
  // Some network file systems report a capacity of 0.
  if (failure || space.capacity == 0) return std::nullopt;
  return to_disk_space(space);
}

std::optional<DiskSpace> measure_nearest(const std::filesystem::path& directory) {
  std::error_code failure;
  auto existing = std::filesystem::absolute(directory, failure);
  while (existing.has_relative_path() && !std::filesystem::exists(existing, failure))
    existing = existing.parent_path();
  return measure_existing(existing);
}

// Device numbers would tell overlays and subvolumes apart, although they share the space.
bool shares_space(const DiskSpace& one, const DiskSpace& other) {
  const auto [less, more] = std::minmax(one.available, other.available);
  return one.capacity == other.capacity && more - less <= one.capacity / 1'000;
}

bool is_kubelets_hosts_file(const std::filesystem::path& path) {
  constexpr std::string_view kHeader = "# Kubernetes-managed hosts file";
  std::string start(kHeader.size(), '\0');
  const auto file = os::File::open_without_waiting(path);
  return file && file->read(start) && start == kHeader;
}

}  // namespace

DiskSpace to_disk_space(const std::filesystem::space_info& space) {
  constexpr std::uint64_t kLargest = std::uint64_t{1} << 60U;
  return {.capacity = std::min<std::uint64_t>(space.capacity, kLargest),
          .available = std::min<std::uint64_t>(space.available, kLargest)};
}

std::vector<std::filesystem::path> kubelet_paths(const std::filesystem::path& root) {
  // In a pod, that file is mounted from the kubelet's directory, and the root is with the images.
  if (is_kubelets_hosts_file(root / "etc/hosts")) return {root / "etc/hosts", root};
  const auto data = root / "var/lib";
  std::error_code unknown;
  if (!std::filesystem::exists(data / "kubelet", unknown) &&
      !std::filesystem::exists(data / "k0s/kubelet", unknown))
    return {};
  return {data / "kubelet",    data / "k0s",    data / "containerd",
          data / "containers", data / "docker", data / "rancher"};
}

std::optional<DiskSpace> read_disk_space(const std::filesystem::path& directory) {
  auto disk = measure_nearest(directory);
  if (!disk) return std::nullopt;
  disk->has_kubelet = std::ranges::any_of(kubelet_paths(), [&disk](const auto& path) {
    const auto watched = measure_existing(path);
    return watched && shares_space(*watched, *disk);
  });
  return disk;
}

std::uint64_t kubelet_reserve(const DiskSpace& disk, std::uint64_t min_free) {
  return disk.has_kubelet && min_free == 0 ? disk.capacity / 100 * kKubeletReservePercent : 0;
}

std::uint64_t reserved_space(const SpaceRequest& request) {
  return request.min_free > 0 ? request.min_free : request.database_bytes + kFloorBesideDatabase;
}

std::uint64_t grantable_space(const DiskSpace& disk, const SpaceRequest& request) {
  return disk.available - std::min(disk.available, reserved_space(request));
}

Result<void> grant_space(const std::filesystem::path& directory, const SpaceRequest& request) {
  const auto disk = measure_nearest(directory);
  return disk ? grant_space(directory, *disk, request) : Result<void>();
}

Result<void> grant_space(const std::filesystem::path& directory, const DiskSpace& disk,
                         const SpaceRequest& request) {
  const auto reserved = reserved_space(request);
  if (disk.available >= reserved && request.bytes <= disk.available - reserved) return {};
  return Error{ErrorCode::kResourceExhausted,
               fmt::format("not enough disk space in {}: {} needed, {} free, and {} must stay free "
                           "(`backup.min_free_space`)",
                           directory.string(), human_bytes(request.bytes),
                           human_bytes(disk.available), human_bytes(reserved)),
               Cause::kLocal};
}

}  // namespace etcdmon
