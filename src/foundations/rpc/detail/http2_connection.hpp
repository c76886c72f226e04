// rpc/detail/http2_connection.hpp: runs an HTTP/2 session on one TCP or TLS connection.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "async/task_scope.hpp"
#include "net/stream.hpp"
#include "rpc/http2_session.hpp"

namespace etcdmon::rpc {

class Http2Connection;

class Http2ConnectionOwner {
 public:
  /// The connection is up, draining or has ended. Called before the affected calls fail.
  virtual void state_changed(Http2Connection& connection) = 0;

 protected:
  ~Http2ConnectionOwner() = default;
};

/// Accepts calls before the stream is connected and sends them afterwards.
///
/// Works in turns: passes received bytes to the session, resumes the changed calls when no function
/// of the session is on the stack, and then sends all new output at once.
///
/// Threads:  the loop only.
/// Lifetime: shared by its owner, read() and its calls. end() it before closing `scope`.
class Http2Connection : public std::enable_shared_from_this<Http2Connection> {
 public:
  Http2Connection(Executor executor, async::TaskScope& scope, Http2SessionOptions options,
                  Http2ConnectionOwner& owner);

  void submit(UnaryExchange& exchange);
  void submit(StreamExchange& exchange, std::optional<std::string> first,
              Http2Session::HalfClose half_close);
  void cancel(Exchange& exchange);
  std::optional<std::string> take_message(StreamExchange& exchange);
  void send(StreamExchange& exchange, std::string message);
  void finish_sending(StreamExchange& exchange);

  /// The connection fails if the server's SETTINGS do not arrive before `settings_deadline`.
  void attach(std::unique_ptr<net::Stream> stream, Deadline settings_deadline);
  /// Reads until the connection ends. Call it after attach(). The caller must own the connection.
  Task<> read();
  /// Fails all open calls and closes the stream.
  void end(Error why);
  /// Like end(), but does not call the owner again.
  void abandon(Error why);

  bool ended() const { return session_.state() == Http2Session::State::kEnded; }
  Http2Session::State state() const { return session_.state(); }
  const Error& error() const { return session_.error(); }
  const net::Stream* stream() const { return stream_.get(); }

 private:
  struct ScheduledTurn;
  struct TimerExpired;
  enum class Input : std::uint8_t { kEmpty, kMore };

  static Task<> write_unsent(std::shared_ptr<Http2Connection> self);
  void schedule_turn();
  void run_turn();
  void notify_owner();
  Input read_available();
  void write();
  bool write_now(std::string_view bytes);
  void start_timer();
  void on_timer();

  Executor executor_;
  async::TaskScope& scope_;
  Http2ConnectionOwner* owner_;
  Http2Session session_;
  Http2Session::State reported_state_ = Http2Session::State::kNew;
  std::unique_ptr<net::Stream> stream_;
  std::string unsent_;  ///< output that the socket did not accept; write_unsent() sends it
  Timer timer_;
  SteadyTime timer_deadline_ = SteadyTime::max();
  bool scheduled_ = false;
  bool in_turn_ = false;
};

}  // namespace etcdmon::rpc
