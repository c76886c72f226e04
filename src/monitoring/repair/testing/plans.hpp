// repair/testing/plans.hpp: constructed repairs for the tests.
#pragma once

#include <utility>
#include <vector>

#include "repair/plan.hpp"
#include "repair/testing/clusters.hpp"

namespace etcdmon::repair::test {

inline RemediationSettings all_repairs(Mode mode = Mode::kAuto) {
  auto options = settings(mode);
  options.repairs = {Kind::kDefragment, Kind::kRecoverSpace, Kind::kCompact,
                     Kind::kPromote,    Kind::kDisarm,       Kind::kMoveLeader};
  return options;
}

inline Plan running(Kind kind, std::vector<StepRecord> steps = {}) {
  return {.id = "5f",
          .kind = kind,
          .state = Plan::State::kRunning,
          .members = {MemberId{1}, MemberId{2}, MemberId{3}},
          .created = now(),
          .begun = now(),
          .steps = std::move(steps),
          .requested = kind == Kind::kMoveLeader};
}

inline StepRecord done(Step step) {
  return {.step = std::move(step), .started = now(), .ended = now()};
}

inline Plan past(Kind kind, Plan::State state, Duration ago) {
  auto plan = running(kind, {done({.member = MemberId{2}})});
  plan.state = state;
  plan.ended = now() - ago;
  return plan;
}

}  // namespace etcdmon::repair::test
