#include "bench/cluster/preflight.hpp"

#include <algorithm>
#include <chrono>

#include <fmt/format.h>

#include "base/units.hpp"
#include "bench/workload/workload.hpp"

namespace etcdmon::bench {

namespace {

// Share of the quota. When the quota is used up, etcd raises NOSPACE and rejects all writes.
constexpr double kMaxQuotaUse = 0.8;
constexpr double kMaxForcedQuotaUse = 0.95;
// Of etcd's --quota-backend-bytes.
constexpr std::uint64_t kDefaultQuota = 2ULL << 30U;
// An unknown quota may be just above the size. A run with the default options fits into this room.
constexpr std::uint64_t kLeastRoomWithoutQuota = 16ULL << 20U;
constexpr std::uint64_t kSizePerRoomWithoutQuota = 20;
// Bytes for each version of a key besides key and value: its revision and two index entries.
constexpr double kVersionOverhead = 200;
// Assumptions about a search for the highest rate, whose steps are not known in advance.
constexpr double kExpectedSearchRate = 20'000;
constexpr double kExpectedSearchSteps = 10;

std::string verdict_text(const model::Verdict& verdict) {
  return fmt::format("{}: {}", model::name_of(verdict.check), verdict.summary);
}

std::string why_no_quorum(const model::ClusterView& view) {
  const auto& verdicts = view.assessment.verdicts;
  if (!verdicts.empty()) return verdict_text(verdicts.front());
  std::string why = "no member is responding";
  for (const auto& endpoint : view.observation.endpoints) {
    if (endpoint.last_error)
      why = fmt::format("{}: {}", endpoint.url, endpoint.last_error->message);
  }
  return why;
}

void check_health(const model::ClusterView& view, PreflightResult& result) {
  const auto& assessment = view.assessment;
  const auto& quorum = assessment.quorum;
  // has_quorum takes longer to be known than the number of available members.
  const bool too_few = quorum.available < std::max(1, quorum.quorum_size);
  if (quorum.has_quorum == false || too_few) {
    result.objections.push_back(
        {fmt::format("the cluster has no quorum: {}", why_no_quorum(view)), false});
    return;
  }
  if (!assessment.healthy) {
    result.objections.push_back({"the health of the cluster could not be determined"});
    return;
  }
  if (*assessment.healthy) return;
  for (const auto& verdict : assessment.verdicts) {
    if (verdict.severity != model::Severity::kInfo)
      result.objections.push_back({verdict_text(verdict)});
  }
  if (result.objections.empty()) result.objections.push_back({"the cluster is not healthy"});
}

// 0: not known.
double expected_operations(const RunSpec& spec) {
  if (const auto& search = spec.search) {
    return kExpectedSearchSteps * std::min(search->max, kExpectedSearchRate) *
           std::chrono::duration<double>(search->step).count();
  }
  const auto& load = spec.load;
  const double rate = load.ramp_to > 0 ? (load.rate + load.ramp_to) / 2 : load.rate;
  const double due = rate * std::chrono::duration<double>(spec.duration).count();
  const auto limit = static_cast<double>(spec.ops);
  return due > 0 && limit > 0 ? std::min(due, limit) : std::max(due, limit);
}

// In bytes.
double expected_growth(const RunSpec& spec) {
  const auto* const workload = find_workload(spec.workload);
  double versions = 0;
  if (workload != nullptr && workload->puts_to_prepare != nullptr)
    versions = static_cast<double>(workload->puts_to_prepare(spec));
  if (workload != nullptr && workload->entry.writes) {
    const double operations = expected_operations(spec);
    // Without a limit, each key is probably written once.
    versions =
        std::max(versions, operations > 0 ? operations : static_cast<double>(spec.keys.space));
  }
  const double value = spec.values.kind == SizeDistribution::Kind::kUniform
                           ? (spec.values.min + spec.values.max) / 2.0
                           : spec.values.min;
  const double key = static_cast<double>(spec.prefix.size() + spec.keys.size);
  return versions * (key + value + kVersionOverhead);
}

std::string without_metrics(std::string_view unknown, std::string_view consequence) {
  return fmt::format(
      "{} is unknown and {}, because the members' /metrics could not be read: set --metrics-url",
      unknown, consequence);
}

std::optional<std::uint64_t> reported_quota(const model::ClusterView& view) {
  auto smallest = view.metrics.db_quota.value_or(0);
  for (const auto& member : view.members) {
    const auto quota =
        static_cast<std::uint64_t>(member.values.get(model::Metric::kDbQuota).value_or(0));
    if (quota > 0 && (smallest == 0 || quota < smallest)) smallest = quota;
  }
  return smallest > 0 ? std::optional(smallest) : std::nullopt;
}

void check_quota(std::uint64_t quota, std::uint64_t size, double growth, PreflightResult& result) {
  const auto limit = db_size_limit(quota);
  if (size > limit) {
    result.objections.push_back({fmt::format("the database uses {} of its quota of {}",
                                             human_bytes(size), human_bytes(quota))});
  } else if (growth > static_cast<double>(limit - size)) {
    result.objections.push_back({fmt::format(
        "the run would write about {}, and the database already uses {} of its quota of "
        "{}: reduce the number of operations or the value size",
        human_bytes(static_cast<std::uint64_t>(growth)), human_bytes(size), human_bytes(quota))});
  }
}

void check_without_quota(std::uint64_t size, double growth, PreflightResult& result) {
  const auto room = db_size_limit(std::nullopt, size) - size;
  result.unknowns.push_back(
      without_metrics("the quota", fmt::format("limits the run to {}", human_bytes(room))));
  // Most clusters have the default, and only a larger database proves another one.
  if (size > db_size_limit(kDefaultQuota) && size <= kDefaultQuota) {
    check_quota(kDefaultQuota, size, growth, result);
  } else if (growth > static_cast<double>(room)) {
    result.objections.push_back({fmt::format(
        "the run would write about {}, but may add only {} while the quota is "
        "unknown: {}",
        human_bytes(static_cast<std::uint64_t>(growth)), human_bytes(room), kHowToLiftTheLimit)});
  }
}

void check_room(const model::ClusterView& view, const SafetyOptions& safety, const RunSpec& spec,
                PreflightResult& result) {
  // The run itself reads the size before it writes.
  const std::uint64_t size = view.metrics.db_size.value_or(0);
  const auto quota = quota_of(view, safety);
  if (!quota) return check_without_quota(size, expected_growth(spec), result);
  if (!reported_quota(view))
    result.unknowns.push_back(
        without_metrics("the quota", "is taken to be etcd's default of 2 GiB"));
  check_quota(*quota, size, expected_growth(spec), result);
}

void check_traffic(const model::ClusterView& view, const SafetyOptions& safety,
                   PreflightResult& result) {
  if (safety.test_cluster) return;
  const auto rate = view.metrics.request_rate;
  const auto is_unread = [](const model::MemberView& member) { return member.scrapes == 0; };
  if (!rate && std::ranges::any_of(view.members, is_unread)) {
    result.unknowns.push_back(without_metrics("the cluster's other traffic", "was not checked"));
  } else if (!rate) {
    result.unknowns.emplace_back("the cluster's other traffic could not be measured");
  } else if (*rate > safety.busy_above) {
    result.objections.push_back(
        {fmt::format("the cluster is serving {:.0f} other requests per second (--busy-above={:g})",
                     *rate, safety.busy_above)});
  }
}

}  // namespace

PreflightResult check_cluster(const model::ClusterView& view, const SafetyOptions& safety,
                              const RunSpec& spec) {
  PreflightResult result;
  check_health(view, result);
  const bool has_no_quorum =
      std::ranges::any_of(result.objections, [](const Objection& o) { return !o.can_be_forced; });
  if (has_no_quorum) return result;
  check_room(view, safety, spec, result);
  check_traffic(view, safety, result);
  return result;
}

std::uint64_t db_size_limit(std::optional<std::uint64_t> quota, std::uint64_t size) {
  if (!quota) return size + std::max(kLeastRoomWithoutQuota, size / kSizePerRoomWithoutQuota);
  const auto bytes = static_cast<double>(*quota);
  const bool is_forced = static_cast<double>(size) > kMaxQuotaUse * bytes;
  return static_cast<std::uint64_t>((is_forced ? kMaxForcedQuotaUse : kMaxQuotaUse) * bytes);
}

std::optional<std::uint64_t> quota_of(const model::ClusterView& view, const SafetyOptions& safety) {
  const auto reported = reported_quota(view);
  return reported || !safety.test_cluster ? reported : kDefaultQuota;
}

report::Environment environment_of(const model::ClusterView& view) {
  report::Environment environment;
  environment.cluster = view.cluster;
  const auto& observation = view.observation;
  if (observation.membership.cluster_id)
    environment.cluster_id = to_hex(*observation.membership.cluster_id);
  environment.members = observation.membership.members.size();
  auto& versions = environment.versions;
  for (const auto& member : observation.members) {
    if (member.status && std::ranges::find(versions, member.status->version) == versions.end())
      versions.push_back(member.status->version);
  }
  std::ranges::sort(versions);
  return environment;
}

}  // namespace etcdmon::bench
