// os/trusted_chain.hpp: asks Windows whether it trusts the certificate of a server.
#pragma once

#include <span>
#include <string>
#include <vector>

namespace etcdmon::os {

/// Only for Windows. `sent`: the server's certificate, then the others that it sent, in DER.
/// Returns the chain from that certificate to a root that Windows trusts for servers; empty: there
/// is none. Names and dates are left to the caller. Blocks for a few seconds if Windows must
/// download the root, which it does only during such a check.
std::vector<std::string> trusted_chain(std::span<const std::string> sent);

}  // namespace etcdmon::os
