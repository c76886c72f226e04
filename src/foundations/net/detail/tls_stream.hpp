// net/detail/tls_stream.hpp: the common part of TLS clients and servers: OpenSSL on the
// non-blocking socket.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "base/openssl_pointers.hpp"
#include "net/detail/socket_stream.hpp"

namespace etcdmon::net::detail {

class TlsStream : public SocketStream {
 public:
  ~TlsStream() override;

  IoResult try_read(std::span<std::byte> into) override;
  IoResult try_write(std::span<const std::byte> from) override;
  Task<> wait_readable() override;
  Task<> wait_writable() override;
  void close() override;
  bool is_tls() const override { return true; }
  /// Includes refused certificates.
  const std::vector<Certificate>& peer_certificates() const override { return certificates_; }

 protected:
  // The result of the last socket operation.
  struct Wire {
    int error = 0;  // for socket_error()
    bool ended = false;
    bool is_drained = false;  // the last read got less than it asked for
    std::uint8_t count = 0;
    std::array<char, 5> first_bytes{};
  };

  TlsStream(Socket socket, const asio::ip::tcp::endpoint& peer, SSL_CTX* context);

  /// Reads OpenSSL's error queue. `doing` begins the message.
  virtual Error explain_failure(std::string_view doing, int ssl_error) = 0;
  /// Explains a failed write with an alert that the peer had sent before.
  virtual bool closed_with_tls_alert() { return false; }
  void fail(std::string_view doing, int ssl_error);

  SslPtr ssl_;  // null after close()
  Wire wire_;
  std::vector<Certificate> certificates_;
  std::unique_ptr<Error> error_;  // final: OpenSSL must not be called again
  bool established_ = false;

 private:
  struct Bio;  // the functions that OpenSSL reads and writes with

  bool buffered_ = false;  // OpenSSL may hold bytes that are no longer in the socket
  bool read_wants_write_ = false;
  bool write_wants_read_ = false;
};

}  // namespace etcdmon::net::detail
