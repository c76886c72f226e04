// net/stream.hpp: a byte stream over TCP or TLS.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "net/endpoint.hpp"
#include "net/resolver.hpp"
#include "net/tls.hpp"

namespace etcdmon::net {

struct IoResult {
  enum class Status : std::uint8_t { kOk, kWouldBlock, kEnd, kError };
  Status status = Status::kOk;
  std::size_t bytes = 0;  ///< with kOk: more than 0
  Error error;            ///< with kError
  /// Reading, with kOk: the socket has no more bytes. Without its end, the next call would return
  /// kWouldBlock.
  bool is_drained = false;
};

struct ConnectOptions {
  Endpoint endpoint;
  std::shared_ptr<TlsContext> tls{};  ///< required if endpoint.tls
  std::vector<std::string> alpn{};    ///< offered protocols; empty: none
  /// Another protocol, or none, is the error kTls "peer does not speak h2".
  bool alpn_required = false;
  /// If set, receives the server's certificate chain, also a refused one.
  std::shared_ptr<std::vector<Certificate>> received_certificates{};
  /// TLS: a resumed session shows the certificate of its first handshake, not the current one.
  bool resume = true;
};

/// Threads:  the loop only. Lifetime: closes its socket when destroyed; must outlive its
/// operations. Cancel:   waits end with operation_aborted; afterwards only close() may be called.
class Stream {
 public:
  virtual ~Stream() = default;

  /// Resolves the name, tries the addresses one after the other within the deadline, and performs
  /// the TLS handshake. Sets TCP_NODELAY and TCP_USER_TIMEOUT. At most 8 handshakes run at once.
  /// With TLS 1.3 a server checks the client certificate after the handshake: "the server wants a
  /// client certificate" may then be the error of the first read or write, also with Cause::kTls.
  /// Errors have a Cause: kDns, kRefused, kUnreachable, kTimeout, kTls, kReset, kLocal; the message
  /// contains the address ("connect 127.0.0.1:2379: connection refused").
  static Task<Result<std::unique_ptr<Stream>>> connect(Resolver& resolver, ConnectOptions options,
                                                       Deadline deadline);
  /// Uses an accepted, connected socket (plain TCP).
  static std::unique_ptr<Stream> adopt(asio::basic_stream_socket<asio::ip::tcp, Executor> socket);

  /// Reads or writes what is possible without waiting; the span must not be empty. TLS may need to
  /// write in order to read, which wait_readable() handles. Bytes that try_write() did not accept
  /// must come first in the next try_write(), at least as many: TLS may have encrypted them
  /// already.
  virtual IoResult try_read(std::span<std::byte> into) = 0;
  virtual IoResult try_write(std::span<const std::byte> from) = 0;
  /// Returns when try_read (try_write) should be called again, which also returns errors. One
  /// waiter for each at a time.
  virtual Task<> wait_readable() = 0;
  virtual Task<> wait_writable() = 0;

  /// 0: the end of the stream.
  Task<Result<std::size_t>> read_some(std::span<std::byte> into);
  Task<Result<void>> write_all(std::span<const std::byte> from);

  /// Ends both directions at once; waiting coroutines get kEnd or kError.
  virtual void close() = 0;

  virtual int native_handle() const = 0;
  virtual bool is_tls() const = 0;
  virtual std::string peer_address() const = 0;  ///< "127.0.0.1:2379"
  /// The server's certificate chain, leaf first; empty without TLS.
  virtual const std::vector<Certificate>& peer_certificates() const = 0;
};

}  // namespace etcdmon::net
