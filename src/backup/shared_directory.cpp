#include "backup/shared_directory.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <linux/magic.h>
#include <sys/statfs.h>

#include <fmt/format.h>

namespace etcdmon::backup {

std::vector<std::string> warnings_for_fleet(const std::string& directory) {
  constexpr std::array<unsigned long, 7> kLocalFileSystems{
      EXT4_SUPER_MAGIC, XFS_SUPER_MAGIC,       BTRFS_SUPER_MAGIC, F2FS_SUPER_MAGIC,
      TMPFS_MAGIC,      OVERLAYFS_SUPER_MAGIC, 0x2FC12FC1 /* ZFS */};
  if (directory.empty()) return {};
  std::error_code ignored;
  auto path = std::filesystem::absolute(directory, ignored);
  struct statfs found{};
  while (::statfs(path.c_str(), &found) != 0 && path.has_relative_path()) path = path.parent_path();
  if (std::ranges::count(kLocalFileSystems, static_cast<unsigned long>(found.f_type)) == 0)
    return {};
  return {fmt::format(
      "backup.directory: {} is on a local disk, so a standby that takes over after the loss of "
      "this machine has no backups. Use backup.s3, or a directory that all monitors share",
      directory)};
}

}  // namespace etcdmon::backup
