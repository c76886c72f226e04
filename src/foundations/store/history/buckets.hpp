// store/history/buckets.hpp: summarises values by time interval, and encodes the summaries.
#pragma once

#include <chrono>
#include <cstdint>
#include <span>
#include <vector>

#include "base/result.hpp"
#include "store/history/history.hpp"

namespace etcdmon::store {

/// Milliseconds since 1970: the format of times in the tables.
using EpochMs = std::int64_t;
EpochMs to_ms(WallTime time);
WallTime from_ms(EpochMs ms);
/// The multiple of `width` at or below `at`, also before 1970.
constexpr EpochMs floor_to(EpochMs at, EpochMs width) {
  const EpochMs rest = at % width;
  return at - (rest < 0 ? rest + width : rest);
}

/// Whole numbers are not changed, others are rounded to five digits and at most nine decimal
/// places. More digits are noise, and would be most of the file.
double rounded(double value);

/// Summarises the values in [from, to) in intervals ("buckets") that start at multiples of `step`.
class Buckets {
 public:
  Buckets(EpochMs from, EpochMs to, EpochMs step);

  /// Adds a raw value. Ignores NaN and values out of the range.
  void add(EpochMs at, double value);
  /// Adds a summary of a shorter interval.
  void add(const MetricsPoint& point);
  /// All intervals that have values.
  std::vector<MetricsPoint> take() const;

 private:
  struct Bucket {
    double min = 0;
    double max = 0;
    double sum = 0;
    double last = 0;
    EpochMs last_at = 0;
    std::uint64_t count = 0;
  };
  void add(EpochMs at, double min, double max, double sum, double last, std::uint64_t count);

  EpochMs from_;
  EpochMs to_;
  EpochMs step_;
  EpochMs begin_;
  std::vector<Bucket> buckets_;
};

/// The smallest multiple of `step` that divides [from, to) into at most kMaxMetricsPoints
/// intervals.
EpochMs step_within_limit(EpochMs from, EpochMs to, EpochMs step);

/// Appends the length of a chunk (series/chunk.hpp) as four bytes in little-endian order, and the
/// chunk.
void append_column(std::span<const double> values, std::vector<std::uint8_t>& out);
/// Reads such a chunk and removes it from `bytes`. Errors: kDataLoss.
Result<std::vector<double>> take_column(std::span<const std::uint8_t>& bytes);

/// Encodes points as five columns: min, max, average, last, count. `times` are those of the block's
/// rows, and contain the times of all points. Empty if there are no points.
std::vector<std::uint8_t> encode_points(std::span<const EpochMs> times,
                                        std::span<const MetricsPoint> points);
/// Errors: kDataLoss.
Result<std::vector<MetricsPoint>> decode_points(std::span<const EpochMs> times,
                                                std::span<const std::uint8_t> bytes);

/// Encodes ascending times as a chunk of their differences from `first`.
std::vector<std::uint8_t> encode_times(EpochMs first, std::span<const EpochMs> times);
Result<std::vector<EpochMs>> decode_times(EpochMs first, std::span<const std::uint8_t> bytes);

}  // namespace etcdmon::store
