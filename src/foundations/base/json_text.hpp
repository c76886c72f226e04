// base/json_text.hpp: writes JSON strings, for code that writes JSON as text.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace etcdmon {

/// Appends `text` with quotes and escapes. Invalid UTF-8 becomes U+FFFD, so the result is always
/// valid JSON.
void append_json_string(std::string& out, std::string_view text);

/// The length of the UTF-8 sequence at the front of `text`, which must not be empty; 0 if it is
/// invalid.
std::size_t utf8_length(std::string_view text);
/// The position of the first byte that is not valid UTF-8; npos if there is none.
std::size_t invalid_utf8_at(std::string_view text);

}  // namespace etcdmon
