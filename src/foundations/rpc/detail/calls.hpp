// rpc/detail/calls.hpp: calls that coroutines can wait for.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <variant>

#include "async/one_shot.hpp"
#include "rpc/connection.hpp"
#include "rpc/detail/http2_connection.hpp"

namespace etcdmon::rpc {

/// A local variable of the calling coroutine. The destructor cancels an unfinished call.
class UnaryCall final : public UnaryExchange {
 public:
  /// `call` must outlive this object.
  UnaryCall(std::shared_ptr<Http2Connection> connection, const Call& call);
  ~UnaryCall() override;

  auto wait() { return done_event_.wait(); }
  /// The response. Only after wait().
  Result<std::string> take();
  void ready() override { done_event_.set({}); }

 private:
  std::shared_ptr<Http2Connection> connection_;
  async::OneShot<std::monostate> done_event_;
};

class StreamCall final : public MessageStream, public StreamExchange {
 public:
  StreamCall(std::shared_ptr<Http2Connection> connection, Call call,
             Connection::HalfClose half_close);
  ~StreamCall() override;

  /// Waits until the request is sent or the call has failed.
  Task<Result<void>> opened();

  Task<Result<std::optional<std::string>>> next() override;
  Task<Result<void>> send(std::string message) override;
  void finish_sending() override;
  void ready() override;

 private:
  using Wakeup = async::OneShot<std::monostate>;
  class Wait;

  std::shared_ptr<Http2Connection> connection_;
  Wakeup* reader_ = nullptr;
  Wakeup* writer_ = nullptr;
};

}  // namespace etcdmon::rpc
