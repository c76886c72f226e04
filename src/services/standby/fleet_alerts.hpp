// standby/fleet_alerts.hpp: findings about the monitors of a fleet.
#pragma once

#include <span>
#include <string_view>

#include "alert/rules/rule_input.hpp"
#include "store/fleet/fleet_member.hpp"

namespace etcdmon::standby {

/// From the reports in PostgreSQL, including that of the owner. `failure`: why PostgreSQL
/// does not answer; empty: it does. Each rule that can be judged has an entry, also without
/// findings.
alert::FindingsByRule fleet_findings(std::span<const store::FleetMember> members,
                                     std::string_view failure = {});

}  // namespace etcdmon::standby
