// cli/start/config_init.hpp: `config init`.
#pragma once

#include <string>
#include <vector>

namespace etcdmon::cli {

/// `arguments` include the word "init". Returns the exit code.
int run_config_init(const std::vector<std::string>& arguments);

}  // namespace etcdmon::cli
