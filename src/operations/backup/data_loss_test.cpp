// What retention and the choice for a restore do after a cluster has lost data.
#include "backup/data_loss.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "backup/restore_choice.hpp"
#include "backup/retention.hpp"
#include "backup/testing/records.hpp"

namespace etcdmon::backup {
namespace {

using State = Verification::State;

struct Contents {
  std::int64_t revision;
  std::int64_t keys;
  std::uint64_t cluster = 1;  ///< 0: unknown
  State state = State::kRestored;
  std::string loss_after{};
};

// The newest first: "1h.db", "2h.db", …
std::vector<BackupRecord> backups_with(const std::vector<Contents>& contents) {
  std::vector<BackupRecord> backups;
  for (const auto& [revision, keys, cluster, state, loss_after] : contents) {
    auto& backup = backups.emplace_back(test::record(static_cast<int>(backups.size()) + 1, state));
    backup.revision = revision;
    backup.keys = keys;
    if (cluster != 0) backup.cluster_id = ClusterId{cluster};
    backup.loss_after = loss_after;
  }
  return backups;
}

struct LossCase {
  const char* name;
  std::vector<Contents> contents;
  std::vector<std::string> kept;  // with keep_count 1
  std::string chosen;             // empty: the user must choose
  std::string text;               // in the error or the last note; empty: no note
  friend std::ostream& operator<<(std::ostream& os, const LossCase& c) { return os << c.name; }
};

class AfterALoss : public testing::TestWithParam<LossCase> {};

TEST_P(AfterALoss, TheLastBackupBeforeItIsKept) {
  auto backups = backups_with(GetParam().contents);
  for (const auto& expired : expired_backups(backups, {.keep_count = 1}, test::kNow, {}))
    std::erase(backups, expired);
  std::vector<std::string> kept;
  for (const auto& backup : backups) kept.push_back(backup.name);
  EXPECT_EQ(kept, GetParam().kept);
}

TEST_P(AfterALoss, ALaterBackupIsNotChosenSilently) {
  const auto backups = backups_with(GetParam().contents);
  const auto choice = choose_for_restore(backups, "");
  EXPECT_EQ(choice ? choice->backup.name : "", GetParam().chosen);
  std::string text = choice ? "" : choice.error().message;
  if (choice && !choice->notes.empty()) text = choice->notes.back();
  EXPECT_EQ(text.empty(), GetParam().text.empty()) << text;
  EXPECT_THAT(text, testing::HasSubstr(GetParam().text));
  EXPECT_TRUE(choose_for_restore(backups, "1h.db")) << "the user may name it";
}

INSTANTIATE_TEST_SUITE_P(
    Table, AfterALoss,
    testing::Values(
        LossCase{"NoLoss", {{300, 90}, {200, 120}, {100, 100}}, {"1h.db"}, "1h.db", ""},
        LossCase{"AFewLocksAreGone", {{300, 1}, {200, 8}}, {"1h.db"}, "1h.db", ""},
        LossCase{"OlderRecordsHaveNoClusterId", {{300, 90}, {200, 90, 0}}, {"1h.db"}, "1h.db", ""},
        LossCase{"StartedEmpty",
                 {{1, 0}, {1, 0}, {200, 100}, {100, 100}},
                 {"1h.db", "3h.db"},
                 "",
                 "the revision fell from 200 to 1. The last backup before that is 3h.db (100 keys"},
        LossCase{"ClientsHaveWrittenTheirKeysAgain",
                 {{90, 80}, {5'000, 100}},
                 {"1h.db", "2h.db"},
                 "",
                 "`backup restore-plan 2h.db`"},
        LossCase{"MostKeysWereDeleted",
                 {{300, 12}, {250, 10}, {200, 100}, {100, 100}},
                 {"1h.db", "3h.db"},
                 "",
                 "the number of keys fell from 100 to 10"},
        LossCase{"AQueueFillsAgain", {{300, 100}, {250, 0}, {200, 100}}, {"1h.db"}, "1h.db", ""},
        LossCase{"Restored",
                 {{300, 100, 2}, {250, 100, 2}, {200, 100}},
                 {"1h.db", "3h.db"},
                 "1h.db",
                 "After the backup 3h.db (100 keys, revision 200), the cluster id changed"},
        LossCase{"RestoredToAnEarlierTime",
                 {{160, 90, 2}, {200, 100}, {100, 80}},
                 {"1h.db", "2h.db"},
                 "1h.db",
                 "After the backup 2h.db (100 keys, revision 200), the revision fell"},
        LossCase{"RestoredOrRolledBackWithTheSameId",
                 {{160, 90}, {200, 100}, {100, 80}},
                 {"1h.db", "2h.db"},
                 "",
                 "`backup restore-plan 2h.db` or `backup restore-plan 1h.db`"},
        LossCase{"StartedEmptyWithANewId",
                 {{160, 90, 2}, {1, 0, 2}, {200, 100}, {100, 80}, {1, 0}},
                 {"1h.db", "3h.db"},
                 "",
                 "before that is 3h.db"},
        LossCase{"RestoredWithoutMostKeys",
                 {{160, 20, 2}, {200, 100}, {100, 20}},
                 {"1h.db", "2h.db"},
                 "",
                 "before that is 2h.db"},
        LossCase{"OnlyTheRecordStillShowsIt",
                 {{900, 100}, {200, 100, 1, State::kRestored, "the revision fell from 200 to 1"}},
                 {"1h.db", "2h.db"},
                 "1h.db",
                 "the revision fell"},
        LossCase{"TheLastOneIsDamaged",
                 {{1, 0}, {200, 100, 1, State::kFailed}, {100, 100}},
                 {"1h.db", "3h.db"},
                 "",
                 "before that is 3h.db"},
        LossCase{"TheLastOneIsNotVerified",
                 {{1, 0}, {200, 100, 1, State::kPending}, {150, 100}, {100, 100}},
                 {"1h.db", "2h.db", "3h.db"},
                 "",
                 "before that is 2h.db"}),
    testing::PrintToStringParamName());

}  // namespace
}  // namespace etcdmon::backup
