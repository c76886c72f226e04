// base/shell_word.hpp: quotes text for a command that an operator pastes.
#pragma once

#include <string>
#include <string_view>

namespace etcdmon {

/// One word for a POSIX shell. Names and URLs come from the cluster, so they may contain anything.
std::string shell_word(std::string_view text);

}  // namespace etcdmon
