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
  Quantiles server;
  Quantiles probe;
  std::string_view MemberView::* family;
};
constexpr Requests kReads{{kServerReadP50, kServerReadP95, kServerReadP99},
                          {kProbeReadP50, kProbeReadP95, kProbeReadP99},
                          &MemberView::read_latency_source};
constexpr Requests kWrites{{kServerWriteP50, kServerWriteP95, kServerWriteP99},
                           {kProbeWriteP50, kProbeWriteP95, kProbeWriteP99},
                           &MemberView::write_latency_source};

Latency latency_from(const Quantiles& metrics, std::span<const MemberView> members,
                     std::string source) {
  const auto ms = [members](Metric metric) {
    const auto seconds = model::total_in(Period::kNow, members, metric);
    return seconds ? std::optional(*seconds * 1e3) : std::nullopt;
  };
  const auto median = ms(metrics.p50);
  if (!median) return {};
  return {median, ms(metrics.p95), ms(metrics.p99), std::move(source)};
}

Latency latency_of(const Requests& requests, const model::Observation& observation,
                   std::span<const MemberView> members) {
  const auto rank_of = [&requests](const MemberView& member) {
    return std::pair(model::value_in(Period::kNow, member, requests.server.p50).has_value(),
                     model::value_in(Period::kNow, member, requests.server.p99));
  };
  const auto slowest = std::ranges::max_element(members, {}, rank_of);
  if (slowest == members.end() || !rank_of(*slowest).first || has_mixed_versions(observation))
    return latency_from(requests.probe, members, "probe");
  return latency_from(requests.server, members,
                      fmt::format("server: {}", (*slowest).*requests.family));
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

// The method of the members that have over half of all failures.
std::string_view failing_method_of(std::span<const MemberView> members) {
  const auto failures_of = [](const MemberView& member) {
    return model::value_in(Period::kNow, member, kErrorRatio).value_or(0) *
           model::value_in(Period::kNow, member, kRequestRate).value_or(0);
  };
  for (const auto& candidate : members) {
    const auto method = candidate.recent.failing_method;
    double lead = 0;
    for (const auto& member : members)
      lead += member.recent.failing_method == method ? failures_of(member) : -failures_of(member);
    if (lead > 0) return method;
  }
  return {};
}

}  // namespace

ClusterMetrics combine(const model::Observation& observation, std::span<const MemberView> members) {
  ClusterMetrics out;
  out.at = observation.at.wall;
  for (const auto& each : model::metric_definitions())
    out.totals.assign(each.metric, model::total_in(Period::kRules, members, each.metric));
  out.request_rate = model::total_in(Period::kNow, members, kRequestRate);
  out.error_ratio = model::total_in(Period::kNow, members, kErrorRatio);
  if (out.error_ratio > 0.0) out.failing_method = failing_method_of(members);
  out.rejected_ratio = model::total_in(Period::kNow, members, kRejectedRatio);

  auto read = latency_of(kReads, observation, members);
  out.read_latency_p50_ms = read.p50_ms;
  out.read_latency_p95_ms = read.p95_ms;
  out.read_latency_p99_ms = read.p99_ms;
  out.read_latency_source = std::move(read.source);
  auto write = latency_of(kWrites, observation, members);
  out.write_latency_p50_ms = write.p50_ms;
  out.write_latency_p95_ms = write.p95_ms;
  out.write_latency_p99_ms = write.p99_ms;
  out.write_latency_source = std::move(write.source);
  set_sizes(out, members);
  return out;
}

}  // namespace etcdmon::collect
