// Presence: whether a member works. The monitor's path to it does not show that, but its peers do.
#include "collect/judge/links.hpp"

namespace etcdmon::collect {

// A member without a leader may itself be the one that is cut off.
bool is_lost_by_peers(const JudgeInput& input, MemberMemories members, MemberId id) {
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto& peer = members[i];
    const auto& facts = *input.subjects[i].facts;
    if (peer.id == id || !reports_peers(input, peer) || !facts.metrics ||
        facts.metrics->has_leader != true)
      continue;
    if (!is_active(find_peer(peer.page.peers, id)) || misses_answers(facts, peer, id)) return true;
  }
  return false;
}

model::Presence judge_presence(const JudgeInput& input, MemberMemories members, std::size_t subject,
                               bool reachable_by_peers) {
  using model::Presence;
  const auto& reach = members[subject].reach;
  if (model::is_alive(reach.reach) || reach.runs_by_peers || reachable_by_peers)
    return Presence::kWorks;
  if (reach.reach == model::Reach::kUnstarted) return Presence::kDown;
  if (!is_down(reach.reach) || reach.undecided) return Presence::kUnknown;
  const bool is_lost =
      is_proven_dead(reach) || is_lost_by_peers(input, members, members[subject].id);
  return is_lost ? Presence::kDown : Presence::kUnknown;
}

}  // namespace etcdmon::collect
