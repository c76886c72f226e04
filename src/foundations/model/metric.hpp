// model/metric.hpp: every monitored value of a member, under one name in the API, on /metrics, in
// the history and in rules.
#pragma once

#include <array>
#include <cmath>
#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <string_view>

namespace etcdmon::model {

/// One enumerator for each row of model/metrics.def.
enum class Metric : std::uint8_t {
#define METRIC(metric, name, total, window, help) metric,
#include "model/metrics.def"
  kCount
};

inline constexpr std::size_t kMetricCount = static_cast<std::size_t>(Metric::kCount);

/// How the members' values make the cluster's value.
enum class MetricTotal : std::uint8_t {
  kSum,      ///< of work and resources that each member has for itself
  kLargest,  ///< of sizes, times, quantiles, and of work that is replicated to all members
  kWeightedByRequests,  ///< the mean over all requests of the cluster
};

/// Whether a metric covers a period. model/periods.hpp says how long that is in each output.
enum class MetricWindow : std::uint8_t {
  kNone,
  kRate,
  kRequestRate,      ///< of the clients, without the monitor's own requests
  kQuantile,         ///< of etcd's internal work
  kRequestQuantile,  ///< of whole requests, as etcd measures them
  kProbeQuantile,
};

struct MetricDefinition {
  Metric metric;
  std::string_view name;  ///< snake_case with the unit: "db_size_bytes", "wal_fsync_p99_seconds"
  MetricTotal total;
  MetricWindow window;
  std::string_view help;
};
/// In the order of the enumerators.
std::span<const MetricDefinition> metric_definitions();
std::string_view name_of(Metric metric);                    ///< "wal_fsync_p99_seconds"
std::optional<Metric> parse_metric(std::string_view name);  ///< the inverse

/// All values of one member at one moment; NaN is "unknown" and becomes null, never 0.
class MetricValues {
 public:
  MetricValues() { values_.fill(std::numeric_limits<double>::quiet_NaN()); }

  void set(Metric metric, double value) { values_[static_cast<std::size_t>(metric)] = value; }
  void assign(Metric metric, std::optional<double> value) {
    set(metric, value.value_or(std::numeric_limits<double>::quiet_NaN()));
  }
  std::optional<double> get(Metric metric) const {
    const double value = values_[static_cast<std::size_t>(metric)];
    if (std::isnan(value)) return std::nullopt;
    return value;
  }

 private:
  std::array<double, kMetricCount> values_;
};

}  // namespace etcdmon::model
