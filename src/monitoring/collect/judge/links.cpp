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
  if (!reports_peers(input, from) || !settled_at(to, from.page.at)) return LinkState::kUnknown;
  const bool comparable = from.page.previous_at && settled_at(from, *from.page.previous_at) &&
                          settled_at(to, *from.page.previous_at);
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
  const bool other_end = reports_peers(input, to) && settled_at(from, to.page.at) &&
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

std::optional<SteadyTime> disturbed_at(const MemberMemory& member) {
  const auto& absence = member.reach.absence;
  const auto restarted_at = std::max(member.starts.counted_at, member.reach.witness.stopped_at);
  auto streams_work_at = absence.returned_at;
  // A new process has new streams, which need no retransmission.
  if (restarted_at < streams_work_at) *streams_work_at += absence.backoff;
  return std::max({absence.connected_at, restarted_at, streams_work_at});
}

bool settled_at(const MemberMemory& member, SteadyTime at) {
  const auto disturbed = disturbed_at(member);
  return !disturbed || at >= *disturbed + kLinksSettle;
}

bool reports_peers(const JudgeInput& input, const MemberMemory& member) {
  return is_alive(member.reach.reach) && member.page.at != SteadyTime{} &&
         input.now - member.page.at <= input.max_page_age() && settled_at(member, member.page.at);
}

bool is_leaderless(const JudgeInput& input, std::size_t subject, const MemberMemory& member) {
  const auto& answer = member.answer;
  return has_fresh_status(input, input.subjects[subject], member) && answer.leader.none() &&
         answer.agreeing >= kSteadyAnswers &&
         input.now - answer.leader_since >= Duration(input.options.election_timeout) &&
         settled_at(member, input.now);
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
  if (!settled_at(sender, receiver.page.at)) return std::nullopt;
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
                          members[subject].reach.witness.is_heard);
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
                        !reach.witness.is_heard && reach.cause != Cause::kRefused);
  }
  if (!wanted) {
    links.metrics_needed_since.reset();
    return false;
  }
  links.metrics_needed_since = links.metrics_needed_since.value_or(input.now);
  return input.now - *links.metrics_needed_since <= kMetricsNeededFor;
}

}  // namespace etcdmon::collect
