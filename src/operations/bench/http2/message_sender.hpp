// bench/http2/message_sender.hpp: writes gRPC messages as DATA frames, within the server's flow
// control.
#pragma once

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <deque>
#include <span>
#include <vector>

#include "bench/http2/byte_queue.hpp"
#include "bench/http2/frames.hpp"
#include "bench/http2/transport.hpp"
#include "rpc/framing.hpp"

namespace etcdmon::bench {

/// Owns the output of a connection. A message that fits the windows is one frame, written without
/// an allocation; others wait here until the server extends its windows.
class MessageSender {
 public:
  using Payload = std::span<const std::byte>;

  ByteQueue& output() { return output_; }

  /// `last`: half-closes the stream.
  void send(Call& call, Payload message, bool last) {
    call.half_closed = last;
    const auto size = message.size() + rpc::kPrefixSize;
    if (!blocked_.empty() || size > sendable(call)) {
      send_when_allowed(call, message, last);
      return;
    }
    auto* at = output_.grow(h2::kFrameHeader + size);
    h2::write_frame_header(at, {.size = static_cast<std::uint32_t>(size),
                                .type = h2::Type::kData,
                                .flags = last ? h2::flag::kEndStream : std::uint8_t{0},
                                .stream = call.id});
    write_prefix(at + h2::kFrameHeader, message.size());
    if (!message.empty()) {
      std::memcpy(at + h2::kFrameHeader + rpc::kPrefixSize, message.data(), message.size());
    }
    use_window(call, size);
  }

  /// Writes as much of the waiting messages as the windows now allow.
  void resume();
  /// Discards the waiting messages of an ended call.
  void discard(const Call& call);
  bool is_waiting(const Call& call) const;
  bool has_waiting() const { return !blocked_.empty(); }

  void set_max_frame(std::uint32_t size) { max_frame_ = size; }
  /// Extends the window of the connection. False: it became larger than HTTP/2 allows.
  bool extend_window(std::uint32_t bytes);

  /// Messages that had to wait.
  std::uint64_t window_limited() const { return window_limited_; }

 private:
  struct BlockedMessage {
    Call* call;
    std::vector<std::byte> bytes;
    std::size_t sent;
    bool last;
  };

  static void write_prefix(std::byte* at, std::size_t message_size) {
    at[0] = std::byte{0};  // not compressed
    h2::write_u32(at + 1, static_cast<std::uint32_t>(message_size));
  }
  std::size_t sendable(const Call& call) const {
    const auto window = std::min<std::int64_t>(call.send_window, window_);
    return window <= 0 ? 0 : std::min<std::size_t>(static_cast<std::size_t>(window), max_frame_);
  }
  void use_window(Call& call, std::size_t size) {
    call.send_window -= static_cast<std::int32_t>(size);
    window_ -= static_cast<std::int64_t>(size);
  }
  void send_when_allowed(Call& call, Payload message, bool last);

  ByteQueue output_;
  std::deque<BlockedMessage> blocked_;
  std::uint32_t max_frame_ = h2::kMaxFrame;
  std::int64_t window_ = h2::kDefaultWindow;  // of the connection
  std::uint64_t window_limited_ = 0;
};

}  // namespace etcdmon::bench
