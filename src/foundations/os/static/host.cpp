// Adapts the C library and OpenSSL in the static Linux program to an unknown host. The program
// reads the host's data, such as /etc/hosts and its authorities, but never loads the host's code,
// which was built for another C library. The linker sends each call of NAME to __wrap_NAME, also
// those of curl and libpq (cmake/StaticProgram.cmake).
#include <array>
#include <netdb.h>
#include <span>
#include <string_view>
#include <sys/socket.h>
#include <unistd.h>

#include <nss.h>
#include <openssl/crypto.h>

namespace etcdmon::os {

namespace {

// Debian, Ubuntu and Alpine; RHEL and Fedora, in two places; SUSE; others.
constexpr std::array kBundles{"/etc/ssl/certs/ca-certificates.crt",
                              "/etc/pki/tls/certs/ca-bundle.crt",
                              "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
                              "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem"};
constexpr std::array kCertificateFolders{"/etc/ssl/certs", "/etc/pki/tls/certs"};

const char* first_readable(std::span<const char* const> paths) {
  for (const char* const path : paths) {
    if (::access(path, R_OK) == 0) return path;
  }
  return paths.front();
}

// nsswitch.conf and openssl.cnf may name only modules, such as `resolve`, `compat` or `fips`.
[[gnu::constructor(101)]] void use_built_in_modules() {
  ::__nss_configure_lookup("hosts", "files dns");
  for (const char* const database : {"passwd", "group", "services"})
    ::__nss_configure_lookup(database, "files");
  ::OPENSSL_init_crypto(OPENSSL_INIT_NO_LOAD_CONFIG, nullptr);
}

}  // namespace

int real_look_up(const char* host, const char* service, const addrinfo* hints,
                 addrinfo** found) asm("__real_getaddrinfo");
int look_up(const char* host, const char* service, const addrinfo* hints,
            addrinfo** found) asm("__wrap_getaddrinfo");
void* load_library(const char* file, int mode) asm("__wrap_dlopen");
void* load_converter(const char* file, int mode) asm("__wrap___libc_dlopen_mode");
const char* default_bundle() asm("__wrap_X509_get_default_cert_file");
const char* default_certificate_folder() asm("__wrap_X509_get_default_cert_dir");

// An empty root has no /etc/hosts.
int look_up(const char* host, const char* service, const addrinfo* hints, addrinfo** found) {
  const int failure = real_look_up(host, service, hints, found);
  if (failure == 0 || host == nullptr || std::string_view(host) != "localhost") return failure;
  const bool wants_ipv6 = hints != nullptr && hints->ai_family == AF_INET6;
  return real_look_up(wants_ipv6 ? "::1" : "127.0.0.1", service, hints, found);
}

void* load_library(const char* /*file*/, int /*mode*/) {
  return nullptr;
}

// The C library has built-in converters for ASCII and UTF-8, and loads those of other locales.
void* load_converter(const char* /*file*/, int /*mode*/) {
  return nullptr;
}

// OpenSSL asks for these two unless SSL_CERT_FILE or SSL_CERT_DIR is set.
const char* default_bundle() {
  return first_readable(kBundles);
}

const char* default_certificate_folder() {
  return first_readable(kCertificateFolders);
}

}  // namespace etcdmon::os
