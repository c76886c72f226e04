// bench/report/testing/runs.hpp: runs with realistic noise, for tests of comparisons.
#pragma once

#include <algorithm>
#include <cmath>
#include <random>
#include <utility>

#include "bench/report/compare.hpp"

namespace etcdmon::bench::report::test {

// Normally distributed values around `level` with a relative standard deviation of `spread` and an
// autocorrelation of `correlation`. std::normal_distribution is not reproducible across libraries.
inline TimeSeries noise(double level, double spread, double correlation, std::size_t length,
                        unsigned seed) {
  std::mt19937_64 random(seed);
  const auto normal = [&random] {
    double sum = 0;
    for (int i = 0; i < 12; ++i) sum += static_cast<double>(random() >> 11U) * 0x1p-53;
    return sum - 6;
  };
  TimeSeries samples;
  double at = normal();
  for (std::size_t i = 0; i < length; ++i) {
    at = correlation * at + std::sqrt(1 - correlation * correlation) * normal();
    samples.push_back(level * std::max(0.01, 1 + spread * at));
  }
  return samples;
}

inline ComparedRun run_of(TimeSeries rates, double latency = 5) {
  ComparedRun run{.name = "a.json", .workload = "write"};
  double sum = 0;
  for (const double rate : rates) sum += rate;
  run.throughput = sum / static_cast<double>(rates.size());
  run.p50s.assign(rates.size(), latency);
  run.p99s.assign(rates.size(), 2 * latency);
  run.p50 = latency;
  run.p99 = 2 * latency;
  run.rates = std::move(rates);
  run.settings = {{"clients", "10"}, {"value-size", "256B"}, {"duration", "60s"}};
  return run;
}

}  // namespace etcdmon::bench::report::test
