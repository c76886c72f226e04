#include "repair/readiness.hpp"

#include <algorithm>
#include <utility>

#include "repair/decision.hpp"
#include "repair/disk_room.hpp"
#include "repair/safety.hpp"

namespace etcdmon::repair {

namespace {

// The current repair if it is of this kind, or else one that concerns all voters.
Plan assumed_plan(const Memory& memory, const ClusterFacts& facts, Kind kind) {
  if (memory.current && memory.current->kind == kind) return *memory.current;
  Plan plan{.kind = kind};
  for (const auto& member : facts.state.members)
    if (!member.learner) plan.members.push_back(member.id);
  return plan;
}

// Of the data as it is now. Once the database is full, the repair itself knows better.
void add_missing_room(const ClusterFacts& facts, const Plan& plan, Objections& objections) {
  if (!defragments(plan.kind) || facts.state.has_alarm(model::AlarmType::kNospace)) return;
  for (const auto& member : facts.state.members) {
    if (member.learner || !member.up) continue;
    if (auto missing = find_missing_room(facts, member, false))
      objections.add(plan, *std::move(missing));
  }
}

}  // namespace

std::optional<Warning> find_warning(const RemediationSettings& settings, const Memory& memory,
                                    const ClusterFacts& facts, Kind kind) {
  if (!is_active(settings.mode) || !settings.allows(kind)) return std::nullopt;
  const auto plan = assumed_plan(memory, facts, kind);
  auto objections = find_objections(settings, memory, facts, plan);
  if (objections.is_blocked_by(Wait::kOtherMonitor)) return std::nullopt;
  add_missing_room(facts, plan, objections);
  if (kind == Kind::kRecoverSpace && facts.state.has_alarm(model::AlarmType::kNospace))
    if (auto missing = find_member_without_room(settings, plan, facts))
      objections.add(plan, *std::move(missing));
  auto candidates = std::move(objections.blockers);
  // A cluster whose members are unknown has its own alert too, or the monitor has just started.
  const bool has_own_alert =
      facts.state.members.empty() || std::ranges::any_of(candidates, [](const Obstacle& each) {
        return definition_of(each.reason).notice == Notice::kOwnAlert;
      });
  // A routine repair can wait for its approval. In `mode: approve`, every repair does.
  if (settings.mode == Mode::kAuto && ends_nospace(kind))
    candidates.insert(candidates.end(), objections.risks.begin(), objections.risks.end());
  for (auto& each : candidates) {
    const bool is_symptom = has_own_alert && each.reason == Wait::kNotReady;
    if (definition_of(each.reason).notice == Notice::kWarning && !is_symptom)
      return Warning{kind, std::move(each)};
  }
  return std::nullopt;
}

Readiness find_readiness(const RemediationSettings& settings, const Memory& memory,
                         const ClusterFacts& facts, WallTime now) {
  Readiness readiness;
  const auto rank = [](const Warning& each) {
    return std::pair(each.obstacle.reason, !ends_nospace(each.kind));
  };
  for (const auto kind : settings.repairs) {
    auto warning = find_warning(settings, memory, facts, kind);
    if (warning && (!readiness.warning || rank(*warning) < rank(*readiness.warning)))
      readiness.warning = std::move(warning);
  }
  const bool disarms = memory.current && memory.current->kind == Kind::kDisarm;
  if (!is_active(settings.mode) || (!disarms && !settings.allows(Kind::kRecoverSpace)))
    return readiness;
  const auto plan = assumed_plan(memory, facts, disarms ? Kind::kDisarm : Kind::kRecoverSpace);
  auto objections = find_objections_now(settings, memory, facts, plan, now);
  // What usually passes within seconds predicts nothing, and would hide that an approval is needed.
  const bool is_full = facts.state.has_alarm(model::AlarmType::kNospace);
  std::erase_if(objections.blockers, [is_full](const Obstacle& each) {
    return each.reason == Wait::kSettling ||
           (!is_full && (each.reason == Wait::kNotReady || each.reason == Wait::kBusyLeader));
  });
  const bool needs_approval =
      settings.mode == Mode::kApprove && plan.state == Plan::State::kProposed;
  if (!objections.blockers.empty())
    readiness.recovery_waits_for = std::move(objections.blockers.front());
  else if (needs_approval || !objections.risks.empty())
    readiness.recovery_waits_for = approval_of(objections.risks);
  return readiness;
}

}  // namespace etcdmon::repair
