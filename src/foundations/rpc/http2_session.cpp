#include "rpc/http2_session.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <nghttp2/nghttp2.h>

#include "base/assert.hpp"
#include "rpc/detail/http2_callbacks.hpp"

namespace etcdmon::rpc {

namespace {

constexpr std::size_t kMaxMetadata = 16;

bool valid_field(const Metadata::value_type& field) {
  const auto* name = reinterpret_cast<const std::uint8_t*>(field.first.data());
  const auto* value = reinterpret_cast<const std::uint8_t*>(field.second.data());
  return !field.first.starts_with(':') &&
         nghttp2_check_header_name(name, field.first.size()) != 0 &&
         nghttp2_check_header_value(value, field.second.size()) != 0;
}

bool valid_metadata(const Metadata* metadata) {
  if (metadata == nullptr) return true;
  return metadata->size() <= kMaxMetadata && std::ranges::all_of(*metadata, valid_field);
}

// Depending on its version, grpc-go resets the stream or sends the error of the call's context.
bool is_given_up_by_server(const Error& error) {
  if (error.cause == Cause::kReset) return error.code == ErrorCode::kCancelled;
  return error.cause == Cause::kNone &&
         (error.code == ErrorCode::kDeadlineExceeded || error.reason == ErrorReason::kCallExpired);
}

}  // namespace

void Exchange::reset(std::size_t max_message, bool partial_messages) {
  done_ = false;
  stream_id_ = 0;
  unacknowledged_ = 0;
  outgoing_.last = false;
  head_.reset();
  reader_.reset(max_message, partial_messages);
  error_.reset();
}

Http2Session::Http2Session(Http2SessionOptions options)
    : options_(std::move(options)),
      preface_(options_.tls),
      keepalive_(options_.keepalive, options_.keepalive_timeout) {
  h2_.reset(Http2Callbacks::make_client(this));
}

Http2Session::~Http2Session() {
  ETCDMON_ASSERT(open_calls_ == 0);
}

void Http2Session::Deleter::operator()(nghttp2_session* session) const {
  nghttp2_session_del(session);
}

void Http2Session::open(SteadyTime now, SteadyTime settings_deadline) {
  if (state_ != State::kNew) return;
  state_ = State::kHandshake;
  now_ = now;
  keepalive_.received_bytes(now);
  preface_.set_deadline(settings_deadline);
  Http2Callbacks::submit_settings(h2_.get(), options_);
}

void Http2Session::receive(std::span<const std::byte> bytes, SteadyTime now) {
  if (state_ == State::kEnded || state_ == State::kNew) return;
  now_ = now;
  keepalive_.received_bytes(now);
  if (!preface_.passed() && !check_preface(bytes)) return;
  const auto* data = reinterpret_cast<const std::uint8_t*>(bytes.data());
  const auto taken = nghttp2_session_mem_recv(h2_.get(), data, bytes.size());
  if (taken < 0) {
    const auto* reason = reported_.invalid_frame.empty() ? nghttp2_strerror(static_cast<int>(taken))
                                                         : reported_.invalid_frame.c_str();
    fail(Error{ErrorCode::kUnavailable, fmt::format("the server violated HTTP/2: {}", reason),
               Cause::kProtocol});
  }
}

bool Http2Session::check_preface(std::span<const std::byte>& bytes) {
  switch (preface_.check(bytes)) {
    case ServerPreface::Check::kIncomplete:
      return false;
    case ServerPreface::Check::kOtherProtocol:
      fail(preface_.error("did not send HTTP/2 SETTINGS"));
      return false;
    case ServerPreface::Check::kSettings:
      break;
  }
  const auto& header = preface_.header();
  const auto* data = reinterpret_cast<const std::uint8_t*>(header.data());
  if (nghttp2_session_mem_recv(h2_.get(), data, header.size()) >= 0) return true;
  fail(preface_.error("sent invalid HTTP/2 SETTINGS"));
  return false;
}

void Http2Session::produce(std::string& out, std::size_t limit, SteadyTime now) {
  if (state_ == State::kEnded || state_ == State::kNew) return;
  now_ = now;
  start_waiting_calls();
  while (out.size() < limit && state_ != State::kEnded) {
    const std::uint8_t* data = nullptr;
    const auto size = nghttp2_session_mem_send(h2_.get(), &data);
    if (size < 0) {
      fail(Error{ErrorCode::kInternal,
                 fmt::format("HTTP/2: {}", nghttp2_strerror(static_cast<int>(size))),
                 Cause::kLocal});
      return;
    }
    if (size == 0) {
      if (waiting_.empty() || !can_open_stream()) return;
      start_waiting_calls();  // sending RST_STREAM has freed streams
      continue;
    }
    out.append(reinterpret_cast<const char*>(data), static_cast<std::size_t>(size));
  }
}

bool Http2Session::can_open_stream() const {
  if (state_ != State::kUp) return false;
  return open_streams_ <
         nghttp2_session_get_remote_settings(h2_.get(), NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS);
}

void Http2Session::start_waiting_calls() {
  while (!waiting_.empty() && can_open_stream()) submit_request(waiting_.front());
}

void Http2Session::submit_request(Exchange& exchange) {
  Calls::remove(exchange);
  if (active_.empty()) keepalive_.became_busy(now_);
  const auto id = Http2Callbacks::submit_request(*this, exchange);
  if (id < 0) {
    finish(exchange, Error{ErrorCode::kInternal, fmt::format("HTTP/2: {}", nghttp2_strerror(id)),
                           Cause::kLocal});
    return;
  }
  exchange.stream_id_ = id;
  active_.push_back(exchange);
  ++open_streams_;
  if (exchange.kind_ == Exchange::Kind::kStream) mark_ready(exchange);
}

void Http2Session::enqueue(Exchange& exchange, SteadyTime now) {
  now_ = now;
  ++open_calls_;
  if (state_ == State::kEnded || state_ == State::kDraining) {
    finish(exchange, error_);
  } else if (!valid_metadata(exchange.metadata)) {
    finish(exchange, Error{ErrorCode::kInvalidArgument,
                           fmt::format("the metadata has an invalid header field, or more than {} "
                                       "fields",
                                       kMaxMetadata),
                           Cause::kLocal});
  } else if (exchange.deadline <= now) {
    finish(exchange, Error{ErrorCode::kDeadlineExceeded,
                           "the deadline had already passed when the call began", Cause::kTimeout,
                           ErrorReason::kDeadlinePassed});
  } else {
    deadlines_.add(exchange, now);
    waiting_.push_back(exchange);
  }
}

void Http2Session::submit(UnaryExchange& exchange, SteadyTime now) {
  exchange.reset(options_.max_message, false);
  exchange.response.clear();
  exchange.has_response_ = false;
  exchange.outgoing_.last = true;
  start_message(exchange, exchange.request);
  enqueue(exchange, now);
}

void Http2Session::submit(StreamExchange& exchange, std::optional<std::string> first,
                          HalfClose half_close, SteadyTime now) {
  exchange.reset(options_.max_message, exchange.partial_messages);
  exchange.received_.clear();
  exchange.outgoing_.incomplete = false;
  if (first) {
    exchange.sent_message_ = *std::move(first);
    start_message(exchange, exchange.sent_message_);
  }
  exchange.outgoing_.last = half_close == HalfClose::kYes;
  enqueue(exchange, now);
}

void Http2Session::start_message(Exchange& exchange, std::string_view message) {
  exchange.outgoing_.message = message;
  exchange.outgoing_.prefix = prefix_of(message.size());
  exchange.outgoing_.offset = 0;
  exchange.outgoing_.incomplete = true;
}

void Http2Session::send(StreamExchange& exchange, std::string message) {
  ETCDMON_ASSERT(!exchange.outgoing_.incomplete && !exchange.outgoing_.last);
  if (exchange.done_) return;
  exchange.sent_message_ = std::move(message);
  start_message(exchange, exchange.sent_message_);
  if (exchange.stream_id_ > 0) nghttp2_session_resume_data(h2_.get(), exchange.stream_id_);
}

void Http2Session::finish_sending(StreamExchange& exchange) {
  if (exchange.done_ || std::exchange(exchange.outgoing_.last, true)) return;
  if (exchange.stream_id_ > 0) nghttp2_session_resume_data(h2_.get(), exchange.stream_id_);
}

std::optional<std::string> Http2Session::take_message(StreamExchange& exchange) {
  if (exchange.received_.empty()) return std::nullopt;
  auto message = std::move(exchange.received_.front());
  exchange.received_.pop_front();
  if (exchange.done_) return message;
  // Acknowledge the bytes of an incomplete message only if no complete one waits. This limits the
  // memory for a slow reader to one window and one message.
  const auto acknowledged = exchange.received_.empty()
                                ? exchange.unacknowledged_
                                : std::min(exchange.unacknowledged_, message.size() + kPrefixSize);
  exchange.unacknowledged_ -= acknowledged;
  nghttp2_session_consume_stream(h2_.get(), exchange.stream_id_, acknowledged);
  return message;
}

void Http2Session::cancel(Exchange& exchange) {
  IntrusiveList<Exchange, ReadyTag>::remove(exchange);
  if (exchange.done_ || !Calls::contains(exchange)) return;
  finish(exchange, Error{ErrorCode::kCancelled, "cancelled", Cause::kLocal}, NGHTTP2_CANCEL);
  IntrusiveList<Exchange, ReadyTag>::remove(exchange);
}

// Every call ends here. `reset`: the error code of a RST_STREAM for a stream that is still open.
void Http2Session::finish(Exchange& exchange, std::optional<Error> error,
                          std::optional<std::uint32_t> reset) {
  // The server knows the deadline too, and its timer may win the race against ours.
  if (error && exchange.deadline <= now_ && is_given_up_by_server(*error))
    error = deadline_error(exchange);
  exchange.done_ = true;
  exchange.outgoing_.incomplete = false;
  exchange.error_ = std::move(error);
  Calls::remove(exchange);
  deadlines_.remove(exchange);
  --open_calls_;
  if (header_block_.exchange == &exchange) header_block_.exchange = nullptr;
  if (exchange.stream_id_ > 0) {
    nghttp2_session_set_stream_user_data(h2_.get(), exchange.stream_id_, nullptr);
    if (reset) nghttp2_submit_rst_stream(h2_.get(), NGHTTP2_FLAG_NONE, exchange.stream_id_, *reset);
  }
  mark_ready(exchange);
}

void Http2Session::mark_ready(Exchange& exchange) {
  if (!IntrusiveList<Exchange, ReadyTag>::contains(exchange)) ready_.push_back(exchange);
}

Exchange* Http2Session::next_ready() {
  return ready_.empty() ? nullptr : &ready_.pop_front();
}

void Http2Session::fail(Error why) {
  if (state_ == State::kEnded) return;
  error_ = std::move(why);
  state_ = State::kEnded;
  while (!active_.empty()) finish(active_.front(), error_);
  while (!waiting_.empty()) finish(waiting_.front(), error_);
}

void Http2Session::end(Error why) {
  if (!reported_.goaway.empty() && why.cause != Cause::kLocal) {
    why = goaway_error();
  } else if (state_ == State::kHandshake && !preface_.passed() && why.cause == Cause::kReset) {
    why = preface_.error("closed the connection without HTTP/2 SETTINGS");
    // Without any bytes, the server may also have crashed.
    if (preface_.header().empty()) why.cause = Cause::kReset;
  }
  fail(std::move(why));
}

Error Http2Session::goaway_error() const {
  return Error{ErrorCode::kUnavailable,
               fmt::format("the server is closing the connection: {}", reported_.goaway),
               Cause::kGoAway};
}

SteadyTime Http2Session::next_deadline() const {
  return std::min({deadlines_.next(), preface_.deadline(), keepalive_deadline()});
}

SteadyTime Http2Session::keepalive_deadline() const {
  return active_.empty() ? SteadyTime::max() : keepalive_.deadline();
}

void Http2Session::expire(SteadyTime now) {
  if (state_ == State::kEnded) return;
  now_ = now;
  if (preface_.deadline() <= now) {
    preface_.set_deadline(SteadyTime::max());
    auto error = preface_.error("did not send HTTP/2 SETTINGS in time");
    // A TLS port would have closed the connection, so silence is no sign of one.
    if (preface_.header().empty())
      error = {ErrorCode::kDeadlineExceeded, "the server did not send HTTP/2 SETTINGS in time",
               Cause::kTimeout};
    fail(std::move(error));
    return;
  }
  while (auto* exchange = deadlines_.pop_expired(now)) {
    auto error = deadline_error(*exchange);
    finish(*exchange, std::move(error), NGHTTP2_CANCEL);
  }
  if (keepalive_deadline() <= now) check_keepalive(now);
}

void Http2Session::check_keepalive(SteadyTime now) {
  if (keepalive_.awaits_response()) {
    fail(Error{ErrorCode::kUnavailable, "the server is not responding to PING", Cause::kTimeout});
    return;
  }
  keepalive_.sent_ping(now);
  nghttp2_submit_ping(h2_.get(), NGHTTP2_FLAG_NONE, nullptr);
}

Error Http2Session::deadline_error(const Exchange& exchange) const {
  const char* message = "no response in time";
  if (state_ == State::kNew) {
    message = "timed out while connecting";
  } else if (state_ == State::kHandshake) {
    message = "connected, but the server did not send HTTP/2 SETTINGS in time";
  } else if (exchange.stream_id_ == 0) {
    message =
        "timed out waiting for a free stream: the server limits the number of concurrent calls";
  }
  return Error{ErrorCode::kDeadlineExceeded, message, Cause::kTimeout};
}

}  // namespace etcdmon::rpc
