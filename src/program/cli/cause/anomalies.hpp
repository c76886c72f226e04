// cli/cause/anomalies.hpp: the subcommands of `anomalies` that use a running monitor.
#pragma once

#include <vector>

#include "cli/command/command.hpp"

namespace etcdmon::cli {

std::vector<Command> monitored_anomalies_commands();

}  // namespace etcdmon::cli
