#include "backup/space_release.hpp"

#include <gmock/gmock.h>

#include "backup/folder_notes.hpp"
#include "backup/testing/stored_folder.hpp"

namespace etcdmon::backup {
namespace {

class ReleaseOfSpace : public test::InStoredFolder {
 protected:
  // Of six backups, on a disk that lacks the space of two. Returns how many are left.
  std::size_t make_room(std::uint64_t freed_by_each) {
    store_backups(6);
    // More than the real disk has, so that the awaited space does not appear there.
    constexpr std::uint64_t kFloor = std::uint64_t{1} << 61U;
    auto& archive = open_with({.min_free_space = {kFloor}});
    const auto read = [&](const std::string&) {
      return DiskSpace{2 * kFloor,
                       kFloor + 64'000 - 2 * kBackupBytes + (6 - count_backups()) * freed_by_each};
    };
    SpaceRelease release(archive, {.disk = read({})}, {.read = read, .patience = Duration(0)});
    release.make_room({archive.list_backups().value()});
    release.warn("this backup");
    return count_backups();
  }
};

TEST_F(ReleaseOfSpace, DeletesAsManyBackupsAsTheMeasurementsAskFor) {
  EXPECT_EQ(make_room(kBackupBytes), 4U);
  EXPECT_THAT(warnings_, testing::StartsWith("deleted 5h.db, 4h.db to make room for this backup"));
  EXPECT_THAT(read_deleted_backups(open_with({})), testing::ElementsAre("4h.db", "5h.db"));
  EXPECT_EQ(make_room(kBackupBytes / 2), 2U) << "the file system compresses them";
  EXPECT_FALSE(inspect_volume(open_with({}), 0).value().keeps_deleted);
}

TEST_F(ReleaseOfSpace, StopsAtTheFirstDeletionThatFreesNothingAlsoInLaterRuns) {
  EXPECT_EQ(make_room(0), 5U);
  EXPECT_THAT(warnings_, testing::HasSubstr("the file system has snapshots"));

  auto& archive = open_with({});
  auto volume = inspect_volume(archive, 0).value();
  volume.disk.available = 0;
  const StoredFiles files{archive.list_backups().value()};
  const BackupSettings settings{.min_free_space = {1}};
  EXPECT_TRUE(volume.keeps_deleted);
  EXPECT_FALSE(replaced_backup({}, files, volume, settings));
  volume.disk.available = 63'500;
  EXPECT_TRUE(give_way(files, volume, settings).backups.empty());
}

TEST_F(ReleaseOfSpace, ResumesOnceTheSpaceHasAppeared) {
  store_backups(3);
  auto& archive = open_with({});
  const auto full = [](const std::string&) { return DiskSpace{.capacity = 1}; };
  SpaceRelease release(archive, {}, {.read = full, .patience = Duration(0)});
  EXPECT_FALSE(release.remove(archive.list_backups().value().back()));
  EXPECT_FALSE(inspect_volume(archive, 0).value().keeps_deleted);
}

}  // namespace
}  // namespace etcdmon::backup
