#include "backup/schedule.hpp"

#include <gtest/gtest.h>

#include "backup/testing/records.hpp"

namespace etcdmon::backup {
namespace {

using namespace std::chrono_literals;

constexpr WallTime kNoon{std::chrono::hours(490'000)};

struct DueCase {
  const char* name;
  ScheduleState state;
  Duration due_in;
  friend std::ostream& operator<<(std::ostream& os, const DueCase& c) { return os << c.name; }
};

class NextBackup : public testing::TestWithParam<DueCase> {};

TEST_P(NextBackup, IsDueWithIntervalOfSixHours) {
  EXPECT_EQ(next_backup(GetParam().state, 6h, kNoon) - kNoon, GetParam().due_in);
}

INSTANTIATE_TEST_SUITE_P(
    Table, NextBackup,
    testing::Values(
        DueCase{"FirstOne", {}, 0h}, DueCase{"AfterTheInterval", {.newest = kNoon - 2h}, 4h},
        DueCase{"Overdue", {.newest = kNoon - 9h}, 0h},
        DueCase{"ClockWasSetBack", {.newest = kNoon + 72h}, 0h},
        DueCase{"ClockOfAnotherHost", {.newest = kNoon + 2s}, 6h + 2s},
        DueCase{"ClockWasSetBackAfterAFailure",
                {.newest = kNoon - 7h, .failures = 1, .last_failure = kNoon + 72h},
                0h},
        DueCase{"FirstRetry", {.newest = kNoon - 7h, .failures = 1, .last_failure = kNoon}, 5min},
        DueCase{
            "AfterARestart", {.failures = 3, .last_failure = kNoon, .retries_at_once = true}, 0h},
        DueCase{"SecondRetry", {.failures = 2, .last_failure = kNoon - 1min}, 9min},
        DueCase{"LaterRetries", {.failures = 50, .last_failure = kNoon}, 1h},
        DueCase{"FailureWithAYoungBackup",
                {.newest = kNoon - 1h, .failures = 1, .last_failure = kNoon},
                5h}),
    testing::PrintToStringParamName());

TEST(NextBackup, RetriesAtLeastOnceAnInterval) {
  EXPECT_EQ(next_backup({.failures = 9, .last_failure = kNoon}, 2min, kNoon) - kNoon, 2min);
}

// Made and verified so many hours before noon.
BackupRecord verified(const char* name, int made, int at,
                      Verification::State state = Verification::State::kRestored) {
  return {.name = name,
          .taken_at = kNoon - std::chrono::hours(made),
          .verification = {.state = state, .at = kNoon - std::chrono::hours(at)}};
}

TEST(RepeatedVerification, TakesTheOneThatWasVerifiedTheLongestAgo) {
  std::vector backups{verified("newest", 91, 90), verified("again", 95, 30),
                      verified("old", 97, 96),
                      verified("unknown", 99, 98, Verification::State::kNotVerified)};
  const auto next = [&](const std::set<std::string>& tried, Duration interval) {
    const auto* const found = next_repeated_verification(backups, tried, interval, kNoon);
    return found == nullptr ? "" : found->name;
  };
  EXPECT_EQ(next({}, 24h), "old");
  EXPECT_EQ(next({"old"}, 24h), "again");
  EXPECT_EQ(next({"old"}, 48h), "") << "\"again\" was verified again within 48 hours";
  backups.push_back(verified("other", 200, 20));
  EXPECT_EQ(next({}, 24h), "") << "one a day";
}

TEST(FailuresInARow, CountAttemptsAndVerifications) {
  using State = Verification::State;
  const auto good = test::record(9, State::kRestored);
  const auto bad = test::record(2, State::kFailed, "damaged");
  const struct {
    int attempts;
    std::vector<BackupRecord> backups;
    int count;
    std::string why;
  } table[] = {{0, {}, 0, ""},
               {2, {good}, 2, "no space"},
               {0, {good, bad}, 0, ""},
               {0, {bad, good}, 1, "the verification of 2h.db failed: damaged"},
               {1, {bad, good}, 2, "no space"},
               {0,
                {test::record(1, State::kPending), bad, bad},
                2,
                "the verification of 2h.db failed: damaged"},
               {0,
                {test::record(1, State::kNotVerified, "no room"), bad},
                2,
                "the verification of 1h.db failed: no room"},
               {0, {test::record(1, State::kNotVerified, "needs etcd 3.5"), bad}, 0, ""},
               {0, {test::record(1, State::kNotVerified, std::string(kVerificationIsOff))}, 0, ""}};
  for (const auto& [attempts, backups, count, why] : table) {
    const auto failures = failures_in_a_row({.failures = attempts, .why = "no space"}, backups);
    EXPECT_EQ(std::pair(failures.count, failures.why), std::pair(count, why));
  }
}

TEST(DueBackup, IsTheEarlierOfTheScheduledOneAndThatForTheLog) {
  using namespace std::chrono_literals;
  constexpr WallTime kAt{490'000h};
  const ScheduleState fine{.newest = kAt - 5h};
  const ScheduleState failed{.newest = kAt - 5h, .failures = 1, .last_failure = kAt};
  const struct {
    ScheduleState state;
    Duration interval;
    std::optional<WallTime> needed;
    std::optional<DueBackup> due;
  } table[] = {
      {fine, 0h, {}, {}},
      {fine, 6h, {}, DueBackup{kAt + 1h}},
      {fine, 6h, kAt + 2h, DueBackup{kAt + 1h}},
      {fine, 6h, kAt - 1h, DueBackup{kAt, Reason::kChangeLog}},
      {fine, 4h, kAt - 1h, DueBackup{kAt}},
      {failed, 0h, kAt, DueBackup{kAt + 5min, Reason::kChangeLog}},
  };
  for (const auto& row : table)
    EXPECT_EQ(due_backup(row.state, row.interval, row.needed, kAt), row.due) << &row - table;
}

TEST(DueBackup, IsNotDelayedByFailuresWhileNothingIsCovered) {
  ScheduleState failed{.newest = kNoon - 5h, .failures = 3, .last_failure = kNoon};
  EXPECT_EQ(due_backup(failed, 6h, kNoon + 2s, kNoon, true),
            (DueBackup{kNoon + 2s, Reason::kChangeLog}));
  failed.newest.reset();
  EXPECT_EQ(due_backup(failed, 6h, kNoon + 2s, kNoon, true), DueBackup{kNoon + 2s});
}

TEST(Schedule, OnlyAKeyThatCannotDecryptTheBackupIsNew) {
  const BackupRecord encrypted{.encryption = Encryption{.recipients = {"old", "spare"}}};
  EXPECT_FALSE(lacks_recipient(encrypted, {.enabled = true, .recipients = {"spare"}}));
  EXPECT_TRUE(lacks_recipient(encrypted, {.enabled = true, .recipients = {"spare", "new"}}));
  EXPECT_FALSE(lacks_recipient(encrypted, {}));
  EXPECT_TRUE(lacks_recipient({}, {.enabled = true, .recipients = {"new"}}));
}

}  // namespace
}  // namespace etcdmon::backup
