#include "bench/report/trend.hpp"

#include <string_view>

#include <gtest/gtest.h>

#include "bench/report/testing/runs.hpp"

namespace etcdmon::bench::report {
namespace {

using namespace std::chrono_literals;
using test::noise;

// One run per day. g: good, w: latency 1.5 times as high, s: too short, o: other load, -: a week
// without runs.
std::vector<PastRun> runs_of(std::string_view days) {
  std::vector<PastRun> runs;
  WallTime day{std::chrono::sys_days(std::chrono::year(2026) / 12 / 1)};
  for (const char kind : days) {
    day += kind == '-' ? 7 * 24h : 24h;
    if (kind == '-') continue;
    const auto seed = static_cast<unsigned>(runs.size()) + 1;
    auto run = test::run_of(noise(200, 0.01, 0, kind == 's' ? 10 : kMinSamples, seed));
    const double level = kind == 'w' ? 6 : 4;
    run.p50s = noise(level, 0.03, 0.2, run.rates.size(), 100 + seed);
    run.p99s = noise(2 * level, 0.05, 0.2, run.rates.size(), 200 + seed);
    if (kind == 'o') run.settings.front().second = "100";
    runs.push_back({day, std::move(run)});
  }
  return runs;
}

TEST(Trend, Table) {
  const struct {
    const char* about;
    const char* days;
    std::size_t consecutive_regressions;
    bool compared;
  } cases[] = {{"no runs", "", 0, false},
               {"too few earlier runs", "ggw", 0, false},
               {"nothing changed", "ggggg", 0, true},
               {"one regression is not confirmed", "gggw", 1, true},
               {"two regressions are", "gggww", 2, true},
               {"slow runs are not part of the baseline", "gggwwww", 4, true},
               {"recovered", "gggwwg", 0, true},
               {"runs that are too short are ignored", "gggwws", 2, true},
               {"a new load has no baseline yet", "gggwwo", 0, false},
               {"runs with another load are ignored", "ggogowow", 2, true},
               {"after a month there is a new baseline", "gggww-----www", 0, false}};
  for (const auto& each : cases) {
    const auto trend = trend_of(runs_of(each.days), 0.05);
    EXPECT_EQ(trend.consecutive_regressions, each.consecutive_regressions) << each.about;
    EXPECT_EQ(trend.newest.has_value(), each.compared) << each.about;
    EXPECT_EQ(trend.is_regression(), each.consecutive_regressions >= 2) << each.about;
  }
}

TEST(Trend, FindsTheLargestRegression) {
  const auto trend = trend_of(runs_of("gggww"), 0.05);
  ASSERT_TRUE(trend.newest);
  const auto worst = largest_regression(*trend.newest);
  ASSERT_NE(worst.value, nullptr);
  EXPECT_EQ(worst.value->unit, "ms");
  EXPECT_NEAR(worst.share, 0.5, 0.1);
  EXPECT_EQ(largest_regression(*trend_of(runs_of("gggg"), 0.05).newest).value, nullptr);

  // Two thirds of the throughput: it was 1.5 times as high before.
  const auto before = test::run_of(noise(1'200, 0.02, 0, 60, 1));
  const auto after = test::run_of(noise(800, 0.02, 0, 60, 2));
  const auto less = compare({&before, 1}, {&after, 1}, 0.05);
  ASSERT_TRUE(less);
  EXPECT_EQ(largest_regression(*less).value->name, "throughput");
  EXPECT_NEAR(largest_regression(*less).share, 0.5, 0.05);
}

}  // namespace
}  // namespace etcdmon::bench::report
