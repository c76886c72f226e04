// insight/detail/or_null.hpp: values that may be missing, for JSON.
#pragma once

#include <optional>
#include <string>

#include <nlohmann/json.hpp>

#include "base/clock.hpp"

namespace etcdmon::insight {

inline nlohmann::ordered_json text_or_null(const std::string& text) {
  return text.empty() ? nlohmann::ordered_json() : nlohmann::ordered_json(text);
}
inline nlohmann::ordered_json time_or_null(const std::optional<WallTime>& time) {
  return time ? nlohmann::ordered_json(to_rfc3339(*time)) : nlohmann::ordered_json();
}

}  // namespace etcdmon::insight
