// net/tls_server.hpp: TLS for incoming connections.
#pragma once

#include <memory>
#include <string>

#include "base/result.hpp"
#include "net/tls.hpp"

namespace etcdmon::net {

struct TlsServerOptions {
  std::string cert_file{};  ///< with its chain
  std::string key_file{};
  /// Not empty: clients are asked for a certificate of these authorities.
  std::string client_ca_file{};
  bool client_cert_required = false;
};

/// TLS 1.2 and newer. Reloads like TlsContext: files are checked when a connection arrives, at most
/// once a second.
///
/// Threads: the loop only.
class TlsServerContext {
 public:
  virtual ~TlsServerContext() = default;

  /// Errors: kInvalidArgument with the file's name.
  static Result<std::shared_ptr<TlsServerContext>> make(TlsServerOptions options);

  /// The server's certificate.
  virtual const Certificate& certificate() const = 0;
  /// Why the newest files are not in use; empty if they are.
  virtual const std::string& reload_error() const = 0;
};

/// The first certificate in a PEM file. Errors: kInvalidArgument with the file's name.
Result<Certificate> read_certificate(const std::string& path);

}  // namespace etcdmon::net
