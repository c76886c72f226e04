#include "backup/work_directory.hpp"

#include <string>

#include <gtest/gtest.h>

#include "os/process.hpp"

namespace etcdmon::backup {
namespace {

namespace fs = std::filesystem;

TEST(WorkDirectory, InUseKeepsItsFiles) {
  const auto path = fs::path(testing::TempDir()) / ("in-use-" + std::to_string(os::process_id()));
  {
    const auto first = WorkDirectory::claim(path);
    ASSERT_TRUE(first && *first);
    ASSERT_TRUE(write_atomically((*first)->snapshot(), "data", path));
    ASSERT_TRUE(write_atomically(path / "record.json.of-a-verification", "{}", path));
    const auto second = WorkDirectory::claim(path);
    EXPECT_TRUE(second && !*second);
    EXPECT_TRUE(fs::exists((*first)->snapshot()));
  }
  EXPECT_FALSE(fs::exists(path / "snapshot.db"));
  EXPECT_TRUE(fs::exists(path / "record.json.of-a-verification"));
  fs::remove_all(path);
}

TEST(WorkDirectory, ThatAUserHasCreatedKeepsTheirSnapshot) {
  const auto path = fs::path(testing::TempDir()) / ("of-user-" + std::to_string(os::process_id()));
  fs::create_directory(path);
  ASSERT_TRUE(write_atomically(path / "snapshot.db", "data", path));
  for (int attempt = 0; attempt < 2; ++attempt) EXPECT_FALSE(WorkDirectory::claim(path));
  EXPECT_TRUE(fs::exists(path / "snapshot.db"));
  fs::remove_all(path);
}

}  // namespace
}  // namespace etcdmon::backup
