#include "series/anomaly/detector.hpp"

#include <array>
#include <cmath>
#include <cstring>
#include <limits>
#include <string>
#include <utility>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::series::anomaly {
namespace {

using std::chrono::minutes;

constexpr WallTime kBegin{std::chrono::seconds(1'600'000'000)};

// Regular, with spikes, a level shift and a daily peak that grows.
double specified_value(int i) {
  double value = 100 + (i * i % 1009) / 50.0;
  if (i >= 3000 && i <= 3002) value = 150;
  if (i >= 4000) value += 15;
  if (i < 4000 && i % 288 == 100) value += i / 288 % 5;
  return value;
}

// A value every five minutes.
class Feed {
 public:
  explicit Feed(Options options = {}) : detector(options) {}

  Reading operator()(double value) { return detector.add(kBegin + minutes(5) * count++, value); }
  /// How many alarms a constant value causes.
  int alarms_of(double value, int times) {
    int alarms = 0;
    for (int i = 0; i < times; ++i) alarms += (*this)(value).alarm ? 1 : 0;
    return alarms;
  }

  Detector detector;
  int count = 0;
};

TEST(AnomalyDetector, RaisesTheSpecifiedAlarms) {
  Feed feed;
  std::vector<std::pair<int, double>> alarms;
  for (int i = 0; i < 5000; ++i) {
    const auto reading = feed(specified_value(i));
    if (reading.alarm) alarms.emplace_back(i, std::round(reading.score * 1000) / 1000);
  }
  ASSERT_GE(alarms.size(), 6U);
  alarms.resize(6);
  EXPECT_THAT(alarms, testing::ElementsAre(std::pair(486, 6.296), std::pair(1003, 6.865),
                                           std::pair(2539, 6.207), std::pair(3000, 10.435),
                                           std::pair(4005, 7.307), std::pair(4123, 7.717)));
}

TEST(AnomalyDetector, NamesWhatIsUnusualAndTheExpectedRange) {
  using enum Deviation::Kind;
  Feed feed;
  for (int i = 0; i < 3000; ++i) {
    const auto reading = feed(specified_value(i));
    ASSERT_EQ(reading.deviation.has_value(), reading.score >= 6.2) << i;
    if (!reading.deviation) continue;
    const auto& [kind, observed, low, high, value_is_usual] = *reading.deviation;
    EXPECT_TRUE(observed <= low || observed >= high) << i << ": " << observed;
  }
  // Nearly all values so far were between 100 and 125.
  const auto deviation = feed(150).deviation.value();
  EXPECT_EQ(deviation.kind, kValue);
  EXPECT_EQ(deviation.observed, 150);
  EXPECT_GT(deviation.expected_low, 90);
  EXPECT_LT(deviation.expected_low, 105);
  EXPECT_GT(deviation.expected_high, 115);
  EXPECT_LT(deviation.expected_high, 130);
}

TEST(AnomalyDetector, ComparesHalfHoursWithOtherDays) {
  Feed feed;
  const auto cycle = [&feed] { return feed.count / 6 % 48 < 24 ? 100.0 : 200.0; };
  for (int i = 0; i < 14 * 288 + 36; ++i) feed(cycle());
  // From 3 o'clock on, the cycle is 12 hours late.
  std::optional<Deviation> found;
  for (int i = 0; i < 288 && !found; ++i) found = feed(300 - cycle()).deviation;
  ASSERT_TRUE(found);
  EXPECT_EQ(found->kind, Deviation::Kind::kHalfHour);
  EXPECT_TRUE(found->observed <= found->expected_low || found->observed >= found->expected_high);
}

struct DailyLoad {
  const char* name;
  double (*at)(int day, double hour);
};
constexpr auto kDailyLoads = std::to_array<DailyLoad>({
    {"office hours", [](int, double hour) { return hour >= 8 && hour < 18 ? 200.0 : 100.0; }},
    {"a short job", [](int, double hour) { return hour >= 2 && hour < 2.5 ? 300.0 : 100.0; }},
    {"a weekly job",
     [](int day, double hour) { return day % 7 == 3 && hour >= 3 && hour < 5 ? 250.0 : 100.0; }},
});

// The half hours of these days that are unusual. `late_by` is in hours.
int unusual_half_hours(Feed& feed, const DailyLoad& load, int days, int late_by = 0) {
  int unusual = 0;
  for (int i = 0; i < days * 288; ++i) {
    const int local = feed.count - 12 * late_by;
    const auto found = feed(load.at(local / 288, local % 288 / 12.0)).deviation;
    unusual += found && found->kind >= Deviation::Kind::kHalfHour ? 1 : 0;
  }
  return unusual;
}

TEST(AnomalyDetector, FollowsDaylightSavingTime) {
  for (const auto& load : kDailyLoads) {
    for (const int late_by : {-1, 1}) {
      SCOPED_TRACE(std::string(load.name) + ", late by " + std::to_string(late_by));
      Feed feed;
      unusual_half_hours(feed, load, 56);
      EXPECT_EQ(unusual_half_hours(feed, load, 35, late_by), 0);
      EXPECT_EQ(unusual_half_hours(feed, load, 14), 0) << "after the change back";
    }
  }
}

TEST(AnomalyDetector, FindsLoadThatIsMissingOrMovesFurther) {
  constexpr DailyLoad kIdle{"idle", [](int, double) { return 100.0; }};
  for (const auto& load : std::span(kDailyLoads).first(2)) {
    SCOPED_TRACE(load.name);
    Feed missing;
    unusual_half_hours(missing, load, 56);
    Feed moved = missing;
    EXPECT_GT(unusual_half_hours(missing, kIdle, 1), 0);
    EXPECT_GT(unusual_half_hours(moved, load, 1, 2), 0);
  }
}

TEST(AnomalyDetector, RaisesAlertsAtTheirOwnThreshold) {
  Feed feed({.alert_threshold = 8});
  std::vector<int> alerts;
  for (int i = 0; i < 5000; ++i)
    if (feed(specified_value(i)).alert) alerts.push_back(i);
  EXPECT_THAT(alerts, testing::ElementsAre(3000));
}

TEST(AnomalyDetector, ContinuesAfterRestore) {
  Feed whole;
  for (int i = 0; i < 2500; ++i) whole(specified_value(i));
  Feed restored;
  restored.detector = *Detector::restore(whole.detector.save());
  restored.count = whole.count;
  for (int i = 2500; i < 3100; ++i) {
    const auto expected = whole(specified_value(i));
    const auto reading = restored(specified_value(i));
    ASSERT_EQ(reading.score, expected.score) << i;
    ASSERT_EQ(reading.alarm, expected.alarm) << i;
  }
}

TEST(AnomalyDetector, RefusesDamagedStates) {
  Feed feed;
  feed.alarms_of(3, 30);
  const auto saved = feed.detector.save();
  EXPECT_EQ(Detector::restore({}).error().code, ErrorCode::kDataLoss);
  EXPECT_THAT(Detector::restore(std::span(saved).first(100)).error().message,
              testing::HasSubstr("has 100 bytes"));
  for (const std::size_t at : {std::size_t{0}, saved.size() / 2, saved.size() - 1}) {
    auto damaged = saved;
    damaged[at] ^= std::byte{4};
    EXPECT_THAT(Detector::restore(damaged).error().message, testing::HasSubstr("damaged")) << at;
  }
}

TEST(AnomalyDetector, IgnoresMissingValues) {
  Feed feed;
  feed.alarms_of(3, 1000);
  const auto before = feed.detector.save();
  for (const double missing :
       {std::numeric_limits<double>::quiet_NaN(), std::numeric_limits<double>::infinity()}) {
    const auto reading = feed(missing);
    EXPECT_EQ(reading.score, 0);
    EXPECT_FALSE(reading.alarm);
  }
  EXPECT_EQ(feed.detector.save(), before);
}

TEST(AnomalyDetector, KnowsConstantSeries) {
  Feed changed;
  EXPECT_EQ(changed.alarms_of(3, 3000), 0);
  EXPECT_TRUE(changed(4).alarm);
  Feed similar;
  similar.alarms_of(3, 3000);
  EXPECT_EQ(similar.alarms_of(3.01, 500), 0) << "a change of less than 5 %";
}

TEST(AnomalyDetector, NeedsAFloorForSeriesThatAreUsuallyZero) {
  const auto raises_alarm = [](double value, Options options) {
    Feed feed(options);
    feed.alarms_of(0, 3000);
    return feed(value).alarm;
  };
  EXPECT_TRUE(raises_alarm(0.001, {}));
  EXPECT_FALSE(raises_alarm(0.001, {.absolute_floor = 0.1}));
  EXPECT_TRUE(raises_alarm(0.2, {.absolute_floor = 0.1}));
}

TEST(AnomalyDetector, FindsTheFirstLargeValueOfASteadySeries) {
  Feed feed({.absolute_floor = 0.004});
  for (int i = 0; i < 2000; ++i) feed(0.001 + 0.00001 * (i % 7));
  EXPECT_TRUE(feed(0.06).alarm);
}

TEST(AnomalyDetector, DoesNotRaiseAnAlarmForARestart) {
  Feed feed;
  for (int i = 0; i < 2000; ++i) feed(100 + i % 7);
  feed.count += 12;
  for (int i = 0; i < 100; ++i) EXPECT_FALSE(feed(100 + i % 7).alarm) << i;
}

TEST(AnomalyDetector, StaysUsableAfterAnAbsurdValue) {
  for (const double absurd : {1e12, -1e12, std::numeric_limits<double>::max()}) {
    Feed feed;
    for (int i = 0; i < 3000; ++i) feed(100 + i % 7);
    EXPECT_TRUE(feed(absurd).alarm) << absurd;
    for (int i = 0; i < 1000; ++i) feed(100 + i % 7);
    EXPECT_TRUE(feed(200).alarm) << absurd;
  }
}

TEST(AnomalyDetector, LearnsTheDailyCycle) {
  Feed feed;
  const auto cycle = [&feed] { return 100 + 50 * std::sin(feed.count * 2 * M_PI / 288); };
  for (int i = 0; i < 14 * 288; ++i) feed(cycle());
  int alarms = 0;
  for (int i = 0; i < 7 * 288; ++i) alarms += feed(cycle()).alarm ? 1 : 0;
  EXPECT_EQ(alarms, 0);
  EXPECT_GE(feed.alarms_of(100, 288), 1) << "the cycle is missing; all values are usual";
}

}  // namespace
}  // namespace etcdmon::series::anomaly
