// store/testing/history_contract.hpp: tests of metrics history for all history backends.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "store/history/history.hpp"

namespace etcdmon::store::contract {

using namespace std::chrono_literals;
using model::Metric;
using testing::IsEmpty;
using testing::SizeIs;

struct NamedHistory {
  std::string name;
  std::function<std::unique_ptr<HistoryBackend>()> make;
};

inline constexpr MemberId kFirst{0x8e9e05c52164694dULL};
inline constexpr MemberId kSecond{2};
// Midnight, where blocks of all resolutions start.
inline const WallTime kDayBegin{std::chrono::sys_days{std::chrono::year{2026} / 3 / 2}};

class HistoryContract : public testing::TestWithParam<NamedHistory> {
 protected:
  void SetUp() override { history_ = GetParam().make(); }

  // Each hour has the same rising values. The second member starts an hour later.
  static double value_at(std::chrono::seconds since) {
    return static_cast<double>(since.count() % 3'600);
  }
  void write(std::chrono::seconds from, std::chrono::seconds to) {
    std::vector<MetricsRow> rows;
    for (auto at = from; at < to; at += 10s) {
      MetricsRow row{
          .cluster = "prod", .member = kFirst, .member_name = "m1", .at = kDayBegin + at};
      row.values.set(Metric::kDbSize, value_at(at));
      row.values.set(Metric::kRaftTerm, 3);
      rows.push_back(row);
      if (at < 1h) continue;
      row.member = kSecond;
      row.member_name = "m2";
      row.values = {};
      row.values.set(Metric::kDbSize, 1e12);
      rows.push_back(row);
    }
    const auto written = history_->write(rows);
    ASSERT_TRUE(written) << written.error().message;
  }
  void maintain(std::chrono::seconds at, HistoryRetention retention = {}) {
    while (true) {
      const auto more = history_->maintain(kDayBegin + at, retention);
      ASSERT_TRUE(more) << more.error().message;
      if (!*more) return;
    }
  }
  MetricsResult ask(std::chrono::seconds from, std::chrono::seconds to,
                    std::chrono::milliseconds step, Metric metric = Metric::kDbSize) {
    auto answer = history_->query({.cluster = "prod",
                                   .metric = metric,
                                   .from = kDayBegin + from,
                                   .to = kDayBegin + to,
                                   .step = step});
    EXPECT_TRUE(answer) << answer.error().message;
    return answer ? *std::move(answer) : MetricsResult{};
  }

  std::unique_ptr<HistoryBackend> history_;
};

TEST_P(HistoryContract, IsEmptyAtFirst) {
  EXPECT_THAT(ask(0s, 1h, 1min).series, IsEmpty());
}

TEST_P(HistoryContract, ReturnsTheSameBeforeAndAfterEncoding) {
  write(0s, 3h + 30min);
  const auto open = ask(10min, 3h + 30min, 1min);
  EXPECT_EQ(open.finest, HistoryResolution::kRaw);
  maintain(3h + 30min);
  const auto encoded = ask(10min, 3h + 30min, 1min);
  ASSERT_THAT(encoded.series, SizeIs(2));
  EXPECT_EQ(encoded.series[0].member, kSecond) << "by id";
  EXPECT_EQ(encoded.series[1].member_name, "m1");
  for (std::size_t i = 0; i < 2; ++i) EXPECT_EQ(encoded.series[i].points, open.series[i].points);
  EXPECT_THAT(encoded.series[1].points, SizeIs(200));
  EXPECT_EQ(encoded.series[1].points[0], (MetricsPoint{kDayBegin + 10min, 600, 650, 625, 650, 6}));
  EXPECT_THAT(encoded.series[0].points, SizeIs(150)) << "it started an hour later";
}

TEST_P(HistoryContract, EachResolutionAnswers) {
  write(0s, 50h);
  maintain(50h);
  const struct {
    std::chrono::milliseconds step;
    HistoryResolution coarsest;
    std::size_t points;
    MetricsPoint first;
  } rows[] = {
      {10s, HistoryResolution::kRaw, 360, {kDayBegin + 2h, 0, 0, 0, 0, 1}},
      {90s, HistoryResolution::kRaw, 40, {kDayBegin + 2h, 0, 80, 40, 80, 9}},
      {2min, HistoryResolution::kMinute, 30, {kDayBegin + 2h, 0, 110, 55, 110, 12}},
      {1h, HistoryResolution::kHour, 1, {kDayBegin + 2h, 0, 3'590, 1'795, 3'590, 360}},
  };
  for (const auto& row : rows) {
    const auto answer = ask(2h, 3h, row.step);
    ASSERT_THAT(answer.series, SizeIs(2)) << row.step;
    const auto& points = answer.series[1].points;
    EXPECT_EQ(answer.coarsest, row.coarsest) << row.step;
    ASSERT_EQ(points.size(), row.points) << row.step;
    EXPECT_EQ(points.front(), row.first) << row.step;
  }
  // Two days by the hour, and raw values of the unfinished day.
  const auto all = ask(0s, 50h, 1h);
  EXPECT_THAT(all.series[1].points, SizeIs(50));
  EXPECT_EQ(all.finest, HistoryResolution::kRaw);
}

TEST_P(HistoryContract, OldDataIsInCoarserResolutions) {
  write(0s, 50h);
  maintain(50h, {.raw = 2h, .minutes = 26h, .hours = 1'000h});
  const auto answer = ask(0s, 50h, 1min);
  const auto& points = answer.series[1].points;
  EXPECT_EQ(answer.coarsest, HistoryResolution::kHour);
  std::uint64_t count = 0;
  for (const auto& point : points) count += point.count;
  EXPECT_EQ(count, 50U * 360U) << "each value counts once";
  // First hours, then minutes.
  EXPECT_EQ(points[0].count, 360U);
  EXPECT_EQ(points.back().count, 12U);
  EXPECT_LE(points.size(), kMaxMetricsPoints);

  maintain(50h, {.raw = 2h, .minutes = 3h, .hours = 4h});
  EXPECT_EQ(ask(0s, 50h, 1min, Metric::kRaftTerm).series[1].points.front().at, kDayBegin);
  maintain(40 * 24h, {.raw = 1h, .minutes = 1h, .hours = 1h});
  EXPECT_THAT(ask(0s, 50h, 1min).series[1].points, IsEmpty());
}

TEST_P(HistoryContract, ResultsHaveALimitedNumberOfPoints) {
  write(0s, 10h);
  const auto answer = ask(0s, 10h, 1s);
  EXPECT_GT(answer.step, 1s);
  EXPECT_LE(answer.series[1].points.size(), kMaxMetricsPoints);
}

TEST_P(HistoryContract, AcceptsLateAndRepeatedRows) {
  write(0s, 1h);
  maintain(2h);
  write(0s, 30min);
  std::vector<MetricsRow> late(1);
  late[0] = {.cluster = "prod", .member = kFirst, .member_name = "m1", .at = kDayBegin + 5s};
  late[0].values.set(Metric::kDbSize, 9'999);
  late[0].values.set(Metric::kKeys, 4);
  ASSERT_TRUE(history_->write(late));
  maintain(2h);
  const auto points = ask(0s, 1h, 1h).series[0].points;
  ASSERT_THAT(points, SizeIs(1));
  EXPECT_EQ(points[0].count, 361U);
  EXPECT_EQ(points[0].max, 9'999);
  EXPECT_THAT(ask(0s, 1h, 1min, Metric::kKeys).series[0].points, SizeIs(1));
  // Also for a day that was summarised already.
  maintain(26h);
  late[0].at += 1s;
  ASSERT_TRUE(history_->write(late));
  maintain(26h);
  EXPECT_EQ(ask(0s, 1h, 1h).series[0].points[0].count, 362U);
}

// Each member counts a hundred operations a minute. In the first minute of each hour, those of one
// member are slow: its P99 over the hour is slow, although most P99 values of its minutes are fast.
TEST_P(HistoryContract, QuantilesIncludeAllDurations) {
  std::vector<MetricsRow> rows;
  for (auto at = 0s; at < 3h; at += 60s) {
    const bool slow = at % 1h == 0s;
    for (const auto member : {MemberId{}, kSecond, kFirst}) {
      MetricsRow row{.cluster = "prod", .member = member, .at = kDayBegin + at};
      const bool is_slow = slow && member != kSecond;
      row.values.set(Metric::kWalFsyncP99, is_slow ? 1.0 : 0.002);
      const float below = is_slow ? 0.512F : 0.001F;
      if (!member.none()) {
        row.durations = std::make_shared<const model::Durations>(model::Durations{
            {model::Timed::kWalFsync, below, 0}, {model::Timed::kWalFsync, 2 * below, 100}});
      }
      rows.push_back(row);
    }
  }
  ASSERT_TRUE(history_->write(rows));
  for (const auto now : {1h, 3h, 25h, 50h}) {
    maintain(now);
    const auto answer = ask(0s, 3h, 1h, Metric::kWalFsyncP99);
    ASSERT_THAT(answer.series, SizeIs(3)) << now;
    for (const auto& series : answer.series) {
      ASSERT_THAT(series.points, SizeIs(3)) << now;
      const double p99 = series.member == kSecond ? 0.00199 : 0.7168;
      for (const auto& point : series.points) {
        EXPECT_NEAR(point.average, p99, 1e-6) << now;
        EXPECT_EQ(point.count, 60U);
        EXPECT_EQ(point.max, series.member == kSecond ? 0.002 : 1.0);
      }
    }
  }
  const auto own = history_->query({.cluster = "prod",
                                    .metric = Metric::kWalFsyncP99,
                                    .from = kDayBegin,
                                    .to = kDayBegin + 1h,
                                    .step = 1h,
                                    .member = MemberId{}});
  ASSERT_THAT(own->series, SizeIs(1));
  EXPECT_NEAR(own->series[0].points[0].average, 0.7168, 1e-6) << "the value of the slowest member";
}

TEST_P(HistoryContract, ReturnsOneMemberIfAsked) {
  write(1h, 2h);
  auto range = MetricsQuery{
      .cluster = "prod", .metric = Metric::kDbSize, .from = kDayBegin, .to = kDayBegin + 2h};
  range.member = kFirst;
  ASSERT_THAT(history_->query(range)->series, SizeIs(1));
  EXPECT_EQ(history_->query(range)->series[0].member, kFirst);
  range.cluster = "other";
  EXPECT_THAT(history_->query(range)->series, IsEmpty());
}

TEST_P(HistoryContract, ARenamedMemberKeepsItsHistory) {
  write(0s, 10min);
  std::vector<MetricsRow> rows(1);
  rows[0] = {.cluster = "prod", .member = kFirst, .member_name = "new", .at = kDayBegin + 10min};
  rows[0].values.set(Metric::kDbSize, 1);
  ASSERT_TRUE(history_->write(rows));
  const auto answer = ask(0s, 1h, 1h);
  ASSERT_THAT(answer.series, SizeIs(1));
  EXPECT_EQ(answer.series[0].member_name, "new");
  EXPECT_EQ(answer.series[0].points[0].count, 61U);
}

}  // namespace etcdmon::store::contract
