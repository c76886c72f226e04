#include "rpc/detail/calls.hpp"

#include <utility>

#include "base/assert.hpp"

namespace etcdmon::rpc {

UnaryCall::UnaryCall(std::shared_ptr<Http2Connection> connection, const Call& call)
    : connection_(std::move(connection)) {
  path = call.path;
  request = call.request;
  metadata = call.metadata;
  deadline = call.deadline;
  connection_->submit(*this);
}

UnaryCall::~UnaryCall() {
  // Also if the call is done: it may still be in the session's list of changed calls.
  connection_->cancel(*this);
}

Result<std::string> UnaryCall::take() {
  if (error()) return *error();
  return std::move(response);
}

// A coroutine that waits for ready(). If the coroutine is cancelled, the call is cancelled too.
class StreamCall::Wait {
 public:
  Wait(StreamCall& call, Wakeup*& registration) : call_(call), registration_(registration) {
    ETCDMON_ASSERT(registration_ == nullptr);
    registration_ = &wakeup_;
  }
  ~Wait() {
    registration_ = nullptr;
    if (!completed_ && !call_.done()) call_.connection_->cancel(call_);
  }
  Wait(const Wait&) = delete;
  Wait& operator=(const Wait&) = delete;

  auto resumed() { return wakeup_.wait(); }
  void complete() { completed_ = true; }

 private:
  StreamCall& call_;
  Wakeup*& registration_;
  Wakeup wakeup_;
  bool completed_ = false;
};

StreamCall::StreamCall(std::shared_ptr<Http2Connection> connection, Call call,
                       Connection::HalfClose half_close)
    : connection_(std::move(connection)) {
  path = call.path;
  metadata = call.metadata;
  deadline = call.deadline;
  partial_messages = call.partial_messages;
  const bool one_message = half_close == Connection::HalfClose::kYes;
  std::optional<std::string> first;
  if (one_message || !call.request.empty()) first = std::move(call.request);
  connection_->submit(*this, std::move(first),
                      one_message ? Http2Session::HalfClose::kYes : Http2Session::HalfClose::kNo);
}

StreamCall::~StreamCall() {
  connection_->cancel(*this);
}

void StreamCall::ready() {
  // The first resumed coroutine may destroy this object, so read both members before.
  Wakeup* const writer = std::exchange(writer_, nullptr);
  Wakeup* const reader = std::exchange(reader_, nullptr);
  if (writer == nullptr) {
    if (reader != nullptr) reader->set({});
    return;
  }
  writer->set({});
  if (reader != nullptr) reader->set({});
}

Task<Result<void>> StreamCall::opened() {
  while (!submitted() && !done()) {
    Wait wait(*this, writer_);
    co_await wait.resumed();
    wait.complete();
  }
  if (done() && error() && !has_message()) co_return *error();
  co_return Result<void>{};
}

Task<Result<std::optional<std::string>>> StreamCall::next() {
  for (;;) {
    if (auto message = connection_->take_message(*this)) co_return std::move(message);
    if (done()) {
      if (error()) co_return *error();
      co_return std::optional<std::string>{};
    }
    Wait wait(*this, reader_);
    co_await wait.resumed();
    wait.complete();
  }
}

Task<Result<void>> StreamCall::send(std::string message) {
  ETCDMON_ASSERT(!sending());
  if (!done()) connection_->send(*this, std::move(message));
  while (sending() && !done()) {
    Wait wait(*this, writer_);
    co_await wait.resumed();
    wait.complete();
  }
  if (!done()) co_return Result<void>{};
  if (error()) co_return *error();
  co_return Error{ErrorCode::kFailedPrecondition, "the server has ended the stream", Cause::kNone};
}

void StreamCall::finish_sending() {
  connection_->finish_sending(*this);
}

}  // namespace etcdmon::rpc
