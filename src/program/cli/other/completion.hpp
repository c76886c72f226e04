// cli/other/completion.hpp: possible next words of a command line, for shells.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace etcdmon::cli {

/// The completions of the last word of a command line, from the same tables as --help: commands,
/// flags and some values, sorted. Empty if any text is allowed, for example a file name.
std::vector<std::string> completions_of(std::string_view line);

}  // namespace etcdmon::cli
