// Network partitions: which kind of cut the peer matrix shows.
#include <algorithm>
#include <numeric>

#include <fmt/format.h>

#include "collect/judge/checks.hpp"
#include "collect/judge/links.hpp"
#include "model/texts.hpp"

namespace etcdmon::collect {

using model::Check;
using model::LinkState;
using model::PartitionKind;
using model::Severity;

namespace {

// Of the cut links in a summary; the detail has all.
constexpr std::size_t kLongestText = 110;

void remember_cuts(const Links& links, std::vector<CutLink>& cuts) {
  std::vector<CutLink> present;
  for (std::size_t a = 0; a < links.size(); ++a) {
    for (std::size_t b = 0; b < links.size(); ++b) {
      if (!links.is_cut(a, b)) continue;
      CutLink cut{links.peers.members[a], links.peers.members[b], links.input.now};
      const auto known = std::ranges::find_if(
          cuts, [&](const CutLink& c) { return c.from == cut.from && c.to == cut.to; });
      if (known != cuts.end()) cut.since = known->since;
      present.push_back(cut);
    }
  }
  cuts = std::move(present);
}

// Groups of members that reach each other, directly or through others; the largest first.
std::vector<std::vector<std::size_t>> components(const Links& links) {
  std::vector<std::size_t> group(links.size());
  std::iota(group.begin(), group.end(), std::size_t{0});
  const auto join = [&](std::size_t a, std::size_t b) {
    const auto from = group[a];
    const auto to = group[b];
    if (from != to) std::ranges::replace(group, from, to);
  };
  for (std::size_t a = 0; a < links.size(); ++a) {
    for (std::size_t b = a + 1; b < links.size(); ++b) {
      if (links.alive[a] && links.alive[b] && !links.is_broken(a, b)) join(a, b);
    }
  }
  std::vector<std::vector<std::size_t>> found;
  for (std::size_t g = 0; g < links.size(); ++g) {
    std::vector<std::size_t> rows;
    for (std::size_t row = 0; row < links.size(); ++row) {
      if (links.alive[row] && group[row] == g) rows.push_back(row);
    }
    if (!rows.empty()) found.push_back(std::move(rows));
  }
  std::ranges::stable_sort(found, [](const auto& x, const auto& y) { return x.size() > y.size(); });
  return found;
}

std::vector<std::string> names_of(const Links& links, const std::vector<std::size_t>& rows) {
  std::vector<std::string> names;
  for (const auto row : rows) names.push_back(links.name(row));
  return names;
}

// Packets from `to` do not reach `from`: probes show it, or the other end was scraped after the cut
// had time to show there, and reports an active peer.
bool is_one_way(const Links& links, const LinkMemory& memory, std::size_t from, std::size_t to) {
  if (links.is_cut(to, from)) return false;
  const MemberId receiver = links.peers.members[from];
  const MemberId sender = links.peers.members[to];
  const bool proven = std::ranges::any_of(memory.silent, [&](const SilentLink& link) {
    return link.lost_from == sender && (link.a == receiver || link.b == receiver);
  });
  if (proven) return true;
  const auto cut = std::ranges::find_if(
      memory.cuts, [&](const CutLink& c) { return c.from == receiver && c.to == sender; });
  const auto& other = links.member(to);
  return cut != memory.cuts.end() && reports_peers(links.input, other) &&
         other.page.at >= cut->since + kLinksSettle &&
         is_active(find_peer(other.page.peers, receiver));
}

void name_pairs(const Links& links, const LinkMemory& memory,
                model::PartitionAssessment& partition) {
  std::vector<std::string> pairs;
  bool one_way = true;
  for (std::size_t a = 0; a < links.size(); ++a) {
    for (std::size_t b = a + 1; b < links.size(); ++b) {
      if (!links.is_broken(a, b)) continue;
      const auto [from, to] = links.is_cut(a, b) ? std::pair(a, b) : std::pair(b, a);
      if (is_one_way(links, memory, from, to)) {
        pairs.push_back(
            fmt::format("packets from {} do not reach {}", links.name(to), links.name(from)));
      } else {
        one_way = false;
        pairs.push_back(
            fmt::format("{} and {} cannot reach each other", links.name(a), links.name(b)));
      }
    }
  }
  partition.kind = one_way ? PartitionKind::kOneWay : PartitionKind::kPairwise;
  partition.text = join_names(pairs);
}

void name_split(const Links& links, const std::vector<std::vector<std::size_t>>& groups,
                model::PartitionAssessment& partition) {
  for (const auto& rows : groups) {
    auto& ids = partition.groups.emplace_back();
    for (const auto row : rows) ids.push_back(links.peers.members[row]);
  }
  if (groups.size() == 2 && groups[1].size() == 1 && groups[0].size() > 1) {
    partition.kind = PartitionKind::kIsolatedMember;
    partition.text = fmt::format("{} is cut off from {}", links.name(groups[1].front()),
                                 join_names(names_of(links, groups[0])));
    return;
  }
  if (groups.size() == 2 && groups[0].size() == 1) {
    partition.kind = PartitionKind::kPairwise;
    partition.text = fmt::format("{} and {} cannot reach each other", links.name(groups[0].front()),
                                 links.name(groups[1].front()));
    return;
  }
  partition.kind = PartitionKind::kSplit;
  if (groups.size() == 2) {
    partition.text = fmt::format("{} are cut off from {}", join_names(names_of(links, groups[1])),
                                 join_names(names_of(links, groups[0])));
    return;
  }
  for (const auto& rows : groups) {
    if (!partition.text.empty()) partition.text += " | ";
    partition.text += join_names(names_of(links, rows));
  }
  partition.text += " cannot reach each other";
}

// True if the member has had enough time to learn of the leader, and still knows none.
bool lacks_leader(const Links& links, std::size_t row) {
  return is_leaderless(links.input, links.rows[row], links.member(row)) &&
         links.input.subjects[links.rows[row]].facts->status->sent >=
             links.leader.since + Duration(links.input.options.election_timeout);
}

// A link that drops only some packets lets a heartbeat through now and then. Only a successful read
// shows that the member works with its leader again.
bool has_lost_leader(const Links& links, const LinkMemory& memory, std::size_t row) {
  const auto& member = links.member(row);
  return lacks_leader(links, row) || (links.alive[row] && member.linearizable.failures > 0 &&
                                      std::ranges::count(memory.cut_off, member.id) > 0);
}

// Whether enough voters are left to follow the leader. Without them it steps down at once, unless
// it has stalled: then it is the leader that fails, and not the network.
bool may_have_majority(const Links& links, const std::vector<std::size_t>& cut_off) {
  int left = links.input.voters;
  for (std::size_t row = 0; row < links.size(); ++row) {
    const auto& reach = links.member(row).reach;
    const bool is_lost =
        reach.is_own_silence || (!links.alive[row] && is_unresponsive(reach.reach));
    left -= links.input.subjects[links.rows[row]].voter &&
            (is_lost || std::ranges::count(cut_off, row) > 0);
  }
  return left >= links.input.quorum;
}

void suspect(const Links& links, const LinkMemory& memory, model::PartitionAssessment& partition) {
  std::vector<std::size_t> cut_off;
  std::size_t leader_row = links.size();
  for (std::size_t row = 0; row < links.size(); ++row) {
    if (links.peers.members[row] == links.leader.current) leader_row = row;
    if (row != leader_row && has_lost_leader(links, memory, row)) cut_off.push_back(row);
  }
  if (leader_row == links.size() || cut_off.empty() || !may_have_majority(links, cut_off)) return;
  for (const auto row : cut_off) {
    for (auto* cell : {&links.cell(row, leader_row), &links.cell(leader_row, row)}) {
      if (*cell != LinkState::kCut) *cell = LinkState::kSuspect;
    }
  }
  partition.suspected = true;
  partition.kind = cut_off.size() == 1 ? PartitionKind::kIsolatedMember : PartitionKind::kSplit;
  partition.text = fmt::format("{} may be cut off from the leader {}",
                               join_names(names_of(links, cut_off)), links.name(leader_row));
}

// Several links are cut at once, and the heartbeats do not tell yet which.
void name_silent_ends(const Links& links, const LinkMemory& memory,
                      model::PartitionAssessment& partition) {
  std::vector<std::string> names;
  for (std::size_t row = 0; row < links.size(); ++row) {
    const auto& ends = memory.ends_of_several;
    if (std::ranges::find(ends, links.peers.members[row]) != ends.end())
      names.push_back(links.name(row));
  }
  if (names.empty() || partition.kind != PartitionKind::kNone) return;
  partition.kind = PartitionKind::kPairwise;
  partition.text = fmt::format("some of {} cannot reach each other", join_names(names));
}

// True if two live members lost a connection to each other, which is a first sign of a cut.
// Failures to send are not: they also come with load.
bool lost_connections(const Links& links) {
  for (std::size_t a = 0; a < links.size(); ++a) {
    const auto& from = links.member(a);
    for (std::size_t b = 0; b < links.size(); ++b) {
      if (links.peers.at(a, b) != LinkState::kSuspect) continue;
      const MemberId to = links.peers.members[b];
      if (!is_active(find_peer(from.page.peers, to)) ||
          grew(from.page, to, &Peer::disconnected_total))
        return true;
    }
  }
  return false;
}

// A follower neither writes nor serves linearizable reads without both directions of its link to
// the leader.
std::vector<std::size_t> find_cut_off(const Links& links, const LinkMemory& memory) {
  const auto leader = static_cast<std::size_t>(
      std::ranges::find(links.peers.members, links.leader.current) - links.peers.members.begin());
  std::vector<std::size_t> rows;
  for (std::size_t row = 0; leader < links.size() && row < links.size(); ++row) {
    if (row != leader && (links.is_broken(row, leader) || has_lost_leader(links, memory, row)))
      rows.push_back(row);
  }
  return rows;
}

// What applications notice.
std::string describe_effect(const CheckContext& context, std::string_view works) {
  if (context.quorum.has_quorum == false) return " The cluster is not accepting writes.";
  // Another verdict says that all writes fail, or the election has yet to show whether they do.
  if (has_alarm(context) || context.electing()) return {};
  const auto& cut_off = context.partition.cut_off;
  if (cut_off.empty()) return fmt::format(" {}.", works);
  return fmt::format(
      " {}, but requests through {} fail.", works,
      cut_off.size() > 2 ? fmt::format("{} members", cut_off.size()) : join_names(cut_off));
}

void name_unreachable_from_us(const JudgeInput& input, MemberMemories members,
                              model::PartitionAssessment& partition) {
  std::vector<std::string> names;
  for (std::size_t i = 0; i < members.size(); ++i) {
    if (members[i].reach.witness.is_heard && !members[i].reach.is_own_silence)
      names.push_back(input.subjects[i].label);
  }
  if (names.empty()) return;
  auto text =
      fmt::format("this monitor cannot reach {}, but the other members can", join_names(names));
  if (partition.kind != PartitionKind::kNone) {
    partition.text += "; " + text;
    return;
  }
  partition.kind = PartitionKind::kUnreachableFromUs;
  partition.text = std::move(text);
}

}  // namespace

model::PartitionAssessment judge_partition(const JudgeInput& input, MemberMemories members,
                                           const LeaderMemory& leader, model::PeerMatrix& peers,
                                           LinkMemory& memory) {
  model::PartitionAssessment partition;
  const Links links = make_links(input, members, leader, peers);
  auto& cuts = memory.cuts;
  remember_cuts(links, cuts);
  // In a cell of the matrix, the row receives; a link leads from its sender.
  for (const auto& cut : cuts) partition.cut_links.emplace_back(cut.to, cut.from);
  std::ranges::sort(partition.cut_links);
  if (!cuts.empty()) {
    const auto groups = components(links);
    if (groups.size() > 1) {
      name_split(links, groups, partition);
    } else {
      name_pairs(links, memory, partition);
    }
  } else {
    if (!leader.current.none()) suspect(links, memory, partition);
    partition.suspected = partition.suspected || memory.suspected || lost_connections(links);
    name_silent_ends(links, memory, partition);
  }
  const auto cut_off = partition.kind == PartitionKind::kNone ? std::vector<std::size_t>()
                                                              : find_cut_off(links, memory);
  partition.cut_off = names_of(links, cut_off);
  // A member that hangs for a moment has not found its leader meanwhile.
  std::erase_if(memory.cut_off, [&](MemberId id) {
    const auto row =
        static_cast<std::size_t>(std::ranges::find(peers.members, id) - peers.members.begin());
    return row >= links.size() || links.alive[row] || links.member(row).linearizable.failures == 0;
  });
  for (const auto row : cut_off) memory.cut_off.push_back(peers.members[row]);
  name_unreachable_from_us(input, members, partition);
  return partition;
}

void report_partition(const CheckContext& context, VerdictCollector& verdicts) {
  const auto& partition = context.partition;
  // MemberUnreachable reports a member that only the monitor cannot reach.
  if (partition.kind == PartitionKind::kNone || partition.kind == PartitionKind::kUnreachableFromUs)
    return;
  const bool serving = context.quorum.has_quorum != false;
  std::string links;
  for (const auto& [from, to] : partition.cut_links) {
    if (!links.empty()) links += ", ";
    links += fmt::format("{} -> {}", context.input.label_of(from), context.input.label_of(to));
  }
  auto detail = partition.suspected ? std::string("The members' metrics have not confirmed it yet.")
                                    : fmt::format("Disconnected links: {}.", links);
  const auto fault =
      fmt::format("Network fault in {}: {}.", context.input.cluster(),
                  partition.text.size() > kLongestText ? "many members cannot reach each other"
                                                       : partition.text);
  verdicts.add({.check = Check::kPartition,
                .severity = serving ? Severity::kWarning : Severity::kCritical,
                .member = {},
                .subject = {},
                .summary = fault + describe_effect(context, model::kStillWorks),
                .detail = std::move(detail),
                .since = {},
                .summary_after_outage = fault + describe_effect(context, model::kWorksAgain)});
}

}  // namespace etcdmon::collect
