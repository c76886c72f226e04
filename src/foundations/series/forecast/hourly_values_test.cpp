#include "series/forecast/hourly_values.hpp"

#include <algorithm>
#include <random>
#include <vector>

#include <gtest/gtest.h>

namespace etcdmon::series::forecast {
namespace {

constexpr std::uint32_t kHours = 3600;
constexpr std::uint32_t kWeeks = 7 * 24 * kHours;

// The size of a database that grows, and is cleaned up each night.
std::vector<PastValue> growing_size(std::uint32_t from, std::size_t count) {
  std::mt19937 random(3);
  std::vector<PastValue> values;
  for (std::size_t i = 0; i < count; ++i) {
    const auto hour = static_cast<std::uint32_t>(i);
    const auto late = static_cast<std::uint32_t>(random() % 5);
    const auto pages = 50'000 + 200 * (hour % 24) + static_cast<std::uint32_t>(random() % 50);
    values.push_back({from + hour * kHours + late, static_cast<float>(4096 * pages)});
  }
  return values;
}

void expect_same(const std::vector<PastValue>& found, const std::vector<PastValue>& expected) {
  const auto is_same = [](const PastValue& a, const PastValue& b) {
    return a.seconds == b.seconds && a.value == b.value;
  };
  EXPECT_EQ(found.size(), expected.size());
  EXPECT_TRUE(std::ranges::equal(found, expected, is_same));
}

TEST(HourlyValues, KeepsFourWeeksInLittleMemory) {
  HourlyValues hours;
  const auto values = growing_size(100 * kWeeks, std::size_t{40} * 24);
  for (std::size_t i = 0; i < values.size(); ++i) {
    hours.add(values[i]);
    const auto now = values[i].seconds;
    std::vector<PastValue> expected;
    for (std::size_t k = 0; k <= i; ++k) {
      if (values[k].seconds + 4 * kWeeks >= now) expected.push_back(values[k]);
    }
    if (i % 97 == 0 || i + 1 == values.size()) expect_same(hours.since_four_weeks(now), expected);
  }
  EXPECT_LT(hours.memory_bytes(), 3'000U);
}

TEST(HourlyValues, RaisesTheLastValueOnly) {
  HourlyValues hours;
  hours.add({kHours, 5});
  hours.raise_last(4);
  EXPECT_EQ(hours.last().value, 5);
  hours.raise_last(7);
  EXPECT_EQ(hours.last().value, 7);
}

TEST(HourlyValues, TakesStoredValuesAtAnyTime) {
  const auto values = growing_size(100 * kWeeks, 300);
  for (const std::size_t known : {0U, 1U, 30U, 200U}) {
    HourlyValues hours;
    const auto first = values.end() - static_cast<std::ptrdiff_t>(known);
    for (auto value = first; value != values.end(); ++value) hours.add(*value);
    hours.add_older({values.begin(), first});
    ASSERT_FALSE(hours.empty());
    expect_same(hours.since_four_weeks(values.back().seconds), values);
  }
}

}  // namespace
}  // namespace etcdmon::series::forecast
