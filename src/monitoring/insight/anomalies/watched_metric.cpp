#include "insight/anomalies/watched_metric.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/units.hpp"
#include "config/suggest.hpp"

namespace etcdmon::insight {

namespace {

using enum model::Metric;
using enum WatchedMetric::Extent;
using enum ValueUnit;

// The most useful ones are watched by default: at most four series for each member, also in a
// cluster of one, which has no peers.
constexpr std::array kWatched = std::to_array<WatchedMetric>({
    {kWalFsyncP99, "WAL fsync", kMember, kSeconds, 0.004, true},
    {kProbeReadP50, "read latency", kMember, kSeconds, 0.003, true},
    {kPeerRttP99, "round trip to peers", kMember, kSeconds, 0.005, true},
    {kRequestRate, "request rate", kCluster, kPerSecond, 5, true},
    {kErrorRatio, "error rate", kCluster, kShare, 0.01, true},
    {kBackendCommitP99, "database commit", kMember, kSeconds, 0.008},
    {kServerReadP99, "server-side read time", kMember, kSeconds, 0.01},
    {kServerWriteP99, "server-side write time", kMember, kSeconds, 0.01},
    {kApplyP99, "apply time", kMember, kSeconds, 0.01},
    {kCpuCores, "CPU usage", kMember, kNumber, 0.2},
    {kResidentMemory, "memory", kMember, kBytes, 64e6},
    {kGoroutines, "goroutines", kMember, kNumber, 100},
    {kOpenFds, "open file descriptors", kMember, kNumber, 50},
    {kClientSendRate, "traffic to clients", kMember, kBytesPerSecond, 100e3},
    {kClientReceiveRate, "traffic from clients", kMember, kBytesPerSecond, 100e3},
    {kPutRate, "write rate", kCluster, kPerSecond, 5},
    {kRangeRate, "read rate", kCluster, kPerSecond, 5},
    {kDbGrowthRate, "database growth", kCluster, kBytesPerSecond, 5e3},
    {kKeys, "keys", kCluster, kNumber, 100},
    {kWatchers, "watchers", kCluster, kNumber, 20},
    {kEventRate, "events to watchers", kCluster, kPerSecond, 10},
    {kLeases, "leases", kCluster, kNumber, 20},
    {kClientConnections, "client connections", kCluster, kNumber, 20},
    {kProposalsFailedRate, "failed proposals", kCluster, kPerSecond, 0.05},
});

config::ValueError metric_error(const std::string& name) {
  if (find_watched_metric(name) != nullptr) return std::nullopt;
  return unknown_metric(name).message;
}

}  // namespace

std::string_view WatchedMetric::name() const {
  return name_of(metric);
}

std::span<const WatchedMetric> watched_metrics() {
  return kWatched;
}

const WatchedMetric* find_watched_metric(std::string_view name) {
  const auto* const found = std::ranges::find(kWatched, name, &WatchedMetric::name);
  return found == kWatched.end() ? nullptr : found;
}

Error unknown_metric(const std::string& name) {
  std::vector<std::string> known;
  for (const auto& metric : watched_metrics()) known.emplace_back(metric.name());
  const auto meant = config::closest(name, known);
  return {ErrorCode::kInvalidArgument,
          fmt::format("\"{}\" cannot be watched{}; valid metrics: {}", name,
                      meant.empty() ? "" : fmt::format("; did you mean \"{}\"?", meant),
                      fmt::join(known, ", "))};
}

std::string to_text(const WatchedMetric& metric, double value) {
  constexpr double kPercent = 100;
  const auto bytes = [&] {
    return (value < 0 ? "-" : "") +
           human_bytes(static_cast<std::uint64_t>(std::min(std::abs(value), 1e18)));
  };
  switch (metric.unit) {
    case kSeconds:
      return human_duration(std::chrono::duration<double>(value));
    case kBytes:
      return bytes();
    case kBytesPerSecond:
      return bytes() + "/s";
    case kPerSecond:
      return human_number(value) + "/s";
    case kShare:
      return human_percent(kPercent * value);
    case kNumber:
      return human_number(value);
  }
  return {};
}

AnomalySettings::AnomalySettings() {
  for (const auto& metric : watched_metrics())
    if (metric.is_default) metrics.emplace_back(metric.name());
}

const config::Schema& AnomalySettings::schema() {
  using T = AnomalySettings;
  constexpr double kLeastScore = 6.2;
  constexpr double kMostScore = 100;
  static const auto kSchema = config::Schema::of<T>(
      "Anomalies", {config::field("metrics", &T::metrics,
                                  "Metrics whose unusual values are reported. Each needs "
                                  "5 KB of memory per series. Empty: none.")
                        .rule(metric_error)
                        .applies_live(),
                    config::field("alert_score", &T::alert_score,
                                  "Score at which the Anomaly alert fires. 9 gives few false "
                                  "alerts; 8 finds more anomalies.")
                        .min(kLeastScore)
                        .max(kMostScore)
                        .applies_live()});
  return kSchema;
}

}  // namespace etcdmon::insight
