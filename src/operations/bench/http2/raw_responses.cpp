// The responses of RawTransport: from received frames to the results of calls.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "bench/http2/raw_transport.hpp"
#include "bench/protobuf.hpp"

namespace etcdmon::bench {

namespace {

// Received bytes after which WINDOW_UPDATE extends the window again: half of it.
constexpr std::uint32_t kStreamUpdateSize = 1U << 19U;
constexpr std::uint32_t kConnectionUpdateSize = 2U << 20U;
constexpr std::size_t kMaxHeaderBlock = 128U << 10U;
constexpr int kMaxContinuations = 8;  // the limit of nghttp2
constexpr std::size_t kMaxDebugData = 128;

// Removes padding and priority; nullopt if the frame is too short for them.
std::optional<std::span<const std::byte>> without_padding(const h2::FrameView& frame) {
  auto payload = frame.payload;
  std::size_t padding = 0;
  if (frame.header.has(h2::flag::kPadded)) {
    if (payload.empty()) return std::nullopt;
    padding = std::to_integer<std::size_t>(payload.front());
    payload = payload.subspan(1);
  }
  if (frame.header.type == h2::Type::kHeaders && frame.header.has(h2::flag::kPriority)) {
    if (payload.size() < 5) return std::nullopt;
    payload = payload.subspan(5);
  }
  if (padding > payload.size()) return std::nullopt;
  return payload.first(payload.size() - padding);
}

}  // namespace

void RawTransport::receive(Payload bytes, SteadyTime /*now*/) {
  if (state_ == State::kEnded) return;
  auto& incomplete = input_.incomplete_frame;
  if (incomplete.empty()) {
    const auto used = read_frames(bytes);
    if (state_ != State::kEnded)
      incomplete.assign(bytes.begin() + static_cast<std::ptrdiff_t>(used), bytes.end());
  } else {
    incomplete.insert(incomplete.end(), bytes.begin(), bytes.end());
    const auto used = read_frames(incomplete);
    incomplete.erase(incomplete.begin(), incomplete.begin() + static_cast<std::ptrdiff_t>(used));
  }
  if (state_ == State::kEnded) return;
  if (input_.bytes_since_update >= kConnectionUpdateSize)
    h2::append_window_update(output(), 0, std::exchange(input_.bytes_since_update, 0));
  if (!queue_.calls.empty()) start_queued();
}

std::size_t RawTransport::read_frames(Payload bytes) {
  if (!input_.is_http2 && !check_first_frame(bytes)) return 0;
  std::size_t at = 0;
  while (bytes.size() - at >= h2::kFrameHeader) {
    const auto header = h2::read_frame_header(bytes.data() + at);
    if (header.size > h2::kMaxFrame) {
      fail_connection(h2::Code::kFrameSizeError, "a frame is larger than allowed");
      return bytes.size();
    }
    if (bytes.size() - at - h2::kFrameHeader < header.size) break;
    const h2::FrameView frame{header, bytes.subspan(at + h2::kFrameHeader, header.size)};
    if (!on_frame(frame)) return bytes.size();
    at += h2::kFrameHeader + header.size;
  }
  return at;
}

// Recognises other protocols, whose bytes would otherwise be reported as too large a frame.
bool RawTransport::check_first_frame(Payload bytes) {
  const auto text = as_text(bytes.first(std::min<std::size_t>(bytes.size(), h2::kFrameHeader)));
  Error error{ErrorCode::kUnavailable, "the server did not send HTTP/2 SETTINGS", Cause::kProtocol};
  if (text.starts_with("HTTP")) {
    error.message = "the server uses HTTP/1 instead of HTTP/2: is this the port of another server?";
  } else if (text.starts_with("\x15\x03")) {
    error.message = "the server responded with a TLS alert: use https:// for this port";
    error.reason = ErrorReason::kMayNeedTls;
  } else if (text.size() < 4 || static_cast<h2::Type>(text[3]) == h2::Type::kSettings) {
    input_.is_http2 = text.size() >= h2::kFrameHeader;
    return input_.is_http2;
  }
  end_all(std::move(error));
  return false;
}

bool RawTransport::on_frame(const h2::FrameView& frame) {
  if (headers_.stream != 0 && frame.header.type != h2::Type::kContinuation)
    return fail_connection(h2::Code::kProtocolError, "a header block is not continued");
  switch (frame.header.type) {
    case h2::Type::kData:
      return on_data(frame);
    case h2::Type::kHeaders:
      return on_headers(frame);
    case h2::Type::kPriority:
      if (frame.header.stream == 0)
        return fail_connection(h2::Code::kProtocolError, "PRIORITY for stream 0");
      return frame.payload.size() == 5 ||
             fail_connection(h2::Code::kFrameSizeError, "PRIORITY with the wrong size");
    case h2::Type::kRstStream:
      return on_rst_stream(frame);
    case h2::Type::kSettings:
      return on_settings(frame);
    case h2::Type::kPushPromise:
      return fail_connection(h2::Code::kProtocolError, "PUSH_PROMISE, which is disabled");
    case h2::Type::kPing:
      return on_ping(frame);
    case h2::Type::kGoaway:
      return on_goaway(frame);
    case h2::Type::kWindowUpdate:
      return on_window_update(frame);
    case h2::Type::kContinuation:
      return on_continuation(frame);
  }
  return true;  // HTTP/2 requires unknown frame types to be ignored
}

bool RawTransport::on_data(const h2::FrameView& frame) {
  const auto stream = frame.header.stream;
  if (stream == 0 || is_unused(stream))
    return fail_connection(h2::Code::kProtocolError, "DATA for a stream that is not open");
  const auto payload = without_padding(frame);
  if (!payload) return fail_connection(h2::Code::kProtocolError, "DATA with invalid padding");
  input_.bytes_since_update += frame.header.size;
  auto* call = calls_.find(stream);
  if (call == nullptr) return true;  // the call was cancelled
  if (call->state == Call::State::kHeaders) {
    if (call->http_status == 0)
      return fail_connection(h2::Code::kProtocolError, "DATA before HEADERS");
    fail_stream(*call, "DATA after an informational response");
    return state_ != State::kEnded;
  }
  const bool last = frame.header.has(h2::flag::kEndStream);
  call->bytes_since_update += frame.header.size;
  if (!last && call->bytes_since_update >= kStreamUpdateSize)
    h2::append_window_update(output(), stream, std::exchange(call->bytes_since_update, 0));
  read_messages(*call, *payload);
  if (!last || state_ == State::kEnded || calls_.find(stream) != call)
    return state_ != State::kEnded;
  // Without trailers there is no gRPC status: one in the headers before the messages is ignored.
  head_.reset();
  head_.http_status = call->http_status;
  head_.grpc_content = call->grpc_content;
  end_stream(*call, head_);
  return state_ != State::kEnded;
}

void RawTransport::read_messages(Call& call, Payload bytes) {
  const auto id = call.id;
  while (!bytes.empty()) {
    std::size_t size = 0;
    const bool is_complete = call.partial_message == nullptr && bytes.size() >= rpc::kPrefixSize &&
                             bytes[0] == std::byte{0} &&
                             (size = h2::read_u32(bytes.data() + 1)) <= readers_.max_message &&
                             bytes.size() - rpc::kPrefixSize >= size;
    if (!is_complete) {
      read_partial_message(call, bytes);
      return;
    }
    const auto message = bytes.subspan(rpc::kPrefixSize, size);
    bytes = bytes.subspan(rpc::kPrefixSize + size);
    // on_message() may have cancelled the call and started another one with the same object.
    if (!deliver(call, message) || call.id != id || call.idle()) return;
  }
}

void RawTransport::read_partial_message(Call& call, Payload bytes) {
  const auto id = call.id;
  auto& unused = readers_.unused;
  if (call.partial_message == nullptr) {
    if (unused.empty()) {
      call.partial_message = new rpc::MessageReader(readers_.max_message);
    } else {
      unused.back()->reset(readers_.max_message);
      call.partial_message = unused.back().release();
      unused.pop_back();
    }
  }
  auto* reader = static_cast<rpc::MessageReader*>(call.partial_message);
  for (;;) {
    switch (reader->read(bytes)) {
      case rpc::MessageReader::Step::kMore:
        if (reader->between_messages()) {
          call.partial_message = nullptr;
          unused.emplace_back(reader);
        }
        return;
      case rpc::MessageReader::Step::kBad: {
        const Error error = reader->error();
        finish(call, &error, h2::Code::kCancel);
        return;
      }
      case rpc::MessageReader::Step::kMessage:
        if (!deliver(call, std::as_bytes(std::span(reader->message())))) return;
        if (call.id != id || call.idle()) return;
        break;
    }
  }
}

bool RawTransport::deliver(Call& call, Payload message) {
  if (call.kind == Call::Kind::kUnary && std::exchange(call.has_message, true)) {
    const Error error{ErrorCode::kInternal,
                      "the server sent more than one message for a unary call", Cause::kProtocol};
    finish(call, &error, h2::Code::kCancel);
    return false;
  }
  events_.on_message(call, message);
  return true;
}

bool RawTransport::on_headers(const h2::FrameView& frame) {
  const auto stream = frame.header.stream;
  if (stream == 0 || is_unused(stream))
    return fail_connection(h2::Code::kProtocolError, "HEADERS for a stream that is not open");
  const auto payload = without_padding(frame);
  if (!payload) return fail_connection(h2::Code::kProtocolError, "HEADERS with invalid padding");
  const bool end_stream = frame.header.has(h2::flag::kEndStream);
  if (frame.header.has(h2::flag::kEndHeaders)) return on_header_block(stream, *payload, end_stream);
  headers_.block.assign(payload->begin(), payload->end());
  headers_.stream = stream;
  headers_.ends_stream = end_stream;
  headers_.continuations = 0;
  return true;
}

bool RawTransport::on_continuation(const h2::FrameView& frame) {
  if (headers_.stream == 0 || frame.header.stream != headers_.stream)
    return fail_connection(h2::Code::kProtocolError, "CONTINUATION without HEADERS");
  auto& block = headers_.block;
  if (++headers_.continuations > kMaxContinuations ||
      block.size() + frame.payload.size() > kMaxHeaderBlock)
    return fail_connection(h2::Code::kProtocolError, "a header block is too long");
  block.insert(block.end(), frame.payload.begin(), frame.payload.end());
  if (!frame.header.has(h2::flag::kEndHeaders)) return true;
  return on_header_block(std::exchange(headers_.stream, 0), block, headers_.ends_stream);
}

bool RawTransport::on_header_block(std::int32_t stream, Payload block, bool end_stream) {
  auto* call = calls_.find(stream);
  head_.reset();
  const bool trailers = call != nullptr && call->state == Call::State::kBody;
  if (call != nullptr) {
    head_.http_status = call->http_status;
    head_.grpc_content = call->grpc_content;
  }
  // Also for a cancelled call: each block may change the HPACK table.
  const auto outcome = decoder_.read(block, trailers, head_);
  if (outcome == HeaderDecoder::Outcome::kInvalidBlock)
    return fail_connection(h2::Code::kCompressionError, "a header block is not valid HPACK");
  if (call == nullptr) return true;
  if (outcome == HeaderDecoder::Outcome::kTooLarge) {
    const Error error{ErrorCode::kResourceExhausted, "the headers of the response are too large",
                      Cause::kProtocol};
    finish(*call, &error, h2::Code::kCancel);
  } else if (outcome == HeaderDecoder::Outcome::kInvalidField) {
    fail_stream(*call, "malformed header fields");
  } else if (end_stream && head_.http_status / 100 == 1) {
    fail_stream(*call, "an informational response that ends the stream");
  } else if (end_stream) {
    this->end_stream(*call, head_);
  } else if (trailers) {
    fail_stream(*call, "trailers that do not end the stream");
  } else {
    call->http_status = static_cast<std::int16_t>(head_.http_status);
    call->grpc_content = head_.grpc_content;
    if (head_.http_status >= 200) call->state = Call::State::kBody;
    if (auto error = rpc::non_grpc_error(head_)) finish(*call, &*error, h2::Code::kCancel);
  }
  return state_ != State::kEnded;
}

void RawTransport::end_stream(Call& call, const rpc::ResponseHead& head) {
  // The server may end a stream before it has received the whole request.
  const auto reset = call.half_closed && !sender_.is_waiting(call)
                         ? std::nullopt
                         : std::optional(h2::Code::kNoError);
  if (head.http_status == 200 && head.grpc_status == ErrorCode::kOk &&
      call.partial_message == nullptr && (call.has_message || call.kind == Call::Kind::kStream)) {
    finish(call, nullptr, reset);
    return;
  }
  auto error = rpc::call_error(head);
  if (!error && call.partial_message != nullptr) {
    error = Error{ErrorCode::kInternal, "the server ended the call in the middle of a message",
                  Cause::kProtocol};
  } else if (!error && call.kind == Call::Kind::kUnary && !call.has_message) {
    error = Error{ErrorCode::kInternal, "the server ended the call with OK but without a message",
                  Cause::kProtocol};
  }
  finish(call, error ? &*error : nullptr, reset);
}

void RawTransport::fail_stream(Call& call, std::string_view why) {
  const Error error{ErrorCode::kInternal, fmt::format("the response violated HTTP/2: {}", why),
                    Cause::kProtocol};
  finish(call, &error, h2::Code::kProtocolError);
}

bool RawTransport::on_rst_stream(const h2::FrameView& frame) {
  if (frame.payload.size() != 4)
    return fail_connection(h2::Code::kFrameSizeError, "RST_STREAM with the wrong size");
  if (frame.header.stream == 0 || is_unused(frame.header.stream))
    return fail_connection(h2::Code::kProtocolError, "RST_STREAM for a stream that is not open");
  auto* call = calls_.find(frame.header.stream);
  if (call == nullptr) return true;
  const auto code = h2::read_u32(frame.payload.data());
  const Error error{rpc::code_of_http2_error(code),
                    fmt::format("the server reset the call: {}", rpc::name_of_http2_error(code)),
                    Cause::kReset};
  finish(*call, &error);
  return state_ != State::kEnded;
}

bool RawTransport::on_settings(const h2::FrameView& frame) {
  if (frame.header.stream != 0)
    return fail_connection(h2::Code::kProtocolError, "SETTINGS for a stream");
  if (frame.header.has(h2::flag::kAck)) {
    if (!frame.payload.empty())
      return fail_connection(h2::Code::kFrameSizeError, "SETTINGS with the wrong size");
    const bool expected =
        state_ != State::kHandshake && !std::exchange(input_.settings_acked, true);
    return expected || fail_connection(h2::Code::kProtocolError, "an unexpected ACK of SETTINGS");
  }
  if (frame.payload.size() % 6 != 0)
    return fail_connection(h2::Code::kFrameSizeError, "SETTINGS with the wrong size");
  for (std::size_t at = 0; at < frame.payload.size(); at += 6) {
    const auto* entry = frame.payload.data() + at;
    if (!on_setting(static_cast<h2::Setting>(h2::read_u16(entry)), h2::read_u32(entry + 2)))
      return false;
  }
  h2::append_frame(output(), h2::Type::kSettings, h2::flag::kAck, 0, {});
  if (state_ == State::kHandshake) state_ = State::kUp;
  sender_.resume();
  return true;
}

bool RawTransport::on_setting(h2::Setting setting, std::uint32_t value) {
  switch (setting) {
    case h2::Setting::kHeaderTableSize:
      encoder_.limit_table(value);
      return true;
    case h2::Setting::kEnablePush:
      return value == 0 ||
             fail_connection(h2::Code::kProtocolError, "ENABLE_PUSH, which is for clients only");
    case h2::Setting::kMaxConcurrentStreams:
      server_.max_streams = value;
      return true;
    case h2::Setting::kInitialWindowSize:
      return on_initial_window(value);
    case h2::Setting::kMaxFrameSize:
      if (value < h2::kMaxFrame || value > 0xff'ffffU)
        return fail_connection(h2::Code::kProtocolError, "an invalid MAX_FRAME_SIZE");
      sender_.set_max_frame(value);
      return true;
    case h2::Setting::kMaxHeaderListSize:
      return true;
  }
  return true;
}

// Also changes the windows of open streams, by the difference.
bool RawTransport::on_initial_window(std::uint32_t value) {
  if (value > h2::kMaxWindow)
    return fail_connection(h2::Code::kFlowControlError, "an invalid INITIAL_WINDOW_SIZE");
  const auto change = static_cast<std::int64_t>(value) - server_.initial_window;
  bool fits = true;
  calls_.for_each([&](Call& call) {
    const auto window = call.send_window + change;
    fits = fits && window <= h2::kMaxWindow;
    call.send_window = static_cast<std::int32_t>(std::min(window, h2::kMaxWindow));
  });
  server_.initial_window = static_cast<std::int32_t>(value);
  return fits || fail_connection(h2::Code::kFlowControlError, "the window of a stream overflows");
}

bool RawTransport::on_ping(const h2::FrameView& frame) {
  if (frame.header.stream != 0)
    return fail_connection(h2::Code::kProtocolError, "PING for a stream");
  if (frame.payload.size() != 8)
    return fail_connection(h2::Code::kFrameSizeError, "PING with the wrong size");
  if (frame.header.has(h2::flag::kAck)) return true;
  answer_ping();
  std::ranges::copy(frame.payload, ping_.payload.emplace().begin());
  // The server may use the round-trip time to decide how much it extends our windows.
  if (sender_.has_waiting()) answer_ping();
  return true;
}

// etcd measures the round-trip time continuously: it sends the next PING, in a packet of its own,
// with the first request after each response to a PING. Immediate responses would cost both sides
// as much as the requests do.
void RawTransport::answer_ping() {
  ping_.due = false;
  if (!ping_.payload) return;
  h2::append_frame(output(), h2::Type::kPing, h2::flag::kAck, 0, *ping_.payload);
  ping_.payload.reset();
}

// A PING is answered with the first request after one tick, or at the second tick.
void RawTransport::on_tick() {
  if (ping_.due) {
    answer_ping();
  } else {
    ping_.due = ping_.payload.has_value();
  }
}

bool RawTransport::on_goaway(const h2::FrameView& frame) {
  if (frame.header.stream != 0)
    return fail_connection(h2::Code::kProtocolError, "GOAWAY for a stream");
  if (frame.payload.size() < 8)
    return fail_connection(h2::Code::kFrameSizeError, "GOAWAY with the wrong size");
  const auto last = static_cast<std::int32_t>(h2::read_u32(frame.payload.data()) & 0x7fff'ffffU);
  if (last > shutdown_.last_stream || (last > 0 && last % 2 == 0))
    return fail_connection(h2::Code::kProtocolError, "GOAWAY with an invalid last stream");
  shutdown_.last_stream = last;
  const auto code = h2::read_u32(frame.payload.data() + 4);
  const auto debug_data = as_text(frame.payload.subspan(8)).substr(0, kMaxDebugData);
  const auto debug = rpc::decode_grpc_message(debug_data);
  shutdown_.goaway = fmt::format("GOAWAY {}{}{}", rpc::name_of_http2_error(code),
                                 debug.empty() ? "" : ", ", debug);
  shutdown_.error = goaway_error();
  state_ = State::kDraining;
  while (!queue_.calls.empty()) finish(*queue_.calls.front().call, &shutdown_.error);
  for (;;) {
    Call* unprocessed = nullptr;
    calls_.for_each([&](Call& call) {
      if (call.id > last) unprocessed = &call;
    });
    if (unprocessed == nullptr) return state_ != State::kEnded;
    finish(*unprocessed, &shutdown_.error);
  }
}

bool RawTransport::on_window_update(const h2::FrameView& frame) {
  if (frame.payload.size() != 4)
    return fail_connection(h2::Code::kFrameSizeError, "WINDOW_UPDATE with the wrong size");
  const auto bytes = h2::read_u32(frame.payload.data()) & 0x7fff'ffffU;
  const auto stream = frame.header.stream;
  if (stream == 0) {
    if (!sender_.extend_window(bytes) || bytes == 0)
      return fail_connection(h2::Code::kFlowControlError, "an invalid WINDOW_UPDATE");
    sender_.resume();
    return true;
  }
  if (is_unused(stream)) {
    return fail_connection(h2::Code::kProtocolError, "WINDOW_UPDATE for a stream that is not open");
  }
  auto* call = calls_.find(stream);
  if (call == nullptr) return true;
  if (bytes == 0) return fail_connection(h2::Code::kProtocolError, "WINDOW_UPDATE by 0 bytes");
  if (call->send_window + std::int64_t{bytes} > h2::kMaxWindow) {
    fail_stream(*call, "the window of the stream overflows");
    return state_ != State::kEnded;
  }
  call->send_window += static_cast<std::int32_t>(bytes);
  sender_.resume();
  return true;
}

}  // namespace etcdmon::bench
