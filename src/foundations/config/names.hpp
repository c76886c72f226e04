// config/names.hpp: the rule for names that users give to clusters and channels.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include <fmt/format.h>

#include "config/option_access.hpp"

namespace etcdmon::config {

/// A valid name can stand in a path, a label, a key and a command without quoting.
inline ValueError name_error(const std::string& name) {
  constexpr std::string_view kAllowed =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
  constexpr std::size_t kLongest = 63;
  const bool fine = !name.empty() && name.size() <= kLongest &&
                    name.find_first_not_of(kAllowed) == std::string::npos;
  if (fine) return std::nullopt;
  return fmt::format(
      "\"{}\" is not a valid name; use 1 to {} letters, digits, dots, dashes and underscores", name,
      kLongest);
}

}  // namespace etcdmon::config
