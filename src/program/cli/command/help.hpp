// cli/command/help.hpp: the output of --help, --help-all and --version.
#pragma once

#include <string>

#include "cli/command/command.hpp"

namespace etcdmon::cli {

/// --help: the purpose, the first examples and the main flags, on about 40 lines.
std::string short_help(const CommandPath& path);
/// --help-all: everything that the command declares, and the shared flags that it takes.
std::string full_help(const CommandPath& path);
/// For the reference: the full help without the shared flags, and without what a subcommand has in
/// common with its parent.
std::string reference_entry(const CommandPath& path);
/// `help flags`: the flags that many commands take.
std::string shared_flags_help();

std::string version_text();

}  // namespace etcdmon::cli
