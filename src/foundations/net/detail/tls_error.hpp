// net/detail/tls_error.hpp: explains TLS failures so that users can fix them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/error.hpp"
#include "net/tls.hpp"

namespace etcdmon::net::detail {

/// The facts about a failure. Plain data, so that every message has a test.
struct TlsFailure {
  std::string_view server_name{};  ///< the verified name or address
  const TlsOptions* options = nullptr;
  const Certificate* own = nullptr;  ///< the client certificate of this side

  /// The certificate that OpenSSL refused, and the reason: an X509_V_ERR_ number; 0: none was
  /// refused.
  long verify_error = 0;
  int depth = 0;  ///< 0: the server's own, otherwise that of an authority
  std::optional<Certificate> refused{};

  int alert = -1;                  ///< the TLS alert that the server sent; -1: none
  std::string_view reason{};       ///< OpenSSL's message
  std::string_view first_bytes{};  ///< the first bytes that the server ever sent, at most five
  int socket_error = 0;            ///< error number of the socket, if it failed
  bool ended = false;              ///< the server closed the connection
  bool in_handshake = true;
};

/// `doing` describes the operation: "connect 127.0.0.1:2379". Returns kUnavailable with
/// Cause::kTls, or with kReset and similar causes if the connection failed.
Error explain(std::string_view doing, const TlsFailure& failure, WallTime now);

}  // namespace etcdmon::net::detail
