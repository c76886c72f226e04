// cli/start/service/remove.hpp: `service remove`, which undoes `service apply` and deletes no data.
#pragma once

#include "cli/command/command.hpp"

namespace etcdmon::cli::service {

Command remove_command();

}  // namespace etcdmon::cli::service
