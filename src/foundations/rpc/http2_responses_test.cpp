#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "rpc/detail/testing/http2_session_pair.hpp"
#include "rpc/http2_session.hpp"

namespace etcdmon::rpc {
namespace {

using namespace std::chrono_literals;
using test::Fields;
using test::framed;
using test::Http2SessionPair;
using test::Http2TestServer;
using test::kGrpcHead;
using test::kOkTrailers;
using test::TestUnary;
using testing::HasSubstr;
using State = Http2Session::State;

// nghttp2 1.67 and 1.68 close the connection. Other versions reset only the stream.
constexpr bool kClosesOnMalformedHeaders =
    NGHTTP2_VERSION_NUM >= 0x014300 && NGHTTP2_VERSION_NUM < 0x014500;

// --- Responses, with every possible split of their bytes.

struct Transcript {
  const char* name;
  void (*server)(Http2TestServer&);
  std::optional<ErrorCode> want;  ///< nullopt: OK with the response `text`
  Cause cause = Cause::kNone;
  const char* text = "";  ///< the response, or a part of the error message
  friend std::ostream& operator<<(std::ostream& os, const Transcript& t) { return os << t.name; }
};

class Responses : public testing::TestWithParam<Transcript> {};

void check(const Transcript& transcript, const TestUnary& call) {
  ASSERT_TRUE(call.done());
  if (!transcript.want) {
    ASSERT_EQ(call.error(), std::nullopt) << call.error()->message;
    ASSERT_EQ(call.response, transcript.text);
    return;
  }
  ASSERT_TRUE(call.error());
  ASSERT_EQ(call.error()->code, *transcript.want) << call.error()->message;
  ASSERT_EQ(call.error()->cause, transcript.cause) << call.error()->message;
  ASSERT_THAT(call.error()->message, HasSubstr(transcript.text));
}

// Sends the call and returns the bytes of the server's response.
std::string send_call(Http2SessionPair& pair, TestUnary& call, const Transcript& transcript) {
  pair.connect();
  call.deadline = pair.now + 10s;
  pair.submit(call);
  pair.run();
  transcript.server(pair.server);
  return pair.server.output();
}

TEST_P(Responses, AreTheSameForEverySplit) {
  const auto& transcript = GetParam();
  std::size_t size = 0;
  {
    Http2SessionPair pair;
    TestUnary call;
    const auto bytes = send_call(pair, call, transcript);
    size = bytes.size();
    pair.to_client(bytes);
    pair.run();
    check(transcript, call);
  }
  // Test only some splits of long responses.
  const std::size_t step = std::max<std::size_t>(1, size / 400);
  for (std::size_t split = 1; split < size; split += step) {
    SCOPED_TRACE(fmt::format("split at {} of {}", split, size));
    Http2SessionPair pair;
    TestUnary call;
    const auto bytes = send_call(pair, call, transcript);
    pair.to_client(std::string_view(bytes).substr(0, split));
    std::string out;
    pair.session.produce(out, 1000, pair.now);  // output in between must not matter
    pair.to_client(std::string_view(bytes).substr(split));
    pair.run();
    check(transcript, call);
    if (HasFatalFailure()) return;
  }
}

TEST_P(Responses, AreTheSameByteByByte) {
  const auto& transcript = GetParam();
  Http2SessionPair pair;
  TestUnary call;
  const auto bytes = send_call(pair, call, transcript);
  // nghttp2 counts a CONTINUATION frame whose header comes in n pieces n times, and allows 8.
  const std::size_t piece = bytes.size() > 16'384 ? 16 : 1;
  for (std::size_t at = 0; at < bytes.size(); at += piece)
    pair.to_client(std::string_view(bytes).substr(at, piece));
  pair.run();
  check(transcript, call);
}

TEST_P(Responses, AreAResetIfTruncated) {
  const auto& transcript = GetParam();
  Http2SessionPair whole;
  TestUnary unused;
  const auto size = send_call(whole, unused, transcript).size();
  const std::size_t step = std::max<std::size_t>(1, size / 100);
  for (std::size_t cut = 0; cut < size; cut += step) {
    SCOPED_TRACE(fmt::format("cut at {} of {}", cut, size));
    Http2SessionPair pair;
    TestUnary call;
    const auto bytes = send_call(pair, call, transcript);
    pair.to_client(std::string_view(bytes).substr(0, cut));
    pair.session.end(
        Error{ErrorCode::kUnavailable, "the server closed the connection", Cause::kReset});
    pair.notify_ready();
    ASSERT_TRUE(call.done());
    // If the server had already sent the status, the call keeps this result.
    if (call.error() && call.error()->cause == Cause::kReset &&
        call.error()->code == ErrorCode::kUnavailable)
      continue;
    check(transcript, call);
    if (HasFatalFailure()) return;
  }
}

constexpr Transcript kTranscripts[] = {
    {"Ok", [](Http2TestServer& s) { s.respond(1, "answer"); }, std::nullopt, Cause::kNone,
     "answer"},
    {"EmptyMessage", [](Http2TestServer& s) { s.respond(1, ""); }, std::nullopt, Cause::kNone, ""},
    {"AfterEarlyHints",
     [](Http2TestServer& s) {
       s.head(1, {{":status", "103"}, {"link", "x"}});
       s.respond(1, "answer");
     },
     std::nullopt, Cause::kNone, "answer"},
    {"BodyInManyFrames",
     [](Http2TestServer& s) {
       s.head(1);
       for (const char byte : framed("pieces")) {
         s.body(1, std::string(1, byte));
       }
       s.end(1);
     },
     std::nullopt, Cause::kNone, "pieces"},
    {"ErrorAfterMessage",
     [](Http2TestServer& s) {
       s.respond(1, "ignored", {{"grpc-status", "9"}, {"grpc-message", "not%20now"}});
     },
     ErrorCode::kFailedPrecondition, Cause::kNone, "not now"},
    {"TrailersOnly",
     [](Http2TestServer& s) {
       s.headers_and_end(1, {{":status", "200"},
                             {"content-type", "application/grpc"},
                             {"grpc-status", "7"},
                             {"grpc-message", "etcdserver: permission denied"}});
     },
     ErrorCode::kPermissionDenied, Cause::kNone, "permission denied"},
    {"NoStatus", [](Http2TestServer& s) { s.respond(1, "answer", {{"other", "x"}}); },
     ErrorCode::kUnknown, Cause::kProtocol, "without a grpc-status"},
    {"NoTrailers",
     [](Http2TestServer& s) {
       s.head(1, {{":status", "200"}, {"content-type", "application/grpc"}, {"grpc-status", "0"}});
       s.body(1, framed("answer"));
       s.end(1, {});
     },
     ErrorCode::kUnknown, Cause::kProtocol, "without a grpc-status"},
    {"OkWithoutMessage",
     [](Http2TestServer& s) {
       s.head(1);
       s.end(1);
     },
     ErrorCode::kInternal, Cause::kProtocol, "without a message"},
    {"TwoMessages",
     [](Http2TestServer& s) {
       s.head(1);
       s.body(1, framed("one") + framed("two"));
       s.end(1);
     },
     ErrorCode::kInternal, Cause::kProtocol, "more than one message"},
    {"IncompleteMessage",
     [](Http2TestServer& s) {
       s.head(1);
       s.body(1, framed("answer").substr(0, 8));
       s.end(1);
     },
     ErrorCode::kInternal, Cause::kProtocol, "in the middle of a message"},
    {"Compressed",
     [](Http2TestServer& s) {
       s.head(
           1,
           {{":status", "200"}, {"content-type", "application/grpc"}, {"grpc-encoding", "gzip"}});
       s.body(1, std::string("\1\0\0\0\3abc", 8));
       s.end(1);
     },
     ErrorCode::kInternal, Cause::kProtocol, "compressed"},
    {"Oversize",
     [](Http2TestServer& s) {
       s.head(1);
       s.body(1, std::string("\0\x7f\xff\xff\xff", 5));
     },
     ErrorCode::kResourceExhausted, Cause::kLocal, "the limit is"},
    {"Http503WithAPage",
     [](Http2TestServer& s) {
       s.head(1, {{":status", "503"}, {"content-type", "text/html"}});
       s.body(1, "<html>");
       s.end(1, {});
     },
     ErrorCode::kUnavailable, Cause::kProtocol, "HTTP 503"},
    {"Http404", [](Http2TestServer& s) { s.headers_and_end(1, {{":status", "404"}}); },
     ErrorCode::kUnimplemented, Cause::kProtocol, "HTTP 404"},
    {"NotGrpc",
     [](Http2TestServer& s) { s.head(1, {{":status", "200"}, {"content-type", "text/html"}}); },
     ErrorCode::kUnknown, Cause::kProtocol, "text/html"},
    {"ResetRefused", [](Http2TestServer& s) { s.reset(1, NGHTTP2_REFUSED_STREAM); },
     ErrorCode::kUnavailable, Cause::kReset, "REFUSED_STREAM"},
    {"ResetInside",
     [](Http2TestServer& s) {
       s.head(1);
       s.body(1, std::string_view("\0", 1));
       s.reset(1, NGHTTP2_INTERNAL_ERROR);
     },
     ErrorCode::kInternal, Cause::kReset, "INTERNAL_ERROR"},
    {"ResetCancel", [](Http2TestServer& s) { s.reset(1, NGHTTP2_CANCEL); }, ErrorCode::kCancelled,
     Cause::kReset, "CANCEL"},
    {"ResetWithoutError", [](Http2TestServer& s) { s.reset(1, NGHTTP2_NO_ERROR); },
     ErrorCode::kInternal, Cause::kReset, "NO_ERROR"},
    {"GarbageInTheHeader",
     [](Http2TestServer& s) { s.head(1, {{":status", "200"}, {"bad name", "x"}}); },
     ErrorCode::kInternal, Cause::kProtocol, "violated HTTP/2"},
    {"NoHttpStatus", [](Http2TestServer& s) { s.head(1, {{"content-type", "application/grpc"}}); },
     kClosesOnMalformedHeaders ? ErrorCode::kUnavailable : ErrorCode::kInternal, Cause::kProtocol,
     "violated HTTP/2"},
    {"HugeHeader",
     [](Http2TestServer& s) {
       Fields fields = kGrpcHead;
       for (int i = 0; i < 40; ++i)
         fields.emplace_back("x-" + std::to_string(i), std::string(2'000, 'y'));
       s.head(1, fields);
     },
     ErrorCode::kResourceExhausted, Cause::kProtocol, "larger than 65536 bytes"},
    {"HugeTrailers",
     [](Http2TestServer& s) {
       Fields fields = kOkTrailers;
       for (int i = 0; i < 40; ++i)
         fields.emplace_back("x-" + std::to_string(i), std::string(2'000, 'y'));
       s.respond(1, "answer", fields);
     },
     ErrorCode::kResourceExhausted, Cause::kProtocol, "larger than 65536 bytes"},
};

INSTANTIATE_TEST_SUITE_P(Table, Responses, testing::ValuesIn(kTranscripts),
                         testing::PrintToStringParamName());

// --- Servers that do not use HTTP/2.

struct OtherServer {
  const char* name;
  std::string_view sends;
  bool closes;
  const char* message;
  Cause cause = Cause::kProtocol;
  friend std::ostream& operator<<(std::ostream& os, const OtherServer& s) { return os << s.name; }
};

class OtherProtocols : public testing::TestWithParam<OtherServer> {};

TEST_P(OtherProtocols, AreRecognisedAtEverySplit) {
  const auto& server = GetParam();
  for (std::size_t split = 0; split <= server.sends.size(); ++split) {
    SCOPED_TRACE(split);
    Http2SessionPair pair;
    TestUnary call;
    pair.submit(call);
    pair.session.open(pair.now, pair.now + 5s);
    pair.to_server();
    pair.to_client(server.sends.substr(0, split));
    pair.to_client(server.sends.substr(split));
    pair.to_server();
    if (server.closes) {
      pair.session.end(
          Error{ErrorCode::kUnavailable, "the server closed the connection", Cause::kReset});
    } else {
      pair.advance(5s);
    }
    pair.notify_ready();
    EXPECT_EQ(pair.session.state(), State::kEnded);
    ASSERT_TRUE(call.done());
    EXPECT_THAT(call.error()->message, HasSubstr(server.message));
    EXPECT_EQ(call.error()->cause, server.cause);
  }
}

INSTANTIATE_TEST_SUITE_P(
    Table, OtherProtocols,
    testing::Values(
        OtherServer{"Http1", "HTTP/1.1 400 Bad Request\r\n\r\n", true, "uses HTTP/1"},
        OtherServer{"Http1KeptOpen", "HTTP/1.1 400 Bad Request\r\n\r\n", false, "uses HTTP/1"},
        OtherServer{"TlsAlert", "\x15\x03\x01\x02\x02\x46", true, "TLS alert"},
        OtherServer{"ClosesWithoutBytes", "", true, "is it a TLS port?", Cause::kReset},
        OtherServer{"SendsNothing", "", false, "did not send HTTP/2 SETTINGS in time",
                    Cause::kTimeout},
        OtherServer{"Ssh", "SSH-2.0-OpenSSH_9.2\r\n", true, "did not send HTTP/2 SETTINGS"},
        OtherServer{"OtherFrameFirst",
                    {"\0\0\x08\x06\0\0\0\0\0........", 17},
                    true,
                    "did not send HTTP/2 SETTINGS"},
        OtherServer{"BrokenSettings", {"\0\0\x05\x04\0\0\0\0\0.....", 14}, true, ""}),
    testing::PrintToStringParamName());

}  // namespace
}  // namespace etcdmon::rpc
