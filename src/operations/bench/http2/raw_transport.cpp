// The requests of RawTransport, and the end of calls.
#include "bench/http2/raw_transport.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

namespace etcdmon::bench {

namespace {

constexpr std::uint32_t kStreamWindow = 1U << 20U;
constexpr std::uint32_t kConnectionWindow = 4U << 20U;
constexpr std::uint32_t kMaxHeaderList = 64U << 10U;
constexpr std::int32_t kLastStreamId = 0x7fff'fff0;

}  // namespace

RawTransport::RawTransport(const TransportOptions& options, CallEvents& events)
    : events_(events),
      encoder_(options),
      decoder_(kMaxHeaderList),
      readers_{.max_message = options.max_message, .unused = {}} {
  h2::append_connection_preface(output(), kStreamWindow, kConnectionWindow, kMaxHeaderList);
}

RawTransport::~RawTransport() {
  while (auto* call = calls_.any()) remove(*call);
  for (auto& queued : queue_.calls) queued.call->state = Call::State::kIdle;
}

void RawTransport::start(Call& call, std::string_view path, Payload message, HalfClose half_close) {
  call.has_message = false;
  call.grpc_content = false;
  call.http_status = 0;
  call.bytes_since_update = 0;
  call.half_closed = false;
  call.id = 0;
  if (state_ == State::kDraining || state_ == State::kEnded) {
    events_.on_end(call, &shutdown_.error);
    return;
  }
  if (can_open_stream() && queue_.calls.empty()) {
    submit(call, path, message, half_close);
    return;
  }
  call.state = Call::State::kQueued;
  if (state_ == State::kUp) ++queue_.stream_limited;
  queue_.calls.push_back(QueuedCall{.call = &call,
                                    .path = path,
                                    .message = {message.begin(), message.end()},
                                    .half_close = half_close,
                                    .more_messages = {}});
}

void RawTransport::submit(Call& call, std::string_view path, Payload message,
                          HalfClose half_close) {
  if (ping_.due) answer_ping();
  const auto block = encoder_.block(path);
  call.id = std::exchange(next_id_, next_id_ + 2);
  call.state = Call::State::kHeaders;
  call.send_window = server_.initial_window;
  calls_.insert(call.id, call);
  if (next_id_ >= kLastStreamId) {
    shutdown_.error =
        Error{ErrorCode::kUnavailable, "the connection has run out of stream ids", Cause::kGoAway};
    state_ = State::kDraining;
  }
  h2::append_frame(output(), h2::Type::kHeaders, h2::flag::kEndHeaders, call.id,
                   std::as_bytes(std::span(block)));
  sender_.send(call, message, half_close == HalfClose::kYes);
}

void RawTransport::send(Call& call, Payload message) {
  if (call.idle() || call.half_closed) return;
  if (call.state != Call::State::kQueued) {
    sender_.send(call, message, false);
    return;
  }
  const auto queued = std::ranges::find(queue_.calls, &call, &QueuedCall::call);
  if (queued != queue_.calls.end())
    queued->more_messages.emplace_back(message.begin(), message.end());
}

void RawTransport::start_queued() {
  while (!queue_.calls.empty() && can_open_stream()) {
    auto queued = std::move(queue_.calls.front());
    queue_.calls.pop_front();
    submit(*queued.call, queued.path, queued.message, queued.half_close);
    for (const auto& message : queued.more_messages) sender_.send(*queued.call, message, false);
  }
}

void RawTransport::cancel(Call& call) {
  if (call.idle()) return;
  if (call.state != Call::State::kQueued) {
    h2::append_rst_stream(output(), call.id, h2::Code::kCancel);
  }
  remove(call);
  start_queued();
}

void RawTransport::finish(Call& call, const Error* error, std::optional<h2::Code> reset) {
  if (reset) h2::append_rst_stream(output(), call.id, *reset);
  remove(call);
  events_.on_end(call, error);
}

void RawTransport::remove(Call& call) {
  if (call.state == Call::State::kQueued) {
    std::erase_if(queue_.calls, [&call](const QueuedCall& q) { return q.call == &call; });
  } else {
    calls_.erase(call.id);
    sender_.discard(call);
  }
  if (call.partial_message != nullptr) {
    auto* reader = static_cast<rpc::MessageReader*>(std::exchange(call.partial_message, nullptr));
    readers_.unused.emplace_back(reader);
  }
  call.state = Call::State::kIdle;
}

void RawTransport::close(const Error& why) {
  // The server's GOAWAY explains more than the closed connection after it.
  end_all(shutdown_.goaway.empty() || why.cause == Cause::kLocal ? why : goaway_error());
}

bool RawTransport::fail_connection(h2::Code code, std::string_view why) {
  if (state_ == State::kEnded) return false;
  h2::append_goaway(output(), code);
  end_all(Error{ErrorCode::kUnavailable, fmt::format("the server violated HTTP/2: {}", why),
                Cause::kProtocol});
  return false;
}

void RawTransport::end_all(Error why) {
  if (state_ == State::kEnded) return;
  shutdown_.error = std::move(why);
  state_ = State::kEnded;
  while (auto* call = calls_.any()) finish(*call, &shutdown_.error);
  while (!queue_.calls.empty()) finish(*queue_.calls.front().call, &shutdown_.error);
}

Error RawTransport::goaway_error() const {
  return Error{ErrorCode::kUnavailable,
               fmt::format("the server is closing the connection: {}", shutdown_.goaway),
               Cause::kGoAway};
}

std::unique_ptr<Transport> make_raw_transport(const TransportOptions& options, CallEvents& events) {
  return std::make_unique<RawTransport>(options, events);
}

}  // namespace etcdmon::bench
