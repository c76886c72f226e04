// cli/monitor/health.hpp: finds the flags of a running monitor.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace etcdmon::cli {

/// The arguments after the program etcd-monitor in the contents of /proc/PID/cmdline, where an init
/// program may stand before it. Empty if it does not run etcd-monitor.
std::vector<std::string> monitor_arguments(std::string_view command_line);

}  // namespace etcdmon::cli
