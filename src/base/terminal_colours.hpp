// base/terminal_colours.hpp: whether output may be coloured.
#pragma once

#include <cstdlib>
#include <string_view>
#include <unistd.h>

namespace etcdmon {

/// True for a terminal, unless NO_COLOR is set or TERM is `dumb`.
inline bool shows_colours(int descriptor) {
  const auto variable = [](const char* name) {
    const char* const value = std::getenv(name);
    return std::string_view(value == nullptr ? "" : value);
  };
  return ::isatty(descriptor) == 1 && variable("NO_COLOR").empty() && variable("TERM") != "dumb";
}

}  // namespace etcdmon
