// net/detail/tls_client_stream.hpp: TLS client on the non-blocking socket, with OpenSSL.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/openssl_pointers.hpp"
#include "net/detail/tls_context.hpp"
#include "net/detail/tls_error.hpp"
#include "net/detail/tls_stream.hpp"

namespace etcdmon::net::detail {

/// Performs the handshake on a connected socket. `doing` begins the error message.
Task<Result<std::unique_ptr<Stream>>> start_tls(Socket socket, asio::ip::tcp::endpoint peer,
                                                ConnectOptions options, std::string doing,
                                                Deadline deadline);

class TlsClientStream final : public TlsStream {
 public:
  /// Lets the callbacks for sessions and refused certificates find their stream.
  static void install_callbacks(SSL_CTX* context, bool verify);

  TlsClientStream(Socket socket, const asio::ip::tcp::endpoint& peer,
                  std::shared_ptr<OpensslClientContext> context, const ConnectOptions& options);

  enum class Step : std::uint8_t { kDone, kWantsRead, kWantsWrite, kFailed };
  /// `doing` begins the message of error().
  Step shake_hands(std::string_view doing);
  /// Call it after kFailed.
  const Error& error() const { return *error_; }
  /// The protocol selected by ALPN; empty: none.
  std::string_view protocol() const;

 private:
  struct Callbacks;  // called by OpenSSL

  struct Refused {
    long error;
    int depth;
    Certificate certificate;
  };

  void set_server_name(const ConnectOptions& options);
  void set_certificates(const STACK_OF(X509) * chain);
  void offer(const std::vector<std::string>& protocols);
  TlsFailure diagnose(int ssl_error) const;
  Error explain_failure(std::string_view doing, int ssl_error) override;
  bool closed_with_tls_alert() override;

  std::shared_ptr<OpensslClientContext> context_;
  std::uint64_t generation_;
  std::string server_;       // key in the session cache: "host:port"
  std::string server_name_;  // the verified name
  std::unique_ptr<Refused> refused_;
  std::shared_ptr<const Certificate> authority_;
};

}  // namespace etcdmon::net::detail
