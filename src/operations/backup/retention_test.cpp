#include "backup/retention.hpp"

#include <random>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "backup/settings.hpp"
#include "backup/summary.hpp"
#include "backup/testing/records.hpp"

namespace etcdmon::backup {
namespace {

using namespace std::chrono_literals;
using test::kNow;
using test::record;
using State = Verification::State;

constexpr State kGood = State::kRestored;
constexpr State kBad = State::kFailed;
constexpr State kUnknown = State::kNotVerified;

BackupRecord at_revision(std::int64_t revision, BackupRecord backup) {
  backup.revision = revision;
  return backup;
}

/// Made `hours` ago, with a clock that was behind.
BackupRecord corrected(int hours, BackupRecord backup) {
  backup.corrected_time = kNow - std::chrono::hours(hours);
  return backup;
}

/// Every 6 hours, the newest one `first` hours ago.
std::vector<BackupRecord> regular(int count, int first = 1) {
  std::vector<BackupRecord> backups;
  for (int i = 0; i < count; ++i)
    backups.push_back(at_revision(1000 - i, record(first + 6 * i, kGood)));
  return backups;
}

/// The newest one `first` days ago.
std::vector<BackupRecord> daily(int count, int first) {
  std::vector<BackupRecord> backups;
  for (int i = 0; i < count; ++i) backups.push_back(record(24 * (first + i), kGood));
  return backups;
}

std::vector<BackupRecord> operator+(std::vector<BackupRecord> newer,
                                    const std::vector<BackupRecord>& older) {
  newer.insert(newer.end(), older.begin(), older.end());
  return newer;
}

TEST(BackupsOfDeletions, DisplaceOnlyThoseWithTheSameReason) {
  using enum Reason;
  std::vector<BackupRecord> backups;
  for (const auto reason :
       {kDeletion, kDeletion, kDeletion, kDeletion, kMassDeletion, kNone, kNone, kNone}) {
    backups.push_back(record(static_cast<int>(backups.size()) + 1, backups.empty() ? kBad : kGood));
    backups.back().reason = reason;
  }
  EXPECT_THAT(expired_backups(backups, {.keep_count = 2, .keep_deletions = 2}, kNow, {}),
              testing::ElementsAre(backups[3], backups[7]));
  EXPECT_EQ(summarize(backups, "").last, backups[5].taken_at) << "they must not hide BackupAge";
}

// Three daily backups, and then a storm with eight extra ones: "1h.db" to "8h.db".
TEST(ExtraBackups, HaveLimitsOfTheirOwn) {
  using Backups = std::vector<BackupRecord>;
  const struct {
    const char* name;
    void (*change)(Backups&, Retention&);
    const char* kept;
  } table[] = {
      {"the newest", [](Backups&, Retention&) {}, "123"},
      {"no limit", [](Backups&, Retention& r) { r.keep_extra = 0; }, "12345678"},
      {"the log begins with one", [](Backups&, Retention& r) { r.bases = {"7h.db"}; }, "127"},
      {"their changes are gone", [](Backups&, Retention& r) { r.in_change_log = {{"2h.db"}}; },
       "12"},
      {"the newest good one",
       [](Backups& b, Retention& r) {
         r.in_change_log.emplace();
         for (std::size_t i = 0; i < 4; ++i) b[i].verification.state = kUnknown;
       },
       "15"},
      {"the last one before a loss", [](Backups& b, Retention&) { b[5].revision = 9; }, "126"},
  };
  for (const auto& row : table) {
    Backups backups;
    for (int hours = 1; hours <= 8; ++hours)
      backups.emplace_back(record(hours, kGood)).reason = Reason::kChangeLog;
    backups = backups + daily(3, 1);
    auto retention = BackupSettings{.keep_count = 3}.retention();
    row.change(backups, retention);
    for (const auto& backup : expired_backups(backups, retention, kNow, {})) {
      EXPECT_TRUE(backup.is_extra()) << row.name << ": " << backup.name;
      std::erase(backups, backup);
    }
    std::string kept;
    for (const auto& backup : backups)
      if (backup.is_extra()) kept += backup.name.front();
    EXPECT_EQ(kept, row.kept) << row.name;
  }
}

TEST(ExtraBackups, CanBeRestoredAndAreNoDeletionsToEarlierReleases) {
  auto extra = record(1, kGood);
  extra.reason = Reason::kChangeLog;
  EXPECT_EQ(summarize({extra, record(9, kGood)}, "").last, extra.taken_at);
  EXPECT_THAT(to_json_text(extra), testing::Not(testing::HasSubstr("reason")));
  EXPECT_TRUE(parse_record(to_json_text(extra)).value().is_extra());
}

TEST(BackupsThatBeginTheChangeLog, AreKeptLikeDailyOnes) {
  const auto backups = regular(12);
  Retention retention{.keep_count = 5, .keep_daily = 1};
  ASSERT_THAT(expired_backups(backups, retention, kNow, {}), testing::Contains(backups[9]));
  retention.bases = {backups[9].name, backups[10].name, backups[11].name};
  EXPECT_THAT(expired_backups(backups, retention, kNow, {}),
              testing::ElementsAre(backups[3], backups[4], backups[5], backups[6], backups[7],
                                   backups[8], backups[11]));
  retention.keep_daily = 0;
  EXPECT_THAT(expired_backups(backups, retention, kNow, {}), testing::Contains(backups[9]))
      << "a small `keep_count` asks for the newest backups";
}

TEST(BackupsThatBeginTheChangeLog, AreNotDisplacedByLaterDeletions) {
  auto backups = regular(3);
  for (auto& backup : backups) backup.reason = Reason::kDeletion;
  const Retention retention{.keep_daily = 1, .keep_deletions = 1, .bases = {backups[2].name}};
  EXPECT_THAT(expired_backups(backups, retention, kNow, {}), testing::ElementsAre(backups[1]));
}

struct RetentionCase {
  const char* name;
  std::vector<BackupRecord> backups;  // newest first
  Retention retention;
  std::vector<std::string> expired;
  friend std::ostream& operator<<(std::ostream& os, const RetentionCase& c) { return os << c.name; }
};

class ExpiredBackups : public testing::TestWithParam<RetentionCase> {};

TEST_P(ExpiredBackups, AreSelected) {
  const auto& [name, backups, retention, expected] = GetParam();
  std::vector<std::string> names;
  for (const auto& backup : expired_backups(backups, retention, kNow, {}))
    names.push_back(backup.name);
  EXPECT_EQ(names, expected);
}

INSTANTIATE_TEST_SUITE_P(
    Table, ExpiredBackups,
    testing::Values(
        RetentionCase{"None", {}, {.keep_count = 1}, {}},
        RetentionCase{"NoLimits", {record(1, kGood), record(900, kGood)}, {}, {}},
        RetentionCase{"ByCount",
                      {record(1, kGood), record(2, kGood), record(3, kGood)},
                      {.keep_count = 2},
                      {"3h.db"}},
        RetentionCase{"ByAge", regular(7), {.keep_for = 24h}, {"31h.db", "37h.db"}},
        RetentionCase{"NoMonitorRan", regular(2) + regular(3, 99), {.keep_for = 24h}, {}},
        RetentionCase{"TwoInterruptions",
                      regular(2) + regular(2, 99) + regular(2, 199),
                      {.keep_for = 24h},
                      {"205h.db"}},
        RetentionCase{"ClockIsAheadBySomeDays", daily(28, 7), {28, 30 * 24h}, {}},
        RetentionCase{"ClockIsFarAhead", daily(28, 400), {28, 30 * 24h}, {}},
        RetentionCase{"ClockIsBehind", daily(40, -400), {.keep_for = 30 * 24h}, {}},
        RetentionCase{"OneFromTheFuture",
                      regular(4) + std::vector{at_revision(1001, record(-99, kGood))},
                      {.keep_count = 2, .keep_for = 12h},
                      {"7h.db", "13h.db", "19h.db"}},
        RetentionCase{"ClockWasBehindForTheNewestTwo",
                      {corrected(3, record(9998, kGood)), corrected(4, record(9999, kGood)),
                       record(5, kGood), record(6, kGood)},
                      {.keep_count = 3, .keep_for = 24h},
                      {"6h.db"}},
        RetentionCase{"NewerOnesAreNotVerified",
                      {record(1, kUnknown), record(2, kUnknown), record(99, kGood)},
                      {.keep_count = 1, .keep_for = 24h},
                      {"2h.db"}},
        RetentionCase{"NewerOneIsPending",
                      {record(1, State::kPending), record(2, kGood)},
                      {.keep_count = 1},
                      {}},
        RetentionCase{"BadOnesDoNotCount",
                      {record(1, kBad), record(2, kGood), record(3, kBad), record(4, kGood)},
                      {.keep_count = 2},
                      {"3h.db"}},
        // It is Monday, 16:00.
        RetentionCase{"FirstOfEachDay",
                      regular(8),
                      {.keep_count = 4, .keep_daily = 3},
                      {"7h.db", "19h.db", "25h.db", "31h.db"}},
        RetentionCase{"FirstOfEachWeek",
                      daily(10, 0),
                      {.keep_count = 3, .keep_weekly = 2},
                      {"48h.db", "72h.db", "96h.db", "120h.db", "144h.db", "192h.db", "216h.db"}},
        RetentionCase{"AGoodOneStandsForItsDay",
                      {record(1, kGood), record(20, kGood), record(25, kGood), record(30, kUnknown),
                       record(35, kBad)},
                      {.keep_count = 2, .keep_daily = 2},
                      {"20h.db", "30h.db", "35h.db"}},
        RetentionCase{"DaysWithoutABackupDoNotCount",
                      regular(3) + regular(1, 500),
                      {.keep_count = 3, .keep_daily = 2},
                      {"7h.db"}},
        RetentionCase{"AllAreBad", {record(1, kBad), record(999, kBad)}, {.keep_count = 2}, {}},
        RetentionCase{"TooManyAreBad",
                      {record(1, kBad), record(2, kBad), record(3, kBad), record(9, kUnknown)},
                      {.keep_count = 2},
                      {"3h.db"}}),
    testing::PrintToStringParamName());

struct ClockCase {
  const char* name;
  int days_ahead;      // negative: behind
  int wrong_for_days;  // from day 100
  Retention retention;
  std::size_t most;  // backups at one time
  friend std::ostream& operator<<(std::ostream& os, const ClockCase& c) { return os << c.name; }
};

class WrongClock : public testing::TestWithParam<ClockCase> {};

// A backup each day for 500 days, whose real age is in its name.
TEST_P(WrongClock, DeletesNothingEarlyAndFillsNoDisk) {
  const auto& c = GetParam();
  std::vector<BackupRecord> backups;
  std::size_t most = 0;
  for (int day = 0; day < 500; ++day) {
    const bool wrong = day >= 100 && day < 100 + c.wrong_for_days;
    const auto now = kNow + 24h * (day + (wrong ? c.days_ahead : 0));
    auto made = record(0, kGood);
    made.name = std::to_string(day);
    made.taken_at = now;
    correct_time(made, backups);
    backups.push_back(std::move(made));
    for (const auto& backup : expired_backups(backups, c.retention, now, {})) {
      const auto age = day - std::stoi(backup.name);
      const bool too_many = c.retention.keep_count > 0 && age >= int(c.retention.keep_count);
      EXPECT_TRUE(too_many || 24h * age > c.retention.keep_for) << backup.name << " on " << day;
      std::erase(backups, backup);
    }
    most = std::max(most, backups.size());
  }
  EXPECT_LE(most, c.most);
  EXPECT_LE(backups.size(), c.retention.keep_count > 0 ? 28U : 32U) << "it expires normally again";
}

constexpr Retention kDefault{28, 30 * 24h};
constexpr Retention kOnlyAge{0, 30 * 24h};

INSTANTIATE_TEST_SUITE_P(Table, WrongClock,
                         testing::Values(ClockCase{"Right", 0, 0, kOnlyAge, 32},
                                         ClockCase{"WeekAhead", 7, 1, kDefault, 28},
                                         ClockCase{"WeekAheadForLong", 7, 400, kDefault, 28},
                                         ClockCase{"WeekAheadWithoutCount", 7, 10, kOnlyAge, 64},
                                         ClockCase{"YearAhead", 400, 1, kDefault, 28},
                                         ClockCase{"YearAheadWithoutCount", 400, 10, kOnlyAge, 64},
                                         ClockCase{"WeekBehind", -7, 10, kDefault, 28},
                                         ClockCase{"YearsBehind", -9999, 10, kDefault, 28},
                                         ClockCase{"YearsBehindWithoutCount", -9999, 50, kOnlyAge,
                                                   64}),
                         testing::PrintToStringParamName());

// The clock is wrong again and again, by any time, and the machine restarts from time to time.
TEST(RandomClock, DeletesNothingEarlyAndFillsNoDisk) {
  std::mt19937 random(7);
  std::uniform_int_distribution<int> hundredth(0, 99);
  std::uniform_int_distribution<int> days(-1'000, 1'000);
  std::vector<BackupRecord> backups;
  Uptime uptime{.boot = "0"};
  Duration wrong_by{0};
  for (int day = 0; day < 2'000; ++day) {
    uptime.time += 24h;
    if (hundredth(random) < 20) wrong_by = hundredth(random) < 50 ? 0h : 24h * days(random);
    if (hundredth(random) < 1) uptime = {.boot = std::to_string(day)};
    const auto now = kNow + 24h * day + wrong_by;
    auto made = record(0, kGood);
    made.name = std::to_string(day);
    made.taken_at = now;
    made.uptime = uptime;
    correct_time(made, backups);
    backups.push_back(std::move(made));
    for (const auto& backup : expired_backups(backups, kOnlyAge, now, uptime)) {
      EXPECT_GE(day - std::stoi(backup.name), 30) << backup.name << " on " << day;
      std::erase(backups, backup);
    }
    ASSERT_LE(backups.size(), 64U) << day;
  }
}

struct ReachCase {
  const char* name;
  BackupSettings settings;
  Duration at_least;  // age of the oldest backup
  Duration at_most;
  int clock_jump_days = 0;  // on day 100
  friend std::ostream& operator<<(std::ostream& os, const ReachCase& c) { return os << c.name; }
};

class RetentionReach : public testing::TestWithParam<ReachCase> {};

// Four backups a day for 130 days.
TEST_P(RetentionReach, StaysWithinTheLimits) {
  const auto& c = GetParam();
  std::vector<BackupRecord> backups;
  Uptime uptime{.boot = "0"};
  for (int i = 0; i < 4 * 130; ++i, uptime.time += 6h) {
    const auto now = kNow + uptime.time + 24h * (i >= 4 * 100 ? c.clock_jump_days : 0);
    auto made = record(0, kGood);
    made.name = std::to_string(i);
    made.taken_at = now;
    made.uptime = uptime;
    correct_time(made, backups);
    backups.push_back(std::move(made));
    for (const auto& backup : expired_backups(backups, c.settings.retention(), now, uptime))
      std::erase(backups, backup);
    ASSERT_LE(backups.size(), c.settings.keep_count) << i;
    if (i < 4 * 90) continue;
    const auto oldest = uptime.time - backups.front().uptime.time;
    ASSERT_GE(oldest, c.at_least) << i;
    ASSERT_LE(oldest, c.at_most) << i;
    ASSERT_EQ(backups[backups.size() - 3].name, std::to_string(i - 2)) << "the newest ones stay";
  }
}

INSTANTIATE_TEST_SUITE_P(
    Table, RetentionReach,
    testing::Values(ReachCase{"Default", {}, 21 * 24h, 28 * 24h},
                    ReachCase{"SmallCount", {.keep_count = 4}, 18h, 18h},
                    ReachCase{"ShortAge", {.keep_for = 10 * 24h}, 9 * 24h, 10 * 24h},
                    ReachCase{"OnlyTheNewest", {.keep_daily = 0, .keep_weekly = 0}, 162h, 162h},
                    ReachCase{"Quarter",
                              {.keep_count = 40, .keep_for = 90 * 24h, .keep_weekly = 12},
                              77 * 24h,
                              84 * 24h},
                    // A jump ends the current day and week early.
                    ReachCase{"ClockJumpsAhead", {}, 12 * 24h, 30 * 24h, 400},
                    ReachCase{"ClockJumpsBack", {}, 12 * 24h, 30 * 24h, -400}),
    testing::PrintToStringParamName());

TEST(RetentionSettings, MustLeaveRoomForDailyAndWeeklyBackups) {
  const struct {
    BackupSettings settings;
    const char* error;
  } table[] = {
      {{.keep_count = 1, .keep_for = 1h}, ""},
      {{.keep_for = 0h, .keep_weekly = 12}, ""},
      {{.keep_daily = 24, .keep_weekly = 4}, "set it to more than 28"},
      {{.keep_count = 0, .keep_daily = 7}, "set it to more than 7"},
      {{.keep_weekly = 12}, "set it to at least 84d"},
  };
  for (const auto& [settings, error] : table) {
    const auto errors = settings.check();
    ASSERT_EQ(errors.size(), *error == '\0' ? 0U : 1U) << error;
    if (!errors.empty()) {
      EXPECT_THAT(errors.front().message, testing::HasSubstr(error));
    }
  }
}

TEST(BackupsInBursts, AreNotKeptByRegularInterruptions) {
  // Three before each monthly change, for three years.
  std::vector<BackupRecord> backups;
  for (int i = 0; i < 108; ++i) backups.push_back(record(i / 3 * 730 + i % 3, kGood));
  EXPECT_EQ(backups.size() - expired_backups(backups, kOnlyAge, kNow, {}).size(), 6U);
}

TEST(ClockNotice, NamesABackupFromTheFuture) {
  EXPECT_EQ(clock_notice(regular(3), kNow), "");
  EXPECT_THAT(
      clock_notice(regular(3) + std::vector{record(-48, kGood)}, kNow),
      testing::HasSubstr("-48h.db was made at 2025-11-26T16:00:00Z, which is in the future"));
}

TEST(BackupSummary, NeverReliesOnABackupThatCannotBeRestored) {
  const struct {
    std::vector<BackupRecord> backups;
    std::optional<WallTime> last;
    std::string verification;
    std::string trouble;
  } table[] = {
      {{}, {}, "", ""},
      {{record(1, kGood)}, kNow - 1h, "restored", ""},
      {{record(1, kBad, "damaged"), record(7, kGood)},
       kNow - 7h,
       "restored",
       "1h.db cannot be restored: damaged"},
      {{record(1, State::kPending), record(7, kGood)}, kNow - 7h, "restored", ""},
      {{record(1, kUnknown, "needs etcd 3.5")}, kNow - 1h, "not verified: needs etcd 3.5", ""},
      {{record(1, kBad, "damaged")}, {}, "", "1h.db cannot be restored: damaged"},
  };
  for (const auto& [backups, last, verification, trouble] : table) {
    const auto facts = summarize(backups, "/backups");
    EXPECT_EQ(facts.last, last);
    EXPECT_EQ(facts.verification, verification);
    EXPECT_EQ(facts.trouble, trouble);
    EXPECT_EQ(facts.none_since.has_value(), !last && !backups.empty());
  }
}

}  // namespace
}  // namespace etcdmon::backup
