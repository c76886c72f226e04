// cli/command/help.hpp: the help texts of the program, its commands and their subcommands.
#pragma once

#include <string>
#include <vector>

#include "cli/command/start_up.hpp"
#include "config/flags.hpp"

namespace etcdmon::cli {

/// `etcd-monitor --help`: at most 24 lines of 80 columns.
std::string program_overview();

/// If `words` begin with one of `usage.words`, leaves out what only concerns other subcommands.
/// A text concerns some subcommands if it begins with their names, as "add, replace: …" does, or is
/// a row "  add NAME  …". That applies to lines of `usage.about` and to the texts of flags.
std::string command_help_text(const Usage& usage, std::vector<config::FlagSpec> flags,
                              const std::vector<std::string>& words);

}  // namespace etcdmon::cli
