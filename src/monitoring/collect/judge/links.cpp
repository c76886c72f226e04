// The peer matrix: which members reach each other, from their pages of /metrics.
//
// In most versions of etcd, etcd_network_active_peers shows a cut link within seconds. In 3.5 a
// peer counts as active for many minutes after its packets stop. There the received bytes decide:
// raft messages, counted per peer, if one of the two members leads or is a candidate; else the
// heartbeats that keep the streams alive (heartbeats.cpp).
#include "collect/judge/links.hpp"

#include <algorithm>

namespace etcdmon::collect {

using model::LinkState;
using model::Reach;

namespace {

// A member is leaderless after this many answers in a row, and after an election timeout.
constexpr std::uint32_t kSteadyAnswers = 2;

bool failures_grew(const PageMemory& page, MemberId to) {
  return grew(page, to, &Peer::disconnected_total) || grew(page, to, &Peer::sent_failures_total);
}

// The link as `from` reports it, by the connections that etcd counts. A single page with an
// inactive peer may only show a reconnect: later pages or the other end must confirm the cut.
LinkState reported_state(const JudgeInput& input, const MemberMemory& from,
                         const MemberMemory& to) {
  if (!reports_peers(input, from) || !settled_at(to.reach, from.page.at))
    return LinkState::kUnknown;
  const bool comparable = from.page.previous_at && settled_at(from.reach, *from.page.previous_at) &&
                          settled_at(to.reach, *from.page.previous_at);
  // After a late failure of one request, etcd counts the peer as inactive until it opens a new
  // stream, although the present ones work.
  const bool receives = comparable && grew(from.page, to.id, &Peer::received_bytes_total) &&
                        !failures_grew(from.page, to.id);
  if (receives || is_active(find_peer(from.page.peers, to.id))) {
    return comparable && failures_grew(from.page, to.id) ? LinkState::kSuspect : LinkState::kUp;
  }
  const auto quiet = std::ranges::find(from.page.inactive, to.id, &InactivePeer::id);
  const bool lasts = comparable && quiet != from.page.inactive.end() &&
                     from.page.at - quiet->since >= kLeastSilence;
  const bool other_end = reports_peers(input, to) && settled_at(from.reach, to.page.at) &&
                         !is_active(find_peer(to.page.peers, from.id));
  return lasts || other_end ? LinkState::kCut : LinkState::kSuspect;
}

void remember_inactive(const model::MetricsFacts& metrics, PageMemory& page) {
  std::vector<InactivePeer> inactive;
  for (const auto& peer : metrics.peers) {
    if (is_active(&peer)) continue;
    const auto known = std::ranges::find(page.inactive, peer.id, &InactivePeer::id);
    inactive.push_back({peer.id, known == page.inactive.end() ? metrics.at : known->since});
  }
  page.inactive = std::move(inactive);
}

void remember_received(const model::MetricsFacts& metrics, PageMemory& page) {
  std::vector<ReceivedBytes> received;
  if (metrics.link_heartbeat_bytes) {
    received.reserve(metrics.peers.size());
    for (const auto& peer : metrics.peers) {
      const auto known = std::ranges::find(page.received, peer.id, &ReceivedBytes::id);
      const bool unchanged =
          known != page.received.end() && known->bytes == peer.received_bytes_total;
      received.push_back(
          {peer.id, peer.received_bytes_total, unchanged ? known->unchanged_since : metrics.at});
    }
  }
  page.received = std::move(received);
}

void remember_sample(const model::MemberFacts& facts, PageMemory& page) {
  const auto& metrics = *facts.metrics;
  auto& samples = page.samples;
  // The counters begin again when the process starts.
  if (!samples.empty() && metrics.link_heartbeat_bytes < samples.back().heartbeat_bytes)
    samples.clear();
  const bool timed = facts.scrape && facts.scrape->ok() && facts.scrape->sent <= metrics.at;
  if (samples.size() >= 2 && samples.back().at - samples[samples.size() - 2].at < kSampleGap)
    samples.pop_back();
  auto& sample = samples.emplace_back(LinkSample{
      timed ? facts.scrape->sent : metrics.at, metrics.at, metrics.link_heartbeat_bytes, {}});
  sample.round_trips.reserve(metrics.peers.size());
  for (const auto& peer : metrics.peers)
    sample.round_trips.push_back(
        {peer.id, peer.rtt_count.value_or(0), peer.rtt_sum_seconds.value_or(0)});
  std::erase_if(samples, [&](const LinkSample& old) { return metrics.at - old.at > kSamplesKept; });
}

}  // namespace

const Peer* find_peer(const std::vector<Peer>& peers, MemberId id) {
  const auto found = std::ranges::find(peers, id, &Peer::id);
  return found == peers.end() ? nullptr : &*found;
}

bool is_active(const Peer* peer) {
  return peer && peer->active.value_or(0) > 0;
}

bool grew(const PageMemory& page, MemberId to, double Peer::* counter) {
  const Peer* now = find_peer(page.peers, to);
  const Peer* before = find_peer(page.previous_peers, to);
  return now && before && now->*counter > before->*counter;
}

bool misses_answers(const model::MemberFacts& leader, const MemberMemory& memory, MemberId id) {
  if (!leader.status || !leader.status->is_leader()) return false;
  const auto received = std::ranges::find(memory.page.received, id, &ReceivedBytes::id);
  return received != memory.page.received.end() &&
         memory.page.at >=
             std::max(received->unchanged_since, memory.answer.leader_since) + kLeastSilence;
}

bool settled_at(const ReachMemory& reach, SteadyTime at) {
  return !reach.disturbed_at || at >= *reach.disturbed_at + kLinksSettle;
}

bool reports_peers(const JudgeInput& input, const MemberMemory& member) {
  return is_alive(member.reach.reach) && member.page.at != SteadyTime{} &&
         input.now - member.page.at <= input.max_page_age() &&
         settled_at(member.reach, member.page.at);
}

bool is_leaderless(const JudgeInput& input, std::size_t subject, const MemberMemory& member) {
  const auto& answer = member.answer;
  return has_fresh_status(input, input.subjects[subject], member) && answer.leader.none() &&
         answer.agreeing >= kSteadyAnswers &&
         input.now - answer.leader_since >= Duration(input.options.election_timeout) &&
         settled_at(member.reach, input.now);
}

Duration silence_limit(const JudgeInput& input) {
  return std::max(kLeastSilence, 3 * Duration(input.options.election_timeout));
}

std::optional<Duration> raft_silence(const JudgeInput& input, MemberMemories members,
                                     const LeaderMemory& leader, std::size_t from, std::size_t to) {
  const auto& receiver = members[from];
  const auto& sender = members[to];
  const auto received = std::ranges::find(receiver.page.received, sender.id, &ReceivedBytes::id);
  if (received == receiver.page.received.end() || !reports_peers(input, receiver))
    return std::nullopt;
  if (!settled_at(sender.reach, receiver.page.at)) return std::nullopt;
  // Its process may be about to end.
  if (sender.reach.reach == Reach::kSuspect) return std::nullopt;
  const bool one_leads =
      !leader.current.none() && (receiver.id == leader.current || sender.id == leader.current);
  const bool seeks = is_leaderless(input, to, sender) && input.subjects[to].voter;
  if (!one_leads && !(seeks && input.subjects[from].voter)) return std::nullopt;
  SteadyTime since = received->unchanged_since;
  if (one_leads) since = std::max(since, leader.since);
  // So that all links of a member that lost its leader are reported at the same time.
  for (const auto i : {from, to}) {
    if (is_leaderless(input, i, members[i]))
      since = std::max(since, members[i].answer.leader_since);
  }
  return std::max(Duration(0), receiver.page.at - since);
}

void remember_pages(const JudgeInput& input, std::span<MemberMemory> members) {
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto& metrics = input.subjects[i].facts->metrics;
    auto& page = members[i].page;
    if (!metrics || metrics->at == page.at) continue;
    if (page.at != SteadyTime{}) {
      page.previous_at = page.at;
      page.previous_peers = page.peers;
    }
    page.at = metrics->at;
    page.peers = metrics->peers;
    remember_inactive(*metrics, page);
    remember_received(*metrics, page);
    remember_sample(*input.subjects[i].facts, page);
  }
}

