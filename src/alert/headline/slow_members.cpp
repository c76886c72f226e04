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

// Either it is often very slow, as its last two requests may show, or most were slow and one of
// these still is: the median stays high after the end.
bool has_slow_answers(const model::ClusterView& cluster, std::size_t i) {
  using Time = std::chrono::duration<double>;
  const auto& facts = cluster.observation.members[i];
  const auto& judged = cluster.assessment.members[i];
  const auto& read = *facts.linearizable_read;
  const auto [faster, slower] =
      std::minmax<Time>({read.rtt(), facts.pulse ? facts.pulse->rtt() : Duration(0)});
  // Requests from before its return may have waited for the network.
  const bool is_outdated = judged.reach == model::Reach::kReachable && read.sent < judged.since;
  const Time last_two = is_outdated ? Time(0) : faster;
  const Time often =
      judged.state == model::State::kSlow ? std::max<Time>(faster, model::kSlowAnswer) : last_two;
  const Time median(cluster.members[i].values.get(model::Metric::kProbeStatusP50).value_or(0));
  if (often < model::kSlowAnswer && std::min(median, slower) < Thresholds{}.max_latency)
    return false;
  // A member in another region is only as slow as the path to it, and for a distant monitor all
  // are.
  if (facts.path.round_trip && 2 * *facts.path.round_trip >= std::max(median, often)) return false;
  constexpr int kStandsOut = 4;
  const double fast = std::max(median, often).count() / kStandsOut;
  return std::ranges::any_of(cluster.members, [fast](const model::MemberView& other) {
    return other.values.get(model::Metric::kProbeStatusP50).value_or(fast) < fast;
  });
}

}  // namespace

std::string_view describe_slow_members(const model::ClusterView& cluster) {
  std::string_view impact;
  for (std::size_t i = 0; i < count_members(cluster); ++i) {
    const auto& read = cluster.observation.members[i].linearizable_read;
    const auto& judged = cluster.assessment.members[i];
    const bool answers = judged.state.responds();
    const bool may_be_late =
        judged.state == model::State::kSlow && judged.state != model::State::kDown;
    if (!read || !(answers || may_be_late)) continue;
    if (answers && has_very_slow_reads(*read, cluster.members[i]))
      return "Some reads take over a second.";
    if (has_slow_answers(cluster, i)) impact = "Some requests are slow.";
  }
  return impact;
}

bool may_only_be_slow(const model::ClusterView& cluster, std::string_view member) {
  for (std::size_t i = 0; i < count_members(cluster); ++i) {
    const auto& facts = cluster.observation.members[i];
    if (subject_of(facts) != member) continue;
    const auto& judged = cluster.assessment.members[i];
    const bool has_just_stalled =
        judged.reach == model::Reach::kHung &&
        cluster.assessment.at.steady - judged.since < model::kLongestStall;
    const bool has_served = facts.linearizable_read && facts.linearizable_read->ok();
    return judged.state != model::State::kDown &&
           (has_served || has_just_stalled || judged.state == model::State::kSlow);
  }
  return false;
}

}  // namespace etcdmon::alert
