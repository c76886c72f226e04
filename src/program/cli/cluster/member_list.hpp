// cli/cluster/member_list.hpp: `member list`.
#pragma once

#include "cli/command/command.hpp"

namespace etcdmon::cli {

Command member_list_command();

}  // namespace etcdmon::cli
