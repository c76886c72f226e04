// The frames of RawTransport, checked by a server that is based on nghttp2.
#include <map>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "bench/detail/testing/http2_test_server.hpp"
#include "bench/detail/testing/server_frames.hpp"
#include "bench/http2/call_table.hpp"
#include "bench/http2/header_encoder.hpp"
#include "bench/testing/transport_fixture.hpp"
#include "bench/workload/random.hpp"

namespace etcdmon::bench {
namespace {

using test::framed;
using test::Http2TestServer;
using test::ServerFrames;
using test::TransportFixture;
using test::TransportKind;
using testing::ElementsAre;
using testing::Gt;
using testing::Lt;
using testing::Pair;

/// A RawTransport that is connected to a test server.
struct ConnectedPair {
  explicit ConnectedPair(const std::vector<nghttp2_settings_entry>& settings = {},
                         bool manual_windows = false)
      : server(settings, manual_windows) {}

  /// Exchanges bytes until neither side has more. False: the client violated HTTP/2.
  bool run() {
    for (;;) {
      const auto asked = client.output();
      if (!server.read(asked)) return false;
      const auto answer = server.output();
      if (!answer.empty())
        client.transport->receive(std::as_bytes(std::span(answer)), SteadyTime{});
      if (asked.empty() && answer.empty()) return true;
    }
  }

