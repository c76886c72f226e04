#include "notify/client_tls.hpp"

#include "notify/common_options.hpp"

namespace etcdmon::notify {

const config::Schema& ClientTlsOptions::schema() {
  using T = ClientTlsOptions;
  using config::field;
  static const auto kSchema = config::Schema::of<T>(
      "Alerts", {field("ca_file", &T::ca_file, kAboutCaFile),
                 field("cert_file", &T::cert_file, "Client certificate (PEM)."),
                 field("key_file", &T::key_file, "Key of the client certificate (PEM)."),
                 field("insecure_skip_verify", &T::insecure_skip_verify,
                       "Accept any certificate. Only for tests.")});
  return kSchema;
}

net::TlsOptions ClientTlsOptions::to_tls() const {
  return {.ca_file = ca_file,
          .cert_file = cert_file,
          .key_file = key_file,
          .insecure_skip_verify = insecure_skip_verify};
}

}  // namespace etcdmon::notify
