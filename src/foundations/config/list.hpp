// config/list.hpp: splits comma-separated lists of flags and environment variables.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace etcdmon::config {

/// The items without white space around them. Skips empty items, because scripts often leave a
/// comma at the end.
std::vector<std::string> split_list(std::string_view text);

}  // namespace etcdmon::config
