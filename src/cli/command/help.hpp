// cli/command/help.hpp: the output of --help and --version.
#pragma once

#include <string>

#include "cli/command/command.hpp"

namespace etcdmon::cli {

std::string help_text(const CommandPath& path);
std::string version_text();

}  // namespace etcdmon::cli
