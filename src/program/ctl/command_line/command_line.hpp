// ctl/command_line/command_line.hpp: parses the command line of ctl, and prints its help.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "ctl/command_line/command_table.hpp"
#include "ctl/command_line/flag.hpp"

namespace etcdmon::ctl {

struct CommandLine {
  const CommandSpec* command = nullptr;  ///< nullptr: only `help` is to be printed
  FlagValues flags{};                    ///< of the command, and the global ones
  std::vector<std::string> arguments{};
  std::optional<std::size_t> separator{};  ///< the number of arguments before "--"
  std::vector<std::string> warnings{};     ///< about ETCDCTL_* variables
  std::string help{};                      ///< if not empty, print it instead of running a command
};

/// Commands may be abbreviated if that is unambiguous ("mem li"). Flags may be anywhere.
/// Errors: the message is printed after "Error: "; the exit code is 1.
Result<CommandLine> parse_command_line(std::span<const std::string> words, Environment environment);

/// `words`: a command, a group of commands, or nothing for an overview.
Result<std::string> help_for(std::span<const std::string> words);
/// Unlike the overview, it has a line for each command of a group.
std::string list_all_commands();

}  // namespace etcdmon::ctl
