#include "alert/headline/slow_members.hpp"

#include <algorithm>
#include <chrono>

#include "alert/rule.hpp"
#include "model/slow_answer.hpp"

namespace etcdmon::alert {

namespace {

std::size_t count_members(const model::ClusterView& cluster) {
  return std::min({cluster.assessment.members.size(), cluster.members.size(),
                   cluster.observation.members.size()});
}

// A single slow read means little.
bool has_very_slow_reads(const model::ProbeOutcome& last, const model::MemberView& member) {
  const auto& median = member.read_probe_median_1m_ms;
  return last.rtt() > std::chrono::seconds(1) &&
         (!last.ok() || !median ||
          std::chrono::duration<double, std::milli>(*median) >= Thresholds{}.max_latency);
}

// For a distant monitor, all members are slow.
bool answers_slower_than_another(const model::ClusterView& cluster, std::size_t i) {
  using Time = std::chrono::duration<double>;
  constexpr int kStandsOut = 4;
  Time own(cluster.members[i].values.get(model::Metric::kProbeStatusP50).value_or(0));
  if (const auto& pulse = cluster.observation.members[i].pulse)
    own = std::max<Time>(own, pulse->rtt());
  return own >= model::kSlowAnswer &&
         std::ranges::any_of(cluster.members, [own](const model::MemberView& other) {
           const auto median = other.values.get(model::Metric::kProbeStatusP50);
           return median && kStandsOut * *median < own.count();
         });
}

}  // namespace

std::string_view describe_slow_members(const model::ClusterView& cluster) {
  std::string_view impact;
  for (std::size_t i = 0; i < count_members(cluster); ++i) {
    const auto& read = cluster.observation.members[i].linearizable_read;
    if (!read || read->rtt() < model::kSlowAnswer ||
        !model::is_alive(cluster.assessment.members[i].reach))
      continue;
    if (has_very_slow_reads(*read, cluster.members[i])) return "Some reads take over a second.";
    if (answers_slower_than_another(cluster, i)) impact = "Some requests are slow.";
  }
  return impact;
}

bool may_only_be_slow(const model::ClusterView& cluster, std::string_view member) {
  for (std::size_t i = 0; i < count_members(cluster); ++i) {
    const auto& facts = cluster.observation.members[i];
    if (subject_of(facts) != member) continue;
    return cluster.assessment.members[i].presence != model::Presence::kDown &&
           facts.linearizable_read && facts.linearizable_read->ok();
  }
  return false;
}

}  // namespace etcdmon::alert
