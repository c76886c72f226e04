// cli/start/config_init.hpp: `config init`.
#pragma once

#include "cli/command/command.hpp"

namespace etcdmon::cli {

Command config_init_command();

}  // namespace etcdmon::cli
