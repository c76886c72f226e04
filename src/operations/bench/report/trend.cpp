#include "bench/report/trend.hpp"

#include <algorithm>
#include <vector>

namespace etcdmon::bench::report {

namespace {

bool is_usable(const ComparedRun& run) {
  return run.limited.empty() && run.rates.size() >= kMinSamples;
}

}  // namespace

Trend trend_of(std::span<const PastRun> runs, double margin) {
  Trend trend;
  if (runs.empty()) return trend;
  const auto& newest = runs.back();
  std::vector<ComparedRun> baseline;
  for (const auto& [began, run] : runs) {
    if (!is_usable(run) || !is_comparable(run, newest.run)) continue;
    if (newest.began - began > Trend::kMaxAge) continue;
    trend.newest.reset();
    if (baseline.size() >= Trend::kMinRuns) {
      const auto measure = std::span(baseline).last(std::min(baseline.size(), Trend::kMaxRuns));
      // Cannot fail for comparable runs.
      if (auto compared = compare(measure, {&run, 1}, margin)) trend.newest = *std::move(compared);
    }
    const bool worse = trend.newest && trend.newest->change == Change::kWorse;
    trend.consecutive_regressions = worse ? trend.consecutive_regressions + 1 : 0;
    if (!worse) baseline.push_back(run);
  }
  return trend;
}

Regression largest_regression(const Comparison& comparison) {
  Regression worst;
  for (const auto& value : comparison.values) {
    if (value.change != Change::kWorse || !value.interval) continue;
    const double ratio = value.interval->ratio;
    const double share = std::max(ratio, 1 / ratio) - 1;
    if (share > worst.share) worst = {&value, share};
  }
  return worst;
}

}  // namespace etcdmon::bench::report
