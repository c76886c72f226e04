#include <string>
#include <sys/stat.h>
#include <unistd.h>

#include <gtest/gtest.h>

#include "backup/work_directory.hpp"

namespace etcdmon::backup {
namespace {

namespace fs = std::filesystem;

TEST(PrivateDirectory, OfAnotherUserIsRefused) {
  if (::geteuid() != 0) GTEST_SKIP() << "only root can create files of other users";
  const auto shared = fs::path(testing::TempDir()) / ("shared-" + std::to_string(::getpid()));
  fs::create_directory(shared);
  fs::permissions(shared, fs::perms::all);
  const auto directory = shared / "etcd-monitor-backup-prod";
  EXPECT_TRUE(make_private_directory(directory));
  EXPECT_TRUE(make_private_directory(directory));
  EXPECT_EQ(::chown(directory.c_str(), 4711, 4711), 0);
  EXPECT_FALSE(make_private_directory(directory));
  fs::remove_all(shared);
}

TEST(WorkDirectory, OfRootBelongsToTheOwnerOfItsParent) {
  if (::geteuid() != 0) GTEST_SKIP() << "only root can create files of other users";
  const auto service = fs::path(testing::TempDir()) / ("service-" + std::to_string(::getpid()));
  fs::create_directory(service);
  EXPECT_EQ(::chown(service.c_str(), 4711, 4712), 0);
  const auto backups = service / "backups";
  const auto work = backups / "prod" / "work";
  const auto claimed = WorkDirectory::claim(work);
  ASSERT_TRUE(claimed && *claimed);
  EXPECT_TRUE(write_atomically(backups / "prod" / "a.db.json", "{}", work));
  for (const auto* name : {".", "prod", "prod/work", "prod/work/lock", "prod/a.db.json"}) {
    struct stat status{};
    EXPECT_EQ(::lstat((backups / name).c_str(), &status), 0) << name;
    EXPECT_EQ(status.st_uid, 4711) << name;
    EXPECT_EQ(status.st_gid, 4712) << name;
  }
  fs::remove_all(service);
}

}  // namespace
}  // namespace etcdmon::backup
