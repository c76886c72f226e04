// cli/cause/anomalies.hpp: the subcommands of `anomalies` that use a running monitor.
#pragma once

#include <string>
#include <vector>

#include "cli/command/start_up.hpp"
#include "config/flags.hpp"

namespace etcdmon::cli {

/// Of list, mute and unmute.
std::vector<config::FlagSpec> monitored_anomalies_flags();
int run_monitored_anomalies(const std::vector<std::string>& arguments, const Usage& usage);

}  // namespace etcdmon::cli
