// notify/detail/json_text.hpp: JSON as text.
#pragma once

#include <string>

#include <nlohmann/json.hpp>

namespace etcdmon::notify::detail {

using Json = nlohmann::ordered_json;

/// Bytes that are not UTF-8 become U+FFFD: a notification must be sent whatever a member's name is.
inline std::string text_of(const Json& json) {
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

}  // namespace etcdmon::notify::detail
