// app/daemon/repair_alerts.hpp: findings about repairs that need an operator.
#pragma once

#include <string>
#include <vector>

#include "alert/rules/rule_input.hpp"
#include "alert/words/command/access.hpp"
#include "model/advice.hpp"
#include "repair/plan.hpp"
#include "repair/readiness.hpp"
#include "repair/settings.hpp"

namespace etcdmon::app {

/// RepairBlocked: one finding while an enabled repair could not run.
std::vector<alert::Finding> blocked_findings(const alert::EtcdAccess& access,
                                             const repair::Readiness& readiness);

/// What the monitor does about a full database: see alert::Filling::repair.
model::Advice recovery_advice(const alert::EtcdAccess& access,
                              const repair::RemediationSettings& settings,
                              const repair::Memory& memory, const repair::Readiness& readiness);

/// RepairProposed: one finding while a repair waits for an approval.
std::vector<alert::Finding> proposal_findings(const alert::EtcdAccess& access, repair::Mode mode,
                                              const repair::Memory& memory,
                                              const std::vector<std::string>& next_steps, Now now);

/// RepairFailed: one finding for a day after a repair has failed, or until another one has
/// succeeded or is proposed.
std::vector<alert::Finding> failure_findings(const std::string& cluster, repair::Mode mode,
                                             const repair::Memory& memory, Now now);

}  // namespace etcdmon::app
