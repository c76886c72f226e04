// os/from_chars.hpp: std::from_chars, also for double, which libc++ lacks before version 20.
#pragma once

#include <charconv>
#include <concepts>

namespace etcdmon::os {

#ifdef __cpp_lib_to_chars
using std::from_chars;
#else
std::from_chars_result from_chars(const char* first, const char* last, double& value,
                                  std::chars_format format = std::chars_format::general);

template <std::integral T>
std::from_chars_result from_chars(const char* first, const char* last, T& value, int base = 10) {
  return std::from_chars(first, last, value, base);
}
#endif

}  // namespace etcdmon::os
