// base/json_check.hpp: finds what makes a JSON text invalid or ambiguous.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace etcdmon {

/// Why the text is invalid, or has more than one interpretation: `"at" is written twice`. Parsers
/// silently use one of two members with the same name, and not all of them the same one. nullopt:
/// the text is valid.
std::optional<std::string> json_fault(std::string_view text, std::size_t max_depth = 64);

}  // namespace etcdmon
