// base/digest.hpp: checksums of a text.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace etcdmon {

/// The 32 bytes.
std::string sha256(std::string_view bytes);
std::string sha256_hex(std::string_view bytes);
/// The 32 bytes.
std::string hmac_sha256(std::string_view key, std::string_view bytes);
std::string hex_digits(std::string_view bytes);
/// The 20 bytes. nullopt: this system does not allow SHA-1.
std::optional<std::string> sha1(std::string_view bytes);
/// As in the header Content-MD5. nullopt: this system does not allow MD5 (FIPS mode).
std::optional<std::string> md5_base64(std::string_view bytes);

}  // namespace etcdmon
