// base/split.hpp: splits a text at a separator.
#pragma once

#include <string_view>
#include <vector>

namespace etcdmon {

/// Keeps empty parts, so there is always at least one. `separator` must not be empty.
template <class Part = std::string_view>
std::vector<Part> split_at(std::string_view text, std::string_view separator) {
  std::vector<Part> parts;
  while (true) {
    const auto end = text.find(separator);
    parts.emplace_back(text.substr(0, end));
    if (end == std::string_view::npos) return parts;
    text.remove_prefix(end + separator.size());
  }
}

template <class Part = std::string_view>
std::vector<Part> non_empty_parts(std::string_view text, std::string_view separator) {
  auto parts = split_at<Part>(text, separator);
  std::erase(parts, std::string_view());
  return parts;
}

}  // namespace etcdmon
