// model/durations.hpp: histograms of how long a member's operations took. Their sums give quantiles
// over any period, which quantiles cannot.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "model/metric.hpp"

namespace etcdmon::model {

/// Operations with a histogram: of etcd, or of the monitor's probes.
enum class Timed : std::uint8_t {
  kWalFsync,
  kBackendCommit,
  kApply,
  kServerRead,
  kServerWrite,
  kPeerRtt,  // of the slowest peer
  kProbeRead,
  kProbeSerializable,
  kProbeStatus,
  kProbeWrite,
  kCount
};
inline constexpr std::size_t kTimedCount = static_cast<std::size_t>(Timed::kCount);
std::string_view name_of(Timed timed);  ///< "wal_fsync_durations"

/// How many operations took at most `up_to` seconds, and longer than the `up_to` of the previous
/// bucket. The bucket below one with counts is always present, even if it is empty.
struct DurationBucket {
  Timed timed = Timed::kWalFsync;
  float up_to = 0;
  std::uint32_t count = 0;

  bool operator==(const DurationBucket&) const = default;
};
/// By operation, then by `up_to`.
using Durations = std::vector<DurationBucket>;

/// The quantile of an operation that a metric contains.
struct QuantileOf {
  Timed timed = Timed::kWalFsync;
  double share = 0;         ///< 0.99
  std::uint32_t least = 1;  ///< with fewer operations the metric is null
};
/// nullopt: the metric is not a quantile.
std::optional<QuantileOf> quantile_of(Metric metric);

}  // namespace etcdmon::model
