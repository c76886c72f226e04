#include "net/detail/system_trust.hpp"

#include <cstdlib>
#include <string>
#include <vector>

#include <openssl/ssl.h>
#include <openssl/x509.h>

#include "os/platform.hpp"
#include "os/trusted_chain.hpp"

namespace etcdmon::net::detail {

namespace {

std::string der_of(const X509* certificate) {
  unsigned char* bytes = nullptr;
  const int size = i2d_X509(certificate, &bytes);
  if (size <= 0) return {};
  std::string der(reinterpret_cast<const char*>(bytes), static_cast<std::size_t>(size));
  OPENSSL_free(bytes);
  return der;
}

// Replaces OpenSSL's store by the chain that the system has found.
[[maybe_unused]] int verify_with_system(X509_STORE_CTX* check, void* /*argument*/) {
  std::vector<std::string> sent{der_of(X509_STORE_CTX_get0_cert(check))};
  const auto* const others = X509_STORE_CTX_get0_untrusted(check);
  for (int i = 0; i < sk_X509_num(others); ++i) sent.push_back(der_of(sk_X509_value(others, i)));
  auto* const trusted = sk_X509_new_null();
  std::vector<std::string> chain;
  if constexpr (os::kPlatform == os::Platform::kWindows) chain = os::trusted_chain(sent);
  for (const auto& der : chain) {
    const auto* bytes = reinterpret_cast<const unsigned char*>(der.data());
    auto* const certificate = d2i_X509(nullptr, &bytes, static_cast<long>(der.size()));
    if (certificate != nullptr) sk_X509_push(trusted, certificate);
  }
  X509_STORE_CTX_set0_trusted_stack(check, trusted);
  const int result = X509_verify_cert(check);
  X509_STORE_CTX_set0_trusted_stack(check, nullptr);
  sk_X509_pop_free(trusted, X509_free);
  return result;
}

}  // namespace

void trust_what_the_system_trusts([[maybe_unused]] SSL_CTX* context) {
  if constexpr (os::kPlatform == os::Platform::kWindows) {
    if (std::getenv(X509_get_default_cert_file_env()) == nullptr)
      SSL_CTX_set_cert_verify_callback(context, &verify_with_system, nullptr);
  }
}

}  // namespace etcdmon::net::detail
