// auth/detail/openssl.hpp: key material, random bytes and constant-time comparison.
#pragma once

#include <string>
#include <string_view>

#include "base/openssl_pointers.hpp"
#include "base/secret.hpp"
#include "os/machine.hpp"

namespace etcdmon::auth {

/// The content of a Key: either a public key or a secret.
struct KeyMaterial {
  EvpKeyPtr public_key;
  Secret secret;
};

}  // namespace etcdmon::auth

namespace etcdmon::auth::detail {

inline const unsigned char* bytes_of(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}
inline unsigned char* bytes_of(std::string& text) {
  return reinterpret_cast<unsigned char*>(text.data());
}

/// The duration does not depend on where the texts differ, only on whether their lengths differ.
bool equal_in_constant_time(std::string_view one, std::string_view other);
using os::random_bytes;

}  // namespace etcdmon::auth::detail
