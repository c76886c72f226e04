#include "repair/safety.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "etcd/defragmentation.hpp"
#include "model/etcd_release.hpp"
#include "repair/disk_room.hpp"
#include "repair/needs.hpp"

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

bool is_planned(const Plan& plan, const MemberState& member) {
  return std::ranges::find(plan.members, member.id) != plan.members.end();
}

void add_quorum_obstacles(Kind kind, const ClusterFacts& facts, Obstacles& found) {
  const auto& state = facts.state;
  const auto voters = state.voters();
  const auto up = state.voters_up();
  for (const auto& member : state.members) {
    if (member.up || member.learner) continue;
    // A member that is only silent may be in the middle of a defragmentation.
    if (std::ranges::find(facts.down, member.id) == facts.down.end())
      found.push_back({Wait::kNotReady,
                       fmt::format("{} of {} voters are not responding", voters - up, voters)});
    else
      found.push_back({Wait::kMemberDown, fmt::format("{} is down", name_or_id(member))});
  }
  if (up < etcd::quorum_of(voters) || state.leader() == nullptr)
    found.push_back({Wait::kNotReady, "the members do not agree on a leader"});
  if (!defragments(kind) || up > etcd::quorum_of(voters)) return;
  if (voters == 1)
    found.push_back(
        {Wait::kTooFewVoters, "the only voter cannot respond while it is being defragmented"});
  else if (up == voters)
    found.push_back({Wait::kTooFewVoters, etcd::quorum_danger(state)});
  else
    found.push_back(
        {Wait::kNoSpareVoter, fmt::format("only {} of {} voters are up, so quorum is lost while "
                                          "one of them is being defragmented",
                                          up, voters)});
}

// Learners do not count for the quorum, so they matter only to a repair that promotes them.
bool takes_part(const Plan& plan, const ClusterState& state, const MemberState& member) {
  if (!member.learner) return member.up;
  return plan.kind == Kind::kPromote
             ? is_planned(plan, member)
             : plan.kind == Kind::kRecoverSpace && &member == find_full_learner(state);
}

void add_member_obstacles(const Plan& plan, const ClusterState& state, Obstacles& found) {
  const auto newest = state.newest_applied_index();
  const MemberState* first = nullptr;
  for (const auto& member : state.members) {
    if (!takes_part(plan, state, member)) continue;
    const auto name = name_or_id(member);
    if (!member.up) {
      found.push_back({Wait::kNotReady, fmt::format("{} is not responding", name)});
      continue;
    }
    if (first == nullptr) first = &member;
    // The leader is also moved before a member is restarted with another version.
    if (plan.kind != Kind::kMoveLeader && member.version != first->version)
      found.push_back({Wait::kMixedVersions,
                       "the members run different versions, so one of them may be restarted soon"});
    if (defragments(plan.kind) && is_unsafe_release(member))
      found.push_back(
          {Wait::kUnsafeRelease,
           fmt::format("a crash during defragmentation may corrupt the data of etcd \"{}\"",
                       member.version)});
    if (newest - member.applied_index > kCaughtUp)
      found.push_back({Wait::kNotReady, fmt::format("{} is {} entries behind", name,
                                                    newest - member.applied_index)});
    if (member.db_size_quota == 0)
      found.push_back(
          {Wait::kUnknownQuota,
           fmt::format("the quota of {} is unknown because its metrics cannot be read", name)});
  }
}

// Before the database is full, any learner is one that would fill up with the others.
const MemberState* find_learner_to_promote(const ClusterState& state) {
  if (state.has_alarm(AlarmType::kNospace)) return find_full_learner(state);
  const auto found = std::ranges::find_if(
      state.members, [](const MemberState& member) { return member.learner && member.up; });
  return found == state.members.end() ? nullptr : &*found;
}

}  // namespace

void Objections::add(const Plan& plan, Obstacle obstacle) {
  const auto reason = obstacle.reason;
  // Moving the leader is the cure for a busy one, and part of planned work.
  if (reason == Wait::kBusyLeader && plan.kind == Kind::kMoveLeader) return;
  if (reason == Wait::kMaintenance && plan.requested) return;
  const auto effect = restriction_of(reason, plan.kind);
  const bool is_accepted = plan.state == Plan::State::kRunning &&
                           std::ranges::find(plan.risks, reason) != plan.risks.end();
  if (effect == Restriction::kNone || (effect == Restriction::kAsks && is_accepted)) return;
  auto& list = effect == Restriction::kBlocks ? blockers : risks;
  const auto place = std::ranges::lower_bound(list, reason, {}, &Obstacle::reason);
  if (place == list.end() || place->reason != reason) list.insert(place, std::move(obstacle));
}

bool Objections::is_blocked_by(Wait reason) const {
  return std::ranges::find(blockers, reason, &Obstacle::reason) != blockers.end();
}

const MemberState* find_full_learner(const ClusterState& state) {
  const auto found = std::ranges::find_if(state.members, [](const MemberState& member) {
    return member.learner && !etcd::find_full_member({.members = {member}}).empty();
  });
  return found == state.members.end() ? nullptr : &*found;
}

Objections find_objections(const RemediationSettings& settings, const Memory& memory,
                           const ClusterFacts& facts, const Plan& plan) {
  const auto& state = facts.state;
  auto found = facts.obstacles;
  add_quorum_obstacles(plan.kind, facts, found);
  // An unknown alarm has no alert of its own.
  if (const bool is_corrupt = state.has_alarm(AlarmType::kCorrupt);
      is_corrupt || state.has_alarm(AlarmType::kUnknown))
    found.push_back(
        {is_corrupt ? Wait::kFault : Wait::kNotReady, "a member has an alarm other than NOSPACE"});
  add_member_obstacles(plan, state, found);
  // After its first step, a recovery measures the data itself.
  if (plan.kind == Kind::kRecoverSpace && plan.steps.empty() && facts.live_bytes > 0 &&
      state.has_alarm(AlarmType::kNospace) &&
      space_plan_of(facts).remedy == alert::SpacePlan::Remedy::kLessData)
    found.push_back({Wait::kTooMuchData, "the live keys do not fit in the quota"});
  if (const auto* const learner = find_learner_to_promote(state);
      learner != nullptr && plan.kind == Kind::kRecoverSpace && !settings.allows(Kind::kPromote))
    found.push_back(
        {Wait::kLearner,
         fmt::format(
             "the learner {} must be promoted to a voter because etcd cannot defragment a learner",
             name_or_id(*learner))});
  for (const auto& member : state.members) {
    if (!defragments(plan.kind) || !is_planned(plan, member) || !member.up) continue;
    if (auto why = find_doubtful_room(memory, facts, member); !why.empty())
      found.push_back({Wait::kDoubtfulRoom, std::move(why)});
  }
  Objections objections;
  for (auto& obstacle : found) objections.add(plan, std::move(obstacle));
  return objections;
}

}  // namespace etcdmon::repair
