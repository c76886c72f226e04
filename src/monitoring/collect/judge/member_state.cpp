// Whether a member works. The monitor's own requests show how a member serves while it responds.
// Once it is silent, only its host and its peers can tell its failure from a broken path.
#include <algorithm>

#include "collect/judge/checks.hpp"
#include "collect/judge/links.hpp"
#include "collect/judge/steps.hpp"
#include "collect/membership.hpp"
#include "collect/path_check.hpp"
#include "model/peer_finding.hpp"
#include "model/service.hpp"
#include "net/endpoint.hpp"

namespace etcdmon::collect {

using model::Reach;
using model::State;

namespace {

// The end of a name in the DNS of Kubernetes, such as ".svc.cluster.local."; otherwise empty.
std::string cluster_domain_of(const std::string& url) {
  const auto endpoint = net::parse_endpoint(url);
  const auto host = endpoint ? endpoint->host + "." : std::string();
  return host.substr(std::min(host.find(".svc."), host.size()));
}

bool is_busy(Reach reach) {
  return reach == Reach::kBackendBusy || reach == Reach::kDefragmenting;
}

bool do_requests_fail(const CheckContext& context, std::size_t i,
                      const std::vector<model::Verdict>& verdicts) {
  const auto& member = context.memory.members[i];
  const auto proves_it = [&member](const model::Verdict& verdict) {
    return verdict.member == member.id && model::fails_requests(verdict);
  };
  const bool runs = is_alive(member.reach.reach) || member.reach.witness.is_heard;
  return std::ranges::any_of(verdicts, proves_it) ||
         (runs && std::ranges::count(context.memory.links.cut_off, member.id) > 0) ||
         (member.reach.takes_part() && context.quorum.has_quorum == false);
}

// All followers answer the same heartbeats, so another one shows that the leader has sent some.
bool has_missed_heartbeats(const JudgeInput& input, const MemberMemory& leader, MemberId id) {
  const auto& page = leader.page;
  if (leader.answer.leader != leader.id || !reports_peers(input, leader) || page.samples.empty())
    return false;
  // A peer that has never sent anything has no counter.
  const auto own = std::ranges::find(page.received, id, &ReceivedBytes::id);
  const auto since =
      std::max(own == page.received.end() ? page.samples.front().at : own->unchanged_since,
               leader.answer.leader_since);
  return page.at - since >= input.options.election_timeout &&
         std::ranges::any_of(page.received, [since](const ReceivedBytes& other) {
           return other.bytes > 0 && other.unchanged_since > since;
         });
}

// The table: the first row that matches decides.
State find_state(const CheckContext& context, std::size_t i,
                 const std::vector<model::Verdict>& verdicts) {
  const auto& input = context.input;
  const auto& member = context.memory.members[i];
  const auto& reach = member.reach;
  const bool is_tested = !input.subjects[i].voter || reach.reach == Reach::kNotAuthorised ||
                         member.linearizable.ok_sent || member.linearizable.refusals > 0;
  if (reach.is_starting) return State::kStarting;
  if (is_proven_down(input, context.memory.members, member)) return State::kDown;
  if (do_requests_fail(context, i, verdicts)) return State::kFailing;
  if (!is_alive(reach.reach)) return reach.takes_part() ? State::kOutOfReach : State::kUnknown;
  if (!is_tested) return State::kUnknown;
  if (is_busy(reach.reach) ||
      (reach.requests.window.is_slow(input.now) && !is_own_link_lossy(input.observation)))
    return State::kSlow;
  return State::kServing;
}

bool is_evidence_pending(const CheckContext& context, std::size_t i, State state) {
  const auto& members = context.memory.members;
  const auto& reach = members[i].reach;
  if (state == State::kDown || state == State::kStarting) return false;
  if (is_alive(reach.reach)) {
    if (state == State::kFailing || reach.reach == Reach::kDefragmenting) return false;
    const auto& read = context.input.subjects[i].facts->linearizable_read;
    return state == State::kUnknown || reach.reach == Reach::kSuspect || is_busy(reach.reach) ||
           (read && !read->ok() && members[i].linearizable.refusals == 0);
  }
  // A member that cannot be asked has a reason.
  if (!is_unresponsive(reach.reach)) return reach.reason.empty();
  const auto lost_for = context.input.now - reach.since;
  if (reach.cause == Cause::kRefused) return lost_for < kShutdownTakes;
  if (reach.witness.is_heard && reach.cause != Cause::kTimeout) return false;
  return lost_for < kPeersDecideWithin + kLastMessages ||
         (reach.witness.undecided && !reach.witness.is_heard &&
          std::ranges::none_of(members, can_show_failing_probes, &MemberMemory::page));
}

model::Contact contact_of(Reach reach) {
  using enum model::Contact;
  if (is_alive(reach)) return reach == Reach::kReachable ? kFull : kPartial;
  return is_unresponsive(reach) || reach == Reach::kUnstarted ? kLost : kUntried;
}

}  // namespace

bool was_just_silent(const model::PathFacts& path) {
  return path.silent_at && path.tried_at < *path.silent_at + kHandshakeCounts;
}

bool only_host_answers(const JudgeInput& input, const model::MemberFacts& facts, Cause cause) {
  if (cause != Cause::kTimeout || !facts.path.round_trip ||
      facts.path.tried_at < input.now - kHandshakeCounts || was_just_silent(facts.path))
    return false;
  // At a load balancer, the host of another member may have answered.
  return std::ranges::none_of(input.observation.endpoints, [&facts](const auto& endpoint) {
    return same_authority(endpoint.url, facts.endpoint) &&
           std::ranges::count(endpoint.answered, facts.entry.id) < std::ssize(endpoint.answered);
  });
}

bool has_working_cluster_dns(const JudgeInput& input, const std::string& url) {
  const auto domain = cluster_domain_of(url);
  if (domain.empty()) return false;
  return std::ranges::any_of(input.observation.members, [&](const model::MemberFacts& other) {
    const auto& error = other.connection.last_error;
    const auto resolved = cluster_domain_of(other.endpoint);
    // The search path completes a name that ends with ".svc".
    return error && only_host_answers(input, other, error->cause) && !resolved.empty() &&
           (resolved.starts_with(domain) || domain.starts_with(resolved));
  });
}

bool is_slow_for_all_peers(const JudgeInput& input, MemberMemories members, MemberId id) {
  constexpr double kSlowMs = 300;
  bool is_measured = false;
  for (const auto& peer : members) {
    if (peer.id == id || !reports_peers(input, peer)) continue;
    if (round_trip_ms(peer.page, id).value_or(0) < kSlowMs) return false;
    is_measured = true;
  }
  return is_measured;
}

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

bool is_silent_everywhere(const JudgeInput& input, MemberMemories members, std::size_t subject) {
  const auto& facts = *input.subjects[subject].facts;
  const auto id = facts.entry.id;
  const auto* const finding = model::peer_finding_of(input.observation.peer_findings, id);
  if (finding == nullptr || finding->waits() || facts.answers > 0 || facts.fallback ||
      !facts.pulse || facts.pulse->ok() ||
      !only_host_answers(input, facts, facts.pulse->error->cause))
    return false;
  return std::ranges::any_of(
      members, [&](const MemberMemory& peer) { return has_missed_heartbeats(input, peer, id); });
}

bool is_proven_down(const JudgeInput& input, MemberMemories members, const MemberMemory& member) {
  const auto& reach = member.reach;
  if (reach.takes_part() || reach.witness.undecided) return false;
  return reach.reach == Reach::kUnstarted || is_proven_dead(reach) ||
         (is_unresponsive(reach.reach) && is_lost_by_peers(input, members, member.id));
}

bool receives_snapshot(const JudgeInput& input, MemberMemories members, MemberId id) {
  return std::ranges::any_of(members, [&](const MemberMemory& peer) {
    const auto* const link = find_peer(peer.page.peers, id);
    return link != nullptr && link->receives_snapshot && reports_peers(input, peer);
  });
}

model::MemberState judge_member(const CheckContext& context, std::size_t subject,
                                const std::vector<model::Verdict>& verdicts) {
  auto& member = context.memory.members[subject];
  const auto kind = find_state(context, subject, verdicts);
  const auto since = member.state == kind ? member.state.since : context.input.now;
  member.state = {kind, contact_of(member.reach.reach),
                  !is_evidence_pending(context, subject, kind), since, member.reach.cannot_join};
  return member.state;
}

// Members that run, but do not serve clients because they wait for their peers.

std::string describe_waiting(const model::PeerFinding& finding) {
  if (!finding.fault.empty()) return "is running, but cannot join the cluster";
  if (finding.awaited.empty()) return "is starting or waiting for its peers";
  return "is waiting for " + join_names(finding.awaited);
}

const std::string& evidence_of(const model::PeerFinding& finding) {
  return finding.fault.empty() ? finding.evidence : finding.fault;
}

}  // namespace etcdmon::collect
