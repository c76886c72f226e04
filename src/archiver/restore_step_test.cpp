#include "archiver/restore_step.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "backup/testing/records.hpp"

namespace etcdmon::archiver {
namespace {

using backup::test::kNow;
using Verified = backup::Verification::State;

backup::BackupRecord backup_at(int hours, std::int64_t revision,
                               Verified state = Verified::kRestored,
                               backup::Reason reason = backup::Reason::kNone) {
  auto record = backup::test::record(hours, state);
  record.revision = revision;
  record.keys = revision - 1;
  record.reason = reason;
  return record;
}

// The monitor was not running in the hours before it noticed the loss.
constexpr NoticedLoss kNoticedLoss{.noticed_at = kNow - std::chrono::minutes(90), .revision = 3};

TEST(StepAfterLoss, NamesTheLastGoodBackupFromBeforeIt) {
  const struct {
    std::vector<backup::BackupRecord> backups;
    std::string chosen;
    std::string text;
  } table[] = {
      {{backup_at(3, 90), backup_at(4, 80)},
       "3h.db",
       "good backup from before the loss: 3h.db (89"},
      {{backup_at(1, 500), backup_at(2, 1), backup_at(3, 90)}, "3h.db", "3h.db"},
      {{backup_at(3, 90, Verified::kFailed), backup_at(4, 80)}, "4h.db", "4h.db"},
      {{backup_at(3, 90, Verified::kPending), backup_at(4, 80)}, "4h.db", "4h.db"},
      {{backup_at(3, 90, Verified::kPending)}, "3h.db", "revision 90, not verified"},
      {{backup_at(3, 90, Verified::kRestored, backup::Reason::kMassDeletion), backup_at(4, 80)},
       "4h.db",
       "4h.db"},
      {{backup_at(1, 500), backup_at(2, 1)}, "FILE", "does not know of any backup from before"},
      {{}, "FILE", "does not know of any backup from before"},
  };
  for (const auto& row : table) {
    const auto step = step_after_loss({.monitor_host = "mon", .cluster = "prod"}, kNoticedLoss,
                                      {.own = row.backups});
    EXPECT_THAT(step.text, testing::HasSubstr(row.text));
    EXPECT_EQ(step.host, "mon");
    EXPECT_EQ(step.command, "etcd-monitor backup restore-plan " + row.chosen +
                                (row.chosen == "FILE" ? "" : " --at=latest") +
                                " --scripts=restore-prod --cluster=prod");
  }
}

// The dashboard replaces exactly these placeholders.
TEST(PointInTimeCommands, NameTheClusterAndHavePlaceholders) {
  const auto commands = point_in_time_commands({.cluster = "prod"});
  EXPECT_EQ(commands.get, "etcd-monitor ctl --cluster-name=prod get --at=TIME KEY");
  EXPECT_EQ(commands.revert, "etcd-monitor ctl --cluster-name=prod revert --to=TIME PREFIX");
  EXPECT_EQ(commands.restore,
            "etcd-monitor backup restore-plan --at=TIME --scripts=restore-prod --cluster=prod");
}

TEST(StepAfterLoss, SaysWhatIsUnknownAboutTheBackups) {
  auto loss = kNoticedLoss;
  loss.intact_at = loss.noticed_at;
  const auto file_from = [](int hours) {
    return KnownBackups{.newest = {.last = kNow - std::chrono::hours(hours), .source = "/b/x.db"}};
  };
  const std::pair<KnownBackups, std::string> table[] = {
      {{.is_listed = false}, "has not been able to read its backups"},
      {file_from(2), "the last backup from before the loss: /b/x.db"},
      {file_from(1), "made by another program"},
  };
  for (const auto& [backups, text] : table)
    EXPECT_THAT(step_after_loss({}, loss, backups).text, testing::HasSubstr(text));
}

}  // namespace
}  // namespace etcdmon::archiver
