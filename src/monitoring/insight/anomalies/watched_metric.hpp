// insight/anomalies/watched_metric.hpp: the metrics in which a change means something.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "config/schema.hpp"
#include "model/metric.hpp"

namespace etcdmon::insight {

/// What a value is counted in.
enum class ValueUnit : std::uint8_t {
  kNumber,
  kSeconds,
  kBytes,
  kBytesPerSecond,
  kPerSecond,
  kShare
};

struct WatchedMetric {
  enum class Extent : std::uint8_t { kMember, kCluster };

  model::Metric metric{};
  std::string_view text;  ///< "WAL fsync"
  Extent extent = Extent::kMember;
  ValueUnit unit = ValueUnit::kNumber;
  /// Smaller deviations are never unusual.
  double absolute_floor = 0;
  bool is_default = false;

  std::string_view name() const;  ///< "wal_fsync_p99_seconds"
};

std::span<const WatchedMetric> watched_metrics();
/// nullptr: changes of this metric mean nothing, or the name is unknown.
const WatchedMetric* find_watched_metric(std::string_view name);
/// Names the metrics that can be watched, and the one that was probably meant.
Error unknown_metric(const std::string& name);

/// "48 ms"
std::string to_text(const WatchedMetric& metric, double value);

/// The configuration section `anomalies`: which metrics are compared with their own past.
struct AnomalySettings {
  AnomalySettings();

  std::vector<std::string> metrics;  ///< empty: none
  double alert_score = 9;

  bool operator==(const AnomalySettings&) const = default;
  static const config::Schema& schema();
};

}  // namespace etcdmon::insight
