// promql/replacement.hpp: inserts the groups of a match into a replacement text, as Go does.
#pragma once

#include <map>
#include <span>
#include <string>
#include <string_view>

namespace etcdmon::promql {

/// `$1`, `${1}`, `$name`, and `$$` for a dollar sign. The longest name counts: `$1x` is the group
/// "1x". Unknown groups are empty. `groups[0]` is the whole match, `names` has the numbers of named
/// groups.
std::string insert_groups(std::string_view replacement, std::span<const std::string_view> groups,
                          const std::map<std::string, int>& names);

}  // namespace etcdmon::promql
