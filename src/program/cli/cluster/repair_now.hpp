// cli/cluster/repair_now.hpp: `repair now`, which frees a full database without a monitor.
#pragma once

#include "cli/command/command.hpp"

namespace etcdmon::cli {

Command repair_now_command();

}  // namespace etcdmon::cli
