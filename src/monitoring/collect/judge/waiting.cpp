// Members that run, but do not serve clients because they wait for their peers.
#include <algorithm>

#include "collect/judge/steps.hpp"
#include "model/peer_finding.hpp"

namespace etcdmon::collect {

std::string describe_waiting(const model::PeerFinding& finding) {
  if (!finding.fault.empty()) return "is running, but cannot join the cluster";
  if (finding.awaited.empty()) return "is starting or waiting for its peers";
  return "is waiting for " + join_names(finding.awaited);
}

const std::string& evidence_of(const model::PeerFinding& finding) {
  return finding.fault.empty() ? finding.evidence : finding.fault;
}

void find_waiting(const JudgeInput& input, std::span<MemberMemory> members) {
  const bool has_witness = std::ranges::any_of(
      members, [](const MemberMemory& member) { return is_alive(member.reach.reach); });
  for (auto& member : members) {
    auto& reach = member.reach;
    reach.shown_by_peer_port.clear();
    const auto* const finding = model::peer_finding_of(input.observation.peer_findings, member.id);
    if (finding == nullptr || !is_unresponsive(reach.reach) || reach.cause != Cause::kTimeout)
      continue;
    if (finding->sign == model::PeerFinding::Sign::kNone && !finding->has_served &&
        !reach.is_starting)
      reach.shown_by_peer_port = "accepts connections, but is not responding";
    // One that works with its peers has joined, and only its client port fails.
    const bool may_work = reach.is_heard || (reach.undecided && has_witness &&
                                             !is_lost_by_peers(input, members, member.id));
    if (!finding->waits() || may_work) continue;
    reach.reach = model::Reach::kUnreachable;
    reach.reason = kNotServingYet;
    reach.is_starting = true;
    reach.cannot_join |= !finding->fault.empty();
    reach.undecided = reach.worked_for_peers = reach.is_own_silence = false;
    reach.shown_by_peer_port = describe_waiting(*finding);
  }
}

}  // namespace etcdmon::collect
