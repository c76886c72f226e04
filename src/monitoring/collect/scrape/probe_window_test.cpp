#include "collect/scrape/probe_window.hpp"

#include <gtest/gtest.h>

#include "collect/scrape/test_clock.hpp"

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;
using test::at;

TEST(ProbeWindow, HasNoQuantilesWhileEmpty) {
  const ProbeWindow window;
  EXPECT_EQ(window.quantiles(at(0s)).count, 0U);
  EXPECT_EQ(window.quantiles(at(0s)).p50, std::nullopt);
  EXPECT_EQ(window.short_quantile(at(0s), 0.5), std::nullopt);
}

TEST(ProbeWindow, QuantilesNeedEnoughProbes) {
  ProbeWindow window;
  for (int i = 1; i <= 100; ++i) {
    window.add(i * 1ms, at(i * 1s));
    const auto& now = window.quantiles(at(i * 1s));
    ASSERT_EQ(now.count, static_cast<std::size_t>(i));
    EXPECT_TRUE(now.p50);
    EXPECT_EQ(now.p95.has_value(), i >= 20);
    EXPECT_EQ(now.p99.has_value(), i >= 100);
  }
  const auto& all = window.quantiles(at(100s));
  EXPECT_NEAR(*all.p50, 0.050, 0.0005);
  EXPECT_NEAR(*all.p95, 0.095, 0.00095);
  EXPECT_NEAR(*all.p99, 0.099, 0.00099);
}

TEST(ProbeWindow, AQuantileIsTheProbeOfTheNearestRank) {
  ProbeWindow window;
  for (const auto took : {40ms, 1ms, 9000ms, 40ms, 2ms, 41ms, 1ms, 40ms}) window.add(took, at(0s));
  const std::vector<std::pair<double, double>> cases = {
      {0, 0.001}, {0.25, 0.001}, {0.26, 0.002}, {0.5, 0.040}, {0.75, 0.040}, {0.76, 0.041}, {1, 9}};
  for (const auto& [share, seconds] : cases)
    EXPECT_NEAR(window.short_quantile(at(1s), share).value_or(0), seconds, seconds / 100) << share;
}

TEST(ProbeWindow, SlidesExactly) {
  ProbeWindow window;
  for (int i = 0; i < 30; ++i) window.add(5ms, at(i * 30s));
  EXPECT_EQ(window.quantiles(at(870s)).count, 21U);
  EXPECT_EQ(window.quantiles(at(870s + 29s)).count, 20U);
  EXPECT_EQ(window.quantiles(at(870s + 10min)).count, 1U);
  EXPECT_EQ(window.quantiles(at(870s + 10min + 1s)).count, 0U);
}

TEST(ProbeWindow, QuantilesFollowEachProbeThatComesOrLeaves) {
  ProbeWindow window;
  window.add(100ms, at(0s));
  EXPECT_NEAR(*window.quantiles(at(1s)).p50, 0.1, 0.001);
  window.add(10ms, at(2s));
  EXPECT_NEAR(*window.quantiles(at(3s)).p50, 0.01, 0.0001);
  EXPECT_EQ(window.quantiles(at(10min)).count, 2U);
  EXPECT_EQ(window.quantiles(at(10min + 1ms)).count, 1U);
  EXPECT_EQ(window.quantiles(at(10min + 2s + 1ms)).count, 0U);
}

TEST(ProbeWindow, TheShortQuantileCoversTheLastMinute) {
  ProbeWindow window;
  window.add(900ms, at(0s));
  window.add(100ms, at(40s));
  window.add(120ms, at(80s));
  window.add(500ms, at(90s));
  EXPECT_NEAR(*window.short_quantile(at(90s), 0.5), 0.12, 0.0012);
  EXPECT_NEAR(*window.short_quantile(at(90s), 0.75), 0.50, 0.005);
  EXPECT_NEAR(*window.short_quantile(at(59s), 0.5), 0.10, 0.5);
  EXPECT_NEAR(*window.short_quantile(at(141s), 0.5), 0.50, 0.005);
  EXPECT_EQ(window.short_quantile(at(151s), 0.5), std::nullopt);
  window.add(30ms, at(151s));
  EXPECT_NEAR(*window.short_quantile(at(151s), 0.5), 0.03, 0.0003);
}

TEST(ProbeWindow, KeepsTenMinutesOfProbes) {
  ProbeWindow window;
  for (int i = 0; i < 100'000; ++i)
    window.add(std::chrono::microseconds(200 + i % 100), at(i * 1s));
  const auto& last = window.quantiles(at(99'999s));
  EXPECT_EQ(last.count, 601U);
  EXPECT_NEAR(*last.p50, 250e-6, 3e-6);
  EXPECT_LT(window.memory_bytes(), 20'000U);
}

TEST(ProbeWindow, TooManyProbesDropTheOldest) {
  ProbeWindow window;
  for (int i = 0; i < 50'000; ++i) window.add(1ms, at(i * 1ms));
  EXPECT_LE(window.quantiles(at(50s)).count, ProbeWindow::kMaxSamples);
  EXPECT_GE(window.quantiles(at(50s)).count, ProbeWindow::kMaxSamples / 2);
}

TEST(ProbeWindow, CountsProbesThatEndedInAPeriod) {
  ProbeWindow window;
  for (int i = 0; i < 10; ++i) window.add(i % 5 == 0 ? 20ms : 2ms, at(i * 1s));
  model::Durations counted;
  window.count(at(2s), at(8s), model::Timed::kProbeStatus, counted);
  ASSERT_EQ(counted.size(), 4U) << "two buckets, and the empty ones below them";
  for (const std::size_t i : {0U, 2U}) {
    const double seconds = i == 0 ? 0.002 : 0.020;
    EXPECT_EQ(counted[i].count, 0U);
    EXPECT_LE(counted[i].up_to, seconds);
    EXPECT_GE(counted[i + 1].up_to, seconds);
    EXPECT_LE(counted[i + 1].up_to, seconds * 1.13);
  }
  EXPECT_EQ(counted[1].count, 5U);
  EXPECT_EQ(counted[3].count, 1U);
}

TEST(ProbeWindow, SurvivesTimesOutOfOrderAndNegativeDurations) {
  ProbeWindow window;
  window.add(5ms, at(10s));
  window.add(-5ms, at(9s));
  window.add(Duration::max(), at(8s));
  EXPECT_EQ(window.quantiles(at(10s)).count, 3U);
}

}  // namespace
}  // namespace etcdmon::collect
