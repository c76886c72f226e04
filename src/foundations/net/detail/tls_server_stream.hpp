// net/detail/tls_server_stream.hpp: the server side of a TLS connection.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "async/semaphore.hpp"
#include "net/detail/tls_files.hpp"
#include "net/detail/tls_stream.hpp"
#include "net/tls_server.hpp"

namespace etcdmon::net::detail {

/// Threads: the loop only.
class OpensslServerContext final : public TlsServerContext, private ReloadableFiles {
 public:
  static Result<std::shared_ptr<OpensslServerContext>> make(TlsServerOptions options);

  const Certificate& certificate() const override { return certificate_; }
  const std::string& reload_error() const override { return ReloadableFiles::reload_error(); }

  using ReloadableFiles::refresh;
  SSL_CTX* native() const { return context_.get(); }

 private:
  explicit OpensslServerContext(TlsServerOptions options);
  Result<void> load_again() override;
  Result<void> ask_for_certificates(SSL_CTX* context) const;

  TlsServerOptions options_;
  SslContextPtr context_;
  Certificate certificate_;
};

/// The handshake happens while reading. Answering a client's hello takes a millisecond of the loop,
/// so only one connection is served at a time, and other work runs in between. Waiting for a slow
/// client blocks nothing.
class TlsServerStream final : public TlsStream {
 public:
  TlsServerStream(Socket socket, const asio::ip::tcp::endpoint& peer,
                  std::shared_ptr<OpensslServerContext> context);

  IoResult try_read(std::span<std::byte> into) override;
  Task<> wait_readable() override;
  /// Common name in the client's verified certificate; empty: none was sent.
  const std::string& client_name() const { return client_name_; }

 private:
  Task<> wait_for_turn();
  Error explain_failure(std::string_view doing, int ssl_error) override;

  std::shared_ptr<OpensslServerContext> context_;
  async::Semaphore::Permit turn_;
  std::string client_name_;
};

/// For any stream of the server.
std::string_view client_name(const Stream& stream);

}  // namespace etcdmon::net::detail
