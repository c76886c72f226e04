// net/detail/system_trust.hpp: lets Windows decide which authorities a TLS client trusts.
#pragma once

#include <openssl/types.h>

namespace etcdmon::net::detail {

/// For a context without a CA file. Windows has only some of its roots until a check of its own
/// needs another one, so a copy of its list is not enough. OpenSSL still checks name, dates and
/// signatures. Does nothing on other systems, or if SSL_CERT_FILE names the authorities.
void trust_what_the_system_trusts(SSL_CTX* context);

}  // namespace etcdmon::net::detail
