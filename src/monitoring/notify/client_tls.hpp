// notify/client_tls.hpp: the configuration section `tls` of a connection to a server.
#pragma once

#include <string>

#include "config/schema.hpp"
#include "net/tls.hpp"

namespace etcdmon::notify {

struct ClientTlsOptions {
  std::string ca_file;
  std::string cert_file;
  std::string key_file;
  bool insecure_skip_verify = false;

  static const config::Schema& schema();
  net::TlsOptions to_tls() const;
};

}  // namespace etcdmon::notify
