// bench/http2/transport.hpp: many gRPC calls over one HTTP/2 connection. Processes bytes only: the
// caller reads and writes the socket.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/clock.hpp"
#include "base/error.hpp"
#include "bench/http2/byte_queue.hpp"

namespace etcdmon::bench {

/// One call. The caller owns it, must not move it, and reuses it for later calls.
struct Call {
  enum class Kind : std::uint8_t { kUnary, kStream };

  // Set by the caller.
  Kind kind = Kind::kUnary;
  std::uint32_t tag = 0;

  // Used by the transport.
  enum class State : std::uint8_t {
    kIdle,
    kQueued,   ///< until the server allows another stream
    kHeaders,  ///< until the headers of the response
    kBody,
  };
  State state = State::kIdle;
  bool half_closed = false;   ///< the last message has been written or queued
  bool has_message = false;   ///< the response of a unary call has arrived
  bool grpc_content = false;  ///< the response has gRPC's content type
  std::int16_t http_status = 0;
  std::int32_t id = 0;                   ///< of the HTTP/2 stream
  std::int32_t send_window = 0;          ///< bytes that the server allows
  std::uint32_t bytes_since_update = 0;  ///< received since the last WINDOW_UPDATE
  void* partial_message = nullptr;       ///< reader of a message that arrives in several frames

  bool idle() const { return state == State::kIdle; }
};

/// Receives the results of calls. May start and cancel calls from these functions.
class CallEvents {
 public:
  virtual ~CallEvents() = default;
  /// `message` is valid during this function only. A unary call may still fail afterwards.
  virtual void on_message(Call& call, std::span<const std::byte> message) = 0;
  /// The call is idle again. `error` is nullptr if it succeeded; a unary call has then received
  /// exactly one message.
  virtual void on_end(Call& call, const Error* error) = 0;
};

struct TransportOptions {
  std::string authority;  ///< "10.0.0.1:2379"
  bool tls = false;       ///< only sets the :scheme header
  std::string token;      ///< etcd's auth token, sent with every call; empty: none
  std::string user_agent = "etcd-monitor-bench";
  std::size_t max_message = 64U << 20U;
};

struct TransportCounts {
  std::uint64_t stream_limited = 0;  ///< calls that waited for MAX_CONCURRENT_STREAMS
  std::uint64_t window_limited = 0;  ///< messages that waited for flow control
};

/// The states are kHandshake (until the server's SETTINGS; calls are queued), kUp, kDraining (after
/// GOAWAY; existing calls may finish) and kEnded.
///
/// Threads:  one.
/// Lifetime: all calls must have ended before destruction.
class Transport {
 public:
  enum class State : std::uint8_t { kHandshake, kUp, kDraining, kEnded };
  enum class HalfClose : std::uint8_t { kNo, kYes };

  virtual ~Transport() = default;

  /// Processes received bytes, which may be split anywhere.
  virtual void receive(std::span<const std::byte> bytes, SteadyTime now) = 0;
  /// Starts an idle call. `path` must outlive the transport. In kDraining and kEnded, the call
  /// fails immediately: on_end() is called from this function.
  virtual void start(Call& call, std::string_view path, std::span<const std::byte> message,
                     HalfClose half_close) = 0;
  /// Sends another message on a stream.
  virtual void send(Call& call, std::span<const std::byte> message) = 0;
  /// Resets the stream. on_end() is not called. No effect on an idle call.
  virtual void cancel(Call& call) = 0;
  /// To be called about every 100 ms: writes frames that were delayed to be sent with a request.
  virtual void on_tick() {}
  /// Ends every call with `why`, because the connection is closed.
  virtual void close(const Error& why) = 0;
  /// The bytes to write. The caller must consume() what it has written.
  virtual ByteQueue& output() = 0;

  virtual State state() const = 0;
  virtual const Error& error() const = 0;  ///< why the state is kDraining or kEnded
  virtual std::size_t active_calls() const = 0;
  virtual TransportCounts counts() const = 0;
};

/// The encoder for measurements. `events` must outlive it.
std::unique_ptr<Transport> make_raw_transport(const TransportOptions& options, CallEvents& events);
/// Based on rpc::Http2Session, to compare results with. `events` must outlive it.
std::unique_ptr<Transport> make_reference_transport(TransportOptions options, CallEvents& events);

}  // namespace etcdmon::bench
