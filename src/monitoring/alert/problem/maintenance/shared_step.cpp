#include "alert/problem/maintenance/shared_step.hpp"

#include "alert/problem/maintenance/expected_alerts.hpp"

namespace etcdmon::alert {

void yield_to_problem(const model::Lead& lead, WallTime now, model::Maintenance& maintenance) {
  using enum model::StopObstacle;
  const auto obstacle = maintenance.next.obstacle;
  // Solving a problem does not remove these.
  if (obstacle == kNone || obstacle == kOtherWork || obstacle == kTooFewMembers) return;
  if (lead.severity > model::Severity::kInfo && !lead.advice.text.empty() &&
      !is_expected(maintenance, lead.rule, lead.subject, now))
    maintenance.steps = {lead.advice};
}

void yield_to_plan(const model::Maintenance& maintenance, WallTime now, model::Lead& lead) {
  if (maintenance.next.obstacle == model::StopObstacle::kMemberStopped &&
      !maintenance.steps.empty() && is_expected(maintenance, lead.rule, lead.subject, now))
    lead.advice = maintenance.steps.front();
}

}  // namespace etcdmon::alert
