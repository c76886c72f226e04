// app/fleet_settings.hpp: what follows from the configuration for a monitor in a fleet.
#pragma once

#include <string>
#include <vector>

#include "app/settings.hpp"
#include "standby/standby.hpp"
#include "store/fleet/monitor_facts.hpp"

namespace etcdmon::app {

/// What this monitor says about itself in the fleet.
store::MonitorFacts monitor_facts(const Settings& settings);

/// The endpoints of all clusters. A cluster that is found by DNS has those of its known members.
std::vector<std::string> member_addresses(const Settings& settings);

/// Errors: those of state_path() and AlertSettings::routes().
Result<standby::Standby::Options> standby_options(const Settings& settings);

/// About settings that do not work well in a fleet. Looks at the file system.
std::vector<std::string> fleet_warnings(const Settings& settings);

}  // namespace etcdmon::app
