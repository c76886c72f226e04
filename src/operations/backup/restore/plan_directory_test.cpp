#include "backup/restore/plan_directory.hpp"

#include <fstream>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "os/process.hpp"

namespace etcdmon::backup {
namespace {

namespace fs = std::filesystem;

class PlanDirectory : public testing::Test {
 protected:
  void TearDown() override { fs::remove_all(directory_); }

  void fill(const std::vector<std::string>& names) {
    fs::remove_all(directory_);
    fs::create_directories(directory_);
    for (const auto& name : names) std::ofstream(directory_ / name) << "old";
  }

  fs::path directory_ = fs::path(testing::TempDir()) / ("plan-" + std::to_string(os::process_id()));
};

TEST_F(PlanDirectory, TakesANewPlanUnlessItsScriptsAreNeeded) {
  const struct {
    std::vector<std::string> files;
    const char* refusal;
  } table[] = {
      {{}, nullptr},
      {{".seconds", ".rolling-back"}, nullptr},
      {{".seconds", ".switching", ".verified", ".rolling-back", ".rolled-back"}, nullptr},
      {{".seconds"}, "lacks any newer data"},
      {{".seconds", ".switching"}, "Run the same script again"},
      {{".switching", ".verified", ".rolling-back"}, "Run the same script again"},
      {{".seconds", ".switching", ".verified"}, "the only way back"},
      {{"notes.txt"}, "Specify a new one"},
  };
  for (auto row : table) {
    row.files.insert(row.files.end(), {"restore.sh", "rollback.sh", "survivor.db"});
    fill(row.files);
    const auto aside = set_earlier_plan_aside(directory_, {});
    ASSERT_EQ(aside.has_value(), row.refusal == nullptr) << row.files.front();
    EXPECT_TRUE(fs::exists((aside ? *aside : directory_) / "survivor.db"));
    if (aside)
      EXPECT_EQ(read_plan_progress(directory_), PlanProgress::kNoPlan);
    else
      EXPECT_THAT(aside.error().message, testing::HasSubstr(row.refusal));
  }
}

TEST_F(PlanDirectory, KeepsSnapshotsThatAreNoPlan) {
  fill({"mine.db", "mine.sh"});
  EXPECT_FALSE(set_earlier_plan_aside(directory_, {}));
}

TEST_F(PlanDirectory, GetsItsPlanBackIfTheNewOneFails) {
  fill({"restore.sh", "rollback.sh", "old.db"});
  const auto aside = set_earlier_plan_aside(directory_, {}).value();
  std::ofstream(directory_ / "new.db") << "new";
  remove_unfinished_plan(directory_, aside);
  std::vector<std::string> names;
  for (const auto& entry : fs::directory_iterator(directory_))
    names.push_back(entry.path().filename().string());
  EXPECT_THAT(names, testing::UnorderedElementsAre("restore.sh", "rollback.sh", "old.db"));
}

}  // namespace
}  // namespace etcdmon::backup
