// rpc/exchange.hpp: the state of one call on an HTTP/2 session.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>

#include "base/clock.hpp"
#include "base/error.hpp"
#include "rpc/framing.hpp"
#include "rpc/intrusive_list.hpp"
#include "rpc/metadata.hpp"
#include "rpc/status.hpp"

namespace etcdmon::rpc {

/// One call: the request, the response and the progress of both. The caller owns it and may reuse
/// it for further calls.
///
/// Threads:  the loop of its session only.
/// Lifetime: after Http2Session::submit() it must not be moved or destroyed until next_ready()
///           returns it as done, or until Http2Session::cancel().
class Exchange : public IntrusiveNode<struct CallTag>,
                 public IntrusiveNode<struct ReadyTag>,
                 public IntrusiveNode<struct DeadlineTag> {
 public:
  virtual ~Exchange() = default;

  std::string_view path;  ///< "/etcdserverpb.KV/Range"
  const Metadata* metadata = nullptr;
  Deadline deadline = Deadline::max();  ///< max(): none

  /// The call is done, or a stream received a message or can send the next one. The owner of the
  /// session calls it when no function of the session is on the stack, so it may call the session.
  virtual void ready() = 0;

  bool done() const { return done_; }
  /// Why the call failed; nullopt: OK. Only valid if done().
  const std::optional<Error>& error() const { return error_; }
  /// True after the request's headers were sent. The server may have processed the request.
  bool submitted() const { return stream_id_ > 0; }

 protected:
  enum class Kind : std::uint8_t { kUnary, kStream };
  explicit Exchange(Kind kind) : kind_(kind) {}

  /// True until flow control has accepted the whole outgoing message.
  bool sending() const { return outgoing_.incomplete; }

 private:
  friend class Http2Session;
  friend class DeadlineQueue;
  friend struct Http2Callbacks;

  /// The message that is being sent.
  struct Outgoing {
    Prefix prefix{};
    std::string_view message;
    std::size_t offset = 0;   ///< the sent bytes of prefix and message
    bool incomplete = false;  ///< not sent in full
    bool last = false;        ///< no other message follows
  };
  /// Where a DeadlineQueue stores the exchange.
  struct DeadlinePosition {
    std::int8_t fifo = -1;
    std::size_t heap_index = 0;
  };

  void reset(std::size_t max_message, bool partial_messages);

  const Kind kind_;
  bool done_ = false;
  DeadlinePosition deadline_position_;
  std::int32_t stream_id_ = 0;
  std::size_t unacknowledged_ = 0;  ///< received bytes that no WINDOW_UPDATE covers yet
  Outgoing outgoing_;
  ResponseHead head_;
  MessageReader reader_;
  std::optional<Error> error_;
};

/// A call with one request and one response.
class UnaryExchange : public Exchange {
 public:
  UnaryExchange() : Exchange(Kind::kUnary) {}

  std::string_view request;  ///< without gRPC's prefix; must outlive the call
  /// Valid if done() without an error. It may be moved from, or kept to reuse its memory.
  std::string response;

 private:
  friend class Http2Session;
  friend struct Http2Callbacks;
  bool has_response_ = false;
};

/// A call with several messages in either direction. Received messages wait for
/// Http2Session::take_message(); flow control limits their size.
class StreamExchange : public Exchange {
 public:
  StreamExchange() : Exchange(Kind::kStream) {}

  bool partial_messages = false;  ///< see Call

  bool has_message() const { return !received_.empty(); }
  using Exchange::sending;

 private:
  friend class Http2Session;
  friend struct Http2Callbacks;
  std::deque<std::string> received_;
  std::string sent_message_;  ///< the storage of the outgoing message
};

}  // namespace etcdmon::rpc
