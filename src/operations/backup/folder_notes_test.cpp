#include "backup/folder_notes.hpp"

#include <gmock/gmock.h>

#include "backup/jobs/upkeep.hpp"
#include "backup/testing/stored_folder.hpp"
#include "config/describe.hpp"

namespace etcdmon::backup {
namespace {

using namespace std::chrono_literals;

class RecordedRetention : public test::InStoredFolder {
 protected:
  Deletion expire_with(const BackupSettings& settings) {
    return delete_expired(open_with(settings), test::kNow, {}).value();
  }
};

TEST_F(RecordedRetention, AppliesToEachLimitThatARunDoesNotState) {
  const struct {
    const char* name;
    BackupSettings settings;
    std::size_t kept;
  } runs[] = {
      {"the default without a record", {}, 28},
      {"a limit is stated", {.keep_count = 35}, 35},
      {"none is stated", {}, 35},
      {"another one is stated", {.keep_for = 90 * 24h}, 35},
      {"the default is stated", {.stated_keys = {"keep_count"}}, 28},
      {"and was recorded", {}, 28},
  };
  for (const auto& run : runs) {
    store_backups(40);
    expire_with(run.settings);
    EXPECT_EQ(count_backups(), run.kept) << run.name;
  }
  EXPECT_THAT(warnings_, testing::HasSubstr(
                             "is now {keep_count: 28, keep_for: 2160h}; it was {keep_count: 35"));
}

TEST_F(RecordedRetention, HasAllLimitsAndIsNotChangedByAReader) {
  const BackupSettings all{.keep_count = 60,
                           .keep_for = 90 * 24h,
                           .keep_daily = 3,
                           .keep_weekly = 2,
                           .on_deletion = {.keep_count = 9},
                           .changes = {.keep_for = 30 * 24h, .max_size = {5'000'000'000}}};
  ASSERT_EQ(stated_retention(all).size(), kRetentionKeys.size());
  ASSERT_TRUE(settle_retention(open_with(all)));
  ASSERT_TRUE(use_recorded_retention(open_with({.keep_count = 40})));
  auto& archive = open_with({});
  ASSERT_TRUE(settle_retention(archive));
  EXPECT_EQ(stated_retention(archive.job().settings()), stated_retention(all));
}

TEST_F(RecordedRetention, NothingExpiresWhileItIsUnusable) {
  store_backups(40);
  std::filesystem::create_directories(folder_ / "prod/meta");
  for (const auto* const text : {"", "{", "keep_count: many", "keep_for: 1s", "keep_daily: 30"}) {
    std::ofstream(folder_ / "prod/meta/retention.yaml") << text;
    EXPECT_THAT(expire_with({}).warning, testing::StartsWith("nothing expires: the retention in "))
        << text;
    EXPECT_EQ(count_backups(), 40U) << text;
  }
}

TEST(AppliedRetention, IsShownWithItsSource) {
  const FolderRetention two{"a", "/b/a", RetentionValues{{"keep_count", "2"}}};
  const FolderRetention usual{"b", "/b/b", RetentionValues{{"keep_count", "28"}}};
  const FolderRetention unread{"c", "/b/c", Error{ErrorCode::kPermissionDenied, "denied"}};
  const struct {
    BackupSettings settings;
    std::vector<FolderRetention> folders;
    config::Node shown;
    std::size_t notes;
  } table[] = {
      {{}, {}, config::Node::number("28"), 0},
      {{}, {usual}, config::Node::number("28"), 0},
      {{}, {two}, config::Node::number("2"), 1},
      {{}, {two, two}, config::Node::number("2"), 2},
      {{}, {two, usual, two}, config::Node::null(), 2},
      {{}, {unread}, config::Node::number("28"), 1},
      {{.keep_count = 40}, {two}, config::Node::number("40"), 0},
  };
  for (const auto& row : table) {
    SCOPED_TRACE(&row - table);
    auto dumped = config::dump(row.settings);
    EXPECT_EQ(show_applied_retention(row.settings, row.folders, dumped).size(), row.notes);
    EXPECT_EQ(dumped.find("keep_count")->kind, row.shown.kind);
    EXPECT_EQ(dumped.find("keep_count")->text, row.shown.text);
  }
}

TEST(StatedRetention, IsAllThatAChildProcessGets) {
  const BackupSettings settings{.keep_count = 60,
                                .stated_keys = {"keep_count", "changes.keep_for"}};
  auto dumped = config::dump(settings);
  omit_unstated_retention(settings, dumped);
  EXPECT_EQ(describe_retention(parse_retention(config::to_yaml(dumped)).value()),
            "changes.keep_for: " + stated_retention(settings).at("changes.keep_for") +
                ", keep_count: 60");
}

}  // namespace
}  // namespace etcdmon::backup
