#include "backup/shared_directory.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::backup {
namespace {

TEST(SharedDirectory, WarnsOnlyAboutFileSystemsThatAreKnownToBeLocal) {
  EXPECT_THAT(warnings_for_fleet("/dev/shm/missing/backups"),
              testing::ElementsAre(testing::HasSubstr("has no backups")));
  EXPECT_THAT(warnings_for_fleet("/proc/backups"), testing::IsEmpty());
  EXPECT_THAT(warnings_for_fleet(""), testing::IsEmpty());
}

}  // namespace
}  // namespace etcdmon::backup
