#include "base/disk_space.hpp"

#include <gtest/gtest.h>

namespace etcdmon {
namespace {

TEST(DiskSpace, IsGrantedDownToTheFloorAndForGrowthDownToATenth) {
  constexpr std::uint64_t kMillion = 1'000'000;
  const struct {
    const char* name;
    std::uint64_t capacity, available, database, min_free;
    bool is_growth;
    std::uint64_t granted;
  } table[] = {
      {"the database plus 256 MB stay free", 600, 400, 40, 0, false, 104},
      {"the floor is above a tenth", 600, 400, 40, 0, true, 104},
      {"a tenth is above the floor", 10'000, 1'500, 40, 0, true, 500},
      {"growth stops below a tenth", 10'000, 900, 40, 0, true, 0},
      {"other files continue", 10'000, 900, 40, 0, false, 604},
      {"below the floor", 600, 200, 40, 0, false, 0},
      {"the setting lowers the floor", 600, 200, 40, 10, false, 190},
      {"the setting raises the floor", 10'000, 5'000, 40, 4'000, true, 1'000},
  };
  for (const auto& row : table) {
    const DiskSpace disk{row.capacity * kMillion, row.available * kMillion};
    SpaceRequest request{.bytes = row.granted * kMillion,
                         .database_bytes = row.database * kMillion,
                         .min_free = row.min_free * kMillion,
                         .is_growth = row.is_growth};
    EXPECT_EQ(grantable_space(disk, request), request.bytes) << row.name;
    EXPECT_EQ(grant_space("/b", disk, request).has_value(), row.granted > 0) << row.name;
    ++request.bytes;
    EXPECT_FALSE(grant_space("/b", disk, request)) << row.name;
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
