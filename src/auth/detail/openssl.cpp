#include "auth/detail/openssl.hpp"

#include <unistd.h>

#include "base/assert.hpp"

namespace etcdmon::auth::detail {

bool equal_in_constant_time(std::string_view one, std::string_view other) {
  return one.size() == other.size() && CRYPTO_memcmp(one.data(), other.data(), one.size()) == 0;
}

std::string random_bytes(std::size_t count) {
  std::string bytes(count, '\0');
  ETCDMON_ASSERT(::getentropy(bytes.data(), count) == 0);  // maximum: 256 bytes
  return bytes;
}

}  // namespace etcdmon::auth::detail
