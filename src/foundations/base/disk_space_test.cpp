#include "base/disk_space.hpp"

#include <fstream>
#include <limits>

#include <gtest/gtest.h>

#include "os/testing/folder.hpp"

namespace etcdmon {
namespace {

TEST(DiskSpace, IsGrantedDownToTheFloorWhateverTheSizeOfTheDisk) {
  constexpr std::uint64_t kMillion = 1'000'000;
  const struct {
    const char* name;
    std::uint64_t capacity, available, database, min_free;
    std::uint64_t granted;
  } table[] = {
      {"the database plus 256 MB stay free", 600, 400, 40, 0, 104},
      {"less than a tenth is free", 10'000, 900, 40, 0, 604},
      {"below the floor", 600, 200, 40, 0, 0},
      {"the setting lowers the floor", 600, 200, 40, 10, 190},
      {"the setting raises the floor", 10'000, 5'000, 40, 4'000, 1'000},
  };
  for (const auto& row : table) {
    const DiskSpace disk{row.capacity * kMillion, row.available * kMillion};
    SpaceRequest request{.bytes = row.granted * kMillion,
                         .database_bytes = row.database * kMillion,
                         .min_free = row.min_free * kMillion};
    EXPECT_EQ(grantable_space(disk, request), request.bytes) << row.name;
    EXPECT_EQ(grant_space("/b", disk, request).has_value(), row.granted > 0) << row.name;
    ++request.bytes;
    EXPECT_FALSE(grant_space("/b", disk, request)) << row.name;
  }
}

TEST(DiskSpace, SizesCanBeAddedToThatOfAnUnlimitedFileSystem) {
  constexpr auto kUnlimited = std::numeric_limits<std::uintmax_t>::max();
  const auto disk = to_disk_space({kUnlimited, kUnlimited, kUnlimited});
  EXPECT_GT(disk.available + 1'000'000'000'000, disk.available);
  EXPECT_TRUE(std::in_range<std::int64_t>(disk.capacity));
}

using KubeletPaths = os::InFolder;

TEST_F(KubeletPaths, AreFoundOnANodeAndInAPod) {
  const struct {
    const char* file;
    const char* content;
    const char* first_path;
  } table[] = {
      {"etc/hosts", "127.0.0.1 localhost\n", nullptr},
      {"var/lib/docker/engine-id", "", nullptr},
      {"var/lib/kubelet/config.yaml", "", "var/lib/kubelet"},
      {"etc/hosts", "# Kubernetes-managed hosts file.\n", "etc/hosts"},
      {"etc/hosts", "# Kubernetes-managed hosts file (host network).\n", "etc/hosts"},
  };
  for (const auto& row : table) {
    const auto root = folder_ / std::to_string(entries());
    std::filesystem::create_directories((root / row.file).parent_path());
    std::ofstream(root / row.file) << row.content;
    const auto paths = kubelet_paths(root);
    ASSERT_EQ(paths.empty(), row.first_path == nullptr) << row.file;
    if (paths.empty()) continue;
    EXPECT_EQ(paths.front(), root / row.first_path);
  }
}

TEST(DiskSpace, ARefusalHasTheFiguresAndTheSetting) {
  const auto refused = grant_space("/b", {600'000'000, 300'000'000},
                                   {.bytes = 40'000'000, .database_bytes = 40'000'000});
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::kResourceExhausted);
  EXPECT_EQ(refused.error().message,
            "not enough disk space in /b: 40 MB needed, 300 MB free, and 296 MB must stay free "
            "(`backup.min_free_space`)");
}

TEST(DiskSpace, ADirectoryThatDoesNotExistYetIsOnTheDiskOfItsParent) {
  const auto missing = std::filesystem::path(testing::TempDir()) / "not" / "created";
  const auto disk = read_disk_space(missing);
  ASSERT_TRUE(disk);
  EXPECT_FALSE(grant_space(missing, {.bytes = disk->capacity}));
  EXPECT_TRUE(grant_space(missing, {.bytes = 1, .min_free = 1}));
}

}  // namespace
}  // namespace etcdmon
