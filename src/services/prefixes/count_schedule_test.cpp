#include "prefixes/count_schedule.hpp"

#include <chrono>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "prefixes/key_count.hpp"

namespace etcdmon::prefixes {
namespace {

using namespace std::chrono_literals;

constexpr std::int64_t kMegabyte = 1 << 20;

class CountScheduleTest : public testing::Test {
 protected:
  bool show(const DatabaseSize& size) {
    model::ClusterView view;
    view.metrics.db_quota = 1'000 * kMegabyte;
    if (size.bytes) view.metrics.db_size_in_use = static_cast<std::uint64_t>(*size.bytes);
    if (size.keys) view.metrics.totals.set(model::Metric::kKeys, static_cast<double>(*size.keys));
    if (size.is_full) view.assessment.verdicts = {{.check = model::Check::kAlarmNospace}};
    return schedule_.follow(view);
  }
  // Finds 1000 keys with 30 MB, unless the gauge has another number.
  void count(const DatabaseSize& size) {
    show(size);
    history_.add({.at = now_.wall,
                  .total = {.keys = size.keys.value_or(1'000), .bytes = 30 * kMegabyte},
                  .database = schedule_.size()});
    schedule_.counted(history_, now_.steady);
  }
  void pass(Duration time) { now_ = {.steady = now_.steady + time, .wall = now_.wall + time}; }
  Duration wait() const { return *schedule_.next_at(now_, 24h) - now_.wall; }
  std::string outdated() const { return schedule_.why_outdated(now_.wall, 24h); }

  Now now_{.steady = SteadyTime(1h), .wall = WallTime(500'000h)};
  UsageHistory history_;
  CountSchedule schedule_{history_, now_.steady};
};

TEST_F(CountScheduleTest, CountsAgainWhenTheSizeHasChangedMuch) {
  const struct {
    const char* name;
    DatabaseSize then;
    DatabaseSize now;
    const char* outdated;
  } table[] = {
      {"Similar", {1'000, 50 * kMegabyte}, {1'400, 70 * kMegabyte}, ""},
      {"Grown", {1'000, 50 * kMegabyte}, {1'000, 80 * kMegabyte}, "grown from 52 MB to 84 MB"},
      {"ByATenthOfTheQuota", {1'000, 700 * kMegabyte}, {1'000, 810 * kMegabyte}, "grown"},
      {"Compacted", {1'000, 500 * kMegabyte}, {1'000, 35 * kMegabyte}, ""},
      {"SmallerValues", {1'000, 50 * kMegabyte}, {1'000, 10 * kMegabyte}, "shrunk to 10"},
      {"MoreKeys", {1'000, 50 * kMegabyte}, {1'500, 50 * kMegabyte}, "keys has changed"},
      {"Deleted", {1'000, 50 * kMegabyte}, {600, 50 * kMegabyte}, "to 600"},
      {"FewKeys", {10, 50 * kMegabyte}, {90, 50 * kMegabyte}, ""},
      {"Full", {1'000, 990 * kMegabyte}, {1'000, 999 * kMegabyte, true}, "become full"},
      {"StillFull", {1'000, 999 * kMegabyte, true}, {1'000, 999 * kMegabyte, true}, ""},
      {"Unreachable", {1'000, 50 * kMegabyte}, {}, ""},
  };
  for (const auto& row : table) {
    SCOPED_TRACE(row.name);
    pass(48h);
    schedule_ = CountSchedule({}, now_.steady - 1h);
    count(row.then);
    const bool is_outdated = *row.outdated != '\0';
    EXPECT_EQ(show(row.now), is_outdated);
    EXPECT_FALSE(show(row.now)) << "only a change wakes the counter";
    EXPECT_EQ(!outdated().empty(), is_outdated);
    EXPECT_THAT(outdated(), testing::HasSubstr(row.outdated));
    EXPECT_EQ(wait(), is_outdated ? Duration(10s) : Duration(24h));
  }
}

TEST_F(CountScheduleTest, CountsAgainIfTheMissingKeysMayHaveHadMostOfTheData) {
  const struct {
    const char* name;
    std::int64_t gauge_then;
    std::int64_t gauge_now;
    bool is_outdated;
  } table[] = {{"TheLargeKeys", 1'030, 1'000, true},
               {"TooFewToMatter", 1'030, 1'020, false},
               {"MoreKeys", 1'030, 1'060, false},
               {"WrittenJustBeforeTheCount", 1'000, 1'000, true}};
  for (const auto& row : table) {
    SCOPED_TRACE(row.name);
    pass(48h);
    const DatabaseSize then{.keys = row.gauge_then, .bytes = 50 * kMegabyte};
    show(then);
    history_.add({.at = now_.wall,
                  .total = {.keys = 1'030, .bytes = 30 * kMegabyte},
                  .prefixes = {{"/blobs/", {.keys = 30, .bytes = 27 * kMegabyte}},
                               {"/app/", {.keys = 1'000, .bytes = 3 * kMegabyte}}},
                  .database = then});
    schedule_.counted(history_, now_.steady);
    EXPECT_EQ(outdated(), "");
    show({.keys = 1'030, .bytes = then.bytes});
    show({.keys = row.gauge_now, .bytes = then.bytes});
    EXPECT_EQ(!outdated().empty(), row.is_outdated);
  }
}

TEST_F(CountScheduleTest, BacksOffForAQueueButNotForAFullDatabase) {
  int counts = 0;
  const auto end = now_.wall + 24h;
  for (; now_.wall < end; ++counts) {
    count({.keys = counts % 2 == 0 ? 1'000 : 9'000, .bytes = 50 * kMegabyte});
    show({.keys = counts % 2 == 0 ? 9'000 : 1'000, .bytes = 50 * kMegabyte});
    pass(wait());
  }
  EXPECT_THAT(counts, testing::AllOf(testing::Ge(6), testing::Le(10)));
  for (int time = 0; time < 2; ++time) {
    EXPECT_TRUE(show({.keys = 1'000, .bytes = 999 * kMegabyte, .is_full = true}));
    EXPECT_LE(wait(), 10s);
    pass(10s);
    count({.keys = 1'000, .bytes = 999 * kMegabyte, .is_full = true});
    show({.keys = 1'000, .bytes = 50 * kMegabyte});
    EXPECT_EQ(wait(), 24h);
  }
}

TEST_F(CountScheduleTest, FollowsRequestsRetriesAndTheInterval) {
  EXPECT_EQ(wait(), 3min);
  EXPECT_EQ(outdated(), "");
  schedule_.request(now_.steady);
  EXPECT_EQ(wait(), 0s);
  schedule_.retry_at(now_.steady + 1min);
  EXPECT_EQ(wait(), 1min);
  EXPECT_FALSE(schedule_.next_at(now_, 0s));
  pass(1min);
  count({.keys = 1'000, .bytes = 50 * kMegabyte});
  EXPECT_EQ(wait(), 24h);
  pass(73h);
  EXPECT_EQ(outdated(), "it is 3 days old");
  EXPECT_EQ(schedule_.why_outdated(now_.wall, 7 * 24h), "");
}

TEST_F(CountScheduleTest, NoticesAChangeDuringARestart) {
  count({.keys = 1'000, .bytes = 50 * kMegabyte});
  schedule_ = CountSchedule(*UsageHistory::parse(history_.to_json()), now_.steady);
  EXPECT_EQ(wait(), 24h);
  show({.keys = 1'000, .bytes = 200 * kMegabyte});
  EXPECT_THAT(outdated(), testing::HasSubstr("grown"));
  EXPECT_EQ(wait(), 3min);
  const KeyCount unfinished{.database = history_.database()};
  EXPECT_EQ(KeyCount::parse(unfinished.to_json())->database, history_.database());
}

TEST_F(CountScheduleTest, KeepsFewOfManyCountsInARow) {
  for (int i = 0; i < 600; ++i) {
    count({.keys = i, .bytes = 50 * kMegabyte});
    pass(6s);
  }
  EXPECT_LE(history_.times().size(), 13U);
  EXPECT_EQ(history_.total().front().keys, 0);
  EXPECT_EQ(history_.total().back().keys, 599);
}

}  // namespace
}  // namespace etcdmon::prefixes
