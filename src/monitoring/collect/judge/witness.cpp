// What the other members show of one that does not answer the monitor.
#include <algorithm>

#include "collect/judge/links.hpp"
#include "model/peer_finding.hpp"

namespace etcdmon::collect {

using model::Reach;

namespace {

// What the peers of a member report since the monitor lost it.
struct PeerReports {
  bool active = true;           ///< all that report count it as an active peer
  bool answers_probes = false;  ///< one of them measured round trips to it
  bool sends_messages = false;  ///< one of them received raft messages from it
};

// A published port accepts a connection, and closes it if the member refuses.
bool is_not_listening(const ReachMemory& lost) {
  return lost.cause == Cause::kRefused ||
         (lost.requests.is_forwarded && lost.cause == Cause::kReset);
}

// Earlier pages of its peers say nothing about a member that the monitor has lost.
SteadyTime evidence_since(const ReachMemory& lost) {
  return std::max(*lost.absence.down_since, lost.absence.not_well_since + kLastMessages);
}

PeerReports reports_of_peers(const JudgeInput& input, MemberMemories members,
                             const MemberMemory& lost) {
  PeerReports reports;
  const auto since = evidence_since(lost.reach);
  for (const auto& peer : members) {
    const auto& page = peer.page;
    // Ignore pages that were scraped before the monitor lost the member.
    if (&peer == &lost || !reports_peers(input, peer)) continue;
    if (!page.previous_at || *page.previous_at < since) continue;
    const bool active = is_active(find_peer(page.peers, lost.id));
    reports.active = reports.active && active;
    reports.answers_probes = reports.answers_probes ||
                             probes_succeeded_since(page, lost.id, *lost.reach.absence.down_since);
    const bool may_have_stopped =
        is_not_listening(lost.reach) &&
        (!active || (lost.reach.absence.closed_at &&
                     page.at < *lost.reach.absence.closed_at + kShutdownTakes));
    reports.sends_messages =
        reports.sends_messages ||
        (!may_have_stopped && grew(page, lost.id, &Peer::received_bytes_total));
  }
  return reports;
}

// If the host is silent, etcd may count its member as active for minutes.
bool shows_live_host(Cause cause) {
  return cause != Cause::kTimeout && cause != Cause::kUnreachable;
}

// The monitor should reach it soon after its peers do: a stopped process explains its failures.
bool is_expected_back(const model::MemberFacts& facts, const ReachMemory& lost) {
  const bool is_refused = is_not_listening(lost);
  if (facts.answers > 0 && (is_refused || lost.cause == Cause::kTimeout)) return true;
  return (is_refused || lost.is_gone) && !lost.witness.has_broken_path;
}

// By their newest pages alone: these prove less than two pages that can be compared.
bool is_active_for_all(const JudgeInput& input, MemberMemories members, const MemberMemory& lost) {
  bool reported = false;
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto& peer = members[i];
    if (&peer == &lost || !reports_peers(input, peer)) continue;
    if (!is_active(find_peer(peer.page.peers, lost.id)) ||
        probes_keep_failing(peer.page, lost.id) ||
        misses_answers(*input.subjects[i].facts, peer, lost.id))
      return false;
    reported = true;
  }
  return reported;
}

// Followers exchange no raft messages, so only the leader soon shows that one of them works.
bool has_only_followers_as_witnesses(const JudgeInput& input, MemberMemories members,
                                     const MemberMemory& lost) {
  for (std::size_t i = 0; i < members.size(); ++i) {
    if (&members[i] == &lost || !reports_peers(input, members[i])) continue;
    const MemberId leader = members[i].answer.leader;
    if (leader.none() || leader == lost.id || leader == members[i].id) return false;
  }
  return true;
}

// Another member of the cluster answers at its address, so only its peers can report about it. They
// need a leader: etcd 3.5 counts the members of a cluster that has failed as active for minutes.
bool runs_at_unknown_address(const JudgeInput& input, MemberMemories members, std::size_t i) {
  const auto has_leader = [&input](const MemberMemory& peer) {
    const auto index = input.index_of(peer.id);
    if (!index || !reports_peers(input, peer)) return false;
    const auto& facts = *input.subjects[*index].facts;
    return facts.status ? !facts.status->leader.none()
                        : facts.metrics && facts.metrics->has_leader == true;
  };
  return members[i].reach.reach == Reach::kMisAddressed &&
         input.subjects[i].facts->answered_cluster == input.observation.membership.cluster_id &&
         std::ranges::any_of(members, has_leader) && is_active_for_all(input, members, members[i]);
}

// What the other members report about one that the monitor cannot ask.
void read_peers(const JudgeInput& input, std::span<const MemberMemory> members, MemberId id,
                ReachMemory& memory) {
  memory.witness.silent_for_leader = false;
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto& other = *input.subjects[i].facts;
    if (other.status && other.status->leader == id) {
      memory.witness.has_run = true;
      memory.witness.runs |= input.now - other.status->received <= input.max_status_age();
    }
    if (!other.metrics) continue;
    const auto peer = std::ranges::find(other.metrics->peers, id, &model::MetricsFacts::Peer::id);
    if (peer == other.metrics->peers.end()) continue;
    const bool active = peer->active.value_or(0) > 0;
    memory.witness.has_run |= active || peer->received_bytes_total > 0;
    memory.witness.runs |= active && input.now - other.metrics->at <= input.max_page_age();
    memory.witness.silent_for_leader |= misses_answers(other, members[i], id);
  }
  // Connections to a process that hangs stay open for minutes.
  memory.witness.runs &= !memory.witness.silent_for_leader;
}

}  // namespace

