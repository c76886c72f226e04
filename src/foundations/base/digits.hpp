// base/digits.hpp: decimal and hexadecimal digits, in every locale.
#pragma once

namespace etcdmon {

constexpr bool is_digit(char c) {
  return c >= '0' && c <= '9';
}

/// 0 to 15, for upper and lower case; -1 if `c` is not a hexadecimal digit.
constexpr int hex_digit(char c) {
  if (is_digit(c)) return c - '0';
  if (c >= 'a' && c <= 'f') return c - 'a' + 10;
  if (c >= 'A' && c <= 'F') return c - 'A' + 10;
  return -1;
}

}  // namespace etcdmon
