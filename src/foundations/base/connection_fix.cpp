#include "base/connection_fix.hpp"

#include <array>

namespace etcdmon {

namespace {

struct ConnectionFix {
  std::string_view symptom;  ///< part of a message of net, rpc or etcd
  std::string_view fix;
};

// A published port or a load balancer also closes connections, if no etcd is behind it.
constexpr std::string_view kUseHttps =
    "If etcd is running at this endpoint, it requires TLS: use `https://` in `--endpoints`, and "
    "set "
    "`--cacert`.";
constexpr std::string_view kUsePlainHttp =
    "If etcd is running at this endpoint, it does not use TLS: use `http://` in `--endpoints`.";

// The first match applies.
constexpr auto kConnectionFixes = std::to_array<ConnectionFix>({
    // Not after a timeout, which is also the symptom of a member that hangs.
    {"without HTTP/2 SETTINGS: is it a TLS port?", kUseHttps},
    {"responded with a TLS alert", kUseHttps},
    {"the peer does not speak TLS", kUsePlainHttp},
    {"does it speak TLS?", kUsePlainHttp},
    {"is signed by an unknown authority",
     "Set `--cacert` (`tls.ca_file` in the configuration) to the CA that signed etcd's "
     "certificate."},
    {") is not valid for ",
     "Use a host name or address that etcd's certificate is valid for, or reissue the certificate "
     "with this one. `tls.server_name` helps only if all members' certificates have that name."},
    {"requires a client certificate",
     "etcd requires a client certificate: set `--cert` and `--key` (`tls.cert_file` and "
     "`tls.key_file` in the configuration)."},
    {"expired", ""},
    {"rejected our client certificate",
     "Set `--cert` and `--key` (`tls.cert_file` and `tls.key_file` in the configuration) to a "
     "client certificate from the CA in etcd's `--trusted-ca-file`."},
    {"user name is empty", kLoginRequired},
    {"invalid user ID or password",
     "etcd rejected the login: correct `--user` or `--password-file` (`user` or `password_file` in "
     "the configuration)."},
});

}  // namespace

std::string_view connection_fix(std::string_view error) {
  for (const auto& [symptom, fix] : kConnectionFixes) {
    if (error.find(symptom) != std::string_view::npos) return fix;
  }
  return {};
}

}  // namespace etcdmon
