// Reads the trusted roots of the keychains. The frameworks are loaded on demand, since most
// commands do not need them and their headers are only in Apple's SDK.
#include <cstdint>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>

#include <openssl/pem.h>

#include "os/machine.hpp"
#include "os/process.hpp"
#include "os/shared_library.hpp"

namespace etcdmon::os {

namespace {

struct Frameworks {
  using Reference = const void*;

  std::int32_t (*copy_anchors)(Reference* array) = nullptr;
  Reference (*copy_data)(Reference certificate) = nullptr;
  long (*count)(Reference array) = nullptr;
  Reference (*at)(Reference array, long index) = nullptr;
  const std::uint8_t* (*bytes)(Reference data) = nullptr;
  long (*length)(Reference data) = nullptr;
  void (*release)(Reference object) = nullptr;
};

Frameworks load_frameworks() {
  const SharedLibrary security("/System/Library/Frameworks/Security.framework/Security", "");
  const SharedLibrary core("/System/Library/Frameworks/CoreFoundation.framework/CoreFoundation",
                           "");
  Frameworks api;
  // The roots that the system, the administrator or the user trusts without restrictions.
  security.bind(api.copy_anchors, "SecTrustCopyAnchorCertificates");
  security.bind(api.copy_data, "SecCertificateCopyData");
  core.bind(api.count, "CFArrayGetCount");
  core.bind(api.at, "CFArrayGetValueAtIndex");
  core.bind(api.bytes, "CFDataGetBytePtr");
  core.bind(api.length, "CFDataGetLength");
  core.bind(api.release, "CFRelease");
  return api;
}

std::optional<std::string> read_anchors(const Frameworks& api) {
  const std::unique_ptr<BIO, decltype(&::BIO_free)> pem(::BIO_new(::BIO_s_mem()), &::BIO_free);
  Frameworks::Reference anchors = nullptr;
  if (!pem || api.copy_anchors(&anchors) != 0 || anchors == nullptr) return std::nullopt;
  for (long index = 0; index < api.count(anchors); ++index) {
    const auto data = api.copy_data(api.at(anchors, index));
    if (data == nullptr) continue;
    const auto* bytes = api.bytes(data);
    // One certificate that OpenSSL cannot parse would make it reject the whole list.
    if (X509* const certificate = ::d2i_X509(nullptr, &bytes, api.length(data))) {
      ::PEM_write_bio_X509(pem.get(), certificate);
      ::X509_free(certificate);
    }
    api.release(data);
  }
  api.release(anchors);
  char* text = nullptr;
  const auto size = BIO_get_mem_data(pem.get(), &text);
  return std::string(text, text + size);
}

}  // namespace

// If the keychains cannot be read, OpenSSL uses /etc/ssl/cert.pem, which is part of macOS.
const std::optional<std::string>& system_authorities() {
  static const auto kAuthorities = []() -> std::optional<std::string> {
    if (!variable("SSL_CERT_FILE").empty()) return std::nullopt;
    try {
      return read_anchors(load_frameworks());
    } catch (const std::runtime_error&) {
      return std::nullopt;
    }
  }();
  return kAuthorities;
}

}  // namespace etcdmon::os
