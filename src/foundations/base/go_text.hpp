// base/go_text.hpp: formats and parses text like Go's standard library, which etcdctl uses.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.hpp"

namespace etcdmon {

/// Appends `text` in double quotes with Go's escapes (%q).
void append_quoted(std::string& out, std::string_view text);
std::string go_quoted(std::string_view text);

/// Removes a Go string literal ("with \x41 escapes" or `raw`) and spaces before it from the
/// beginning of `text`, and returns its value. Without a literal, returns nullopt and leaves `text`
/// unchanged.
std::optional<std::string> take_quoted(std::string_view& text);

/// Appends `text` as a string of encoding/json: <, > and & are escaped, and invalid UTF-8 becomes
/// U+FFFD.
void append_go_json(std::string& out, std::string_view text);
/// Appends `bytes` as a []byte of encoding/json: base64 with padding, in quotes.
void append_json_bytes(std::string& out, std::string_view bytes);

/// "20 kB" for 20480, like go-humanize: units of 1000, and one decimal below 10.
std::string humanized(std::uint64_t bytes);
/// "\x6b\x65\x79" for "key".
std::string hex_escaped(std::string_view bytes);
/// "1.420475ms" for 1420475, like Go's time.Duration.
std::string go_duration(std::int64_t nanoseconds);

/// strconv.ParseInt and strconv.ParseBool, with their error messages.
Result<std::int64_t> parse_go_int(std::string_view text, int base);
Result<bool> parse_go_bool(std::string_view text);

/// Decodes the character at the beginning of `text`. Returns its length; 0: invalid UTF-8.
std::size_t decode_rune(std::string_view text, char32_t& rune);
void append_rune(std::string& out, char32_t rune);

}  // namespace etcdmon
