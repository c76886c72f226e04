#include "repair/needs.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/units.hpp"
#include "etcd/defragmentation.hpp"
#include "repair/disk_room.hpp"
#include "repair/safety.hpp"

namespace etcdmon::repair {

namespace {

using etcd::ClusterState;
using etcd::MemberState;

// The share of the file that a defragmentation near the quota has to free.
constexpr std::int64_t kWorthwhilePercent = 10;

// If a recovery is not allowed, it is enough that the next write fits.
bool may_only_disarm(const RemediationSettings& settings, const ClusterState& state) {
  const bool quota_is_unknown = std::ranges::any_of(state.members, [](const MemberState& member) {
    return member.up && member.db_size_quota == 0;
  });
  return !settings.allows(Kind::kRecoverSpace) && !quota_is_unknown &&
         etcd::find_full_member(state).empty();
}

Plan disarm(const ClusterState& state) {
  const bool all_respond =
      std::ranges::find(state.members, false, &MemberState::up) == state.members.end();
  return Plan{
      .kind = Kind::kDisarm,
      .reason = fmt::format(
          "{} below their quota again, but etcd rejects writes until the NOSPACE "
          "alarm is disarmed.",
          all_respond ? "All databases are" : "The databases of the responding members are")};
}

void add_unknown_room(Plan& plan, const ClusterFacts& facts) {
  const auto text = describe_unknown_room(facts, plan.members);
  if (!text.empty()) plan.reason += " " + text;
}

Plan recover_space(const ClusterFacts& facts, alert::SpacePlan::Remedy remedy) {
  using enum alert::SpacePlan::Remedy;
  // `disarm` may not be allowed although it would be enough.
  Plan plan{.kind = Kind::kRecoverSpace,
            .reason = remedy == kDisarm
                          ? "etcd rejects writes until the NOSPACE alarm is disarmed."
                          : "The database has reached its quota, and etcd rejects writes until the "
                            "NOSPACE alarm is disarmed."};
  if (remedy == kDisarm) return plan;
  for (const auto& member : facts.state.members)
    if (!member.learner || &member == find_full_learner(facts.state))
      plan.members.push_back(member.id);
  if (remedy == kLessData) {
    plan.reason +=
        fmt::format(" {} Delete unneeded keys, or raise --quota-backend-bytes.", facts.filled_by);
    return plan;
  }
  if (!facts.filled_by.empty() && !space_plan_of(facts).has_free_file)
    plan.reason += fmt::format(
        " {} If the repair does not free enough space, delete unneeded keys.", facts.filled_by);
  add_unknown_room(plan, facts);
  return plan;
}

std::optional<Plan> move_leader(const MoveLeaderSettings& settings, const ClusterFacts& facts) {
  const auto* const leader = facts.state.leader();
  const auto faster = std::ranges::find_if(facts.faster_members, [&](const FasterMember& member) {
    return is_faster_leader(settings, facts, member.id);
  });
  if (leader == nullptr || faster == facts.faster_members.end()) return std::nullopt;
  const auto time = [](double seconds) {
    return human_duration(std::chrono::duration<double>(seconds));
  };
  return Plan{.kind = Kind::kMoveLeader,
              .reason = fmt::format("The disk or CPU of the leader {} is slow, which slows down "
                                    "all writes: its fsync p90 is {}, while {} has {}.",
                                    name_or_id(*leader), time(faster->leader_sync),
                                    name_or_id(*facts.state.find(faster->id)), time(faster->sync)),
              .members = {leader->id}};
}

std::optional<Plan> promote(const ClusterState& state) {
  const auto newest = state.newest_applied_index();
  const auto learner = std::ranges::find_if(state.members, [newest](const MemberState& member) {
    return member.learner && member.up && member.applied_index > 0 &&
           newest - member.applied_index <= kCaughtUp;
  });
  if (learner == state.members.end()) return std::nullopt;
  return Plan{.kind = Kind::kPromote,
              .reason = fmt::format("The learner {} has caught up but is not a voter yet.",
                                    name_or_id(*learner)),
              .members = {learner->id}};
}

std::optional<Plan> compact(const ClusterFacts& facts) {
  if (facts.compactable == 0) return std::nullopt;
  return Plan{.kind = Kind::kCompact,
              .reason = "Nothing else compacts the history, so it grows with every write."};
}

std::optional<Plan> defragment(const DefragmentSettings& settings, const ClusterFacts& facts) {
  Plan plan{.kind = Kind::kDefragment};
  std::vector<std::string> names;
  for (const auto& member : facts.state.members) {
    if (!is_worth_defragmenting(settings, member)) continue;
    plan.members.push_back(member.id);
    names.push_back(fmt::format("{} % of {} on {}", free_percent(member),
                                human_bytes(static_cast<std::uint64_t>(member.db_size)),
                                name_or_id(member)));
  }
  if (plan.members.empty()) return std::nullopt;
  plan.reason =
      fmt::format("The database files contain a lot of free space: {}.", fmt::join(names, ", "));
  add_unknown_room(plan, facts);
  return plan;
}

}  // namespace

std::string name_or_id(const MemberState& member) {
  return member.name.empty() ? to_hex(member.id) : member.name;
}

std::int64_t free_percent(const MemberState& member) {
  return member.db_size <= 0 ? 0 : 100 * (member.db_size - member.db_size_in_use) / member.db_size;
}

alert::SpaceFacts space_facts_of(const ClusterFacts& facts) {
  alert::SpaceFacts space{.has_alarm = facts.state.has_alarm(model::AlarmType::kNospace),
                          .live_bytes = facts.live_bytes};
  std::int64_t revision = 0;
  for (const auto& member : facts.state.members) {
    if (!member.up) continue;
    revision = std::max(revision, member.revision);
    space.files.push_back({.member = member.id,
                           .is_learner = member.learner,
                           .size = member.db_size,
                           .in_use = member.db_size_in_use,
                           .quota = member.db_size_quota});
  }
  space.compaction = alert::compaction_at(facts.compacted, revision);
  return space;
}

alert::SpacePlan space_plan_of(const ClusterFacts& facts, bool has_compacted) {
  auto space = space_facts_of(facts);
  space.has_alarm = true;
  if (has_compacted) space.compaction = alert::Compaction::kMeasured;
  return alert::plan_space(space);
}

RemediationSettings with_margin(RemediationSettings settings) {
  auto& defragment = settings.defragment;
  defragment.min_free_percent = defragment.min_free_percent * 3 / 4;
  defragment.min_free.value = defragment.min_free.value * 3 / 4;
  defragment.min_quota_percent = defragment.min_quota_percent * 3 / 4;
  settings.move_leader.min_slow_percent = settings.move_leader.min_slow_percent * 3 / 4;
  return settings;
}

bool is_faster_leader(const MoveLeaderSettings& settings, const ClusterFacts& facts, MemberId id) {
  const auto* const member = facts.state.find(id);
  const auto faster = std::ranges::find(facts.faster_members, id, &FasterMember::id);
  return member != nullptr && !member->learner && !member->leader &&
         faster != facts.faster_members.end() && faster->percent >= settings.min_slow_percent;
}

bool is_worth_defragmenting(const DefragmentSettings& settings, const MemberState& member) {
  const bool is_possible = !member.learner && member.up && member.db_size_in_use > 0 &&
                           std::cmp_greater_equal(member.db_size, settings.min_size.value);
  if (!is_possible) return false;
  const bool has_much_free =
      settings.min_free.value > 0 &&
      std::cmp_greater_equal(member.db_size - member.db_size_in_use, settings.min_free.value);
  // Without free space, a defragmentation near the quota would follow the other for nothing.
  const bool is_nearly_full = settings.min_quota_percent > 0 && member.db_size_quota > 0 &&
                              std::cmp_greater_equal(100 * member.db_size / member.db_size_quota,
                                                     settings.min_quota_percent) &&
                              free_percent(member) >= kWorthwhilePercent;
  return has_much_free || is_nearly_full ||
         std::cmp_greater_equal(free_percent(member), settings.min_free_percent);
}

std::vector<Plan> needed_repairs(const RemediationSettings& settings, const ClusterFacts& facts) {
  std::vector<Plan> plans;
  const auto add = [&](std::optional<Plan> plan) {
    if (plan && settings.allows(plan->kind)) plans.push_back(*std::move(plan));
  };
  const auto& state = facts.state;
  // While etcd refuses writes, other repairs wait.
  if (state.has_alarm(model::AlarmType::kNospace)) {
    const auto remedy = space_plan_of(facts).remedy;
    if (remedy == alert::SpacePlan::Remedy::kDisarm || may_only_disarm(settings, state))
      add(disarm(state));
    add(recover_space(facts, remedy));
    return plans;
  }
  add(move_leader(settings.move_leader, facts));
  add(promote(state));
  add(compact(facts));
  add(defragment(settings.defragment, facts));
  return plans;
}

}  // namespace etcdmon::repair
