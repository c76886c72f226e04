// cli/monitor/fleet.hpp: what other commands need to know about the fleet.
#pragma once

#include "app/settings.hpp"
#include "base/clock.hpp"

namespace etcdmon::cli {

/// After a change of state.db whose entry in the audit log has the time `at`. In a fleet, waits
/// some seconds for PostgreSQL to have the change, and prints a warning if it does not. Returns
/// whether it has warned.
bool warn_if_provisional(const app::Settings& settings, WallTime at);

}  // namespace etcdmon::cli
