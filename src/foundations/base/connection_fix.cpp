#include "base/connection_fix.hpp"

namespace etcdmon {

std::string_view connection_fix(ErrorReason reason) {
  switch (reason) {
    // A published port or a load balancer also closes connections, if no etcd is behind it.
    case ErrorReason::kMayNeedTls:
      return "If etcd is running at this endpoint, it requires TLS: use `https://` in "
             "`--endpoints`, and set `--cacert`.";
    case ErrorReason::kMayLackTls:
      return "If etcd is running at this endpoint, it does not use TLS: use `http://` in "
             "`--endpoints`.";
    case ErrorReason::kUnknownAuthority:
      return "Set `--cacert` (`tls.ca_file` in the configuration) to the CA that signed etcd's "
             "certificate.";
    case ErrorReason::kWrongHostName:
      return "Use a host name or address that etcd's certificate is valid for, or reissue the "
             "certificate with this one. `tls.server_name` helps only if all members' certificates "
             "have that name.";
    case ErrorReason::kNoClientCertificate:
      return "etcd requires a client certificate: set `--cert` and `--key` (`tls.cert_file` and "
             "`tls.key_file` in the configuration).";
    case ErrorReason::kClientCertificateRejected:
      return "Set `--cert` and `--key` (`tls.cert_file` and `tls.key_file` in the configuration) "
             "to a client certificate from the CA in etcd's `--trusted-ca-file`.";
    case ErrorReason::kNoUser:
      return kLoginRequired;
    case ErrorReason::kWrongPassword:
      return "etcd rejected the login: correct `--user` or `--password-file` (`user` or "
             "`password_file` in the configuration).";
    default:
      return {};
  }
}

}  // namespace etcdmon
