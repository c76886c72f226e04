// auth/detail/strict_json.hpp: parses JSON that has only one interpretation.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include <nlohmann/json.hpp>

namespace etcdmon::auth::detail {

/// Parses an object. nullopt: invalid JSON, trailing data, a duplicate member, or more than 16
/// levels. With duplicate members, two readers of one token could see different values.
std::optional<nlohmann::json> parse_strict_object(std::string_view text);

/// The member's text; nullptr if it is missing or not a string.
const std::string* text_at(const nlohmann::json& object, const char* name);

}  // namespace etcdmon::auth::detail
