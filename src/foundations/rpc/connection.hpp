// rpc/connection.hpp: sends gRPC calls to one server and reconnects if the connection ends.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "async/retry.hpp"
#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/log.hpp"
#include "net/stream.hpp"
#include "os/socket.hpp"
#include "rpc/metadata.hpp"

namespace etcdmon::rpc {

/// Is told about each unary call of a connection.
class CallObserver {
 public:
  virtual ~CallObserver() = default;

  virtual void on_started(std::string_view path) = 0;
  /// `sent`: the request may have reached the server. `error`: nullopt if the call succeeded.
  virtual void on_ended(std::string_view path, bool sent, std::optional<ErrorCode> error) = 0;
};

struct ConnectionOptions {
  net::Endpoint endpoint;
  std::shared_ptr<net::TlsContext> tls;
  std::chrono::milliseconds dial_timeout{5'000};
  /// The delay between two attempts to reconnect.
  async::RetryPolicy backoff{.base = std::chrono::milliseconds(100),
                             .cap = std::chrono::milliseconds(5'000)};
  /// The interval of PINGs while a call is open, at least 10 s (etcd answers more frequent ones
  /// with GOAWAY too_many_pings). 0: no PINGs.
  std::chrono::milliseconds keepalive{10'000};
  std::chrono::milliseconds keepalive_timeout{5'000};  ///< for the response to a PING
  std::size_t max_message = 64U << 20U;  ///< larger responses fail with kResourceExhausted
  std::string user_agent = "etcd-monitor";
  std::shared_ptr<CallObserver> observer{};
  /// If set, TLS sessions are not resumed, and this receives the server's current certificate
  /// chain, also a refused one.
  std::shared_ptr<std::vector<net::Certificate>> received_certificates{};
};

/// The request of a call. `request` is a serialized message without gRPC's five-byte prefix.
struct Call {
  // Not an aggregate, because g++ 12 destroys an aggregate's temporary in a co_await expression
  // twice.
  Call(std::string_view p, std::string r, Deadline d, const Metadata* m = nullptr)
      : path(p), request(std::move(r)), deadline(d), metadata(m) {}

  std::string_view path;  ///< "/etcdserverpb.Maintenance/Status"; must outlive the call
  std::string request;
  Deadline deadline;
  const Metadata* metadata = nullptr;  ///< must outlive the call
  /// If set: becomes true if the request may have reached the server. Must outlive the call.
  bool* sent = nullptr;
  /// Only for streams: returns the bytes of a message as they arrive, without marking its end.
  bool partial_messages = false;
};

/// A stream of messages in one or both directions. Destroying it cancels the call.
///
/// Threads: the loop only.
/// Cancel:  next() and send() end with operation_aborted, and the call is cancelled.
class MessageStream {
 public:
  virtual ~MessageStream() = default;

  /// The next message; nullopt if the server ended the stream with OK. Flow control limits the
  /// bytes that wait for next().
  virtual Task<Result<std::optional<std::string>>> next() = 0;
  /// Ends when flow control has accepted the message.
  virtual Task<Result<void>> send(std::string message) = 0;
  /// Half-closes the stream: no other messages follow.
  virtual void finish_sending() = 0;
};

/// A change of the connection's state.
struct ConnectionEvent {
  enum class Kind : std::uint8_t { kConnecting, kConnected, kFailed, kDisconnected };
  Kind kind = Kind::kConnecting;
  Error error;  ///< with kFailed and kDisconnected
  SteadyTime at;
};

/// Receives the result of an attempt to connect. It must not use the connection.
using DialCallback = std::function<void(const Result<void>&)>;

/// Connects at start(), at dial() or at the first call. A call without a connection starts an
/// attempt or waits for the current one, and fails if the attempt fails: there is no gRPC
/// `wait_for_ready`, so that "connection refused" is reported at once. After start() it also
/// reconnects without calls, first at once and then with backoff. Calls above the server's limit of
/// concurrent streams wait.
///
/// Threads:  the loop only.
/// Lifetime: close() must have completed before destruction.
class Connection {
 public:
  Connection(Executor executor, net::Resolver& resolver, ConnectionOptions options, Logger logger);
  ~Connection();
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  /// Connects and stays connected until close(). Posts all changes of the state to `on_event`.
  void start(std::function<void(const ConnectionEvent&)> on_event = {});
  /// Begins one attempt to connect, or joins the current one. Calls `on_end` once, when the server
  /// has sent its HTTP/2 SETTINGS or the attempt has failed; that may be before dial() returns.
  void dial(DialCallback on_end);
  /// Closes the connection. Open and later calls fail with kCancelled.
  Task<> close();
  /// Closes the current connection, if any, and connects again at once.
  void reconnect();

  /// Returns the message of the response.
  /// Errors: the server's gRPC status, with Cause::kNone; or kUnavailable or kDeadlineExceeded with
  ///         the cause in the transport.
  /// Cancel: sends RST_STREAM(CANCEL) to the server.
  Task<Result<std::string>> unary(Call call);
  /// Opens a stream. Sends `call.request` as the first message unless it is empty. `call.deadline`
  /// is for the whole stream; SteadyTime::max(): none. Use HalfClose::kYes for server streaming.
  enum class HalfClose : std::uint8_t { kNo, kYes };
  Task<Result<std::unique_ptr<MessageStream>>> open(Call call, HalfClose half_close);

  bool up() const;
  /// The server's certificates of the current or last connection; empty without TLS.
  const std::vector<net::Certificate>& peer_certificates() const;
  /// Of the current connection. nullopt: there is none, or the system does not count them.
  std::optional<os::PacketCounts> packet_counts() const;
  const ConnectionOptions& options() const;

 private:
  class Core;  // NOLINT(cppcoreguidelines-virtual-class-destructor): it is final
  std::unique_ptr<Core> core_;
};

}  // namespace etcdmon::rpc
