#include "rpc/http2_session.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "rpc/detail/testing/http2_session_pair.hpp"

namespace etcdmon::rpc {
namespace {

using namespace std::chrono_literals;
using test::framed;
using test::Http2SessionPair;
using test::Http2TestServer;
using test::test_options;
using test::TestStream;
using test::TestUnary;
using testing::HasSubstr;
using State = Http2Session::State;
using HalfClose = Http2Session::HalfClose;

TEST(Http2Session, UnaryCallFollowsTheGrpcProtocol) {
  Http2SessionPair pair;
  pair.connect();
  EXPECT_EQ(pair.session.state(), State::kUp);
  const Metadata metadata{{"token", "abc.123"}};
  TestUnary call;
  call.deadline = pair.now + 900ms;
  call.metadata = &metadata;
  pair.submit(call, "/etcdserverpb.Maintenance/Status", "request");
  pair.run();

  const auto& request = pair.server.requests[1];
  EXPECT_EQ(request.field(":method"), "POST");
  EXPECT_EQ(request.field(":scheme"), "http");
  EXPECT_EQ(request.field(":path"), "/etcdserverpb.Maintenance/Status");
  EXPECT_EQ(request.field(":authority"), "etcd-1:2379");
  EXPECT_EQ(request.field("te"), "trailers");
  EXPECT_EQ(request.field("content-type"), "application/grpc");
  EXPECT_EQ(request.field("grpc-timeout"), "900000u");
  EXPECT_EQ(request.field("user-agent"), "test");
  EXPECT_EQ(request.field("token"), "abc.123");
  EXPECT_EQ(request.body, framed("request"));
  EXPECT_TRUE(request.ended);

  EXPECT_FALSE(call.done());
  pair.server.respond(1, "answer");
  pair.run();
  EXPECT_TRUE(call.done());
  EXPECT_EQ(call.ready_calls, 1);
  EXPECT_EQ(call.error(), std::nullopt);
  EXPECT_EQ(call.response, "answer");
  EXPECT_EQ(request.reset, std::nullopt);
  EXPECT_EQ(pair.session.open_calls(), 0U);
  EXPECT_EQ(pair.session.next_deadline(), SteadyTime::max());
}

TEST(Http2Session, SendsTimeoutsWithTwoDigits) {
  struct Case {
    Duration timeout;
    std::string sent;
  };
  Http2SessionPair pair;
  pair.connect();
  std::int32_t stream = 1;
  for (const auto& [timeout, sent] :
       {Case{100us, "1000000n"}, Case{99ms, "99000000n"}, Case{100ms, "100000u"},
        Case{101ms, "110000u"}, Case{1987ms, "2000000u"}, Case{5s, "5000000u"}}) {
    TestUnary call;
    call.deadline = pair.now + timeout;
    pair.submit(call);
    pair.run();
    EXPECT_EQ(pair.server.requests[stream].field("grpc-timeout"), sent);
    pair.server.respond(stream, "");
    pair.run();
    stream += 2;
  }
}

TEST(Http2Session, SendsWaitingCallsWhenConnected) {
  Http2SessionPair pair;
  TestUnary call;
  pair.submit(call);
  std::string bytes;
  pair.session.produce(bytes, 1000, pair.now);
  EXPECT_EQ(bytes, "");
  pair.connect();
  EXPECT_TRUE(pair.server.requests[1].ended);
  pair.server.respond(1, "late");
  pair.run();
  EXPECT_EQ(call.response, "late");
}

TEST(Http2Session, ExchangesCanBeReused) {
  Http2SessionPair pair;
  pair.connect();
  TestUnary call;
  for (std::int32_t stream = 1; stream < 20; stream += 2) {
    pair.submit(call);
    pair.run();
    if (stream % 4 == 1) {
      pair.server.headers_and_end(
          stream, {{":status", "200"}, {"content-type", "application/grpc"}, {"grpc-status", "5"}});
    } else {
      pair.server.respond(stream, std::to_string(stream));
    }
    pair.run();
    ASSERT_TRUE(call.done());
    ASSERT_EQ(call.error().has_value(), stream % 4 == 1);
    ASSERT_EQ(call.response, call.error() ? "" : std::to_string(stream));
  }
}

TEST(Http2Session, InvalidBytesEndTheSession) {
  Http2SessionPair pair;
  pair.connect();
  TestUnary call;
  pair.submit(call);
  pair.run();
  pair.to_client("HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n");
  pair.to_server();
  pair.notify_ready();
  EXPECT_EQ(pair.session.state(), State::kEnded);
  EXPECT_EQ(call.error()->cause, Cause::kProtocol);
}

// --- Limits, deadlines, GOAWAY, keepalive.

TEST(Http2Session, QueuesCallsAboveTheStreamLimit) {
  Http2SessionPair pair(test_options(), {.max_concurrent_streams = 2});
  pair.connect();
  TestUnary calls[5];
  for (auto& call : calls) {
    call.deadline = pair.now + 1s;
    pair.submit(call);
  }
  pair.run();
  EXPECT_EQ(pair.server.requests.size(), 2U);
  pair.session.cancel(calls[2]);
  pair.session.cancel(calls[0]);
  pair.run();
  EXPECT_EQ(pair.server.requests[1].reset, NGHTTP2_CANCEL);
  EXPECT_EQ(pair.server.requests.size(), 3U);
  pair.server.respond(3, "b");
  pair.server.respond(5, "d");
  pair.run();
  pair.server.respond(7, "e");
  pair.run();
  EXPECT_EQ(calls[1].response, "b");
  EXPECT_EQ(calls[3].response, "d");
  EXPECT_EQ(calls[4].response, "e");
}

TEST(Http2Session, ReportsThatNoStreamWasFree) {
  Http2SessionPair pair(test_options(), {.max_concurrent_streams = 1});
  pair.connect();
  TestUnary first;
  TestUnary second;
  second.deadline = pair.now + 1s;
  pair.submit(first);
  pair.submit(second);
  pair.run();
  pair.advance(1s);
  EXPECT_EQ(second.error()->code, ErrorCode::kDeadlineExceeded);
  EXPECT_THAT(second.error()->message, HasSubstr("waiting for a free stream"));
  EXPECT_FALSE(first.done());
}

TEST(Http2Session, ResetsTheStreamAtTheDeadline) {
  Http2SessionPair pair;
  pair.connect();
  TestUnary call;
  call.deadline = pair.now + 900ms;
  pair.submit(call);
  pair.run();
  EXPECT_EQ(pair.session.next_deadline(), pair.now + 900ms);
  pair.advance(899ms);
  EXPECT_FALSE(call.done());
  pair.advance(1ms);
  ASSERT_TRUE(call.done());
  EXPECT_EQ(call.error()->code, ErrorCode::kDeadlineExceeded);
  EXPECT_EQ(call.error()->cause, Cause::kTimeout);
  pair.run();
  EXPECT_EQ(pair.server.requests[1].reset, NGHTTP2_CANCEL);
  EXPECT_EQ(pair.session.state(), State::kUp);
}

TEST(Http2Session, ReportsTheSameTimeoutIfTheServerNoticesItFirst) {
  const struct {
    std::string status;
    std::string message;
    std::chrono::milliseconds after;
    Cause cause;
  } table[] = {{"4", "context deadline exceeded", 900ms, Cause::kTimeout},
               {"2", "context deadline exceeded", 900ms, Cause::kTimeout},
               {"4", "the timeout of a proxy", 500ms, Cause::kNone},
               {"7", "etcdserver: permission denied", 900ms, Cause::kNone}};
  for (const auto& row : table) {
    Http2SessionPair pair;
    pair.connect();
    TestUnary call;
    call.deadline = pair.now + 900ms;
    pair.submit(call);
    pair.run();
    pair.now += row.after;
    pair.server.head(1);
    pair.server.end(1, {{"grpc-status", row.status}, {"grpc-message", row.message}});
    pair.run();
    ASSERT_TRUE(call.error());
    EXPECT_EQ(call.error()->cause, row.cause) << row.status << ": " << row.message;
  }
}

TEST(Http2Session, IgnoresTheResponseToACancelledCall) {
  Http2SessionPair pair;
  pair.connect();
  TestUnary call;
  pair.submit(call);
  pair.run();
  pair.server.respond(1, std::string(500'000, 'x'));
  auto crossing = pair.server.output();
  pair.session.cancel(call);
  pair.run();
  pair.to_client(crossing);
  pair.run();
  EXPECT_FALSE(call.done() && !call.error());
  TestUnary next;
  pair.submit(next);
  pair.run();
  pair.server.respond(3, "fine");
  pair.run();
  EXPECT_EQ(next.response, "fine");
}

TEST(Http2Session, DoesNotSendExpiredCalls) {
  Http2SessionPair pair;
  pair.connect();
  TestUnary call;
  call.deadline = pair.now;
  pair.submit(call);
  pair.run();
  EXPECT_EQ(call.error()->code, ErrorCode::kDeadlineExceeded);
  EXPECT_TRUE(pair.server.requests.empty());
}

TEST(Http2Session, InvalidMetadataFailsOnlyItsCall) {
  Http2SessionPair pair;
  pair.connect();
  for (const Metadata& metadata : std::vector<Metadata>{
           {{"Upper", "x"}}, {{":path", "/"}}, {{"a", "line\nbreak"}}, {{"", "x"}}}) {
    TestUnary call;
    call.metadata = &metadata;
    pair.submit(call);
    pair.run();
    ASSERT_TRUE(call.done());
    EXPECT_EQ(call.error()->code, ErrorCode::kInvalidArgument);
  }
  EXPECT_EQ(pair.session.state(), State::kUp);
}

TEST(Http2Session, GoawayFailsUnprocessedCallsOnly) {
  Http2SessionPair pair(test_options(), {.max_concurrent_streams = 2});
  pair.connect();
  TestUnary done;
  TestUnary refused;
  TestUnary queued;
  for (auto* call : {&done, &refused, &queued}) pair.submit(*call);
  pair.run();
  pair.server.goaway(1, NGHTTP2_NO_ERROR, "maintenance");
  pair.run();
  EXPECT_EQ(pair.session.state(), State::kDraining);
  for (auto* call : {&refused, &queued}) {
    ASSERT_TRUE(call->done());
    EXPECT_EQ(call->error()->code, ErrorCode::kUnavailable);
    EXPECT_EQ(call->error()->cause, Cause::kGoAway);
    EXPECT_THAT(call->error()->message, HasSubstr("maintenance"));
  }
  TestUnary late;
  pair.submit(late);
  pair.notify_ready();
  EXPECT_EQ(late.error()->cause, Cause::kGoAway);
  EXPECT_FALSE(done.done());
  pair.server.respond(1, "finished");
  pair.run();
  EXPECT_EQ(done.response, "finished");
  EXPECT_EQ(pair.session.open_calls(), 0U);
}

TEST(Http2Session, ErrorNamesTheGoawayBeforeTheEnd) {
  Http2SessionPair pair;
  pair.connect();
  TestUnary call;
  pair.submit(call);
  pair.run();
  pair.server.goaway(1, NGHTTP2_ENHANCE_YOUR_CALM, "too_many_pings");
  pair.run();
  EXPECT_FALSE(call.done());
  pair.session.end(
      Error{ErrorCode::kUnavailable, "the server closed the connection", Cause::kReset});
  pair.notify_ready();
  EXPECT_EQ(call.error()->cause, Cause::kGoAway);
  EXPECT_THAT(call.error()->message, HasSubstr("ENHANCE_YOUR_CALM, too_many_pings"));
}

TEST(Http2Session, SendsPingsOnlyDuringCallsEveryTenSeconds) {
  Http2SessionPair pair;
  pair.connect();
  pair.advance(1h);
  EXPECT_EQ(pair.session.next_deadline(), SteadyTime::max());
  TestStream stream;
  pair.submit(stream);
  pair.run();
  int seconds = 0;
  for (; seconds < 9; ++seconds) {
    pair.advance(1s);
    pair.run();
  }
  EXPECT_EQ(pair.server.pings, 0);
  for (; seconds < 41; ++seconds) {
    pair.advance(1s);
    pair.run();
  }
  EXPECT_EQ(pair.server.pings, 4);
  pair.session.cancel(stream);
  pair.run();
  EXPECT_EQ(pair.session.next_deadline(), SteadyTime::max());
}

TEST(Http2Session, EndsWithoutAResponseToPing) {
  Http2SessionPair pair;
  pair.connect();
  TestStream stream;
  pair.submit(stream);
  pair.run();
  pair.advance(10s);
  pair.to_server();
  EXPECT_EQ(pair.server.pings, 1);
  EXPECT_EQ(pair.session.next_deadline(), pair.now + 5s);
  pair.advance(5s);
  EXPECT_EQ(pair.session.state(), State::kEnded);
  EXPECT_EQ(stream.error()->cause, Cause::kTimeout);
}

TEST(Http2Session, KeepaliveCannotBeSetBelowTenSeconds) {
  auto options = test_options();
  options.keepalive = 1s;
  Http2SessionPair pair(options);
  pair.connect();
  TestStream stream;
  pair.submit(stream);
  pair.run();
  EXPECT_EQ(pair.session.next_deadline(), pair.now + 10s);
}

// --- Streams and flow control.

TEST(Http2Session, StreamsMessagesInBothDirections) {
  Http2SessionPair pair;
  pair.connect();
  TestStream stream;
  pair.submit(stream);
  pair.run();
  EXPECT_TRUE(stream.submitted());
  EXPECT_EQ(pair.server.requests[1].body, "");
  pair.session.send(stream, "hello");
  EXPECT_TRUE(stream.sending());
  pair.run();
  EXPECT_FALSE(stream.sending());
  EXPECT_EQ(pair.server.requests[1].body, framed("hello"));
  pair.server.head(1);
  pair.server.body(1, framed("a") + framed("b"));
  pair.run();
  EXPECT_EQ(pair.session.take_message(stream), "a");
  EXPECT_EQ(pair.session.take_message(stream), "b");
  EXPECT_EQ(pair.session.take_message(stream), std::nullopt);
  EXPECT_FALSE(pair.server.requests[1].ended);
  pair.session.finish_sending(stream);
  pair.run();
  EXPECT_TRUE(pair.server.requests[1].ended);
  pair.server.end(1);
  pair.run();
  EXPECT_TRUE(stream.done());
  EXPECT_EQ(stream.error(), std::nullopt);
}

TEST(Http2Session, ResetsTheStreamIfTheServerEndsFirst) {
  Http2SessionPair pair;
  pair.connect();
  TestStream stream;
  pair.submit(stream, "first");
  pair.run();
  pair.server.respond(1, "bye");
  pair.run();
  EXPECT_TRUE(stream.done());
  EXPECT_EQ(pair.session.take_message(stream), "bye");
  EXPECT_EQ(pair.server.requests[1].reset, NGHTTP2_NO_ERROR);
}

TEST(Http2Session, AnUnreadStreamDoesNotBlockOtherCalls) {
  Http2SessionPair pair;
  pair.connect();
  TestStream stream;
  pair.submit(stream, "", HalfClose::kYes);
  pair.run();
  constexpr std::size_t kMessages = 640;
  const std::string message(10'000, 'm');
  pair.server.head(1);
  for (std::size_t i = 0; i < kMessages; ++i) pair.server.body(1, framed(message));
  pair.server.end(1);
  pair.run();
  const auto sent = kMessages * (message.size() + kPrefixSize) - pair.server.unsent(1);
  EXPECT_LE(sent, 1U << 20U);
  EXPECT_GE(sent, (1U << 20U) - 20'000);

  TestUnary other;
  pair.submit(other);
  pair.run();
  pair.server.respond(3, std::string(3U << 20U, 'x'));
  pair.run();
  EXPECT_EQ(other.response.size(), 3U << 20U);

  std::size_t got = 0;
  for (;;) {
    const auto next = pair.session.take_message(stream);
    if (next) {
      ASSERT_EQ(*next, message);
      ++got;
      ASSERT_LE(kMessages * (message.size() + kPrefixSize) - pair.server.unsent(1) -
                    got * (message.size() + kPrefixSize),
                (1U << 20U) + 2 * message.size());
    } else if (stream.done()) {
      break;
    }
    pair.run();
  }
  EXPECT_EQ(got, kMessages);
  EXPECT_EQ(stream.error(), std::nullopt);
}

TEST(Http2Session, ReceivesMessagesLargerThanTheWindow) {
  Http2SessionPair pair;
  pair.connect();
  TestStream stream;
  TestUnary unary;
  pair.submit(stream, "", HalfClose::kYes);
  pair.submit(unary);
  pair.run();
  const std::string big(9U << 20U, 'b');
  pair.server.respond(1, big);
  pair.server.respond(3, big);
  pair.run();
  EXPECT_EQ(unary.response, big);
  EXPECT_EQ(pair.session.take_message(stream), big);
  EXPECT_TRUE(stream.done());
}

TEST(Http2Session, PartialMessagesNeedLittleMemory) {
  Http2SessionPair pair;
  pair.connect();
  TestStream stream;
  stream.partial_messages = true;
  pair.submit(stream, "", HalfClose::kYes);
  pair.run();
  const std::string big(9U << 20U, 'b');
  pair.server.respond(1, big);
  pair.run();
  EXPECT_GE(pair.server.unsent(1), 8U << 20U);
  std::string got;
  for (; !stream.done() || stream.has_message(); pair.run()) {
    const auto piece = pair.session.take_message(stream);
    ASSERT_TRUE(piece);
    got += *piece;
  }
  EXPECT_EQ(got, big);
  EXPECT_EQ(stream.error(), std::nullopt);
}

TEST(Http2Session, SendingWaitsForTheWindow) {
  Http2SessionPair pair(test_options(), {.window = 1'000, .manual_window_updates = true});
  pair.connect();
  TestStream stream;
  pair.submit(stream);
  pair.run();
  pair.session.send(stream, std::string(2'500, 's'));
  pair.run();
  EXPECT_TRUE(stream.sending());
  EXPECT_EQ(pair.server.requests[1].body.size(), 1'000U);
  pair.server.credit(1, 1'000);
  pair.run();
  EXPECT_TRUE(stream.sending());
  const auto ready_calls = stream.ready_calls;
  pair.server.credit(1, 1'000);
  pair.run();
  EXPECT_FALSE(stream.sending());
  EXPECT_EQ(stream.ready_calls, ready_calls + 1);
  EXPECT_EQ(pair.server.requests[1].body.size(), 2'505U);
}

TEST(Http2Session, CancelsACallWhileItsBodyWaits) {
  Http2SessionPair pair(test_options(), {.window = 100, .manual_window_updates = true});
  pair.connect();
  {
    TestUnary call;
    const std::string request(1'000, 'r');
    pair.submit(call, "/a/b", request);
    pair.run();
    pair.session.cancel(call);
  }
  pair.server.credit(1, 1'000);
  pair.run();
  EXPECT_EQ(pair.server.requests[1].reset, NGHTTP2_CANCEL);
  EXPECT_EQ(pair.server.requests[1].body.size(), 100U);
}

TEST(Http2Session, CancelsACallBeforeItsHeadersAreSent) {
  Http2SessionPair pair;
  pair.connect();
  {
    TestUnary call;
    const Metadata metadata{{"token", std::string(100, 't')}};
    call.metadata = &metadata;
    const std::string path = "/a/path/that/is/gone/soon";
    pair.submit(call, path);
    std::string out;
    pair.session.produce(out, 1, pair.now);  // the limit stops after the first frame
    pair.session.cancel(call);
    pair.server.receive(out);
  }
  pair.run();
  TestUnary next;
  pair.submit(next);
  pair.run();
  EXPECT_EQ(pair.server.requests.rbegin()->second.body, framed("request"));
}

TEST(Http2Session, OutputIsBounded) {
  Http2SessionPair pair(test_options(), {.window = 1U << 30U});
  pair.connect();
  pair.server.credit(0, 1U << 29U);
  pair.run();
  TestUnary calls[20];
  const std::string request(1U << 20U, 'r');
  for (auto& call : calls) pair.submit(call, "/a/b", request);
  std::string out;
  pair.session.produce(out, 64U << 10U, pair.now);
  EXPECT_LE(out.size(), 96U << 10U);
  pair.server.receive(out);
  pair.run();
  for (std::int32_t i = 0; i < 20; ++i)
    EXPECT_EQ(pair.server.requests[2 * i + 1].body.size(), request.size() + 5);
}

TEST(Http2Session, EndFailsOpenAndLaterCalls) {
  Http2SessionPair pair;
  pair.connect();
  TestUnary calls[3];
  for (auto& call : calls) pair.submit(call);
  pair.session.end(Error{ErrorCode::kUnavailable, "reset", Cause::kReset});
  TestUnary late;
  pair.submit(late);
  pair.notify_ready();
  for (auto& call : calls) EXPECT_EQ(call.error()->message, "reset");
  EXPECT_EQ(late.error()->message, "reset");
  EXPECT_EQ(late.ready_calls, 1);
}

}  // namespace
}  // namespace etcdmon::rpc
