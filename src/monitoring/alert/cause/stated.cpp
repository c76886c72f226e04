// Causes that etcd states outright.
#include <algorithm>
#include <chrono>

#include <fmt/format.h>

#include "alert/cause/searches.hpp"
#include "base/units.hpp"

namespace etcdmon::alert {

namespace {

using model::CauseKind;

// After a single exit, the growth may be a coincidence.
constexpr std::size_t kRepeatedExits = 2;
// As long as CrashLoop keeps firing.
constexpr std::chrono::minutes kExitCounts{4};
// Of a quota. QuotaSteps warns from here on.
constexpr double kNearQuota = 0.75;
// More elections than a rolling restart causes in this time.
constexpr std::size_t kManyElections = 4;
constexpr std::chrono::minutes kElectionsWithin{2};
constexpr std::chrono::seconds kElectionCounts{30};

std::string size_in_words(double bytes) {
  constexpr double kLargest = 1e18;
  return human_bytes(static_cast<std::uint64_t>(std::clamp(bytes, 0.0, kLargest)));
}

Diagnosis find_snapshot(const Measurements& cluster, std::size_t i) {
  if (!cluster.judged(i).receives_snapshot || cluster.judged(i).state == model::State::kDown)
    return {};
  const auto name = cluster.name(i);
  return make_cause({CauseKind::kSnapshot, {name}},
                    name + " is receiving a snapshot to catch up with the leader.",
                    {"The sender reports a snapshot in flight to " + name},
                    model::Certainty::kCertain);
}

Diagnosis find_growing_memory(const Measurements& cluster, std::size_t i) {
  const auto& exits = cluster.trends(i).exits;
  if (exits.size() < kRepeatedExits || cluster.now() - exits.back().at > kExitCounts) return {};
  const auto name = cluster.name(i);
  return make_cause(
      {CauseKind::kMemory, {name}},
      fmt::format("The memory usage of {} grows until etcd exits.", name),
      {fmt::format("Memory usage grew before {} recent exits, the last time from {} to at least {}",
                   exits.size(), size_in_words(exits.back().usual),
                   size_in_words(exits.back().last))});
}

Diagnosis find_smaller_quota(const Measurements& cluster, std::size_t i) {
  const auto quota_of = [&cluster](std::size_t member) {
    return cluster.view(member).values.get(model::Metric::kDbQuota);
  };
  const double quota = quota_of(i).value_or(0);
  const double size = cluster.view(i).values.get(model::Metric::kDbSize).value_or(0);
  if (quota <= 0 || size < kNearQuota * quota) return {};
  // Otherwise the others are nearly full too.
  const auto largest = cluster.highest(std::max(size, quota) / kNearQuota, quota_of);
  if (!largest) return {};
  const auto [name, other] = std::pair(cluster.name(i), cluster.name(largest->member));
  return make_cause({CauseKind::kQuota, {name}},
                    fmt::format("{} has a smaller quota than {}.", name, other),
                    {fmt::format("The quota is {} on {}, and {} on {}", size_in_words(quota), name,
                                 size_in_words(largest->value), other)},
                    model::Certainty::kCertain);
}

}  // namespace

std::vector<Diagnosis> stated_causes(const Symptoms& symptoms) {
  const Measurements cluster(symptoms);
  std::vector<Diagnosis> causes;
  for (const auto find : {&find_growing_memory, &find_snapshot, &find_smaller_quota}) {
    for (std::size_t i = 0; i < cluster.size(); ++i) {
      if (auto cause = find(cluster, i); cause.is_known()) causes.push_back(std::move(cause));
    }
  }
  return causes;
}

Diagnosis find_elections(const Measurements& cluster) {
  const auto& history = cluster.assessment().leader.history;
  if (history.size() < kManyElections) return {};
  const auto& first = history[history.size() - kManyElections];
  const auto& last = history.back();
  if (cluster.now() - first.at_steady > kElectionsWithin ||
      cluster.now() - last.at_steady > kElectionCounts)
    return {};
  // Restores, restarts and MoveLeader need elections.
  for (auto i = history.size() - kManyElections + 1; i < history.size(); ++i) {
    if (history[i].ends_outage || history[i].is_requested != false ||
        history[i].term <= history[i - 1].term)
      return {};
  }
  bool has_witness = false;
  for (std::size_t i = 0; i < cluster.size(); ++i) {
    if (cluster.has_just_restarted(i)) return {};
    has_witness = has_witness || cluster.judged(i).since <= first.at_steady;
  }
  if (!has_witness) return {};
  return make_cause({CauseKind::kLeader},
                    "The members keep holding elections, and only their logs can show why.",
                    {fmt::format("The raft term rose from {} to {} within {}", first.term,
                                 last.term, human_duration(last.at_steady - first.at_steady))});
}

}  // namespace etcdmon::alert
