// app/fleet_alerts.hpp: findings about the monitors of a fleet.
#pragma once

#include <span>

#include "alert/rule_input.hpp"
#include "store/fleet/fleet_member.hpp"

namespace etcdmon::app {

/// From the reports in PostgreSQL, including that of the owner. Each rule on the fleet has an
/// entry, also without findings.
alert::FindingsByRule fleet_findings(std::span<const store::FleetMember> members);

}  // namespace etcdmon::app
