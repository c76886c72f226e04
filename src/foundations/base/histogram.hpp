// base/histogram.hpp: a histogram with log-linear buckets: fixed size, relative error below 1 %.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>

namespace etcdmon {

/// Maps values to buckets. Values below 64 have one bucket each. Above, each power of two has 64
/// buckets of equal width, so the middle of a bucket is within 0.8 % of each value in it.
///
/// Values of 2^42 (73 minutes in nanoseconds) and more share the last bucket.
struct LogLinearBuckets {
  static constexpr unsigned kSubBits = 6;
  static constexpr std::uint64_t kSub = 1U << kSubBits;
  static constexpr unsigned kMaxBits = 42;
  static constexpr std::size_t kBuckets = (kMaxBits - kSubBits + 1) * kSub;

  static std::size_t index_of(std::uint64_t value);
  static std::uint64_t lower_bound(std::size_t index);  ///< smallest value of the bucket
  static std::uint64_t middle(std::size_t index);
};

/// Counts values and computes quantiles. record() does not allocate and takes a few nanoseconds; an
/// object has 19 KiB.
///
/// Units:   the caller's, usually nanoseconds.
/// Threads: one only. To combine several threads, merge() copies of their histograms.
class Histogram {
 public:
  void record(std::uint64_t value, std::uint64_t times = 1);
  void merge(const Histogram& other);
  void reset() { *this = Histogram(); }

  std::uint64_t count() const { return count_; }
  std::uint64_t min() const { return count_ == 0 ? 0 : min_; }
  std::uint64_t max() const { return max_; }
  double sum() const { return sum_; }
  double mean() const { return count_ == 0 ? 0 : sum_ / static_cast<double>(count_); }
  double standard_deviation() const;

  /// The quantile `q` (0 to 1); nullopt if there are no values. Exact for 0 and 1, within 0.8 %
  /// otherwise.
  std::optional<std::uint64_t> quantile(double q) const;

  /// The number of values up to `value`, with the precision of a bucket.
  std::uint64_t count_at_or_below(std::uint64_t value) const;

  /// Calls f(lowest value of the bucket, count) for every bucket that is not empty, in order.
  template <class F>
  void for_each_bucket(const F& f) const {
    for (std::size_t i = 0; i < LogLinearBuckets::kBuckets; ++i) {
      if (buckets_[i] != 0) f(LogLinearBuckets::lower_bound(i), buckets_[i]);
    }
  }

 private:
  std::array<std::uint64_t, LogLinearBuckets::kBuckets> buckets_{};
  std::uint64_t count_ = 0;
  std::uint64_t min_ = UINT64_MAX;
  std::uint64_t max_ = 0;
  double sum_ = 0;
  double sum_of_squares_ = 0;
};

}  // namespace etcdmon
