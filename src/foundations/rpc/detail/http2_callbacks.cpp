#include "rpc/detail/http2_callbacks.hpp"

#include <algorithm>
#include <array>
#include <memory>
#include <utility>

#include <fmt/format.h>

#include "base/assert.hpp"
#include "base/function_deleter.hpp"
#include "rpc/detail/block_cache.hpp"

namespace etcdmon::rpc {

namespace {

constexpr std::size_t kFieldOverhead = 32;  // HPACK adds it to the size of each field
constexpr std::size_t kMaxDebugData = 128;
constexpr std::size_t kMaxFields = 9 + 16;

Http2Session& session_of(void* user) {
  return *static_cast<Http2Session*>(user);
}

std::string_view text_of(const std::uint8_t* data, std::size_t size) {
  return {reinterpret_cast<const char*>(data), size};
}

enum class Copy : std::uint8_t { kNo, kYes };

// nghttp2 sends the header block later, so it must copy fields that the session does not own.
nghttp2_nv field(std::string_view name, std::string_view value, Copy copy = Copy::kNo) {
  nghttp2_nv nv;
  nv.name = reinterpret_cast<std::uint8_t*>(const_cast<char*>(name.data()));  // NOLINT: C interface
  nv.value = reinterpret_cast<std::uint8_t*>(const_cast<char*>(value.data()));  // NOLINT
  nv.namelen = name.size();
  nv.valuelen = value.size();
  nv.flags = copy == Copy::kNo ? NGHTTP2_NV_FLAG_NO_COPY_NAME | NGHTTP2_NV_FLAG_NO_COPY_VALUE
                               : NGHTTP2_NV_FLAG_NONE;
  return nv;
}

// To two digits: 1987 ms become 2 s. Calls of about the same timeout then share an entry in HPACK's
// table, which would otherwise fill with timeouts: some 10 KB for each connection. The client
// itself ends the call in time.
std::chrono::milliseconds rounded_up(Duration timeout) {
  using std::chrono::milliseconds;
  const auto exact = std::max(std::chrono::ceil<milliseconds>(timeout), milliseconds(1));
  milliseconds::rep step = 1;
  while (exact.count() / step >= 100) step *= 10;
  return milliseconds((exact.count() + step - 1) / step * step);
}

using CallbacksPtr =
    std::unique_ptr<nghttp2_session_callbacks, FunctionDeleter<nghttp2_session_callbacks_del>>;

CallbacksPtr make_callbacks() {
  nghttp2_session_callbacks* raw = nullptr;
  ETCDMON_ASSERT(nghttp2_session_callbacks_new(&raw) == 0);
  CallbacksPtr callbacks(raw);
  nghttp2_session_callbacks_set_on_begin_headers_callback(raw, Http2Callbacks::on_begin_headers);
  nghttp2_session_callbacks_set_on_header_callback(raw, Http2Callbacks::on_header);
  nghttp2_session_callbacks_set_on_data_chunk_recv_callback(raw, Http2Callbacks::on_data);
  nghttp2_session_callbacks_set_on_frame_recv_callback(raw, Http2Callbacks::on_frame);
  nghttp2_session_callbacks_set_on_frame_send_callback(raw, Http2Callbacks::on_frame_sent);
  nghttp2_session_callbacks_set_on_stream_close_callback(raw, Http2Callbacks::on_stream_close);
  nghttp2_session_callbacks_set_error_callback2(raw, Http2Callbacks::on_invalid_frame);
  // From version 1.67, nghttp2 ignores an invalid field by default.
  nghttp2_session_callbacks_set_on_invalid_header_callback2(
      raw, [](auto...) -> int { return NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE; });
  return callbacks;
}

}  // namespace

nghttp2_session* Http2Callbacks::make_client(Http2Session* session) {
  static const CallbacksPtr kCallbacks = make_callbacks();
  nghttp2_option* option = nullptr;
  ETCDMON_ASSERT(nghttp2_option_new(&option) == 0);
  nghttp2_option_set_no_auto_window_update(option, 1);
  nghttp2_session* h2 = nullptr;
  const int error =
      nghttp2_session_client_new3(&h2, kCallbacks.get(), session, option, thread_block_cache());
  nghttp2_option_del(option);
  ETCDMON_ASSERT(error == 0);
  return h2;
}

void Http2Callbacks::submit_settings(nghttp2_session* h2, const Http2SessionOptions& options) {
  const std::array<nghttp2_settings_entry, 3> settings{
      {{NGHTTP2_SETTINGS_ENABLE_PUSH, 0},
       {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, static_cast<std::uint32_t>(options.stream_window)},
       {NGHTTP2_SETTINGS_MAX_HEADER_LIST_SIZE, options.max_header_list}}};
  nghttp2_submit_settings(h2, NGHTTP2_FLAG_NONE, settings.data(), settings.size());
  nghttp2_session_set_local_window_size(h2, NGHTTP2_FLAG_NONE, 0, options.connection_window);
}

std::int32_t Http2Callbacks::submit_request(Http2Session& session, Exchange& exchange) {
  std::array<nghttp2_nv, kMaxFields> fields;
  std::size_t count = 0;
  const auto add = [&](const nghttp2_nv& nv) { fields[count++] = nv; };
  std::string timeout;
  add(field(":method", "POST"));
  add(field(":scheme", session.options_.tls ? "https" : "http"));
  add(field(":path", exchange.path, Copy::kYes));
  add(field(":authority", session.options_.authority));
  add(field("te", "trailers"));
  if (exchange.deadline != Deadline::max()) {
    timeout = encode_timeout(rounded_up(exchange.deadline - session.now_));
    add(field("grpc-timeout", timeout, Copy::kYes));
  }
  add(field("content-type", "application/grpc"));
  add(field("user-agent", session.options_.user_agent));
  if (exchange.metadata != nullptr) {
    for (const auto& [name, value] : *exchange.metadata) add(field(name, value, Copy::kYes));
  }
  nghttp2_data_provider body{};
  body.read_callback = read_request;
  return nghttp2_submit_request(session.h2_.get(), nullptr, fields.data(), count, &body, &exchange);
}

Exchange* Http2Callbacks::exchange_of(nghttp2_session* h2, std::int32_t stream_id) {
  return static_cast<Exchange*>(nghttp2_session_get_stream_user_data(h2, stream_id));
}

ssize_t Http2Callbacks::read_request(nghttp2_session* h2, std::int32_t stream_id,
                                     std::uint8_t* into, std::size_t size, std::uint32_t* flags,
                                     nghttp2_data_source* /*source*/, void* user) {
  auto* exchange = exchange_of(h2, stream_id);
  if (exchange == nullptr) return NGHTTP2_ERR_DEFERRED;
  std::size_t written = 0;
  if (exchange->outgoing_.incomplete) {
    auto& offset = exchange->outgoing_.offset;
    for (; offset < kPrefixSize && written < size; ++offset) {
      into[written++] = std::to_integer<std::uint8_t>(exchange->outgoing_.prefix[offset]);
    }
    if (offset >= kPrefixSize) {
      const auto rest = exchange->outgoing_.message.substr(offset - kPrefixSize);
      const auto take = std::min(rest.size(), size - written);
      std::copy_n(rest.data(), take, into + written);
      written += take;
      offset += take;
    }
    exchange->outgoing_.incomplete = offset < kPrefixSize + exchange->outgoing_.message.size();
    if (!exchange->outgoing_.incomplete && exchange->kind_ == Exchange::Kind::kStream)
      session_of(user).mark_ready(*exchange);
  }
  if (!exchange->outgoing_.incomplete && exchange->outgoing_.last) {
    *flags |= NGHTTP2_DATA_FLAG_EOF;
  } else if (written == 0) {
    return NGHTTP2_ERR_DEFERRED;
  }
  return static_cast<ssize_t>(written);
}

int Http2Callbacks::on_begin_headers(nghttp2_session* h2, const nghttp2_frame* frame, void* user) {
  auto& session = session_of(user);
  session.header_block_.bytes = 0;
  session.header_block_.exchange = exchange_of(h2, frame->hd.stream_id);
  if (session.header_block_.exchange != nullptr)
    session.header_block_.exchange->head_.begin_block();
  return 0;
}

int Http2Callbacks::on_header(nghttp2_session* /*h2*/, const nghttp2_frame* /*frame*/,
                              const std::uint8_t* name, std::size_t name_size,
                              const std::uint8_t* value, std::size_t value_size,
                              std::uint8_t /*flags*/, void* user) {
  auto& session = session_of(user);
  auto* exchange = session.header_block_.exchange;
  if (exchange == nullptr) return 0;
  session.header_block_.bytes += name_size + value_size + kFieldOverhead;
  if (session.header_block_.bytes > session.options_.max_header_list) {
    session.finish(*exchange,
                   Error{ErrorCode::kResourceExhausted,
                         fmt::format("the headers of the response are larger than {} bytes",
                                     session.options_.max_header_list),
                         Cause::kProtocol},
                   NGHTTP2_CANCEL);
    return 0;
  }
  exchange->head_.take(text_of(name, name_size), text_of(value, value_size));
  return 0;
}

int Http2Callbacks::on_data(nghttp2_session* h2, std::uint8_t /*flags*/, std::int32_t stream_id,
                            const std::uint8_t* data, std::size_t size, void* user) {
  auto& session = session_of(user);
  auto* exchange = exchange_of(h2, stream_id);
  // Always acknowledge bytes for the connection's window, so that a slow reader of one stream only
  // blocks that stream.
  if (exchange == nullptr || exchange->kind_ == Exchange::Kind::kUnary) {
    nghttp2_session_consume(h2, stream_id, size);
  } else {
    nghttp2_session_consume_connection(h2, size);
    exchange->unacknowledged_ += size;
  }
  if (exchange != nullptr) session.read_messages(*exchange, std::as_bytes(std::span(data, size)));
  return 0;
}

void Http2Session::read_messages(Exchange& exchange, std::span<const std::byte> bytes) {
  for (;;) {
    const auto step = exchange.reader_.read(bytes);
    if (step == MessageReader::Step::kMore) break;
    if (step == MessageReader::Step::kBad) {
      finish(exchange, exchange.reader_.error(), NGHTTP2_CANCEL);
      return;
    }
    if (exchange.kind_ == Exchange::Kind::kStream) {
      static_cast<StreamExchange&>(exchange).received_.push_back(
          std::move(exchange.reader_.message()));
      mark_ready(exchange);
      continue;
    }
    auto& unary = static_cast<UnaryExchange&>(exchange);
    if (std::exchange(unary.has_response_, true)) {
      finish(exchange,
             Error{ErrorCode::kInternal, "the server sent more than one message for a unary call",
                   Cause::kProtocol},
             NGHTTP2_CANCEL);
      return;
    }
    unary.response.swap(exchange.reader_.message());
  }
  if (exchange.kind_ == Exchange::Kind::kStream) acknowledge_partial_message(exchange);
}

// Acknowledges the bytes of an incomplete message if no complete one waits. Otherwise a message
// larger than the window would never arrive.
void Http2Session::acknowledge_partial_message(Exchange& exchange) {
  if (static_cast<StreamExchange&>(exchange).has_message()) return;
  nghttp2_session_consume_stream(h2_.get(), exchange.stream_id_,
                                 std::exchange(exchange.unacknowledged_, 0));
}

int Http2Callbacks::on_frame(nghttp2_session* h2, const nghttp2_frame* frame, void* user) {
  auto& session = session_of(user);
  const bool end_stream = (frame->hd.flags & NGHTTP2_FLAG_END_STREAM) != 0;
  switch (frame->hd.type) {
    case NGHTTP2_HEADERS:
      if (session.header_block_.exchange != nullptr)
        end_of_block(session, *session.header_block_.exchange, end_stream);
      session.header_block_.exchange = nullptr;
      break;
    case NGHTTP2_DATA:
      if (!end_stream) break;
      if (auto* exchange = exchange_of(h2, frame->hd.stream_id)) {
        exchange->head_.begin_block();  // ignore a grpc-status that came before the messages
        end_of_stream(session, *exchange);
      }
      break;
    case NGHTTP2_SETTINGS:
      if ((frame->hd.flags & NGHTTP2_FLAG_ACK) != 0 ||
          session.state_ != Http2Session::State::kHandshake)
        break;
      session.state_ = Http2Session::State::kUp;
      session.preface_.set_deadline(SteadyTime::max());
      break;
    case NGHTTP2_GOAWAY:
      on_goaway(session, frame->goaway);
      break;
    case NGHTTP2_RST_STREAM:
      if (auto* exchange = exchange_of(h2, frame->hd.stream_id))
        report_close(session, *exchange, frame->rst_stream.error_code);
      break;
    default:
      break;
  }
  return 0;
}

void Http2Callbacks::end_of_block(Http2Session& session, Exchange& exchange,
                                  bool end_of_stream_too) {
  if (end_of_stream_too) {
    end_of_stream(session, exchange);
  } else if (auto refusal = non_grpc_error(exchange.head_)) {
    session.finish(exchange, std::move(refusal), NGHTTP2_CANCEL);
  }
}

void Http2Callbacks::end_of_stream(Http2Session& session, Exchange& exchange) {
  auto error = call_error(exchange.head_);
  if (!error && !exchange.reader_.between_messages()) {
    error = Error{ErrorCode::kInternal, "the server ended the call in the middle of a message",
                  Cause::kProtocol};
  } else if (!error && exchange.kind_ == Exchange::Kind::kUnary &&
             !static_cast<UnaryExchange&>(exchange).has_response_) {
    error = Error{ErrorCode::kInternal, "the server ended the call with OK but without a message",
                  Cause::kProtocol};
  }
  const bool request_sent =
      nghttp2_session_get_stream_local_close(session.h2_.get(), exchange.stream_id_) == 1;
  session.finish(exchange, std::move(error),
                 request_sent ? std::nullopt : std::optional<std::uint32_t>(NGHTTP2_NO_ERROR));
}

void Http2Callbacks::on_goaway(Http2Session& session, const nghttp2_goaway& frame) {
  const auto debug = decode_grpc_message(
      text_of(frame.opaque_data, std::min(frame.opaque_data_len, kMaxDebugData)));
  session.reported_.goaway = fmt::format("GOAWAY {}{}{}", name_of_http2_error(frame.error_code),
                                         debug.empty() ? "" : ", ", debug);
  session.error_ = session.goaway_error();
  session.state_ = Http2Session::State::kDraining;
  while (!session.waiting_.empty()) session.finish(session.waiting_.front(), session.error_);
  // Next, nghttp2 closes the streams above last_stream_id with REFUSED_STREAM.
}

void Http2Callbacks::report_close(Http2Session& session, Exchange& exchange,
                                  std::uint32_t error_code) {
  const auto name = name_of_http2_error(error_code);
  Error error{code_of_http2_error(error_code), fmt::format("the server reset the call: {}", name),
              Cause::kReset};
  session.finish(exchange, std::move(error));
}

int Http2Callbacks::on_stream_close(nghttp2_session* h2, std::int32_t stream_id,
                                    std::uint32_t error_code, void* user) {
  auto& session = session_of(user);
  if (session.open_streams_ > 0) --session.open_streams_;
  auto* exchange = exchange_of(h2, stream_id);
  if (exchange == nullptr) return 0;
  // The call was not ended by the server or by us, so the reason is GOAWAY or a response that
  // nghttp2 rejected.
  Error error = session.goaway_error();
  if (session.reported_.goaway.empty() || error_code != NGHTTP2_REFUSED_STREAM) {
    error = Error{
        ErrorCode::kInternal,
        fmt::format("the response violated HTTP/2: {}", session.reported_.invalid_frame.empty()
                                                            ? name_of_http2_error(error_code)
                                                            : session.reported_.invalid_frame),
        Cause::kProtocol};
  }
  exchange->stream_id_ = 0;  // the stream is closed: send no RST_STREAM
  session.finish(*exchange, std::move(error));
  return 0;
}

int Http2Callbacks::on_frame_sent(nghttp2_session* /*h2*/, const nghttp2_frame* frame, void* user) {
  // Only nghttp2 sends GOAWAY, after a protocol error of the server.
  if (frame->hd.type != NGHTTP2_GOAWAY) return 0;
  auto& session = session_of(user);
  const auto reason = session.reported_.invalid_frame.empty()
                          ? name_of_http2_error(frame->goaway.error_code)
                          : session.reported_.invalid_frame;
  session.fail(Error{ErrorCode::kUnavailable, fmt::format("the server violated HTTP/2: {}", reason),
                     Cause::kProtocol});
  return 0;
}

int Http2Callbacks::on_invalid_frame(nghttp2_session* /*h2*/, int /*code*/, const char* message,
                                     std::size_t size, void* user) {
  session_of(user).reported_.invalid_frame =
      decode_grpc_message({message, std::min(size, kMaxDebugData)});
  return 0;
}

}  // namespace etcdmon::rpc
