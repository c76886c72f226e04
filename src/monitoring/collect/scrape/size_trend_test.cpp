#include "collect/scrape/size_trend.hpp"

#include <cmath>

#include <gtest/gtest.h>

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;

constexpr SteadyTime kFirstSize{1000h};
constexpr double kMiB = 1U << 20U;

// `first` MiB, and `more` in each minute.
void grow(SizeTrend& trend, SteadyTime from, int minutes, double first, double more) {
  for (int minute = 0; minute <= minutes; ++minute)
    trend.add(from + std::chrono::minutes(minute), (first + more * minute) * kMiB);
}

TEST(SizeTrend, NeedsAnHourOfSizes) {
  SizeTrend trend;
  EXPECT_FALSE(trend.after(4h));
  grow(trend, kFirstSize, 59, 10, 2);
  EXPECT_FALSE(trend.after(4h));
  trend.add(kFirstSize + 60min, (10 + 2 * 60) * kMiB);
  EXPECT_NEAR(*trend.after(4h), (10 + 2 * 300) * kMiB, kMiB / 100);
}

TEST(SizeTrend, FollowsALineThroughFourHours) {
  SizeTrend trend;
  for (int minute = 0; minute <= 600; ++minute) {
    const double size = minute < 300 ? 100 : 100 + minute - 300;
    trend.add(kFirstSize + std::chrono::minutes(minute), size * kMiB);
  }
  // The last four hours are 1 MiB a minute.
  EXPECT_NEAR(*trend.after(4h), (400 + 240) * kMiB, kMiB);
  EXPECT_LE(trend.memory_bytes(), 4096U);
}

TEST(SizeTrend, BeginsAgainAfterADefragmentation) {
  SizeTrend trend;
  grow(trend, kFirstSize, 100, 1000, 10);
  EXPECT_TRUE(trend.after(4h));
  grow(trend, kFirstSize + 101min, 59, 100, 0);
  EXPECT_FALSE(trend.after(4h));
  trend.add(kFirstSize + 161min, 100 * kMiB);
  EXPECT_NEAR(*trend.after(4h), 100 * kMiB, kMiB);
}

TEST(SizeTrend, IsNeverNegative) {
  SizeTrend trend;
  grow(trend, kFirstSize, 60, 1000, -1);
  EXPECT_EQ(trend.after(24h), 0);
}

}  // namespace
}  // namespace etcdmon::collect
