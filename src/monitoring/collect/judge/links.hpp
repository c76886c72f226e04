// collect/judge/links.hpp: the state of the links between members, from their pages of /metrics.
#pragma once

#include <optional>
#include <vector>

#include "collect/judge/steps.hpp"

namespace etcdmon::collect {

using Peer = model::MetricsFacts::Peer;

const Peer* find_peer(const std::vector<Peer>& peers, MemberId id);
bool is_active(const Peer* peer);
/// True if a counter about `to` grew since the previous page.
bool grew(const PageMemory& page, MemberId to, double Peer::* counter);

/// True if the member leads, and its page shows that `id` no longer answers its heartbeats.
bool misses_answers(const model::MemberFacts& leader, const MemberMemory& memory, MemberId id);

/// When it last started, was added, or lost a connection. Its links say nothing for some time then.
std::optional<SteadyTime> disturbed_at(const MemberMemory& member);
/// True if the member's links had kLinksSettle without a disturbance before `at`.
bool settled_at(const MemberMemory& member, SteadyTime at);
/// True if this member's last page is recent enough to show the present state of its links.
bool reports_peers(const JudgeInput& input, const MemberMemory& member);
/// True if the member has known no leader for longer than an election takes.
bool is_leaderless(const JudgeInput& input, std::size_t subject, const MemberMemory& member);

/// How long `from` has received no raft messages from `to`. nullopt: `to` has none to send, or the
/// pages do not show it.
std::optional<Duration> raft_silence(const JudgeInput& input, MemberMemories members,
                                     const LeaderMemory& leader, std::size_t from, std::size_t to);
/// A leader, its followers and candidates send several raft messages within this time.
Duration silence_limit(const JudgeInput& input);

/// The peer matrix with the subjects of its members. A row stands for a member: rows[row] is its
/// subject.
struct Links {
  const JudgeInput& input;
  MemberMemories members;
  const LeaderMemory& leader;
  std::vector<std::size_t> rows;
  std::vector<bool> alive;  ///< by row, according to the monitor or to its peers
  model::PeerMatrix& peers;

  std::size_t size() const { return rows.size(); }
  const MemberMemory& member(std::size_t row) const { return members[rows[row]]; }
  const std::string& name(std::size_t row) const { return peers.names[row]; }
  model::LinkState& cell(std::size_t from, std::size_t to) const {
    return peers.cells[from * size() + to];
  }
  bool is_cut(std::size_t from, std::size_t to) const {
    return cell(from, to) == model::LinkState::kCut;
  }
  bool is_broken(std::size_t a, std::size_t b) const { return is_cut(a, b) || is_cut(b, a); }
  void mark(std::size_t a, std::size_t b, model::LinkState state) const {
    cell(a, b) = cell(b, a) = state;
  }
};

/// The rows are those of `peers.members`.
Links make_links(const JudgeInput& input, MemberMemories members, const LeaderMemory& leader,
                 model::PeerMatrix& peers);

/// Marks cut links that carry no raft messages: stream heartbeats and probes decide.
void judge_heartbeats(const Links& links, LinkMemory& memory);

/// Of the two probers that each member has for a peer.
enum class ProbeState : std::uint8_t {
  kUnknown,
  kSucceed,
  kFail,      ///< one or both
  kOneFails,  ///< for certain only one
  kAllFail,
};
/// How the probes of the member in row `from` to that in row `to` end, by the samples after
/// `after`.
ProbeState probe_state(const Links& links, std::size_t from, std::size_t to, SteadyTime after);
/// The mean of the newest round trips to `to`; nullopt: there were none.
std::optional<double> round_trip_ms(const PageMemory& page, MemberId to);
/// True if the pages prove that probes to `to` succeeded after `since`.
bool probes_succeeded_since(const PageMemory& page, MemberId to, SteadyTime since);
/// Whether the pages cover enough time to show probes that fail.
bool can_show_failing_probes(const PageMemory& page);
/// True if the pages prove that probes to `to` have failed for a while.
bool probes_keep_failing(const PageMemory& page, MemberId to);

}  // namespace etcdmon::collect
