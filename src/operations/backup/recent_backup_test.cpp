#include "backup/recent_backup.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "backup/testing/records.hpp"

namespace etcdmon::backup {
namespace {

TEST(RecentBackup, MustHavePassedATestRestore) {
  using enum Verification::State;
  using Outcome = RecentBackup::Outcome;
  const struct {
    std::vector<BackupRecord> backups;
    Outcome outcome;
    const char* says;
  } table[] = {
      {{test::record(1, kRestored)}, Outcome::kOk, "1h.db is "},
      {{test::record(1, kPending), test::record(7, kRestored)}, Outcome::kOk, "7h.db"},
      {{test::record(40, kRestored)}, Outcome::kFailed, "--max-age is 36 h"},
      {{test::record(1, kNotVerified, "needs etcd 3.5"), test::record(40, kRestored)},
       Outcome::kFailed,
       "needs etcd 3.5"},
      {{test::record(1, kDoubtful)}, Outcome::kFailed, "doubtful"},
      {{test::record(1, kFailed)}, Outcome::kFailed, "failed"},
      {{test::record(1, kPending)}, Outcome::kUnknown, "not verified yet"},
      {{test::record(-9, kRestored)}, Outcome::kUnknown, "in the future"},
      {{}, Outcome::kFailed, "no backup in /b"},
  };
  for (const auto& row : table) {
    const auto found =
        find_recent_backup({.location = "/b", .backups = row.backups}, kRecentBackup, test::kNow);
    EXPECT_EQ(found.outcome, row.outcome) << row.says;
    EXPECT_THAT(found.summary, testing::HasSubstr(row.says));
  }
  EXPECT_EQ(find_recent_backup({}, kRecentBackup, test::kNow).outcome, Outcome::kFailed);
}

TEST(RecentBackup, OfAnotherProgramNeedsTheSameProof) {
  using enum Verification::State;
  using Outcome = RecentBackup::Outcome;
  const struct {
    int hours;
    std::optional<Verification> restore;
    Outcome outcome;
  } table[] = {{1, Verification{kRestored}, Outcome::kOk},
               {1, Verification{kFailed}, Outcome::kFailed},
               {1, std::nullopt, Outcome::kUnknown},
               {120, Verification{kRestored}, Outcome::kFailed}};
  for (const auto& row : table) {
    BackupsPage page{.watched = WatchedBackups{"/d", true}};
    page.watched->newest.last = test::kNow - std::chrono::hours(row.hours);
    EXPECT_EQ(find_recent_backup(page, kRecentBackup, test::kNow, row.restore).outcome, row.outcome)
        << &row - table;
  }
}

TEST(RecentBackup, IsMissingOnlyAfterACompleteLook) {
  using Outcome = RecentBackup::Outcome;
  const struct {
    std::optional<int> hours;
    Outcome outcome;
    const char* says;
  } table[] = {{1, Outcome::kOk, "has passed"},
               {40, Outcome::kUnknown, "There may be a newer backup: x is refused."},
               {std::nullopt, Outcome::kUnknown, "whether there is a valid backup: x is refused."}};
  for (const auto& row : table) {
    BackupsPage own{.location = "/b", .unread = "x is refused"};
    BackupsPage others{.watched = WatchedBackups{"/d", true}};
    others.watched->newest.unread = own.unread;
    if (row.hours) {
      own.backups = {test::record(*row.hours, Verification::State::kRestored)};
      others.watched->newest.last = own.backups[0].taken_at;
    }
    for (const auto& page : {own, others}) {
      const auto found = find_recent_backup(page, kRecentBackup, test::kNow,
                                            Verification{Verification::State::kRestored});
      EXPECT_EQ(found.outcome, row.outcome) << row.says;
      EXPECT_THAT(found.summary, testing::HasSubstr(row.says));
    }
  }
}

}  // namespace
}  // namespace etcdmon::backup
