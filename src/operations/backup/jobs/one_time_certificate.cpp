#include "backup/jobs/one_time_certificate.hpp"

#include <memory>
#include <string>

#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include "base/openssl_pointers.hpp"

namespace etcdmon::backup {

namespace {

using X509ExtensionPtr = std::unique_ptr<X509_EXTENSION, FunctionDeleter<X509_EXTENSION_free>>;

bool add_extension(X509* certificate, int id, const char* value) {
  const X509ExtensionPtr extension(X509V3_EXT_conf_nid(nullptr, nullptr, id, value));
  return extension && X509_add_ext(certificate, extension.get(), -1) == 1;
}

bool sign_for_loopback(X509* certificate, EVP_PKEY* key) {
  constexpr long kDay = 24L * 3600;
  auto* const name = X509_get_subject_name(certificate);
  // etcd takes the user from this name, so a backup with authentication needs no password.
  const auto* const text = reinterpret_cast<const unsigned char*>("root");
  return X509_set_version(certificate, X509_VERSION_3) == 1 &&
         ASN1_INTEGER_set(X509_get_serialNumber(certificate), 1) == 1 &&
         X509_gmtime_adj(X509_getm_notBefore(certificate), -kDay) != nullptr &&
         X509_gmtime_adj(X509_getm_notAfter(certificate), kDay) != nullptr &&
         X509_set_pubkey(certificate, key) == 1 &&
         X509_NAME_add_entry_by_txt(name, "CN", MBSTRING_UTF8, text, -1, -1, 0) == 1 &&
         X509_set_issuer_name(certificate, name) == 1 &&
         add_extension(certificate, NID_basic_constraints, "critical,CA:TRUE") &&
         add_extension(certificate, NID_subject_alt_name, "IP:127.0.0.1") &&
         X509_sign(certificate, key, EVP_sha256()) > 0;
}

}  // namespace

Result<launcher::LocalEtcd::Tls> make_one_time_certificate(const std::filesystem::path& directory) {
  const auto certificate_file = (directory / "restore.crt").string();
  const auto key_file = (directory / "restore.key").string();
  const EvpKeyPtr key(EVP_EC_gen("P-256"));
  const X509Ptr certificate(X509_new());
  const BioPtr certificate_out(BIO_new_file(certificate_file.c_str(), "w"));
  const BioPtr key_out(BIO_new_file(key_file.c_str(), "w"));
  const bool written = key && certificate && certificate_out && key_out &&
                       sign_for_loopback(certificate.get(), key.get()) &&
                       PEM_write_bio_X509(certificate_out.get(), certificate.get()) == 1 &&
                       PEM_write_bio_PrivateKey(key_out.get(), key.get(), nullptr, nullptr, 0,
                                                nullptr, nullptr) == 1;
  if (!written) {
    return Error{ErrorCode::kInternal, "cannot write a certificate to " + directory.string(),
                 Cause::kLocal};
  }
  return launcher::LocalEtcd::Tls{.ca = certificate_file,
                                  .cert = certificate_file,
                                  .key = key_file,
                                  .client_auth = true,
                                  .peers = true,
                                  .client_cert = certificate_file,
                                  .client_key = key_file};
}

}  // namespace etcdmon::backup
