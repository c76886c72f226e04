// Checks that both transports report the same results for any behaviour of the server, and for any
// splitting of its bytes.
#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "bench/detail/testing/server_frames.hpp"
#include "bench/testing/transport_fixture.hpp"
#include "bench/workload/random.hpp"

namespace etcdmon::bench {
namespace {

using h2::Type;
using test::framed;
using test::HeaderFields;
using test::kGrpcHead;
using test::kOkTrailers;
using test::ServerFrames;
using test::TransportFixture;
using test::TransportKind;

constexpr std::size_t kMaxMessage = 200;
constexpr std::size_t kUnsplit = 1U << 20U;

std::string results_of(const TransportFixture& fixture) {
  std::string text;
  for (std::size_t i = 0; i < TransportFixture::kCalls; ++i) {
    const auto& [ended, error, messages] = fixture.results[i];
    // The message of a failed unary call is ignored.
    const bool counts =
        fixture.calls[i].kind == Call::Kind::kStream || (ended && error.code == ErrorCode::kOk);
    text += fmt::format("call {}:", i);
    for (const auto& message : messages) text += counts ? fmt::format(" {:?}", message) : "";
    text += ended ? fmt::format(" {} ({})\n", name_of(error.code), name_of(error.cause))
                  : std::string(" open\n");
  }
  return text;
}

// The results of six open calls when the server sends `bytes` in parts of `part_size`.
std::string play(TransportKind kind, std::string_view bytes, std::size_t part_size) {
  TransportFixture fixture(kind, kMaxMessage);
  fixture.start_all();
  fixture.receive(ServerFrames().settings().bytes());
  while (!bytes.empty()) {
    const auto part = bytes.substr(0, part_size);
    fixture.receive(part);
    bytes.remove_prefix(part.size());
  }
  return results_of(fixture);
}

void expect_same_results(std::string_view bytes, std::string_view about,
                         bool is_stream_error = false) {
  auto reference = play(TransportKind::kReference, bytes, kUnsplit);
  // RFC 9113 lets a client close the connection because of one stream, and nghttp2 1.68 does.
  if (is_stream_error && reference.find(" open") == std::string::npos) {
    reference = play(TransportKind::kRaw, bytes, kUnsplit);
    EXPECT_TRUE(reference.starts_with("call 0: Internal (protocol)\n")) << about << reference;
  }
  for (const std::size_t part_size : {kUnsplit, std::size_t{1}, std::size_t{13}})
    EXPECT_EQ(play(TransportKind::kRaw, bytes, part_size), reference)
        << about << ", in parts of " << part_size;
}

HeaderFields grpc_status(const char* status) {
  return {{"grpc-status", status}, {"grpc-message", "no%20luck"}};
}

HeaderFields head(const char* status, const char* type) {
  return {{":status", status}, {"content-type", type}};
}

TEST(Transports, SameResultsForResponses) {
  const struct {
    const char* about;
    void (*build)(ServerFrames&);
    bool is_stream_error = false;
  } cases[] = {
      {"successful responses",
       [](auto& s) { s.response(1, "one").response(9, "two").response(3, ""); }},
      {"no message", [](auto& s) { s.headers(1, kGrpcHead).headers(1, kOkTrailers, true); }},
      {"two messages",
       [](auto& s) {
         for (const auto stream : {1, 9}) {
           s.headers(stream, kGrpcHead).data(stream, framed("one") + framed("two"));
           s.headers(stream, kOkTrailers, true);
         }
       }},
      {"a message in several frames",
       [](auto& s) {
         const auto message = framed("in pieces");
         s.headers(1, kGrpcHead).data(1, message.substr(0, 3)).data(1, "");
         s.padded_data(1, message.substr(3), 20).headers(1, kOkTrailers, true);
       }},
      {"the stream ends inside a message",
       [](auto& s) {
         for (const auto stream : {1, 9}) {
           s.headers(stream, kGrpcHead).data(stream, framed("cut off").substr(0, 8));
           s.headers(stream, kOkTrailers, true);
         }
       }},
      {"a compressed message",
       [](auto& s) { s.headers(1, kGrpcHead).data(1, "\1" + framed("x").substr(1)); }},
      {"a message that is too large",
       [](auto& s) {
         s.headers(1, kGrpcHead).data(1, framed(std::string(kMaxMessage + 1, 'x')));
         s.headers(9, kGrpcHead).data(9, framed(std::string(kMaxMessage, 'x')));
       }},
      {"a status without a message",
       [](auto& s) {
         auto fields = kGrpcHead;
         fields.emplace_back("grpc-status", "5");
         s.headers(1, fields, true).headers(9, fields, true);
       }},
      {"a status after a message",
       [](auto& s) { s.response(1, "x", grpc_status("14")).response(9, "x", grpc_status("8")); }},
      {"an unknown status", [](auto& s) { s.response(1, "x", grpc_status("77")); }},
      {"a status that is not a number", [](auto& s) { s.response(1, "x", grpc_status("fine")); }},
      {"no status", [](auto& s) { s.response(1, "x", {{"other", "field"}}); }},
      {"no trailers", [](auto& s) { s.headers(1, kGrpcHead).data(1, framed("x"), true); }},
      {"an HTTP error",
       [](auto& s) {
         s.headers(1, head("503", "text/plain")).data(1, "busy", true);
         s.headers(3, head("404", "text/plain"), true);
       }},
      {"an HTML page",
       [](auto& s) { s.headers(1, head("200", "text/html")).data(1, "<p>", true); }},
      {"an informational response",
       [](auto& s) { s.headers(1, {{":status", "103"}}).response(1, "x"); }},
      {"headers without :status",
       [](auto& s) { s.headers(1, {{"content-type", "application/grpc"}}); }, true},
      {"a header field of HTTP/1",
       [](auto& s) { s.headers(1, {{":status", "200"}, {"connection", "close"}}); }, true},
      {"an upper-case header name",
       [](auto& s) { s.headers(1, {{":status", "200"}, {"Server", "x"}}); }, true},
      {"trailers that do not end the stream",
       [](auto& s) { s.headers(1, kGrpcHead).headers(1, kOkTrailers); }, true},
      {"headers in many frames",
       [](auto& s) {
         s.split_headers(1, kGrpcHead, false, 9).data(1, framed("x"));
         s.split_headers(1, kOkTrailers, true, 9);
       }},
  };
  for (const auto& each : cases) {
    ServerFrames frames;
    each.build(frames);
    expect_same_results(frames.bytes(), each.about, each.is_stream_error);
  }
}

TEST(Transports, SameResultsForConnectionFrames) {
  const struct {
    const char* about;
    void (*build)(ServerFrames&);
    bool is_stream_error = false;
  } cases[] = {
      {"resets",
       [](auto& s) {
         for (const auto code : {0U, 1U, 2U, 7U, 8U, 11U}) s.reset(code < 3 ? 1 : 3, code);
       }},
      {"a reset of a refused call", [](auto& s) { s.reset(1, 7).reset(9, 7); }},
      {"GOAWAY", [](auto& s) { s.goaway(5, 0, "bye").response(1, "x"); }},
      {"GOAWAY with an error", [](auto& s) { s.goaway(0, 11, "too_many_pings"); }},
      {"two GOAWAY frames",
       [](auto& s) { s.goaway(0x7fff'ffff, 0).response(1, "x").goaway(3, 0); }},
      {"window updates",
       [](auto& s) { s.window_update(0, 100).window_update(1, 100).response(1, "x"); }},
      {"the window of a stream overflows",
       [](auto& s) { s.window_update(1, 0x7fff'ffff).response(3, "x"); }, true},
      {"the window of the connection overflows", [](auto& s) { s.window_update(0, 0x7fff'ffff); }},
      {"other settings",
       [](auto& s) {
         s.settings({{h2::Setting::kInitialWindowSize, 10}, {h2::Setting::kMaxFrameSize, 20'000}});
         s.response(1, "x");
       }},
      {"invalid settings", [](auto& s) { s.settings({{h2::Setting::kMaxFrameSize, 5}}); }},
      {"an unknown frame type",
       [](auto& s) { s.frame(static_cast<Type>(0x42), 0, 0, "news").response(1, "x"); }},
      {"a ping", [](auto& s) { s.frame(Type::kPing, 0, 0, "12345678").response(1, "x"); }},
      {"a ping with a wrong size", [](auto& s) { s.frame(Type::kPing, 0, 0, "123"); }},
      {"data for an unused stream", [](auto& s) { s.data(101, "x"); }},
      {"invalid HPACK",
       [](auto& s) { s.frame(Type::kHeaders, h2::flag::kEndHeaders, 1, "\xff\xff"); }},
  };
  for (const auto& each : cases) {
    ServerFrames frames;
    each.build(frames);
    expect_same_results(frames.bytes(), each.about, each.is_stream_error);
  }
}

/// Sends random valid responses to six calls, in any order, with other frames in between.
class RandomServer {
 public:
  explicit RandomServer(std::uint64_t seed) : random_(seed) {}

  std::string frames() {
    for (int step = 0; step < 80; ++step) append_random(random_.below(TransportFixture::kCalls));
    return frames_.take();
  }

 private:
  enum class Stage : std::uint8_t { kNothing, kBody, kOver };
  struct Response {
    Stage stage = Stage::kNothing;
    std::string body;
  };

  void append_random(std::size_t call) {
    const auto stream = static_cast<std::int32_t>(2 * call + 1);
    auto& response = responses_[call];
    if (random_.chance(0.1)) {
      frames_.frame(Type::kPing, 0, 0, "12345678");
    } else if (random_.chance(0.1)) {
      frames_.window_update(random_.chance(0.5) ? 0 : stream, 1 + random_below(1'000));
    } else if (response.stage == Stage::kOver) {
      return;
    } else if (random_.chance(0.03)) {
      frames_.reset(stream, random_below(14));
      response.stage = Stage::kOver;
    } else if (response.stage == Stage::kNothing) {
      begin(stream, response);
    } else if (!response.body.empty()) {
      const auto part = response.body.substr(0, 1 + random_.below(response.body.size()));
      response.body.erase(0, part.size());
      if (random_.chance(0.2)) {
        frames_.padded_data(stream, part, 7);
      } else {
        frames_.data(stream, part);
      }
    } else {
      frames_.split_headers(stream, grpc_status(random_.chance(0.7) ? "0" : "14"), true, 30);
      response.stage = Stage::kOver;
    }
  }

  void begin(std::int32_t stream, Response& response) {
    if (random_.chance(0.1)) {
      frames_.headers(stream, {{":status", "103"}});
      return;
    }
    const bool grpc = random_.chance(0.95);
    const auto fields = grpc ? kGrpcHead : head("502", "text/plain");
    response.stage = random_.chance(0.05) ? Stage::kOver : Stage::kBody;
    frames_.headers(stream, fields, response.stage == Stage::kOver);
    // Streams get several messages; sometimes a unary call does, too.
    const auto messages = stream > 8 || random_.chance(0.1) ? random_.below(4) : 1;
    for (std::uint64_t i = 0; i < messages; ++i)
      response.body += framed(std::string(random_.below(kMaxMessage + 5), 'm'));
  }

  std::uint32_t random_below(std::uint32_t bound) {
    return static_cast<std::uint32_t>(random_.below(bound));
  }

  Random random_;
  ServerFrames frames_;
  std::array<Response, TransportFixture::kCalls> responses_;
};

TEST(Transports, SameResultsForRandomServers) {
  for (std::uint64_t seed = 1; seed <= 300 && !HasFailure(); ++seed)
    expect_same_results(RandomServer(seed).frames(), fmt::format("seed {}", seed));
}

}  // namespace
}  // namespace etcdmon::bench
