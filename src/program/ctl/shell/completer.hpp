// ctl/shell/completer.hpp: completes words of ctl command lines.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace etcdmon::ctl {

/// Returns some of the keys with this prefix.
using KeySource = std::function<std::vector<std::string>(const std::string& prefix)>;

/// The possible completions of `word`, sorted: commands, flags, values of some flags, or keys.
/// `before`: the complete words before it.
std::vector<std::string> completions(std::vector<std::string> before, const std::string& word,
                                     const KeySource& keys);

}  // namespace etcdmon::ctl
