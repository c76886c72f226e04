#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "collect/scrape/derive.hpp"
#include "model/etcd_release.hpp"
#include "model/periods.hpp"

namespace etcdmon::collect {

namespace {

using enum model::Metric;
using model::ClusterMetrics;
using model::MemberView;
using model::Metric;
using model::Period;

struct Quantiles {
  Metric p50, p95, p99;
};

struct Latency {
  std::optional<double> p50_ms, p95_ms, p99_ms;
  std::string source;
};

// Only some versions measure requests, so in a mixed cluster the servers' values would leave out
// the requests to the other members.
bool has_mixed_versions(const model::Observation& observation) {
  std::string first;
  return std::ranges::any_of(observation.members, [&first](const model::MemberFacts& member) {
    if (!member.status) return false;
    const auto minor = model::minor_release(member.status->version);
    if (first.empty()) first = minor;
    return minor != first;
  });
}

struct Requests {
  Quantiles metrics;
  std::string_view MemberView::* family;
  bool MemberView::* fail;
};
constexpr Requests kReads{{kServerReadP50, kServerReadP95, kServerReadP99},
                          &MemberView::read_latency_source,
                          &MemberView::reads_fail};
constexpr Requests kWrites{{kServerWriteP50, kServerWriteP95, kServerWriteP99},
                           &MemberView::write_latency_source,
                           &MemberView::writes_fail};

std::optional<double> ms_now(const MemberView& member, Metric metric) {
  const auto seconds = model::value_in(Period::kNow, member, metric);
  return seconds ? std::optional(*seconds * 1e3) : std::nullopt;
}

Latency measured_by_servers(const Requests& requests, std::span<const MemberView> members) {
  Latency latency;
  const MemberView* slowest = nullptr;
  for (const auto& member : members) {
    const auto p50 = ms_now(member, requests.metrics.p50);
    if (!p50) continue;
    const auto p99 = ms_now(member, requests.metrics.p99);
    if (slowest == nullptr || p99 > latency.p99_ms) slowest = &member;
    latency.p50_ms = std::max(latency.p50_ms, p50);
    latency.p95_ms = std::max(latency.p95_ms, ms_now(member, requests.metrics.p95));
    latency.p99_ms = std::max(latency.p99_ms, p99);
  }
  if (slowest != nullptr) latency.source = fmt::format("server: {}", slowest->*requests.family);
  return latency;
}

Latency latency_of(const Requests& requests, const model::ProbeLatency& probe,
                   const model::Observation& observation, std::span<const MemberView> members) {
  if (!members.empty() && std::ranges::all_of(members, requests.fail)) return {};
  auto measured = measured_by_servers(requests, members);
  if (measured.p50_ms && !has_mixed_versions(observation)) return measured;
  return {probe.p50_ms, probe.p95_ms, probe.p99_ms, probe.p50_ms ? "probe" : ""};
}

// The alert HighLatency and the chart show the slowest member, so the cluster's value does too.
void raise_to_slowest_member(Latency& reads, std::span<const MemberView> members) {
  if (reads.source != "probe") return;
  for (const auto& member : members) {
    const auto median = ms_now(member, kProbeReadP50);
    for (auto* const quantile : {&reads.p50_ms, &reads.p95_ms, &reads.p99_ms}) {
      if (*quantile) *quantile = std::max(*quantile, median);
    }
  }
}

// Of a member that is down, only old values are known, and no quota.
const MemberView* largest_database(std::span<const MemberView> members) {
  const MemberView* largest = nullptr;
  const auto rank_of = [](const MemberView& member) {
    return std::pair(member.values.get(kUp) != 0.0, member.values.get(kDbSize).value_or(0));
  };
  for (const auto& member : members) {
    if (!member.values.get(kDbSize)) continue;
    if (largest == nullptr || rank_of(*largest) < rank_of(member)) largest = &member;
  }
  return largest;
}

void set_sizes(ClusterMetrics& out, std::span<const MemberView> members) {
  const auto* const largest = largest_database(members);
  if (largest == nullptr) return;
  const auto bytes = [&](Metric metric) -> std::optional<std::uint64_t> {
    const auto value = largest->values.get(metric);
    if (!value || !(*value >= 0 && *value < 1.8e19)) return std::nullopt;
    return static_cast<std::uint64_t>(*value);
  };
  out.db_size = bytes(kDbSize);
  out.db_size_in_use = bytes(kDbSizeInUse);
  out.db_quota = bytes(kDbQuota);
  out.db_growth_rate = largest->values.get(kDbGrowthRate);
}

}  // namespace

ClusterMetrics combine(const model::Observation& observation, std::span<const MemberView> members) {
  ClusterMetrics out;
  out.at = observation.at.wall;
  for (const auto& each : model::metric_definitions())
    out.totals.assign(each.metric, model::total_in(Period::kRules, members, each.metric));
  out.request_rate = model::total_in(Period::kNow, members, kRequestRate);
  out.error_ratio = model::total_in(Period::kNow, members, kErrorRatio);

  auto read = latency_of(kReads, observation.probes.read, observation, members);
  raise_to_slowest_member(read, members);
  out.read_latency_p50_ms = read.p50_ms;
  out.read_latency_p95_ms = read.p95_ms;
  out.read_latency_p99_ms = read.p99_ms;
  out.read_latency_source = std::move(read.source);
  auto write = latency_of(kWrites, observation.probes.write, observation, members);
  out.write_latency_p50_ms = write.p50_ms;
  out.write_latency_p95_ms = write.p95_ms;
  out.write_latency_p99_ms = write.p99_ms;
  out.write_latency_source = std::move(write.source);
  set_sizes(out, members);
  return out;
}

}  // namespace etcdmon::collect
