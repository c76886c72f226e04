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

TEST(StepAfterLoss, NamesTheRevisionThatTheRestoreBringsBack) {
  const std::vector backups{backup_at(3, 76)};
  backup::ChangeLogStatus log;
  log.covered = {{.first_revision = 76, .last_revision = 778, .backup = "3h.db"},
                 {.first_revision = 8, .last_revision = 999, .backup = "1h.db"}};
  EXPECT_THAT(step_after_loss({.cluster = "prod"}, kNoticedLoss, {.own = backups, .log = log}).text,
              testing::HasSubstr("3h.db (with the change log: revision 778)"));
}

TEST(StepAfterRollback, DoesNotOfferAnAbandonedStateAsNewerData) {
  using std::chrono::hours;
  const std::string restored(explanation_of(backup::ChainCause::kRestored));
  const struct {
    hours between_restores;
    std::string first_gap;
    std::string text;
  } table[] = {{hours(1), restored, "restored more than once"},
               {hours(72), restored, "the newer data, up to revision 805"},
               {hours(1), "etcd compacted", "the newer data, up to revision 805"}};
  for (const auto& row : table) {
    const auto second = kNow + hours(2) + row.between_restores;
    const backup::ChangeLogStatus log{
        .covered = {{kNow, kNow + hours(1), 2, 1000},
                    {kNow + hours(2), second, 800, 805},
                    {second + hours(1), second + hours(2), 500, 510}},
        .gaps = {{kNow + hours(1), kNow + hours(2), 1000, row.first_gap},
                 {second, second + hours(1), 805, restored}}};
    // Before and after the capture has seen the second restore.
    auto early = log;
    early.covered.pop_back();
    early.gaps.pop_back();
    for (const auto& each : {early, log})
      EXPECT_THAT(step_after_rollback({}, each, 510).text, testing::HasSubstr(row.text));
  }
}

// The dashboard replaces exactly these placeholders.
TEST(PointInTimeCommands, NameTheClusterAndHavePlaceholders) {
  const auto commands = point_in_time_commands({.cluster = "prod"});
  EXPECT_EQ(commands.get, "etcd-monitor ctl --cluster=prod get --at=TIME KEY");
  EXPECT_EQ(commands.revert, "etcd-monitor ctl --cluster=prod revert --to=TIME PREFIX");
  EXPECT_EQ(
      commands.restore,
      "etcd-monitor backup restore-plan --at=TIME --scripts=restore-prod-TIME --cluster=prod");
}

TEST(RestoreCommand, AsksForScriptsOnlyWhereTheyCanBeWritten) {
  const struct {
    const char* distribution;
    const char* second_host;
    bool has_scripts;
  } table[] = {{"", "b", true},        {"", "a", false},    {"systemd", "a", false},
               {"kubeadm", "b", true}, {"demo", "a", true}, {"talos", "b", false}};
  for (const auto& [distribution, second_host, has_scripts] : table) {
    model::Observation seen;
    seen.distribution = distribution;
    seen.membership.members.resize(2);
    seen.membership.members[0].peer_urls = {"http://a:2380"};
    seen.membership.members[1].peer_urls = {std::string("http://") + second_host + ":2381"};
    const auto form = plan_form_of(seen);
    for (const auto& command : {restore_command({.cluster = "prod"}, "", form),
                                point_in_time_commands({.cluster = "prod"}, form).restore})
      EXPECT_EQ(command.find("--scripts") != command.npos, has_scripts) << distribution;
  }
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
