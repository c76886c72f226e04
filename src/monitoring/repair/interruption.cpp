#include "repair/interruption.hpp"

#include <utility>

namespace etcdmon::repair {

namespace {

using etcd::ClusterState;

bool is_defragmented_since(const StepRecord& record, const ClusterState& state) {
  const auto* const member = state.find(record.step.member);
  // Only a defragmentation makes the file smaller.
  return member != nullptr && member->up && member->db_size > 0 && member->db_size < record.db_size;
}

bool has_moved_leader(const Plan& plan, const ClusterState& state) {
  const auto* const leader = state.leader();
  if (leader == nullptr) return false;
  // An election may have chosen another successor.
  return plan.kind == Kind::kMoveLeader ? leader->id != plan.members.front()
                                        : leader->id == plan.steps.back().step.member;
}

bool has_taken_effect(const Plan& plan, const ClusterState& state) {
  const auto& record = plan.steps.back();
  const auto* const member = state.find(record.step.member);
  switch (record.step.kind) {
    case Step::Kind::kCompact:
      // The members may still delete the history. The repeated step waits for them.
      return false;
    case Step::Kind::kMoveLeader:
      return has_moved_leader(plan, state);
    case Step::Kind::kDefragment:
      return is_defragmented_since(record, state);
    case Step::Kind::kDisarm:
      return !state.has_alarm(model::AlarmType::kNospace);
    case Step::Kind::kPromote:
      return member != nullptr && !member->learner;
  }
  return false;
}

}  // namespace

StepRecord record_step(Step step, const ClusterState& state, WallTime now) {
  StepRecord record{.step = std::move(step), .started = now};
  const auto* const member = state.find(record.step.member);
  if (record.step.kind == Step::Kind::kDefragment && member != nullptr)
    record.db_size = member->db_size;
  return record;
}

Plan with_outcome(Plan plan, const ClusterState& state, WallTime now) {
  auto& record = plan.steps.back();
  if (has_taken_effect(plan, state))
    record.ended = now;
  else
    mark_interrupted(record, now);
  return plan;
}

}  // namespace etcdmon::repair
