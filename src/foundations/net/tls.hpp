// net/tls.hpp: TLS for outgoing connections, with certificates from files that are read again when
// they change.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/result.hpp"

namespace etcdmon::net {

struct TlsOptions {
  std::string ca_file{};    ///< empty: the system's authorities
  std::string cert_file{};  ///< client certificate; requires `key_file`
  std::string key_file{};
  std::string server_name{};  ///< verified instead of the host in the address; empty: the host
  bool insecure_skip_verify = false;
};

/// A certificate from a handshake or from a file.
struct Certificate {
  std::string subject;
  std::string issuer;
  std::vector<std::string> names;  ///< DNS names and addresses for which it is valid
  WallTime not_before;
  WallTime not_after;
  /// Of the CAs that a handshake has verified this certificate with, the one that expires first.
  /// Null: it is self-signed, or was not verified.
  std::shared_ptr<const Certificate> authority{};
};

/// A client context with session cache, certificates and reload (files are checked when a
/// connection is made, at most once a second; if a new file is invalid, the old context stays in
/// use and `reload_error()` has the reason).
///
/// Threads:  the loop only.
class TlsContext {
 public:
  virtual ~TlsContext() = default;

  /// Errors: kInvalidArgument with the file's name if a file cannot be read, is not PEM, or if key
  /// and certificate do not match.
  static Result<std::shared_ptr<TlsContext>> client(TlsOptions options);

  virtual const TlsOptions& options() const = 0;
  /// The client certificate, if one is configured.
  virtual const Certificate* own_certificate() const = 0;
  /// Why the newest files are not in use; empty if they are.
  virtual const std::string& reload_error() const = 0;
};

}  // namespace etcdmon::net
