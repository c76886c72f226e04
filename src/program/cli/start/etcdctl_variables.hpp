// cli/start/etcdctl_variables.hpp: the ETCDCTL_* variables as flags of `config init`.
#pragma once

#include <string>
#include <vector>

#include "config/flags.hpp"
#include "config/loader.hpp"

namespace etcdmon::cli {

/// Empty: neither is set.
std::string flag_else_variable(const config::ParsedFlags& flags, const char* flag,
                               const config::Environment& environment, const char* variable);

/// Flags for the ETCDCTL_* variables that the monitor's own flags and variables do not override.
/// Prints which variables it uses.
std::vector<std::string> import_etcdctl_variables(const config::ParsedFlags& flags,
                                                  const config::Environment& environment);

}  // namespace etcdmon::cli
