#include "repair/safety.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "etcd/defragmentation.hpp"
#include "model/etcd_release.hpp"

namespace etcdmon::repair {

namespace {

using etcd::ClusterState;
using etcd::MemberState;
using model::AlarmType;

// A crash during a defragmentation may damage the data of these releases.
bool is_unsafe_release(const MemberState& member) {
  const auto release = model::parse_release(member.version);
  return !release || *release < model::Release{3, 4, 8} ||
         (*release >= model::Release{3, 5, 0} && *release < model::Release{3, 5, 6});
}

// Why the cluster may lose its quorum during the step. Empty: it keeps it.
std::string find_quorum_danger(Kind kind, const ClusterState& state) {
  const auto voters = state.voters();
  if (defragments(kind)) {
    if (voters < 2) return "the cluster has a single voter: it would not respond during the repair";
    return etcd::quorum_danger(state);
  }
  if (const auto up = state.voters_up(); up < voters)
    return fmt::format("{} of {} voters do not answer", voters - up, voters);
  if (kind == Kind::kMoveLeader && voters < 2)
    return "the cluster has a single voter: no other member can lead";
  return {};
}

std::string find_member_danger(Kind kind, const ClusterState& state) {
  const auto newest = state.newest_applied_index();
  for (const auto& member : state.members) {
    if (!member.up) return fmt::format("{} does not respond", name_or_id(member));
    // The leader is also moved before a member is restarted with another version.
    if (kind != Kind::kMoveLeader && member.version != state.members.front().version)
      return "the members have different versions: finish the upgrade first";
    if (defragments(kind) && is_unsafe_release(member))
      return fmt::format("a crash during a defragmentation may damage the data of etcd \"{}\"",
                         member.version);
    if (newest - member.applied_index > kCaughtUp)
      return fmt::format("{} is {} entries behind", name_or_id(member),
                         newest - member.applied_index);
  }
  return {};
}

std::string find_unknown_quota(const ClusterState& state) {
  const auto unknown = std::ranges::find(state.members, 0, &MemberState::db_size_quota);
  if (unknown == state.members.end()) return {};
  return fmt::format("the quota of {} is unknown: its metrics cannot be read",
                     name_or_id(*unknown));
}

}  // namespace

bool defragments(Kind kind) {
  return kind == Kind::kDefragment || kind == Kind::kRecoverSpace;
}

bool ends_nospace(Kind kind) {
  return kind == Kind::kRecoverSpace || kind == Kind::kDisarm;
}

std::string find_danger(Kind kind, const ClusterFacts& facts) {
  if (!facts.obstacle.empty()) return facts.obstacle;
  if (kind != Kind::kMoveLeader && !facts.busy_leader.empty()) return facts.busy_leader;
  const auto& state = facts.state;
  if (auto danger = find_quorum_danger(kind, state); !danger.empty()) return danger;
  if (state.leader() == nullptr) return "the members do not agree on a leader";
  if (state.has_alarm(AlarmType::kCorrupt) || state.has_alarm(AlarmType::kUnknown))
    return "a member has an alarm other than NOSPACE";
  if (auto danger = find_member_danger(kind, state); !danger.empty()) return danger;
  return ends_nospace(kind) ? find_unknown_quota(state) : std::string();
}

}  // namespace etcdmon::repair
