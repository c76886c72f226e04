// snapshot/running_sha256.hpp: the SHA-256 of bytes that arrive in pieces.
#pragma once

#include <array>
#include <string_view>

#include "base/assert.hpp"
#include "base/openssl_pointers.hpp"

namespace etcdmon::snapshot {

class RunningSha256 {
 public:
  using Sum = std::array<char, 32>;

  RunningSha256() : context_(EVP_MD_CTX_new()) {
    check(EVP_DigestInit_ex(context_.get(), EVP_sha256(), nullptr));
  }

  void add(std::string_view bytes) {
    check(EVP_DigestUpdate(context_.get(), bytes.data(), bytes.size()));
  }
  /// Returns the sum, and begins a new one.
  Sum take() {
    Sum sum{};
    check(
        EVP_DigestFinal_ex(context_.get(), reinterpret_cast<unsigned char*>(sum.data()), nullptr));
    check(EVP_DigestInit_ex(context_.get(), nullptr, nullptr));
    return sum;
  }
  /// The sum so far; more bytes may follow.
  Sum peek() const {
    RunningSha256 copy;
    check(EVP_MD_CTX_copy_ex(copy.context_.get(), context_.get()));
    return copy.take();
  }

 private:
  static void check(int status) { ETCDMON_ASSERT(status == 1); }

  EvpDigestContextPtr context_;
};

inline std::string_view bytes_of(const RunningSha256::Sum& sum) {
  return {sum.data(), sum.size()};
}

}  // namespace etcdmon::snapshot
