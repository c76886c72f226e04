#include "auth/detail/openssl.hpp"

namespace etcdmon::auth::detail {

bool equal_in_constant_time(std::string_view one, std::string_view other) {
  return one.size() == other.size() && CRYPTO_memcmp(one.data(), other.data(), one.size()) == 0;
}

}  // namespace etcdmon::auth::detail
