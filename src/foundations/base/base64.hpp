// base/base64.hpp: encodes and decodes Base64.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace etcdmon {

enum class Base64 : std::uint8_t {
  kUrl,     ///< RFC 4648 §5: "-" and "_", no padding; for tokens
  kPlain,   ///< RFC 4648 §4: "+" and "/", no padding; for password hashes
  kPadded,  ///< kPlain, padded with "="; for mail, JSON and HTTP Basic authentication
};

void append_base64(std::string& out, std::string_view bytes, Base64 variant);
std::string encode_base64(std::string_view bytes, Base64 variant = Base64::kUrl);
/// Accepts exactly one text for each sequence of bytes. nullopt for wrong padding, white space,
/// characters of another variant and unused bits that are not zero.
std::optional<std::string> decode_base64(std::string_view text, Base64 variant = Base64::kUrl);

}  // namespace etcdmon
