// rpc/http2_session.hpp: a gRPC client for one HTTP/2 connection, without I/O.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "base/clock.hpp"
#include "base/error.hpp"
#include "rpc/deadline_queue.hpp"
#include "rpc/exchange.hpp"
#include "rpc/keepalive.hpp"
#include "rpc/server_preface.hpp"

struct nghttp2_session;

namespace etcdmon::rpc {

struct Http2SessionOptions {
  std::string authority;  ///< "10.0.0.1:2379"
  bool tls = false;       ///< only for the :scheme header and for error messages
  std::string user_agent = "etcd-monitor";
  std::size_t max_message = 64U << 20U;
  /// Sends a PING if the server sent nothing for this long while a call is open. At least 10 s; 0:
  /// never.
  std::chrono::milliseconds keepalive{10'000};
  std::chrono::milliseconds keepalive_timeout{5'000};
  std::int32_t stream_window = 1 << 20;
  std::int32_t connection_window = 4 << 20;
  std::uint32_t max_header_list = 64U << 10U;
};

/// States: kNew (calls wait) → open() → kHandshake (until the server's SETTINGS) → kUp → kDraining
/// (after GOAWAY: open calls may finish) → kEnded.
///
/// The session calls no callbacks. After each function that changes its state, the owner takes the
/// changed calls from next_ready() and calls their ready().
///
/// Threads:  the loop only.
/// Lifetime: destroy it after end(), when next_ready() has returned all calls.
/// Errors:   errors of the transport have a Cause. If the connection fails, all calls fail.
class Http2Session {
 public:
  enum class State : std::uint8_t { kNew, kHandshake, kUp, kDraining, kEnded };

  explicit Http2Session(Http2SessionOptions options);
  ~Http2Session();
  Http2Session(const Http2Session&) = delete;
  Http2Session& operator=(const Http2Session&) = delete;

  /// Call it when the transport is connected. The session ends if the server's SETTINGS do not
  /// arrive before `settings_deadline`.
  void open(SteadyTime now, SteadyTime settings_deadline);
  /// Processes received bytes, however they are split.
  void receive(std::span<const std::byte> bytes, SteadyTime now);
  /// Appends the bytes to send, up to about `limit` bytes.
  void produce(std::string& out, std::size_t limit, SteadyTime now);
  /// Call it when the transport has ended or to end the session. All calls fail with `why`, or with
  /// a more precise error if the server sent one before.
  void end(Error why);

  /// Starts a call. It waits until the session is up and below the server's limit of concurrent
  /// streams.
  void submit(UnaryExchange& exchange, SteadyTime now);
  enum class HalfClose : std::uint8_t { kNo, kYes };
  /// `first`: the first message, if any. kYes: no other message follows.
  void submit(StreamExchange& exchange, std::optional<std::string> first, HalfClose half_close,
              SteadyTime now);
  /// Cancels a call, with RST_STREAM if the server knows it. The exchange may be destroyed
  /// afterwards. No effect if the call is done.
  void cancel(Exchange& exchange);

  /// Removes the oldest received message, so that the server may send more.
  std::optional<std::string> take_message(StreamExchange& exchange);
  /// Only if !sending() and before finish_sending().
  void send(StreamExchange& exchange, std::string message);
  void finish_sending(StreamExchange& exchange);

  /// The next call whose state has changed; nullptr: none.
  Exchange* next_ready();
  bool has_ready() const { return !ready_.empty(); }

  /// When to call expire(); max(): never.
  SteadyTime next_deadline() const;
  void expire(SteadyTime now);

  State state() const { return state_; }
  /// Why the session is kDraining or kEnded.
  const Error& error() const { return error_; }
  /// The number of calls that are not done.
  std::size_t open_calls() const { return open_calls_; }

 private:
  friend struct Http2Callbacks;
  struct Deleter {
    void operator()(nghttp2_session* session) const;
  };
  using Calls = IntrusiveList<Exchange, CallTag>;
  /// The headers or trailers that are being received.
  struct HeaderBlock {
    Exchange* exchange = nullptr;
    std::size_t bytes = 0;
  };
  /// Details for error messages; empty: not reported.
  struct Reported {
    std::string invalid_frame;  ///< nghttp2's description of the last protocol error
    std::string goaway;         ///< the server's GOAWAY
  };

  void enqueue(Exchange& exchange, SteadyTime now);
  void start_message(Exchange& exchange, std::string_view message);
  bool can_open_stream() const;
  void start_waiting_calls();
  void submit_request(Exchange& exchange);
  void finish(Exchange& exchange, std::optional<Error> error,
              std::optional<std::uint32_t> reset = std::nullopt);
  void fail(Error why);
  void mark_ready(Exchange& exchange);
  void read_messages(Exchange& exchange, std::span<const std::byte> bytes);
  void acknowledge_partial_message(Exchange& exchange);
  bool check_preface(std::span<const std::byte>& bytes);
  SteadyTime keepalive_deadline() const;
  void check_keepalive(SteadyTime now);
  Error deadline_error(const Exchange& exchange) const;
  Error goaway_error() const;

  Http2SessionOptions options_;
  State state_ = State::kNew;
  Error error_;
  std::unique_ptr<nghttp2_session, Deleter> h2_;
  Calls waiting_;  ///< not yet submitted to nghttp2
  Calls active_;
  IntrusiveList<Exchange, ReadyTag> ready_;
  DeadlineQueue deadlines_;
  std::size_t open_calls_ = 0;
  std::uint32_t open_streams_ = 0;  ///< including cancelled calls whose RST_STREAM is not yet sent
  SteadyTime now_;                  ///< the time of the current function call
  ServerPreface preface_;
  Keepalive keepalive_;
  HeaderBlock header_block_;
  Reported reported_;
};

}  // namespace etcdmon::rpc
