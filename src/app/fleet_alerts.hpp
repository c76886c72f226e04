// app/fleet_alerts.hpp: findings and warnings about the monitors of a fleet.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "alert/rule_input.hpp"
#include "app/settings.hpp"
#include "store/fleet/fleet_member.hpp"

namespace etcdmon::app {

/// From the reports in PostgreSQL, including that of the owner. `failure`: why PostgreSQL
/// does not answer; empty: it does. Each rule that can be judged has an entry, also without
/// findings.
alert::FindingsByRule fleet_findings(std::span<const store::FleetMember> members,
                                     std::string_view failure = {});

/// About settings that do not work well in a fleet. Looks at the file system.
std::vector<std::string> fleet_warnings(const Settings& settings);

}  // namespace etcdmon::app
