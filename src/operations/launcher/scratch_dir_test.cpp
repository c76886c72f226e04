#include "launcher/scratch_dir.hpp"

#include <fstream>

#include <gtest/gtest.h>

#include "os/platform.hpp"
#include "os/temporary_file.hpp"

namespace etcdmon::launcher {
namespace {

namespace fs = std::filesystem;

class ScratchFolders : public testing::Test {
 protected:
  void TearDown() override { fs::remove_all(parent); }

  ScratchDir make(ScratchDir::Fate fate = ScratchDir::Fate::kRemove) const {
    return ScratchDir::make(parent, fate).value();
  }
  static fs::path put_file(const fs::path& path) {
    fs::create_directories(path.parent_path());
    std::ofstream(path) << "data";
    return path;
  }

 public:
  fs::path parent = os::create_unique_directory(testing::TempDir() + "scratch-test-").value();
};

TEST_F(ScratchFolders, AreEmptyAndPrivateAndLeaveNothingBehind) {
  {
    const auto first = make();
    const auto second = make();
    EXPECT_TRUE(fs::is_empty(first.path()));
    EXPECT_EQ(first.parent(), parent);
    EXPECT_EQ(first.path().parent_path(), second.path().parent_path());
    if (os::kPlatform != os::Platform::kWindows) {
      EXPECT_EQ(fs::status(first.path().parent_path()).permissions(), fs::perms::owner_all);
    }
    put_file(first.path() / "data" / "db");
  }
  EXPECT_TRUE(fs::is_empty(parent));
}

TEST_F(ScratchFolders, OfUsersAndOfLiveOwnersAndKeptOnesAreNotRemoved) {
  const auto live = make();
  put_file(parent / "etcdmon-scratch/abcdef.marker");
  const fs::path files[] = {put_file(parent / "etcdmon-rescue/copy.db"),
                            put_file(parent / "etcdmon-scratch/rescue/copy.db"),
                            put_file(parent / "etcdmon-scratch/abcdef/copy.db"),
                            put_file(parent / "etcdmon-scratch-mine/rescue/copy.db"),
                            put_file(make(ScratchDir::Fate::kKeep).path() / "copy.db"),
                            put_file(live.path() / "copy.db")};
  make();
  for (const auto& file : files) EXPECT_TRUE(fs::exists(file)) << file;
}

TEST_F(ScratchFolders, OfKilledOwnersAreRemoved) {
  fs::path folder;
  {
    const auto owned = make();
    folder = owned.path();
    fs::copy_file(folder.string() + ".marker", parent / "marker");
  }
  put_file(folder / "data" / "db");
  fs::rename(parent / "marker", folder.string() + ".marker");
  ScratchDir::remove_orphans(parent);
  EXPECT_TRUE(fs::is_empty(parent));
}

TEST_F(ScratchFolders, UseAnotherRootIfItsNameIsTaken) {
  const auto taken = put_file(parent / "etcdmon-scratch");
  {
    const auto scratch = make();
    EXPECT_EQ(ScratchDir::list(parent), std::vector{scratch.path()});
  }
  EXPECT_TRUE(fs::is_regular_file(taken));
}

}  // namespace
}  // namespace etcdmon::launcher
