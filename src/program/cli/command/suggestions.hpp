// cli/command/suggestions.hpp: what an unknown command or flag probably means.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "cli/command/command.hpp"

namespace etcdmon::cli {

struct UnknownCommand {
  std::string parent;  ///< the known words before it: "alerts silence"; empty: none
  std::string word;
  std::string next{};  ///< the word after it; empty: none
};

/// Searches `commands`, their subcommands and those of `ctl` for the word, a synonym or a similar
/// name. Returns `did you mean "ctl defrag"?`; empty if nothing fits.
std::string suggest_command(std::span<const Command* const> commands, const UnknownCommand& typed);

/// For an unknown flag that is the value of another one: "did you mean -o json?" for "json". Empty
/// if it is not.
std::string suggest_flag_with_value(const Options& options, const std::string& name);

}  // namespace etcdmon::cli
