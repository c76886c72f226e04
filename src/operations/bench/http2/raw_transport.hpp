// bench/http2/raw_transport.hpp: an HTTP/2 client that is optimised for many small gRPC calls.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "bench/http2/call_table.hpp"
#include "bench/http2/frames.hpp"
#include "bench/http2/header_decoder.hpp"
#include "bench/http2/header_encoder.hpp"
#include "bench/http2/message_sender.hpp"
#include "bench/http2/transport.hpp"
#include "rpc/framing.hpp"

namespace etcdmon::bench {

/// In the usual case, a request is two copies into the output (a header block that was encoded
/// once, and the message), a response is three frames that are read in place, and nothing is
/// allocated. All other cases that HTTP/2 allows take a slower path with the same results as
/// rpc::Http2Session.
class RawTransport final : public Transport {
 public:
  RawTransport(const TransportOptions& options, CallEvents& events);
  ~RawTransport() override;

  void receive(std::span<const std::byte> bytes, SteadyTime now) override;
  void start(Call& call, std::string_view path, std::span<const std::byte> message,
             HalfClose half_close) override;
  void send(Call& call, std::span<const std::byte> message) override;
  void cancel(Call& call) override;
  void on_tick() override;
  void close(const Error& why) override;
  ByteQueue& output() override { return sender_.output(); }
  State state() const override { return state_; }
  const Error& error() const override { return shutdown_.error; }
  std::size_t active_calls() const override { return calls_.size() + queue_.calls.size(); }
  TransportCounts counts() const override {
    return {.stream_limited = queue_.stream_limited, .window_limited = sender_.window_limited()};
  }

 private:
  using Payload = std::span<const std::byte>;

  struct QueuedCall {
    Call* call;
    std::string_view path;
    std::vector<std::byte> message;
    HalfClose half_close;
    std::vector<std::vector<std::byte>> more_messages;  // sent meanwhile
  };
  // Calls that wait for the server's SETTINGS, or for a stream below MAX_CONCURRENT_STREAMS.
  struct CallQueue {
    std::deque<QueuedCall> calls;
    std::uint64_t stream_limited = 0;
  };
  struct ServerSettings {
    std::uint32_t max_streams = UINT32_MAX;
    std::int32_t initial_window = h2::kDefaultWindow;  // of a new stream
  };
  struct Input {
    std::vector<std::byte> incomplete_frame;
    bool is_http2 = false;                 // known from the first frame
    bool settings_acked = false;           // ours, by the server
    std::uint32_t bytes_since_update = 0;  // of the connection, since our last WINDOW_UPDATE
  };
  // HEADERS without END_HEADERS, and the CONTINUATIONs so far.
  struct PartialHeaders {
    std::vector<std::byte> block;
    std::int32_t stream = 0;  // 0: none
    bool ends_stream = false;
    int continuations = 0;
  };
  struct DelayedPing {
    std::optional<std::array<std::byte, 8>> payload;
    bool due = false;  // the response must be sent with the next request
  };
  struct MessageReaders {
    std::size_t max_message;
    std::vector<std::unique_ptr<rpc::MessageReader>> unused;
  };
  struct Shutdown {
    Error error;
    std::string goaway;                    // what the server's GOAWAY says
    std::int32_t last_stream = INT32_MAX;  // of the latest GOAWAY
  };

  void submit(Call& call, std::string_view path, Payload message, HalfClose half_close);
  void start_queued();
  bool can_open_stream() const {
    return state_ == State::kUp && calls_.size() < server_.max_streams;
  }

  // These return false if the connection has ended.
  bool check_first_frame(Payload bytes);
  bool on_frame(const h2::FrameView& frame);
  bool on_data(const h2::FrameView& frame);
  bool on_headers(const h2::FrameView& frame);
  bool on_continuation(const h2::FrameView& frame);
  bool on_header_block(std::int32_t stream, Payload block, bool end_stream);
  bool on_rst_stream(const h2::FrameView& frame);
  bool on_settings(const h2::FrameView& frame);
  bool on_setting(h2::Setting setting, std::uint32_t value);
  bool on_initial_window(std::uint32_t value);
  bool on_ping(const h2::FrameView& frame);
  bool on_goaway(const h2::FrameView& frame);
  bool on_window_update(const h2::FrameView& frame);

  /// Returns the number of bytes in complete frames.
  std::size_t read_frames(Payload bytes);
  bool is_unused(std::int32_t stream) const { return stream % 2 == 0 || stream >= next_id_; }
  void answer_ping();
  void read_messages(Call& call, Payload bytes);
  void read_partial_message(Call& call, Payload bytes);
  /// False: the call has ended.
  bool deliver(Call& call, Payload message);
  void end_stream(Call& call, const rpc::ResponseHead& head);

  void finish(Call& call, const Error* error, std::optional<h2::Code> reset = std::nullopt);
  void remove(Call& call);
  void fail_stream(Call& call, std::string_view why);
  /// Always returns false.
  bool fail_connection(h2::Code code, std::string_view why);
  void end_all(Error why);
  Error goaway_error() const;

  CallEvents& events_;
  State state_ = State::kHandshake;
  MessageSender sender_;
  HeaderEncoder encoder_;
  HeaderDecoder decoder_;
  rpc::ResponseHead head_;  // of the header block that is being read
  CallTable calls_;
  CallQueue queue_;
  std::int32_t next_id_ = 1;
  ServerSettings server_;
  Input input_;
  PartialHeaders headers_;
  DelayedPing ping_;
  MessageReaders readers_;
  Shutdown shutdown_;
};

}  // namespace etcdmon::bench
