// net/detail/certificate.hpp: converts OpenSSL's certificates to plain values, and reads PEM.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/openssl_pointers.hpp"
#include "net/tls.hpp"

namespace etcdmon::net::detail {

Certificate to_certificate(X509* certificate);
std::vector<Certificate> to_certificates(const STACK_OF(X509) * chain);
/// The CA of a verified chain that expires first. A CA that the trusted certificates also have in a
/// renewed version counts as that version. Null: the chain has only the peer's own certificate.
std::shared_ptr<const Certificate> first_expiring_authority(X509_STORE_CTX* verified);

/// Every certificate of a PEM text, in its order. Errors: kInvalidArgument, without a file name, if
/// there is none or one is invalid.
Result<std::vector<X509Ptr>> parse_certificates(std::string_view pem);

}  // namespace etcdmon::net::detail
