#include "bench/report/compare.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "bench/report/testing/runs.hpp"

namespace etcdmon::bench::report {
namespace {

using test::noise;
using test::run_of;
using testing::Contains;
using testing::HasSubstr;
using testing::Not;

Change change(const ComparedRun& before, const ComparedRun& after, double margin = 0.05) {
  const auto comparison = compare({&before, 1}, {&after, 1}, margin);
  EXPECT_TRUE(comparison);
  return comparison ? comparison->change : Change::kUnknown;
}

TEST(BlockLength, GrowsWithTheCorrelation) {
  EXPECT_LE(block_length(noise(100, 0.1, 0, 120, 1)), 4U);
  const auto some = block_length(noise(100, 0.1, 0.6, 120, 1));
  const auto much = block_length(noise(100, 0.1, 0.9, 120, 1));
  EXPECT_GT(some, 4U);
  EXPECT_GT(much, some);
  EXPECT_LE(much, 40U);
  EXPECT_EQ(block_length(TimeSeries(120, 7.0)), 1U);
  EXPECT_EQ(block_length(TimeSeries{}), 1U);
}

TEST(Ratio, IsReproducible) {
  const std::vector<TimeSeries> a{noise(1'000, 0.1, 0.5, 60, 1)};
  const std::vector<TimeSeries> b{noise(1'000, 0.1, 0.5, 60, 2)};
  EXPECT_EQ(ratio_of(a, b, Average::kMean), ratio_of(a, b, Average::kMean));
  EXPECT_EQ(ratio_of(a, a, Average::kMedian)->ratio, 1);
}

TEST(Ratio, IntervalContainsTheRatio) {
  const std::vector<TimeSeries> a{noise(1'000, 0.05, 0, 60, 1)};
  const std::vector<TimeSeries> b{noise(1'200, 0.05, 0, 60, 2)};
  for (const auto middle : {Average::kMean, Average::kMedian}) {
    const auto interval = ratio_of(a, b, middle);
    ASSERT_TRUE(interval);
    EXPECT_LT(interval->low, 1.2);
    EXPECT_GT(interval->high, 1.2);
    EXPECT_GT(interval->low, 1.1);
    EXPECT_LT(interval->high, 1.3);
  }
}

TEST(Ratio, NeedsEnoughPositiveValues) {
  const std::vector<TimeSeries> enough{noise(1'000, 0.1, 0, kMinSamples, 1)};
  const std::vector<TimeSeries> few{noise(1'000, 0.1, 0, kMinSamples - 1, 1)};
  EXPECT_TRUE(ratio_of(enough, enough, Average::kMean));
  EXPECT_FALSE(ratio_of(few, enough, Average::kMean));
  EXPECT_FALSE(ratio_of(enough, {}, Average::kMean));
  const std::vector<TimeSeries> zeros{TimeSeries(kMinSamples, 0.0)};
  EXPECT_FALSE(ratio_of(zeros, enough, Average::kMean));
  EXPECT_FALSE(ratio_of(enough, zeros, Average::kMedian));
}

TEST(Compare, Table) {
  const struct {
    const char* about;
    double after;
    double spread;
    double correlation;
    Change change;
  } cases[] = {{"the same", 1'000, 0.05, 0, Change::kNone},
               {"a fifth more", 1'200, 0.05, 0, Change::kBetter},
               {"a fifth less", 800, 0.05, 0, Change::kWorse},
               {"less than the margin", 960, 0.01, 0, Change::kNone},
               {"the same, with correlated seconds", 1'000, 0.1, 0.7, Change::kNone},
               {"a third less, with correlated seconds", 670, 0.1, 0.7, Change::kWorse},
               {"twice as much, with noise", 2'000, 0.2, 0.5, Change::kBetter}};
  for (const auto& each : cases) {
    const auto before = run_of(noise(1'000, each.spread, each.correlation, 60, 11));
    const auto after = run_of(noise(each.after, each.spread, each.correlation, 60, 29));
    EXPECT_EQ(change(before, after), each.change) << each.about;
  }
}

// A plain t-test would report a difference for about every third of these pairs.
TEST(Compare, CorrelatedNoiseIsNoDifference) {
  int wrong = 0;
  constexpr int kRuns = 40;
  for (unsigned seed = 0; seed < kRuns; ++seed) {
    const auto before = run_of(noise(1'000, 0.15, 0.8, 60, 2 * seed + 1));
    const auto after = run_of(noise(1'000, 0.15, 0.8, 60, 2 * seed + 2));
    if (change(before, after) != Change::kNone) ++wrong;
  }
  EXPECT_LE(wrong, 8);
}

TEST(Compare, HigherLatencyIsWorse) {
  const auto rates = noise(1'000, 0.02, 0, 60, 1);
  EXPECT_EQ(change(run_of(rates, 5), run_of(rates, 7)), Change::kWorse);
  EXPECT_EQ(change(run_of(rates, 5), run_of(rates, 4)), Change::kBetter);
}

TEST(Compare, ShortRunsGiveNoVerdict) {
  const auto run = run_of(noise(1'000, 0.1, 0, 5, 1));
  const auto comparison = compare({&run, 1}, {&run, 1}, 0.05);
  ASSERT_TRUE(comparison);
  EXPECT_EQ(comparison->change, Change::kUnknown);
  EXPECT_THAT(comparison->remarks, Contains(HasSubstr("measure longer")));
  EXPECT_THAT(text(*comparison), HasSubstr("Verdict: cannot say\n"));
}

TEST(Compare, LimitsOfTheLoadGeneratorGiveNoVerdict) {
  const auto before = run_of(noise(1'000, 0.02, 0, 60, 1));
  auto after = run_of(noise(2'000, 0.02, 0, 60, 2));
  after.limited = "the load generator was busy";
  const auto comparison = compare({&before, 1}, {&after, 1}, 0.05);
  ASSERT_TRUE(comparison);
  for (const auto& value : comparison->values) EXPECT_EQ(value.change, Change::kUnknown);
  EXPECT_EQ(comparison->change, Change::kUnknown);
}

TEST(Compare, LatenessOfTheLoadGeneratorCountsOnlyIfItExplainsTheChange) {
  const auto run_with = [](double p99, double lateness) {
    auto run = run_of(noise(1'000, 0.02, 0, 60, 1));
    run.p99 = p99;
    run.p99s = noise(p99, 0.02, 0, 60, 2);
    run.lateness = lateness;
    return run;
  };
  EXPECT_EQ(change(run_with(80, 0), run_with(114, 6)), Change::kWorse);
  EXPECT_EQ(change(run_with(80, 0), run_with(114, 40)), Change::kUnknown);
  EXPECT_EQ(change(run_with(114, 40), run_with(80, 0)), Change::kUnknown);
  EXPECT_EQ(change(run_with(80, 39), run_with(114, 0)), Change::kWorse);
  EXPECT_EQ(change(run_with(114, 0), run_with(114, 40)), Change::kNone);
}

TEST(Compare, RejectsDifferentWorkloads) {
  const auto before = run_of(noise(1'000, 0.02, 0, 60, 1));
  auto other = before;
  other.workload = "read";
  EXPECT_THAT(compare({&before, 1}, {&other, 1}, 0.05).error().message,
              HasSubstr("cannot be compared"));
  other = before;
  other.open_loop = true;
  EXPECT_FALSE(compare({&before, 1}, {&other, 1}, 0.05));
  EXPECT_FALSE(compare({&before, 1}, {}, 0.05));
}

TEST(Compare, ReportsDifferentSettings) {
  const auto before = run_of(noise(1'000, 0.02, 0, 60, 1));
  auto after = before;
  after.settings = {{"clients", "100"}, {"value-size", "256B"}, {"duration", "90s"}};
  const auto comparison = compare({&before, 1}, {&after, 1}, 0.05);
  ASSERT_TRUE(comparison);
  EXPECT_THAT(comparison->remarks, Contains("--clients was 10, now 100"));
  EXPECT_THAT(comparison->remarks, Not(Contains(HasSubstr("duration"))));
}

TEST(Compare, SeveralRunsShowTheNoiseBetweenThem) {
  // Little noise within the runs, but up to 20 % between them.
  std::vector<ComparedRun> before;
  std::vector<ComparedRun> after;
  for (const double level : {900.0, 1'000.0, 1'100.0})
    before.push_back(run_of(noise(level, 0.01, 0, 60, 1)));
  for (const double level : {1'000.0, 1'200.0, 1'090.0})
    after.push_back(run_of(noise(level, 0.01, 0, 60, 2)));
  EXPECT_EQ(change(before[0], after[0]), Change::kBetter) << "one pair seems to differ";
  EXPECT_EQ(compare(before, after, 0.05)->change, Change::kNone);
}

}  // namespace
}  // namespace etcdmon::bench::report
