// base/stable_hash.hpp: a hash that may be stored, since it is the same in every version.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include <fmt/format.h>

namespace etcdmon {

/// FNV-1a with 64 bits. It detects damage, not forgery.
constexpr std::uint64_t fnv1a(std::string_view bytes) {
  std::uint64_t hash = 0xcbf29ce484222325U;
  for (const char c : bytes) hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3U;
  return hash;
}

/// The same in 16 hex digits.
inline std::string stable_hash(std::string_view bytes) {
  return fmt::format("{:016x}", fnv1a(bytes));
}

}  // namespace etcdmon