void remember_witnesses(const JudgeInput& input, std::span<MemberMemory> members) {
  for (std::size_t i = 0; i < members.size(); ++i) {
    auto& reach = members[i].reach;
    const auto& facts = *input.subjects[i].facts;
    reach.witness.has_run |= facts.answers > 0;
    reach.witness.runs = false;
    if (facts.endpoint.empty()) read_peers(input, members, facts.entry.id, reach);
  }
}

void find_undecided(const JudgeInput& input, const MonitorMemory& monitor,
                    std::span<MemberMemory> members) {
  for (std::size_t i = 0; i < members.size(); ++i) {
    auto& reach = members[i].reach;
    reach.witness.undecided = false;
    if (!is_unresponsive(reach.reach) || reach.cause == Cause::kRefused || reach.is_gone ||
        reach.is_starting)
      reach.witness.worked = false;
    if (!is_unresponsive(reach.reach) || reach.is_starting || !input.subjects[i].listed ||
        !reach.absence.down_since)
      continue;
    const auto reports = [&](const MemberMemory& peer) {
      return &peer != &members[i] && reports_peers(input, peer);
    };
    // The monitor has lost its peers too, or has only just reached them again.
    const auto is_back = [&](const MemberMemory& peer) {
      return is_alive(peer.reach.reach) && input.now - peer.reach.since >= kMetricsNeededFor;
    };
    const auto& isolated = monitor.silent_since;
    if (isolated && members.size() > 1 && *reach.absence.down_since >= *isolated)
      reach.witness.worked = !is_proven_dead(reach) || input.now - *isolated < kAllHung;
    const bool has_no_witness =
        std::ranges::none_of(members, reports) && std::ranges::none_of(members, is_back);
    // Behind a published port, only a peer can tell a process that hangs from a cut path.
    const bool may_be_cut_off = reach.reach == Reach::kHung && !is_proven_dead(reach) &&
                                !reach.witness.lost_at && input.subjects[i].facts->answers > 0;
    reach.witness.worked |= may_be_cut_off && has_no_witness && members.size() > 1;
    // Messages may pause for a page, during an election for example.
    const bool may_work =
        reach.witness.worked || (!shows_live_host(reach.cause) && !reach.witness.lost_at &&
                                 has_only_followers_as_witnesses(input, members, members[i]));
    const bool is_still_active = may_work && !members[i].starts.failed.is_crash_loop() &&
                                 is_active_for_all(input, members, members[i]);
    reach.witness.undecided = is_still_active || (reach.witness.worked && has_no_witness);
    if (reach.witness.undecided || reach.cause != Cause::kTimeout ||
        input.now - *reach.absence.down_since >= kPeersDecideWithin ||
        is_silent_everywhere(input, members, i))
      continue;
    reach.witness.undecided = std::ranges::any_of(members, [&](const MemberMemory& peer) {
      return reports(peer) &&
             (!peer.page.previous_at || *peer.page.previous_at < evidence_since(reach));
    });
  }
}

void find_heard(const JudgeInput& input, std::span<MemberMemory> members) {
  for (std::size_t i = 0; i < members.size(); ++i) {
    auto& reach = members[i].reach;
    reach.witness.is_heard = false;
    reach.witness.runs |= runs_at_unknown_address(input, members, i);
    if (!reach.absence.down_since) {
      reach.witness.lost_at.reset();
      reach.witness.has_broken_path = false;
    }
    if (!is_unresponsive(reach.reach) || !reach.absence.down_since || !input.subjects[i].listed)
      continue;
    // Its peers reach it after each start.
    if (members[i].starts.failed.is_crash_loop() || reach.is_starting) continue;
    const auto reports = reports_of_peers(input, members, members[i]);
    // A suspended process keeps its connections but sends no messages.
    reach.witness.is_heard =
        reports.sends_messages ||
        (reach.reach == Reach::kUnreachable && reports.active && reports.answers_probes) ||
        (input.subjects[i].facts->answers == 0 && shows_live_host(reach.cause) &&
         is_active_for_all(input, members, members[i]));
    if (!reach.witness.is_heard && is_expected_back(*input.subjects[i].facts, reach) &&
        is_lost_by_peers(input, members, members[i].id))
      reach.witness.lost_at = input.now;
    const Duration patience = reach.cause == Cause::kDns ? kReconnectTakes : kRunsAgainAfter;
    if (reach.witness.lost_at && input.now - *reach.witness.lost_at < patience)
      reach.witness.is_heard = false;
    reach.witness.has_broken_path = reach.witness.has_broken_path || reach.witness.is_heard;
    if (reach.witness.is_heard || !reach.witness.undecided)
      reach.witness.worked = reach.witness.is_heard;
    // When it starts again, its peers may notice that before the monitor does.
    if (!reach.witness.is_heard && (is_not_listening(reach) || reach.is_gone))
      reach.witness.stopped_at = input.now;
  }
}

const model::PeerFinding* peer_port_of_silent(const JudgeInput& input, const MemberMemory& member) {
  const bool is_silent =
      is_unresponsive(member.reach.reach) && member.reach.cause == Cause::kTimeout;
  return is_silent ? model::peer_finding_of(input.observation.peer_findings, member.id) : nullptr;
}

void find_waiting(const JudgeInput& input, std::span<MemberMemory> members) {
  const bool has_witness = std::ranges::any_of(
      members, [](const MemberMemory& member) { return is_alive(member.reach.reach); });
  for (auto& member : members) {
    auto& witness = member.reach.witness;
    const auto* const finding = peer_port_of_silent(input, member);
    // One that works with its peers has joined, and only its client port fails.
    witness.waits =
        finding != nullptr && finding->waits() && !witness.is_heard &&
        (!witness.undecided || !has_witness || is_lost_by_peers(input, members, member.id));
    if (witness.waits) witness.undecided = witness.worked = false;
  }
}

}  // namespace etcdmon::collect
