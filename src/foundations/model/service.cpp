#include "model/service.hpp"

#include <algorithm>
#include <initializer_list>

#include "model/state_code.hpp"

namespace etcdmon::model {

namespace {

// When the first of these faults began; nullopt: the cluster has none of them.
std::optional<SteadyTime> start_of_any(const Assessment& judged,
                                       std::initializer_list<Check> checks) {
  std::optional<SteadyTime> since;
  for (const auto& verdict : judged.verdicts) {
    if (counts_against_health(verdict) && std::ranges::count(checks, verdict.check) > 0)
      since = std::min(verdict.since, since.value_or(verdict.since));
  }
  return since;
}

Impact worst_impact(const Assessment& judged, std::optional<bool> writes) {
  using enum Check;
  if (start_of_any(judged, {kAlarmCorrupt, kDataDivergence, kRevisionDivergence, kSplitBrain}))
    return Impact::kWrongData;
  if (writes == false) return Impact::kWritesFail;
  // Clients avoid a member that has stopped, but not one that is frozen.
  if (std::ranges::any_of(judged.verdicts, fails_requests) || !judged.partition.cut_off.empty())
    return Impact::kSomeFail;
  const auto is_slow = [](const MemberAssessment& member) { return member.state == State::kSlow; };
  return std::ranges::any_of(judged.members, is_slow) ? Impact::kSlow : Impact::kNone;
}

// The leader has committed nothing since it reported a pending write. Reads may still succeed.
bool awaits_commit(const MemberFacts& member) {
  const auto& page = member.metrics;
  return member.status && member.status->is_leader() && page && page->proposals_pending > 0 &&
         page->commit_index >= static_cast<double>(member.status->raft_index);
}

// The monitor has no address that leads to them, so it has no sign that they have failed.
int count_untried_voters(const Assessment& judged) {
  return static_cast<int>(std::ranges::count_if(judged.members, [](const MemberAssessment& member) {
    return member.voter && member.state == State::kUnknown &&
           member.state.contact == Contact::kUntried && member.state.settled;
  }));
}

// The monitor may neither list the alarms nor call Status, which also names them. A full database
// then looks like a healthy one.
bool are_alarms_unknown(const Observation& seen) {
  return seen.alarms_not_authorised &&
         std::ranges::none_of(seen.members, [](const MemberFacts& member) {
           return member.status && member.pulse && member.pulse->ok();
         });
}

}  // namespace

bool fails_requests(const Verdict& verdict) {
  using enum Check;
  return counts_against_health(verdict) &&
         (verdict.check == kMemberHung || verdict.check == kBackendBusy ||
          verdict.check == kReadFailing || verdict.check == kNewConnectionsFailing);
}

Service service_of(const Observation& seen, const Assessment& judged, const Service& before,
                   bool is_electing) {
  using enum Check;
  const auto& quorum = judged.quorum;
  Service service;
  // If too few voters are available, reads prove only seconds later that quorum is lost.
  if (quorum.has_quorum == false || judged.has_verdict(kNoLeader))
    service.reads = false;
  else if (quorum.available >= quorum.quorum_size ||
           (quorum.available > 0 &&
            quorum.available + count_untried_voters(judged) >= quorum.quorum_size))
    service.reads = quorum.has_quorum;
  // The quorum keeps its last known state until the opposite is proven, but requests wait at once.
  const bool is_paused = service.reads == true && is_electing;
  if (is_paused) service.reads.reset();
  const auto outage = start_of_any(judged, {kQuorumLost, kNoLeader, kAlarmNospace, kAlarmCorrupt});
  service.writes = outage ? std::optional(false) : service.reads;
  if (service.writes == true && are_alarms_unknown(seen)) service.writes.reset();
  service.impact =
      std::max(worst_impact(judged, service.writes), is_paused ? Impact::kSlow : Impact::kNone);
  const bool continues = service.impact == before.impact && before.since != SteadyTime{};
  service.since = outage.value_or(continues ? before.since : judged.at.steady);

  const bool is_quorum_decided =
      quorum.has_quorum == false ||
      (service.reads == true && std::ranges::none_of(seen.members, awaits_commit));
  // Only a complete health check finds a second cluster with the same id, for example.
  service.settled = judged.healthy.has_value() && seen.last_health_check && is_quorum_decided &&
                    std::ranges::all_of(judged.members, [](const MemberAssessment& member) {
                      return member.state.settled || member.id.none();
                    });
  return service;
}

bool requests_wait(const Assessment& judged) {
  const auto& quorum = judged.quorum;
  return !judged.service.reads && judged.service.impact >= Impact::kSlow &&
         quorum.has_quorum == true && quorum.available >= quorum.quorum_size;
}

void doubt_health(const std::vector<std::string>& without_latency, Assessment& judged) {
  if (judged.healthy != true) return;
  judged.healthy.reset();
  judged.without_latency = without_latency;
}

void copy_states(const Assessment& judged, std::span<MemberView> members) {
  for (std::size_t i = 0; i < std::min(judged.members.size(), members.size()); ++i) {
    const auto& member = judged.members[i];
    members[i].reads_fail = judged.service.reads == false ||
                            std::ranges::count(judged.partition.cut_off, member.name) > 0;
    members[i].writes_fail = members[i].reads_fail || judged.service.writes == false;
    members[i].has_lossy_link = member.has_lossy_link;
    members[i].values.assign(Metric::kStateCode, code_of(member.state.kind));
    if (member.state.contact != Contact::kUntried)
      members[i].values.set(Metric::kUp, member.state.responds() ? 1 : 0);
  }
}

}  // namespace etcdmon::model
