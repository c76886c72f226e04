// base/integer_text.hpp: reads integers from text, without spaces, "+" or "0x".
#pragma once

#include <charconv>
#include <optional>
#include <string_view>

namespace etcdmon {

/// nullopt unless all of `text` is a number that fits into T.
template <class T>
std::optional<T> parse_integer(std::string_view text, int base = 10) {
  T number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number, base);
  if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return number;
}

/// As parse_integer(), but ignores what follows the digits.
template <class T>
std::optional<T> leading_integer(std::string_view text) {
  T number = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), number);
  return read.ec == std::errc{} ? std::optional(number) : std::nullopt;
}

}  // namespace etcdmon
