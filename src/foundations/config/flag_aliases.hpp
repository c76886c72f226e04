// config/flag_aliases.hpp: other names under which parse_flags() accepts a flag.
#pragma once

#include <array>
#include <string_view>

namespace etcdmon::config {

/// Applies to a command that has `flag`, unless it has a flag of its own named `alias`.
struct FlagAlias {
  std::string_view alias;
  std::string_view flag;
};

inline constexpr std::array kFlagAliases{
    FlagAlias{"o", "w"},      FlagAlias{"output", "w"},       FlagAlias{"write-out", "w"},
    FlagAlias{"format", "w"}, FlagAlias{"comment", "reason"}, FlagAlias{"reason", "comment"}};

}  // namespace etcdmon::config
