// series/windows.hpp: increase, rate, extremes and quantiles of the samples in a time window.
#pragma once

#include <cstddef>
#include <optional>
#include <span>

#include "base/clock.hpp"

namespace etcdmon::series {

/// A counter's samples in a window, oldest first.
///
/// A value below the previous one is a reset, as in Prometheus: the counter began again at 0. A
/// known restart is a reset too, even if the counter is already above its old value.
class CounterWindow {
 public:
  void add(SteadyTime at, double value, bool restarted = false);
  /// Adds the last value `times` more times; the last of these samples is from `at`.
  void repeat(SteadyTime at, std::size_t times) {
    samples_ += times;
    last_at_ = at;
  }

  std::size_t samples() const { return samples_; }
  Duration covered() const { return last_at_ - first_at_; }
  /// Between the first and the last sample; nullopt with fewer than two.
  std::optional<double> increase() const;
  /// Per second between the first and the last sample.
  std::optional<double> rate() const;

 private:
  std::size_t samples_ = 0;
  SteadyTime first_at_;
  SteadyTime last_at_;
  double last_ = 0;
  double increase_ = 0;
};

/// A gauge's samples in a window, oldest first.
class GaugeWindow {
 public:
  void add(SteadyTime at, double value);

  std::size_t samples() const { return samples_; }
  std::optional<double> min() const { return samples_ == 0 ? std::nullopt : std::optional(min_); }
  std::optional<double> max() const { return samples_ == 0 ? std::nullopt : std::optional(max_); }
  std::optional<double> last() const { return samples_ == 0 ? std::nullopt : std::optional(last_); }
  SteadyTime first_at() const { return first_at_; }
  SteadyTime last_at() const { return last_at_; }
  /// Last minus first, per second; nullopt with fewer than two samples.
  std::optional<double> slope() const;

 private:
  std::size_t samples_ = 0;
  SteadyTime first_at_;
  SteadyTime last_at_;
  double first_ = 0;
  double last_ = 0;
  double min_ = 0;
  double max_ = 0;
};

/// As PromQL's histogram_quantile(): linear within a bucket, of which the lowest one begins at 0.
/// In the bucket +Inf the result is the last finite bound.
///
/// `bounds` increase and end with +Inf. `counts` are not cumulative; negative ones count as 0.
/// nullopt if nothing was counted, with fewer than two buckets or no +Inf, and if q is not between
/// 0 and 1.
std::optional<double> histogram_quantile(double q, std::span<const double> bounds,
                                         std::span<const double> counts);

}  // namespace etcdmon::series
