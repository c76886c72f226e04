// Cut links that carry no raft messages, found by the heartbeats of the streams between members.
//
// etcd sends a heartbeat on every stream between two members each 5/3 s. /metrics has only the sum
// of the bytes of all peers, so a silent peer shows as missing bytes. A link is silent if both its
// ends miss heartbeats, and all other members received theirs meanwhile. The size of a heartbeat
// depends on the version: it is measured at the leader, whose links are known from raft messages.
#include <algorithm>
#include <array>
#include <cmath>
#include <numeric>
#include <span>
#include <utility>

#include "collect/judge/links.hpp"
#include "model/etcd_release.hpp"

namespace etcdmon::collect {

using model::LinkState;
using std::chrono::seconds;

namespace {

constexpr double kHeartbeatSeconds = 5.0 / 3;
constexpr int kStreamsPerPeer = 2;
// Seconds that heartbeats may be early or late, at both ends of a window together.
constexpr double kJitter = 0.5;
// Of the heartbeats on a few pages, and of the counter itself.
constexpr double kMostBytes = 1e6;
constexpr double kMostCountedBytes = 1e15;
// Of a measured size of heartbeats, against the next pages.
constexpr int kMostVotes = 10;

double in_seconds(Duration duration) {
  return std::chrono::duration<double>(duration).count();
}

Duration to_duration(double duration_seconds) {
  return std::chrono::duration_cast<Duration>(std::chrono::duration<double>(duration_seconds));
}

// How many heartbeats a stream carries between two samples.
struct HeartbeatRange {
  double fewest = 0;
  double most = 0;
};

HeartbeatRange heartbeats_between(const LinkSample& from, const LinkSample& to) {
  const double shortest = in_seconds(to.sent - from.at) - kJitter;
  const double longest = in_seconds(to.at - from.sent) + kJitter;
  return {std::max(0.0, std::floor(shortest / kHeartbeatSeconds)),
          std::ceil(longest / kHeartbeatSeconds)};
}

// The samples that describe the present links: no member has started or reconnected since.
std::span<const LinkSample> samples_since(const PageMemory& page, SteadyTime after) {
  const std::span<const LinkSample> all = page.samples;
  const auto first = std::ranges::find_if(all, [after](const LinkSample& sample) {
    return sample.sent >= after && sample.heartbeat_bytes;
  });
  return all.subspan(static_cast<std::size_t>(first - all.begin()));
}

// What the heartbeats that a member received say about all its links together.
struct HeartbeatEvidence {
  std::optional<SteadyTime> silent_since;    ///< one link has been silent since then, or longer
  std::optional<SteadyTime> complete_until;  ///< all links carried heartbeats until then
};

HeartbeatEvidence read_heartbeats(std::span<const LinkSample> samples, double size, int peers) {
  HeartbeatEvidence evidence;
  if (samples.empty()) return evidence;
  const auto& last = samples.back();
  for (const auto& first : samples.first(samples.size() - 1)) {
    const auto [fewest, most] = heartbeats_between(first, last);
    const double received =
        (*last.heartbeat_bytes - *first.heartbeat_bytes) / size / kStreamsPerPeer;
    // What the quietest peer sent at most and at least, given what the others must and can send.
    const double at_most = std::max(0.0, received - (peers - 1) * fewest);
    const double at_least = std::min(most, received - (peers - 1) * most);
    if (at_most < fewest) {
      const auto silent = first.at + to_duration((at_most + 1) * kHeartbeatSeconds + kJitter);
      if (silent < last.at)
        evidence.silent_since = std::min(evidence.silent_since.value_or(silent), silent);
    }
    if (at_least >= 1) {
      const auto complete = first.sent + to_duration((at_least - 1) * kHeartbeatSeconds - kJitter);
      evidence.complete_until = std::max(evidence.complete_until.value_or(complete), complete);
    }
  }
  return evidence;
}

// Since then no member joined, left, restarted or reconnected. nullopt: not yet.
std::optional<SteadyTime> links_stable_since(const Links& links) {
  SteadyTime since{};
  for (std::size_t row = 0; row < links.size(); ++row) {
    const auto& reach = links.member(row).reach;
    if (reach.reach == model::Reach::kSuspect) return std::nullopt;
    if (links.alive[row]) {
      if (const auto at = disturbed_at(links.member(row)))
        since = std::max(since, *at + kLinksSettle);
    } else if (is_proven_dead(reach)) {
      since = std::max(since, reach.since);
    } else {
      return std::nullopt;
    }
  }
  return since;
}

// Without the patch number; empty if no member reports it. nullopt: the versions are mixed.
std::optional<std::string> common_version(const Links& links) {
  std::string common;
  for (std::size_t row = 0; row < links.size(); ++row) {
    const auto& status = links.input.subjects[links.rows[row]].facts->status;
    if (!links.alive[row] || !status) continue;
    const auto minor = model::minor_release(status->version);
    if (!common.empty() && minor != common) return std::nullopt;
    common = minor;
  }
  return common;
}

bool sends_raft_messages(const Links& links, std::size_t from, std::size_t to) {
  const auto silence =
      raft_silence(links.input, links.members, links.leader, links.rows[to], links.rows[from]);
  return silence && *silence < silence_limit(links.input) / 2;
}

// Raft messages pass in both directions.
bool exchange_raft_messages(const Links& links, std::size_t a, std::size_t b) {
  return sends_raft_messages(links, a, b) && sends_raft_messages(links, b, a);
}

// The counter grows by whole heartbeats, so their size divides every increase. nullopt: several
// sizes, or none, fit the number of peers.
std::optional<double> measure_heartbeat(std::span<const LinkSample> samples, int peers) {
  if (samples.size() < 2 || peers == 0) return std::nullopt;
  // A page may be wrong, and the search below takes as long as the numbers are large.
  const auto is_wrong = [&](const LinkSample& sample) {
    return !(std::abs(*sample.heartbeat_bytes - *samples.front().heartbeat_bytes) < kMostBytes) ||
           !(*sample.heartbeat_bytes < kMostCountedBytes);
  };
  if (std::ranges::any_of(samples, is_wrong)) return std::nullopt;
  const auto bytes_at = [](const LinkSample& sample) {
    return static_cast<std::int64_t>(*sample.heartbeat_bytes);
  };
  std::int64_t divisor = 0;
  for (std::size_t i = 1; i < samples.size(); ++i)
    divisor = std::gcd(divisor, bytes_at(samples[i]) - bytes_at(samples[i - 1]));
  const auto [fewest, most] = heartbeats_between(samples.front(), samples.back());
  const auto bytes = static_cast<double>(bytes_at(samples.back()) - bytes_at(samples.front()));
  const double streams = kStreamsPerPeer * peers;
  if (bytes <= 0 || fewest <= 0) return std::nullopt;
  std::optional<double> found;
  const auto largest = static_cast<std::int64_t>(bytes / streams / fewest);
  for (auto size = static_cast<std::int64_t>(std::ceil(bytes / streams / most)); size <= largest;
       ++size) {
    if (divisor % size != 0) continue;
    if (found) return std::nullopt;
    found = static_cast<double>(size);
  }
  return found;
}

// How many peers send heartbeats to the leader, according to raft messages.
int count_leader_peers(const Links& links, std::size_t leader) {
  int peers = 0;
  for (std::size_t row = 0; row < links.size(); ++row) {
    if (row == leader || !links.alive[row]) continue;
    // The monitor has no present pages of a member that it cannot reach: one direction must do.
    peers += is_alive(links.member(row).reach.reach) ? exchange_raft_messages(links, leader, row)
                                                     : sends_raft_messages(links, row, leader);
  }
  return peers;
}

// Some pages are misleading while links break or recover. And a member whose disk has stalled sends
// heartbeats without raft messages, which makes those of the others look larger.
void vote(std::optional<double> size, bool is_of_all_links, HeartbeatSize& known) {
  if (!size || (known.is_of_all_links && !is_of_all_links)) return;
  if (is_of_all_links && !std::exchange(known.is_of_all_links, true)) known.votes = 0;
  if (size == known.bytes) {
    known.votes = std::min(known.votes + 1, kMostVotes);
  } else if (--known.votes < 0) {
    known.bytes = *size;
    known.votes = 0;
  }
}

// As most of the leader's last pages show.
std::optional<double> heartbeat_size(const Links& links, SteadyTime after, LinkMemory& memory) {
  const auto version = common_version(links);
  auto& known = memory.heartbeat_size;
  if (known.version != version) known = {version.value_or(""), 0, 0, {}, false};
  if (!version) return std::nullopt;
  const auto leader = static_cast<std::size_t>(
      std::ranges::find(links.peers.members, links.leader.current) - links.peers.members.begin());
  if (leader < links.size() && reports_peers(links.input, links.member(leader)) &&
      links.member(leader).page.at != known.page_at) {
    const auto& page = links.member(leader).page;
    known.page_at = page.at;
    const int peers = count_leader_peers(links, leader);
    vote(measure_heartbeat(samples_since(page, after), peers),
         peers == std::ranges::count(links.alive, true) - 1, known);
  }
  if (known.bytes == 0) return std::nullopt;
  return known.bytes;
}

// By row; without evidence while versions are mixed or members restart.
std::vector<HeartbeatEvidence> collect_evidence(const Links& links, LinkMemory& memory) {
  std::vector<HeartbeatEvidence> evidence(links.size());
  if (memory.members != links.peers.members) {
    if (!memory.members.empty()) memory.samples_from = links.input.now;
    memory.members = links.peers.members;
  }
  auto after = links_stable_since(links);
  if (after) after = std::max(*after, memory.samples_from);
  const auto size = after ? heartbeat_size(links, *after, memory) : std::nullopt;
  if (!size) return evidence;
  const auto peers = static_cast<int>(std::ranges::count(links.alive, true)) - 1;
  for (std::size_t row = 0; row < links.size(); ++row) {
    if (links.alive[row] && reports_peers(links.input, links.member(row)))
      evidence[row] = read_heartbeats(samples_since(links.member(row).page, *after), *size, peers);
  }
  return evidence;
}

using Pair = std::pair<std::size_t, std::size_t>;

// The members that miss heartbeats, by row.
std::vector<std::size_t> find_silent_ends(const Links& links,
                                          const std::vector<HeartbeatEvidence>& evidence,
                                          LinkMemory& memory) {
  std::vector<std::size_t> ends;
  bool recovered = false;
  auto& known = memory.silent_ends;
  for (std::size_t row = 0; row < links.size(); ++row) {
    const MemberId id = links.peers.members[row];
    const bool was_silent = std::ranges::find(known, id) != known.end();
    if (evidence[row].silent_since) ends.push_back(row);
    if (evidence[row].silent_since && !was_silent) known.push_back(id);
    recovered |= (was_silent || evidence[row].silent_since) && memory.silence_since &&
                 evidence[row].complete_until > *memory.silence_since;
  }
  if (recovered) {
    // A link carries data again, but the samples of its other end may still show silence.
    memory.samples_from = links.input.now;
    memory.recovered_at = links.input.now;
    memory.metrics_needed_since.reset();
    ends.clear();
  }
  if (ends.empty()) {
    memory.silence_since.reset();
    known.clear();
  } else {
    memory.silence_since = memory.silence_since.value_or(links.input.now);
  }
  return ends;
}

// The only link whose silence explains which members miss heartbeats.
std::optional<Pair> find_silent_link(const Links& links,
                                     const std::vector<HeartbeatEvidence>& evidence,
                                     LinkMemory& memory) {
  const auto ends = find_silent_ends(links, evidence, memory);
  memory.ends_of_several.clear();
  SteadyTime since{};
  SteadyTime until = SteadyTime::max();
  for (const auto row : ends) {
    since = std::max(since, *evidence[row].silent_since);
    until = std::min(until, links.member(row).page.at);
  }
  if (ends.empty() || until < since + kProvenSilence) return std::nullopt;
  if (memory.recovered_at && links.input.now < *memory.recovered_at + kLinkRecovers)
    return std::nullopt;
  memory.suspected = true;
  // Lost packets stop single connections, seldom two at once.
  if (ends.size() >= 4) {
    for (const auto row : ends) memory.ends_of_several.push_back(links.peers.members[row]);
  }
  if (ends.size() != 2) return std::nullopt;
  // An older page does not show whether this member misses heartbeats too.
  const bool several_others = std::ranges::count(links.alive, true) > 3;
  const auto oldest_page = *memory.silence_since + (several_others ? kSilenceShows : seconds(0));
  for (std::size_t row = 0; row < links.size(); ++row) {
    if (!links.alive[row] || row == ends[0] || row == ends[1]) continue;
    if (links.member(row).page.at < oldest_page || !(evidence[row].complete_until > since))
      return std::nullopt;
  }
  return Pair(ends[0], ends[1]);
}

// Probes fail at both ends, and no heartbeats show that the link works.
bool is_cut_by_probes(const Links& links, const std::vector<HeartbeatEvidence>& evidence,
                      SteadyTime after, std::size_t a, std::size_t b) {
  const auto fail = [&links, after](std::size_t from, std::size_t to) {
    const auto state = probe_state(links, from, to, after);
    return state != ProbeState::kUnknown && state != ProbeState::kSucceed;
  };
  if (!fail(a, b) || !fail(b, a)) return false;
  return std::ranges::none_of(std::array{a, b}, [&](std::size_t end) {
    return evidence[end].complete_until > links.member(end).page.at - kRecentHeartbeats;
  });
}

// If only packets from one end are lost, both its probers fail: the other end closes idle
// connections, and new ones cannot be opened. There, one prober waits for an answer without a
// timeout, as both ends do if all packets are lost.
void find_direction(const Links& links, SteadyTime after, std::size_t a, std::size_t b,
                    SilentLink& link) {
  if (!link.lost_from.none() || links.input.now - link.since > kDirectionShows) return;
  const auto there = probe_state(links, a, b, after);
  const auto back = probe_state(links, b, a, after);
  if (there == ProbeState::kAllFail && back == ProbeState::kOneFails) link.lost_from = link.a;
  if (there == ProbeState::kOneFails && back == ProbeState::kAllFail) link.lost_from = link.b;
}

void mark_silent(const Links& links, std::size_t a, std::size_t b, const SilentLink& link) {
  links.mark(a, b, LinkState::kCut);
  if (link.lost_from == link.a) links.cell(a, b) = LinkState::kSuspect;
  if (link.lost_from == link.b) links.cell(b, a) = LinkState::kSuspect;
}

}  // namespace

void judge_heartbeats(const Links& links, LinkMemory& memory) {
  const auto evidence = collect_evidence(links, memory);
  const auto found = find_silent_link(links, evidence, memory);
  const auto now = links.input.now;
  std::vector<SilentLink> silent;
  for (std::size_t a = 0; a < links.size(); ++a) {
    for (std::size_t b = a + 1; b < links.size(); ++b) {
      if (!links.alive[a] || !links.alive[b]) continue;
      SilentLink link{links.peers.members[a],
                      links.peers.members[b],
                      memory.silence_since.value_or(now),
                      now,
                      {}};
      const auto known = std::ranges::find_if(memory.silent, [&link](const SilentLink& other) {
        return other.a == link.a && other.b == link.b;
      });
      // Raft messages are counted by peer, so they weigh more than these estimates.
      const bool proven =
          (found == Pair(a, b) || is_cut_by_probes(links, evidence, memory.samples_from, a, b)) &&
          !exchange_raft_messages(links, a, b);
      if (known != memory.silent.end()) {
        link = *known;
        if (proven) link.proven = now;
      }
      const bool works =
          evidence[a].complete_until > link.since || evidence[b].complete_until > link.since;
      // A page that proves nothing does not undo what earlier pages proved.
      const bool lasts =
          known != memory.silent.end() && !works && now - link.proven <= links.input.max_page_age();
      if (!proven && !lasts) continue;
      find_direction(links, memory.samples_from, a, b, link);
      mark_silent(links, a, b, link);
      silent.push_back(link);
    }
  }
  memory.silent = std::move(silent);
}

}  // namespace etcdmon::collect
