#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "collect/scrape/derive.hpp"
#include "model/etcd_release.hpp"

namespace etcdmon::collect {

namespace {

using enum model::Metric;
using model::ClusterMetrics;
using model::MemberView;
using model::Metric;

// The members' mean, weighted by how many requests each one served.
std::optional<double> weighted_by_requests(Metric metric, std::span<const MemberView> members) {
  double sum = 0;
  double requests = 0;
  std::optional<double> largest;
  for (const auto& member : members) {
    const auto value = member.values.get(metric);
    const auto rate = member.values.get(kRequestRate);
    if (!value || !rate) continue;
    largest = std::max(largest.value_or(0), *value);
    sum += *value * *rate;
    requests += *rate;
  }
  return requests > 0 ? std::optional(sum / requests) : largest;
}

std::optional<double> total_of(const model::MetricDefinition& definition,
                               std::span<const MemberView> members) {
  using enum model::MetricTotal;
  if (definition.total == kWeightedByRequests)
    return weighted_by_requests(definition.metric, members);
  std::optional<double> total;
  for (const auto& member : members) {
    const auto value = member.values.get(definition.metric);
    if (!value) continue;
    if (!total)
      total = value;
    else
      total = definition.total == kSum ? *total + *value : std::max(*total, *value);
  }
  return total;
}

struct Quantiles {
  Metric p50, p95, p99;
};

// The member with the highest quantile: P99 if any member has it, else P95, else P50.
const MemberView* slowest(const Quantiles& kind, std::span<const MemberView> members) {
  const MemberView* worst = nullptr;
  for (const Metric metric : {kind.p99, kind.p95, kind.p50}) {
    for (const auto& member : members) {
      const auto value = member.values.get(metric);
      if (value && (worst == nullptr || *value > worst->values.get(metric).value_or(0))) {
        worst = &member;
      }
    }
    if (worst != nullptr) break;
  }
  return worst;
}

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
  std::optional<model::RecentTimes> model::RecentRates::* recent;
  std::string_view MemberView::* family;
};
constexpr Requests kReads{{kServerReadP50, kServerReadP95, kServerReadP99},
                          &model::RecentRates::reads,
                          &MemberView::read_latency_source};
constexpr Requests kWrites{{kServerWriteP50, kServerWriteP95, kServerWriteP99},
                           &model::RecentRates::writes,
                           &MemberView::write_latency_source};

// Of the last minute, unless no member has had a request in it.
Latency latency_of(const Requests& requests, const model::ProbeLatency& probe,
                   std::span<const MemberView> members) {
  Latency latency;
  for (const auto& member : members) {
    const auto& times = member.recent.*requests.recent;
    if (!times) continue;
    if (1e3 * times->p99 > latency.p99_ms)
      latency.source = fmt::format("server: {}", member.*requests.family);
    latency.p50_ms = std::max(latency.p50_ms.value_or(0), 1e3 * times->p50);
    latency.p95_ms = std::max(latency.p95_ms.value_or(0), 1e3 * times->p95);
    latency.p99_ms = std::max(latency.p99_ms.value_or(0), 1e3 * times->p99);
  }
  if (latency.p50_ms) return latency;
  if (const auto* member = slowest(requests.metrics, members)) {
    const auto ms = [member](Metric metric) {
      const auto seconds = member->values.get(metric);
      return seconds ? std::optional(*seconds * 1e3) : std::nullopt;
    };
    const auto& [p50, p95, p99] = requests.metrics;
    return {ms(p50), ms(p95), ms(p99), fmt::format("server: {}", member->*requests.family)};
  }
  return {probe.p50_ms, probe.p95_ms, probe.p99_ms, probe.p50_ms ? "probe" : ""};
}

// The alert HighLatency and the chart show the slowest member, so the cluster's value does too.
void raise_to_slowest_member(Latency& reads, std::span<const MemberView> members) {
  if (reads.source != "probe") return;
  for (const auto& member : members) {
    if (member.values.get(kUp) == 0.0) continue;
    for (auto* const quantile : {&reads.p50_ms, &reads.p95_ms, &reads.p99_ms}) {
      if (*quantile) *quantile = std::max(*quantile, member.read_probe_median_1m_ms);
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

void apply_reach(const model::Assessment& judged, std::span<MemberView> members) {
  for (std::size_t i = 0; i < std::min(judged.members.size(), members.size()); ++i) {
    const auto reach = judged.members[i].reach;
    // Another member answers at this address: nothing is known about this one.
    if (reach == model::Reach::kUnknown || reach == model::Reach::kMisAddressed) continue;
    members[i].values.set(kUp, model::is_alive(reach) ? 1 : 0);
  }
}

ClusterMetrics combine(const model::Observation& observation, std::span<const MemberView> members) {
  ClusterMetrics out;
  out.at = observation.at.wall;
  for (const auto& definition : model::metric_definitions()) {
    if (const auto total = total_of(definition, members)) out.totals.set(definition.metric, *total);
  }
  out.request_rate = out.totals.get(kRequestRate);
  out.error_ratio = out.totals.get(kErrorRatio);

  const auto measuring = has_mixed_versions(observation) ? std::span<const MemberView>() : members;
  auto read = latency_of(kReads, observation.probes.read, measuring);
  raise_to_slowest_member(read, members);
  out.read_latency_p50_ms = read.p50_ms;
  out.read_latency_p95_ms = read.p95_ms;
  out.read_latency_p99_ms = read.p99_ms;
  out.read_latency_source = std::move(read.source);
  auto write = latency_of(kWrites, observation.probes.write, measuring);
  out.write_latency_p50_ms = write.p50_ms;
  out.write_latency_p95_ms = write.p95_ms;
  out.write_latency_p99_ms = write.p99_ms;
  out.write_latency_source = std::move(write.source);
  set_sizes(out, members);
  return out;
}

}  // namespace etcdmon::collect
