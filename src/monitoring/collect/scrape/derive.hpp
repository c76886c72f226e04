// collect/scrape/derive.hpp: computes the metrics from series, Status and probes.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "base/clock.hpp"
#include "collect/scrape/baseline.hpp"
#include "collect/scrape/digest.hpp"
#include "collect/scrape/node_metrics.hpp"
#include "collect/scrape/probe_window.hpp"
#include "model/cluster_view.hpp"
#include "model/member.hpp"
#include "model/metric.hpp"
#include "series/member_series.hpp"

namespace etcdmon::collect {

inline constexpr Duration kRateWindow = std::chrono::minutes(5);
inline constexpr Duration kRecentWindow = std::chrono::minutes(1);

/// The metrics that follow from a member's pages alone; computed once for each page.
struct PageView {
  model::MetricValues values;
  std::vector<model::LatencySummary> latencies;
  std::string_view read_source;  ///< metric family of kServerRead*; empty when null
  std::string_view write_source;
  std::string_view connections_source;
  model::RecentRates recent;
};

/// Rates and quantiles cover the `window` before `at`, or the time since the member's restart if
/// that is shorter. Metrics that this version of etcd does not report stay null.
PageView derive_page(const Digest& digest, const series::MemberSeries& series, SteadyTime at,
                     Duration window = kRateWindow);

/// The rates between two pages, for people and for the history.
void derive_client_rates(const Digest& digest, const series::MemberSeries& series,
                         std::pair<SteadyTime, SteadyTime> pages, PageView& out);
/// The quantiles between these pages, without requests that failed quickly. Round trips to peers
/// are rare, so they cover `peer_window`; nullopt: they are left out.
void derive_client_quantiles(const Digest& digest, const series::MemberSeries& series,
                             std::pair<SteadyTime, SteadyTime> pages,
                             std::optional<Duration> peer_window, PageView& out);

/// `previous`: the time of the page before the one at `at`; nullopt: there is none. Also adds the
/// values to `baseline`.
model::RecentRates derive_recent(const Digest& digest, const series::MemberSeries& series,
                                 std::optional<SteadyTime> previous, SteadyTime at,
                                 Baseline& baseline);

/// Adds the values from the member's Status, which is usually newer than the last page.
void apply_status(const model::StatusSample& status, model::MetricValues& values);

void apply_node(const NodeMetrics& node, model::MetricValues& values);

enum class ProbeKind : std::uint8_t { kLinearizableRead, kSerializableRead, kStatus, kWrite };
inline constexpr std::size_t kProbeKinds = 4;

/// The metrics of one kind of probe.
struct ProbeMetrics {
  const char* operation;  ///< "linearizable_read"
  model::Metric p50, p95, p99;
  std::optional<model::Metric> samples{};  ///< only for the probes that measure the latency

  void assign(const ProbeWindow::Quantiles& quantiles, model::MetricValues& values) const;
};
/// In the order of ProbeKind.
const std::array<ProbeMetrics, kProbeKinds>& probe_metrics();

/// The metrics of the cluster: see model::MetricTotal. `members` in the order of
/// `observation.members`.
///
/// Latencies are those of the slowest member: as it measured them, or, if the members do not
/// measure them or run different versions, as the monitor's probes did.
model::ClusterMetrics combine(const model::Observation& observation,
                              std::span<const model::MemberView> members);

}  // namespace etcdmon::collect
