// bench/report/bootstrap.hpp: the confidence interval of the ratio between two measurements.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace etcdmon::bench::report {

/// One value per second of one run. Consecutive values may be correlated.
using TimeSeries = std::vector<double>;

enum class Average : std::uint8_t { kMean, kMedian };

/// `ratio` with its 95 % confidence interval.
struct ConfidenceInterval {
  double ratio = 1;
  double low = 1;
  double high = 1;

  bool operator==(const ConfidenceInterval&) const = default;
};

/// Shorter runs do not show how much the seconds vary.
inline constexpr std::size_t kMinSamples = 20;

/// The average of `after` divided by that of `before`, by block bootstrap: resamples the runs, and
/// blocks of consecutive seconds within them. The interval reflects the noise within the runs and,
/// if a side has several, the noise between them. The result is reproducible.
///
/// nullopt: a side has no run with kMinSamples values, or its average is not positive.
std::optional<ConfidenceInterval> ratio_of(std::span<const TimeSeries> before,
                                           std::span<const TimeSeries> after, Average kind,
                                           std::uint64_t seed = 1);

/// The number of consecutive values to resample together. It grows with their correlation
/// (Carlstein's rule for a first-order autoregression).
std::size_t block_length(std::span<const double> samples);

}  // namespace etcdmon::bench::report
