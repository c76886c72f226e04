// collect/scrape/probe_window.hpp: latencies of the monitor's own requests in the last minutes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "base/clock.hpp"
#include "model/durations.hpp"

namespace etcdmon::collect {

/// The latencies of one kind of probe, each with an error of at most 0.8 %.
///
/// There are few probes, so they are stored one by one: 6 bytes each, instead of ten histograms of
/// 19 KiB.
///
/// Threads: one owner.
class ProbeWindow {
 public:
  static constexpr Duration kWindow = std::chrono::minutes(10);
  static constexpr Duration kShortWindow = std::chrono::minutes(1);
  /// With fewer probes, a quantile would depend on a single one.
  static constexpr std::size_t kSamplesForP95 = 20;
  static constexpr std::size_t kSamplesForP99 = 100;
  /// A probe that takes this long is shown in the percentiles, however few probes there are.
  static constexpr std::chrono::seconds kStall{1};
  /// A probe that takes longer is slow.
  static constexpr std::chrono::milliseconds kSlow{100};
  /// Beyond this the oldest are dropped.
  static constexpr std::size_t kMaxSamples = 12'000;

  /// `window`: for how long probes are kept.
  explicit ProbeWindow(Duration window = kWindow) : window_(window) {}

  void add(Duration took, SteadyTime ended);

  struct Quantiles {
    std::size_t count = 0;
    std::optional<double> p50, p95, p99;  ///< seconds
  };
  /// Over kWindow at most. With many probes the result may be five seconds old.
  const Quantiles& quantiles(SteadyTime now) const;
  /// Of the probes that ended at or after `from`, however few there are.
  Quantiles quantiles_since(SteadyTime from) const;
  /// The whole minutes before `now` that hold kSamplesForP99 probes. nullopt: kWindow does not.
  std::optional<Duration> window_of_p99(SteadyTime now) const;
  /// Whether a probe that ended in [from, to) was slow.
  bool has_slow(SteadyTime from, SteadyTime to) const;
  /// When the newest probe ended.
  std::optional<SteadyTime> last_at() const;
  /// In seconds, over the last kShortWindow; nullopt without a probe. `share`: 0.5 for the median.
  std::optional<double> short_quantile(SteadyTime now, double share) const;

  /// Adds the probes that ended in [from, to), in eight buckets for each power of two.
  void count(SteadyTime from, SteadyTime to, model::Timed timed, model::Durations& out) const;

  std::size_t memory_bytes() const {
    return sizeof(*this) + times_.capacity() * (sizeof(std::uint32_t) + sizeof(std::uint16_t));
  }

 private:
  static constexpr Duration kRefresh = std::chrono::seconds(5);
  static constexpr std::size_t kCheap = 128;

  /// The last result of short_quantile(), which each step asks for.
  struct ShortQuantile {
    double share = 0;
    std::optional<double> seconds{};
    SteadyTime from = SteadyTime::max();
    SteadyTime until{};  ///< unless there is a new probe: then the oldest leaves
  };

  void drop_old(SteadyTime now);
  std::uint32_t ms_of(SteadyTime at) const;
  /// The index of the first sample in a window that begins at `from`.
  std::size_t first_from(SteadyTime from) const;

  Duration window_;
  std::vector<std::uint32_t> times_;    ///< milliseconds since base_, increasing
  std::vector<std::uint16_t> buckets_;  ///< of LogLinearBuckets, nanoseconds; one for each time
  SteadyTime base_;
  mutable Quantiles quantiles_;
  mutable SteadyTime computed_at_;
  mutable SteadyTime valid_until_;  ///< unless there is a new probe: then the oldest leaves
  mutable bool stale_ = true;
  mutable ShortQuantile short_{};
};

}  // namespace etcdmon::collect
