#include "membership/what_if.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "model/texts.hpp"

namespace etcdmon::membership {

namespace {

using model::LinkState;
using model::PeerMatrix;

struct Candidate {
  MemberId id;
  std::string name;
  bool voter = true;
  bool up = false;
};

std::optional<std::size_t> row_of(const PeerMatrix& peers, MemberId id) {
  const auto found = std::ranges::find(peers.members, id);
  if (found == peers.members.end()) return std::nullopt;
  return static_cast<std::size_t>(found - peers.members.begin());
}

bool is_cut(const PeerMatrix& peers, MemberId a, MemberId b) {
  const auto row = row_of(peers, a);
  const auto column = row_of(peers, b);
  return row && column &&
         (peers.at(*row, *column) == LinkState::kCut || peers.at(*column, *row) == LinkState::kCut);
}

std::vector<Candidate> members_of(const model::ClusterView& view) {
  std::vector<Candidate> members;
  for (const auto& entry : view.observation.membership.members) {
    const auto& judged = view.assessment.members;
    const auto found = std::ranges::find(judged, entry.id, &model::MemberAssessment::id);
    const bool watched = found != judged.end();
    members.push_back({.id = entry.id,
                       .name = watched ? found->name : to_hex(entry.id),
                       .voter = !entry.learner,
                       .up = watched && found->state.is_up()});
  }
  return members;
}

Result<std::set<MemberId>> find_members(const std::vector<Candidate>& members,
                                        const std::vector<std::string>& wanted) {
  std::set<MemberId> found;
  for (const auto& text : wanted) {
    const auto member = std::ranges::find_if(members, [&text](const Candidate& each) {
      return each.name == text || to_hex(each.id) == text;
    });
    if (member == members.end()) {
      std::vector<std::string> names;
      for (const auto& each : members) names.push_back(each.name);
      return Error{ErrorCode::kInvalidArgument, fmt::format("no member \"{}\"; the members are {}",
                                                            text, model::join_names(names))};
    }
    found.insert(member->id);
  }
  return found;
}

std::string describe_margin(int failures_tolerated) {
  if (failures_tolerated == 0) return "One more failure stops the cluster.";
  return fmt::format("It tolerates the loss of {} more member{}.", failures_tolerated,
                     failures_tolerated == 1 ? "" : "s");
}

std::string describe(const std::string& cluster, const Outlook& outlook,
                     const std::vector<std::string>& up) {
  const auto when =
      outlook.down.empty() ? "Now" : fmt::format("Without {}", model::join_names(outlook.down));
  if (!outlook.can_lead.empty()) {
    auto text = outlook.writes
                    ? fmt::format("{}, {} accepts reads and writes.", when, cluster)
                    : fmt::format("{}, {} accepts reads but not writes: its database is full.",
                                  when, cluster);
    if (outlook.needs_election)
      text += " Requests stall for about a second, until a new leader is elected.";
    return text + " " + describe_margin(outlook.failures_tolerated);
  }
  auto text = fmt::format(
      "{}, {} cannot accept writes: {} of {} voting members {} up, and {} {}.", when, cluster,
      outlook.available, outlook.voters, outlook.available == 1 ? "is" : "are", outlook.quorum_size,
      outlook.available < outlook.quorum_size ? "are needed"
                                              : "of them must be able to reach each other");
  if (!up.empty())
    text += fmt::format(" Serializable reads from {} still work, but may return stale data.",
                        model::join_names(up));
  if (outlook.available < outlook.quorum_size)
    text += fmt::format(" The cluster recovers when {} of the other members {} back up.",
                        outlook.quorum_size - outlook.available,
                        outlook.quorum_size - outlook.available == 1 ? "is" : "are");
  return text;
}

// The number of voters that `id` reaches, including itself.
int reached_by(const PeerMatrix& peers, MemberId id, const std::vector<Candidate>& members) {
  return static_cast<int>(std::ranges::count_if(members, [&](const Candidate& other) {
    return other.voter && other.up && (other.id == id || !is_cut(peers, id, other.id));
  }));
}

}  // namespace

Result<Outlook> what_if(const model::ClusterView& view, const std::vector<std::string>& down) {
  const auto& assessment = view.assessment;
  auto members = members_of(view);
  if (members.empty() || assessment.members.empty()) {
    return Error{ErrorCode::kUnavailable,
                 fmt::format("the members of {} are not known yet", view.cluster)};
  }
  ETCDMON_TRY(const auto lost, find_members(members, down));
  Outlook out;
  std::vector<std::string> up;
  for (auto& member : members) {
    if (lost.contains(member.id)) {
      out.down.push_back(member.name);
      out.needs_election |= assessment.leader.leader == member.id;
      member.up = false;
    } else {
      (member.up ? up : out.already_down).push_back(member.name);
    }
    out.voters += member.voter ? 1 : 0;
    out.available += member.voter && member.up ? 1 : 0;
  }
  out.quorum_size = out.voters / 2 + 1;
  const bool works_now = assessment.quorum.has_quorum != false;
  int fewest_spare = out.voters;
  for (const auto& member : members) {
    if (!member.voter || !member.up || !works_now) continue;
    const int reached = reached_by(assessment.peers, member.id, members);
    if (reached < out.quorum_size) continue;
    out.can_lead.push_back(member.name);
    fewest_spare = std::min(fewest_spare, reached - out.quorum_size);
  }
  // One of those that can lead must remain, and all that it needs.
  out.failures_tolerated =
      std::max(0, std::min(fewest_spare, static_cast<int>(out.can_lead.size()) - 1));
  out.linearizable_reads = !out.can_lead.empty();
  out.writes = out.linearizable_reads && !assessment.has_verdict(model::Check::kAlarmNospace);
  out.serializable_reads = !up.empty();
  out.needs_election &= out.linearizable_reads;
  out.summary = describe(view.cluster, out, up);
  return out;
}

}  // namespace etcdmon::membership
