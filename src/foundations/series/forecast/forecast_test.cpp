#include "series/forecast/forecast.hpp"

#include <algorithm>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "series/forecast/past_values.hpp"

namespace etcdmon::series::forecast {
namespace {

using namespace std::chrono_literals;

constexpr WallTime kStart{std::chrono::sys_days(std::chrono::year(2026) / 1 / 5)};

// One value an hour; `value` takes the hour.
template <class F>
std::vector<Point> hourly(int hours, const F& value) {
  std::vector<Point> points;
  for (int hour = 0; hour < hours; ++hour)
    points.push_back({.at = kStart + hour * 1h, .value = static_cast<double>(value(hour))});
  return points;
}

void expect_days(std::optional<Duration> time, double days, double tolerance) {
  ASSERT_TRUE(time);
  EXPECT_NEAR(std::chrono::duration<double>(*time) / 24h, days, tolerance);
}

TEST(TimeToLimit, FollowsSteadyGrowth) {
  const auto time = time_to_limit(hourly(28 * 24, [](int hour) { return hour; }), 28 * 24 + 239,
                                  Drops::kAlwaysReset);
  ASSERT_TRUE(time);
  expect_days(time->expected, 10, 0.1);
  EXPECT_LT(time->earliest, time->expected);
  EXPECT_GT(time->latest, time->expected);
  expect_days(time->latest, 12, 1);
  EXPECT_EQ(time->based_on, 28 * 24h - 1h);
  EXPECT_EQ(time->horizon, kHorizon);
}

TEST(TimeToLimit, ADefragmentationIsNoTrend) {
  const auto defragmented = [](int hour) { return hour < 400 ? 1000 + hour : 300 + hour; };
  const auto time =
      time_to_limit(hourly(28 * 24, defragmented), 300 + 671 + 240, Drops::kAlwaysReset);
  ASSERT_TRUE(time);
  expect_days(time->expected, 10, 0.5);
}

TEST(TimeToLimit, ARestartIsNoTrend) {
  auto points = hourly(28 * 24, [](int hour) { return hour < 400 ? 500 + hour : 100 + hour; });
  points[400].restarted = true;
  const auto time = time_to_limit(points, 100 + 671 + 240, Drops::kMayBeUsual);
  ASSERT_TRUE(time);
  expect_days(time->expected, 10, 0.5);
}

TEST(TimeToLimit, KnowsTheCycleOfTheDay) {
  // It grows by 10 an hour from 08:00 to 18:00, and rests at night.
  const auto office = [](int hour) {
    return hour / 24 * 100 + 10 * std::clamp(hour % 24 - 8, 0, 10);
  };
  // The last value is from 18:00.
  const auto points = hourly(20 * 24 + 19, office);
  const auto time = time_to_limit(points, points.back().value + 15, Drops::kAlwaysReset);
  ASSERT_TRUE(time);
  EXPECT_GT(time->earliest, 12h);
  EXPECT_LT(time->latest, 18h);
}

TEST(TimeToLimit, WhatRisesAndFallsEachDayReachesNothing) {
  const auto files = [](int hour) {
    return 500 + 20 * (hour % 24 < 12 ? hour % 24 : 24 - hour % 24);
  };
  const auto time = time_to_limit(hourly(28 * 24, files), 1000, Drops::kMayBeUsual);
  ASSERT_TRUE(time);
  EXPECT_EQ(time->expected, std::nullopt);
  EXPECT_EQ(time->latest, std::nullopt);
}

TEST(TimeToLimit, IsNowAtTheLimitAndUnknownWithoutPast) {
  const auto points = hourly(48, [](int hour) { return hour; });
  const auto time = time_to_limit(points, 40, Drops::kAlwaysReset);
  ASSERT_TRUE(time);
  EXPECT_EQ(time->latest, Duration(0));
  EXPECT_EQ(time_to_limit({}, 40, Drops::kAlwaysReset), std::nullopt);
  EXPECT_EQ(time_to_limit(std::span(points).first(1), 40, Drops::kAlwaysReset), std::nullopt);
}

TEST(TimeToLimit, DoesNotLookFarFromAShortPast) {
  std::vector<Point> points;
  for (int minute = 0; minute <= 60; ++minute)
    points.push_back({.at = kStart + minute * 1min, .value = static_cast<double>(minute)});
  const auto time = time_to_limit(points, 1e6, Drops::kAlwaysReset);
  ASSERT_TRUE(time);
  EXPECT_EQ(time->horizon, 100h);
  EXPECT_EQ(time->earliest, std::nullopt);
}

TEST(CombinedForecast, StartsWithTheEarlierAndIsTheMeanOtherwise) {
  const TimeToLimit file{
      .earliest = 2h, .expected = 4h, .latest = 9h, .horizon = 100h, .based_on = 1h};
  const TimeToLimit in_use{.earliest = 3h, .expected = 16h, .horizon = 100h, .based_on = 2h};
  const TimeToLimit both{
      .earliest = 2h, .expected = 8h, .latest = 30h, .horizon = 100h, .based_on = 2h};
  EXPECT_EQ(combine(file, in_use), both);
  EXPECT_EQ(combine(in_use, file), both);

  const TimeToLimit never{.horizon = 100h};
  EXPECT_EQ(combine(never, never), never);
  const TimeToLimit full{.earliest = 0h, .expected = 0h, .latest = 0h, .horizon = 100h};
  EXPECT_EQ(combine(full, never), full);
}

TEST(PastValues, KeepsMinutesOfAnHourAndHoursOfFourWeeks) {
  PastValues past;
  std::vector<Point> stored;
  for (int hour = 0; hour < 20 * 24; ++hour)
    stored.push_back({.at = kStart + hour * 1h, .value = hour * 60.0});
  const auto begin = stored.back().at + 1h;
  for (int minute = 0; minute < 20 * 24 * 60; ++minute)
    past.add({.at = begin + minute * 1min, .value = 20 * 24 * 60.0 + minute});
  past.add_older(stored);
  const auto time = past.time_to(40 * 24 * 60.0 + 10 * 24 * 60, Drops::kAlwaysReset);
  ASSERT_TRUE(time);
  expect_days(time->expected, 10, 0.1);
  EXPECT_GE(time->based_on, 27 * 24h);
}

TEST(PastValues, ASurgeCountsAtOnceIfLittleTimeIsLeft) {
  PastValues past;
  double value = 0;
  for (int minute = 0; minute < 10 * 24 * 60; ++minute)
    past.add({.at = kStart + minute * 1min, .value = value += 1});
  const auto now = kStart + 10 * 24h;
  for (int minute = 0; minute < 55; ++minute)
    past.add({.at = now + minute * 1min, .value = value += 1000});
  const auto time = past.time_to(value + 30'000, Drops::kAlwaysReset);
  ASSERT_TRUE(time);
  ASSERT_TRUE(time->latest);
  EXPECT_LT(*time->latest, 1h);
  EXPECT_GT(*time->earliest, 15min);
}

TEST(PastValues, ASurgeThatWasCleanedUpIsOver) {
  for (const auto drops : {Drops::kAlwaysReset, Drops::kMayBeUsual}) {
    PastValues past;
    int minute = 0;
    const auto run = [&](int minutes, double first, double step) {
      for (int i = 0; i < minutes; ++i)
        past.add({.at = kStart + minute++ * 1min, .value = first + i * step});
    };
    run(8, 8, 0);
    run(4, 10, 30);
    run(3, 8, 0);
    EXPECT_EQ(past.time_to(101, drops), std::nullopt);
    run(10, 8, 0);
    EXPECT_EQ(past.time_to(101, drops).value().earliest, std::nullopt);
  }
}

}  // namespace
}  // namespace etcdmon::series::forecast