namespace {

// What the peers of a member report since the monitor lost it.
struct PeerReports {
  bool active = true;           ///< all that report count it as an active peer
  bool answers_probes = false;  ///< one of them measured round trips to it
  bool sends_messages = false;  ///< one of them received raft messages from it
};

// A published port accepts a connection, and closes it if the member refuses.
bool is_not_listening(const ReachMemory& lost) {
  return lost.cause == Cause::kRefused || (lost.is_forwarded && lost.cause == Cause::kReset);
}

// Earlier pages of its peers say nothing about a member that the monitor has lost.
SteadyTime evidence_since(const ReachMemory& lost) {
  return std::max(*lost.down_since, lost.not_well_since + kLastMessages);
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
    reports.answers_probes =
        reports.answers_probes || probes_succeeded_since(page, lost.id, *lost.reach.down_since);
    const bool may_have_stopped =
        is_not_listening(lost.reach) &&
        (!active || (lost.reach.closed_at && page.at < *lost.reach.closed_at + kShutdownTakes));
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
  return (is_refused || lost.is_gone) && !lost.has_broken_path;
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

}  // namespace

void find_undecided(const JudgeInput& input, const MonitorMemory& monitor,
                    std::span<MemberMemory> members) {
  for (std::size_t i = 0; i < members.size(); ++i) {
    auto& reach = members[i].reach;
    reach.undecided = false;
    if (!is_unresponsive(reach.reach) || reach.cause == Cause::kRefused || reach.is_gone ||
        reach.is_starting)
      reach.worked_for_peers = false;
    if (!is_unresponsive(reach.reach) || reach.is_starting || !input.subjects[i].listed ||
        !reach.down_since)
      continue;
    const auto reports = [&](const MemberMemory& peer) {
      return &peer != &members[i] && reports_peers(input, peer);
    };
    // The monitor has lost its peers too, or has only just reached them again.
    const auto is_back = [&](const MemberMemory& peer) {
      return is_alive(peer.reach.reach) && input.now - peer.reach.since >= kMetricsNeededFor;
    };
    const auto& isolated = monitor.silent_since;
    if (isolated && members.size() > 1 && *reach.down_since >= *isolated)
      reach.worked_for_peers = !is_proven_dead(reach) || input.now - *isolated < kAllHung;
    const bool has_no_witness =
        std::ranges::none_of(members, reports) && std::ranges::none_of(members, is_back);
    // Behind a published port, only a peer can tell a process that hangs from a cut path.
    const bool may_be_cut_off = reach.reach == Reach::kHung && !is_proven_dead(reach) &&
                                !reach.lost_by_peers_at && input.subjects[i].facts->answers > 0;
    reach.worked_for_peers |= may_be_cut_off && has_no_witness && members.size() > 1;
    // Messages may pause for a page, during an election for example.
    const bool may_work =
        reach.worked_for_peers || (!shows_live_host(reach.cause) && !reach.lost_by_peers_at &&
                                   has_only_followers_as_witnesses(input, members, members[i]));
    const bool is_still_active = may_work && !members[i].starts.failed.is_crash_loop() &&
                                 is_active_for_all(input, members, members[i]);
    reach.undecided = is_still_active || (reach.worked_for_peers && has_no_witness);
    if (reach.undecided || reach.cause != Cause::kTimeout ||
        input.now - *reach.down_since >= kPeersDecideWithin ||
        is_silent_everywhere(input, members, i))
      continue;
    reach.undecided = std::ranges::any_of(members, [&](const MemberMemory& peer) {
      return reports(peer) &&
             (!peer.page.previous_at || *peer.page.previous_at < evidence_since(reach));
    });
  }
}

void find_heard(const JudgeInput& input, std::span<MemberMemory> members) {
  for (std::size_t i = 0; i < members.size(); ++i) {
    auto& reach = members[i].reach;
    reach.is_heard = false;
    reach.runs_by_peers |= runs_at_unknown_address(input, members, i);
    if (!reach.down_since) {
      reach.lost_by_peers_at.reset();
      reach.has_broken_path = false;
    }
    if (!is_unresponsive(reach.reach) || !reach.down_since || !input.subjects[i].listed) continue;
    // Its peers reach it after each start.
    if (members[i].starts.failed.is_crash_loop() || reach.is_starting) continue;
    const auto reports = reports_of_peers(input, members, members[i]);
    // A suspended process keeps its connections but sends no messages.
    reach.is_heard =
        reports.sends_messages ||
        (reach.reach == Reach::kUnreachable && reports.active && reports.answers_probes) ||
        (input.subjects[i].facts->answers == 0 && shows_live_host(reach.cause) &&
         is_active_for_all(input, members, members[i]));
    if (!reach.is_heard && is_expected_back(*input.subjects[i].facts, reach) &&
        is_lost_by_peers(input, members, members[i].id))
      reach.lost_by_peers_at = input.now;
    const Duration patience = reach.cause == Cause::kDns ? kReconnectTakes : kRunsAgainAfter;
    if (reach.lost_by_peers_at && input.now - *reach.lost_by_peers_at < patience)
      reach.is_heard = false;
    reach.has_broken_path = reach.has_broken_path || reach.is_heard;
    if (reach.is_heard || !reach.undecided) reach.worked_for_peers = reach.is_heard;
    // When it starts again, its peers may notice that before the monitor does.
    if (!reach.is_heard && (is_not_listening(reach) || reach.is_gone))
      reach.disturbed_at = input.now;
  }
}

namespace {

// Marks links without raft messages as cut. True: some have not been silent for long enough yet.
bool judge_silence(const Links& links) {
  bool suspected = false;
  const auto limit = silence_limit(links.input);
  const auto silence = [&](std::size_t from, std::size_t to) {
    return raft_silence(links.input, links.members, links.leader, links.rows[from], links.rows[to]);
  };
  for (std::size_t a = 0; a < links.size(); ++a) {
    for (std::size_t b = a + 1; b < links.size(); ++b) {
      if (!links.alive[a] || !links.alive[b]) continue;
      const auto there = silence(a, b);
      const auto back = silence(b, a);
      if (!there && !back) continue;
      // Both ends must confirm it if they can: a member with a blocked disk receives, but does not
      // answer.
      const auto both = std::min(there.value_or(Duration::max()), back.value_or(Duration::max()));
      const bool confirmed = (there && back) ||
                             is_leaderless(links.input, links.rows[a], links.member(a)) ||
                             is_leaderless(links.input, links.rows[b], links.member(b));
      if (both >= limit && confirmed) {
        links.mark(a, b, LinkState::kCut);
      } else if (both >= limit / 2) {
        suspected = true;
        for (auto* cell : {&links.cell(a, b), &links.cell(b, a)}) {
          if (*cell == LinkState::kUp) *cell = LinkState::kSuspect;
        }
      }
    }
  }
  return suspected;
}

// etcd smooths its round trips, so a probe that waited for a cut link inflates them for minutes.
void drop_inflated_round_trips(const Links& links, LinkMemory& memory) {
  constexpr std::chrono::minutes kInflatedFor{10};
  const auto now = links.input.now;
  auto& recent = memory.recent_cuts;
  std::erase_if(recent, [&](const CutLink& cut) { return now - cut.since > kInflatedFor; });
  for (std::size_t a = 0; a < links.size(); ++a) {
    for (std::size_t b = 0; b < links.size(); ++b) {
      const auto [from, to] = std::pair(links.member(a).id, links.member(b).id);
      auto known = std::ranges::find_if(
          recent, [&](const CutLink& cut) { return cut.from == from && cut.to == to; });
      if (links.is_broken(a, b)) {
        if (known == recent.end()) known = recent.insert(known, {from, to, now});
        known->since = now;
      }
      if (known != recent.end()) links.peers.rtt_ms[a * links.size() + b].reset();
    }
  }
}

}  // namespace

Links make_links(const JudgeInput& input, MemberMemories members, const LeaderMemory& leader,
                 model::PeerMatrix& peers) {
  Links links{input, members, leader, {}, {}, peers};
  for (const MemberId id : peers.members) {
    const auto subject = *input.index_of(id);
    links.rows.push_back(subject);
    links.alive.push_back(is_alive(members[subject].reach.reach) ||
                          members[subject].reach.is_heard);
  }
  return links;
}

model::PeerMatrix peer_matrix(const JudgeInput& input, MemberMemories members,
                              const LeaderMemory& leader, LinkMemory& memory) {
  model::PeerMatrix peers;
  for (std::size_t i = 0; i < members.size(); ++i) {
    if (input.subjects[i].listed && members[i].reach.reach != Reach::kUnstarted)
      peers.members.push_back(members[i].id);
  }
  std::ranges::sort(peers.members);
  const Links links = make_links(input, members, leader, peers);
  const auto n = links.size();
  peers.cells.assign(n * n, LinkState::kUnknown);
  peers.rtt_ms.assign(n * n, std::nullopt);
  for (const auto i : links.rows) peers.names.push_back(input.subjects[i].label);
  for (std::size_t a = 0; a < n; ++a) {
    for (std::size_t b = 0; b < n; ++b) {
      // The links of a dead member say nothing about the network.
      if (!links.alive[a] || !links.alive[b]) continue;
      if (a == b) {
        links.cell(a, b) = LinkState::kUp;
        continue;
      }
      const auto own = reported_state(input, links.member(a), links.member(b));
      links.cell(a, b) = own == LinkState::kUnknown
                             ? reported_state(input, links.member(b), links.member(a))
                             : own;
      if (reports_peers(input, links.member(a)))
        peers.rtt_ms[a * n + b] = round_trip_ms(links.member(a).page, links.member(b).id);
    }
  }
  memory.suspected = judge_silence(links);
  judge_heartbeats(links, memory);
  drop_inflated_round_trips(links, memory);
  return peers;
}

bool needs_metrics_soon(const JudgeInput& input, MemberMemories members,
                        const model::PartitionAssessment& partition, LinkMemory& links) {
  // New samples show whether the other silent links work again too.
  const bool recovering =
      !links.silent.empty() && input.now < links.samples_from + kMetricsNeededFor;
  bool wanted = partition.suspected || links.suspected || links.silence_since || recovering;
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto& reach = members[i].reach;
    // A refused connection proves that the process is gone; otherwise its peers may still reach it.
    const auto& samples = members[i].page.samples;
    wanted = wanted || (!samples.empty() && samples.back().at - samples.front().at < kFirstWindow);
    wanted = wanted || (input.subjects[i].listed && is_unresponsive(reach.reach) &&
                        !reach.is_heard && reach.cause != Cause::kRefused);
  }
  if (!wanted) {
    links.metrics_needed_since.reset();
    return false;
  }
  links.metrics_needed_since = links.metrics_needed_since.value_or(input.now);
  return input.now - *links.metrics_needed_since <= kMetricsNeededFor;
}

}  // namespace etcdmon::collect
