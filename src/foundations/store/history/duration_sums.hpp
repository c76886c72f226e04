// store/history/duration_sums.hpp: histograms of the durations of operations, by time interval.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "base/result.hpp"
#include "model/durations.hpp"
#include "store/history/buckets.hpp"

namespace etcdmon::store {

/// Counts the durations of one operation for each interval, to calculate quantiles over any time: a
/// quantile over an hour cannot be calculated from the quantiles of its minutes.
class DurationSums {
 public:
  /// For [from, to), in intervals that start at multiples of `step`.
  DurationSums(EpochMs from, EpochMs to, EpochMs step);

  /// Ignores times out of the range.
  void add(EpochMs at, float up_to, double count);
  void add(const DurationSums& others);
  /// As add(), but replaces the counts of each interval for which `newer` has any.
  void replace(const DurationSums& newer);

  bool empty() const { return columns_.empty(); }
  /// In seconds, for the interval that starts at `at`; nullopt: too few durations.
  std::optional<double> quantile(EpochMs at, const model::QuantileOf& wanted) const;

  /// For each bucket, its bound as a float of four bytes, and the counts of all intervals
  /// (append_column()).
  std::vector<std::uint8_t> encode() const;
  /// Adds the result of encode() for intervals of the length `step` from `first` on. Ignores those
  /// that start out of [from, to). Errors: kDataLoss.
  Result<void> add_encoded(EpochMs first, EpochMs step, std::span<const std::uint8_t> bytes,
                           EpochMs from = std::numeric_limits<EpochMs>::min(),
                           EpochMs to = std::numeric_limits<EpochMs>::max());

 private:
  std::vector<double>& column(float up_to);
  std::optional<std::size_t> index_of(EpochMs at) const;
  /// The first interval may start before the range.
  EpochMs start_of(std::size_t index) const {
    return std::max(begin_ + static_cast<EpochMs>(index) * step_, from_);
  }

  EpochMs from_;
  EpochMs to_;
  EpochMs step_;
  EpochMs begin_;
  std::size_t steps_ = 0;
  std::map<float, std::vector<double>> columns_;  ///< counts by the upper bound of the bucket
};

}  // namespace etcdmon::store