  TransportFixture client{TransportKind::kRaw};
  Http2TestServer server;
};

TEST(RawTransport, SendsTheRequestOfGrpc) {
  ConnectedPair pair;
  pair.client.start(pair.client.calls[0], "request");
  ASSERT_TRUE(pair.run());
  const auto& request = pair.server.requests[1];
  EXPECT_THAT(request.fields,
              ElementsAre(Pair(":method", "POST"), Pair(":scheme", "http"),
                          Pair(":path", "/test.Service/Method"), Pair(":authority", "etcd-1:2379"),
                          Pair("te", "trailers"), Pair("content-type", "application/grpc"),
                          Pair("user-agent", "test")));
  EXPECT_EQ(request.body, framed("request"));
  EXPECT_TRUE(request.ended);
}

TEST(RawTransport, WaitsForTheSettingsOfTheServer) {
  TransportFixture client(TransportKind::kRaw);
  client.output();
  client.start(client.calls[0], "request");
  EXPECT_EQ(client.output(), "");
  EXPECT_EQ(client.transport->active_calls(), 1U);
  client.transport->receive(std::as_bytes(std::span(ServerFrames().settings().bytes())),
                            SteadyTime{});
  EXPECT_NE(client.output(), "");
}

TEST(RawTransport, LaterRequestsHaveShortHeaderBlocks) {
  ConnectedPair pair;
  ASSERT_TRUE(pair.run());
  for (auto& call : pair.client.calls) pair.client.start(call, "request");
  ASSERT_TRUE(pair.run());
  // There are two paths, and each is sent as text once.
  const auto& sizes = pair.server.header_sizes;
  ASSERT_EQ(sizes.size(), 6U);
  EXPECT_THAT(sizes[0], Gt(60U));
  EXPECT_THAT(sizes[4], Gt(20U));
  for (const auto i : {1U, 2U, 3U, 5U}) EXPECT_THAT(sizes[i], Lt(9U)) << i;
  EXPECT_EQ(pair.server.requests[11].field(":path"), "/test.Service/Stream");
}

TEST(RawTransport, SendsFieldsAsTextIfTheTableIsTooSmall) {
  for (const std::uint32_t limit : {0U, 40U, 200U, 4'095U, 65'536U}) {
    ConnectedPair pair({{NGHTTP2_SETTINGS_HEADER_TABLE_SIZE, limit}});
    ASSERT_TRUE(pair.run());
    for (auto& call : pair.client.calls) pair.client.start(call, "request");
    ASSERT_TRUE(pair.run()) << limit;
    EXPECT_EQ(pair.server.requests[5].field("user-agent"), "test") << limit;
  }
}

TEST(RawTransport, SupportsATableThatShrinks) {
  ConnectedPair pair;
  pair.client.start(pair.client.calls[0], "request");
  ASSERT_TRUE(pair.run());
  for (const std::uint32_t limit : {300U, 60U, 4'096U}) {
    pair.server.settings({{NGHTTP2_SETTINGS_HEADER_TABLE_SIZE, limit}});
    ASSERT_TRUE(pair.run());
    auto& call = pair.client.calls[limit == 300U ? 1U : limit == 60U ? 2U : 3U];
    pair.client.start(call, "request");
    ASSERT_TRUE(pair.run()) << limit;
    EXPECT_EQ(pair.server.requests[call.id].field("te"), "trailers") << limit;
  }
}

TEST(RawTransport, RespectsMaxConcurrentStreams) {
  ConnectedPair pair({{NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, 2}});
  ASSERT_TRUE(pair.run());
  for (auto& call : pair.client.calls) pair.client.start(call, "request");
  ASSERT_TRUE(pair.run());
  EXPECT_EQ(pair.server.requests.size(), 2U);
  EXPECT_EQ(pair.client.transport->counts().stream_limited, 4U);
  pair.client.transport->cancel(pair.client.calls[0]);
  pair.client.transport->cancel(pair.client.calls[5]);  // still queued
  ASSERT_TRUE(pair.run());
  EXPECT_EQ(pair.server.requests.size(), 3U);
  EXPECT_EQ(pair.server.requests[1].reset, NGHTTP2_CANCEL);
  EXPECT_EQ(pair.client.transport->active_calls(), 4U);
}

TEST(RawTransport, SplitsLargeMessagesByWindowsAndFrameSize) {
  ConnectedPair pair({}, true);
  ASSERT_TRUE(pair.run());
  const std::string large(200'000, 'x');
  pair.client.start(pair.client.calls[0], large);
  pair.client.start(pair.client.calls[1],
                    "request");  // blocked: the window of the connection is used up
  ASSERT_TRUE(pair.run());
  EXPECT_EQ(pair.server.requests[1].body.size(), 65'535U);
  EXPECT_EQ(pair.server.requests[3].body, "");
  EXPECT_EQ(pair.client.transport->counts().window_limited, 2U);
  pair.server.extend_window(0, 1'000'000);
  ASSERT_TRUE(pair.run());
  EXPECT_EQ(pair.server.requests[1].body.size(), 65'535U);  // the window of the stream is used up
  EXPECT_EQ(pair.server.requests[3].body, framed("request"));
  pair.server.extend_window(1, 1'000'000);
  ASSERT_TRUE(pair.run());
  EXPECT_EQ(pair.server.requests[1].body, framed(large));
  EXPECT_TRUE(pair.server.requests[1].ended);
}

TEST(RawTransport, AppliesInitialWindowSizeToOpenStreams) {
  ConnectedPair pair({{NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, 10}}, true);
  ASSERT_TRUE(pair.run());
  pair.client.start(pair.client.calls[0], "twenty bytes of text");
  ASSERT_TRUE(pair.run());
  EXPECT_EQ(pair.server.requests[1].body.size(), 10U);
  pair.server.settings({{NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, 5}});
  ASSERT_TRUE(pair.run());
  pair.server.settings({{NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, 1'000}});
  ASSERT_TRUE(pair.run());
  EXPECT_EQ(pair.server.requests[1].body, framed("twenty bytes of text"));
}

TEST(RawTransport, SendsSeveralMessagesOnAStream) {
  ConnectedPair pair;
  auto& stream = pair.client.calls[4];
  pair.client.start(stream, "one");
  pair.client.transport->send(stream, std::as_bytes(std::span<const char>("two", 3)));
  ASSERT_TRUE(pair.run());
  pair.client.transport->send(stream, std::as_bytes(std::span<const char>("three", 5)));
  ASSERT_TRUE(pair.run());
  EXPECT_EQ(pair.server.requests[1].body, framed("one") + framed("two") + framed("three"));
  EXPECT_FALSE(pair.server.requests[1].ended);
}

TEST(RawTransport, SendsWindowUpdatesForReceivedBytes) {
  TransportFixture client(TransportKind::kRaw);
  Http2TestServer server;
  for (auto& call : client.calls) client.start(call, "request");
  ServerFrames script;
  script.settings();
  client.transport->receive(std::as_bytes(std::span(script.bytes())), SteadyTime{});
  script.take();
  script.headers(9, test::kGrpcHead);
  const auto message = framed(std::string(16'000, 'x'));
  for (int i = 0; i < 300; ++i) script.data(9, message);
  client.transport->receive(std::as_bytes(std::span(script.bytes())), SteadyTime{});
  ASSERT_TRUE(server.read(client.output()));
  EXPECT_THAT(server.window_updates, Gt(4'000'000U));
  EXPECT_EQ(client.results[4].messages.size(), 300U);
}

TEST(RawTransport, DelaysResponsesToPings) {
  ConnectedPair pair;
  ASSERT_TRUE(pair.run());
  const auto& output = pair.client.transport->output();
  const auto ping = [&pair] {
    pair.client.transport->receive(
        std::as_bytes(std::span(ServerFrames().frame(h2::Type::kPing, 0, 0, "12345678").bytes())),
        SteadyTime{});
  };
  const auto pongs_after_request = [&pair](std::size_t call) {
    pair.client.start(pair.client.calls[call], "request");
    EXPECT_TRUE(pair.run());
    return pair.server.pongs;
  };
  ping();
  EXPECT_TRUE(output.empty());
  EXPECT_EQ(pongs_after_request(0), 0);
  pair.client.transport->on_tick();
  EXPECT_TRUE(output.empty());
  EXPECT_EQ(pongs_after_request(1), 1);
  EXPECT_EQ(pongs_after_request(2), 1);

  // Without a request, the response is sent at the second tick.
  ping();
  pair.client.transport->on_tick();
  pair.client.transport->on_tick();
  ASSERT_TRUE(pair.run());
  EXPECT_EQ(pair.server.pongs, 2);

  // A new PING forces the response to the previous one.
  ping();
  ping();
  ASSERT_TRUE(pair.run());
  EXPECT_EQ(pair.server.pongs, 3);
}

TEST(CallTable, BehavesLikeAMap) {
  CallTable table;
  std::vector<Call> calls(500);
  std::map<std::int32_t, Call*> model;
  Random random(3);
  std::int32_t next = 1;
  for (int step = 0; step < 20'000; ++step) {
    if (model.size() < calls.size() / 2 && random.chance(0.52)) {
      auto& call = calls[random.below(calls.size())];
      table.insert(next, call);
      model[next] = &call;
      next += 2;
    } else if (!model.empty()) {
      // Erases mostly old calls, as responses do; some stay for long.
      auto gone = model.begin();
      std::advance(gone, static_cast<long>(random.below(model.size())));
      table.erase(gone->first);
      table.erase(next + 2);
      model.erase(gone);
    }
    ASSERT_EQ(table.size(), model.size());
    for (int i = 0; i < 5; ++i) {
      const auto id =
          static_cast<std::int32_t>(random.below(static_cast<std::uint64_t>(next)) | 1U);
      const auto found = model.find(id);
      ASSERT_EQ(table.find(id), found == model.end() ? nullptr : found->second) << id;
    }
  }
}

}  // namespace
}  // namespace etcdmon::bench
