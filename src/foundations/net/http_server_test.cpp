#include "net/http_server.hpp"

#include <array>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/event.hpp"
#include "async/when_all.hpp"
#include "net/event_sink.hpp"
#include "net/resolver.hpp"
#include "net/stream.hpp"
#include "net/testing/echo.hpp"
#include "net/testing/loop.hpp"

namespace etcdmon::net {
namespace {

using namespace std::chrono_literals;
using test::Echo;
using test::in;
using test::run;
using testing::AllOf;
using testing::EndsWith;
using testing::HasSubstr;
using testing::Not;
using testing::SizeIs;
using testing::StartsWith;

HttpServerOptions local() {
  HttpServerOptions options;
  options.host = "127.0.0.1";
  options.port = 0;
  options.sweep_interval = 5ms;
  return options;
}

// Times that a test can wait for.
HttpServerOptions impatient() {
  auto options = local();
  options.header_timeout = 40ms;
  options.request_timeout = 80ms;
  options.idle_timeout = 40ms;
  options.write_timeout = 60ms;
  return options;
}

class Server {
 public:
  explicit Server(HttpServerOptions options = local()) {
    auto server = HttpServer::listen(loop.get_executor(), std::move(options), echo.handler(), {});
    EXPECT_TRUE(server) << server.error().message;
    if (server) http = *std::move(server);
    http->start();
  }

  // Runs one client against the server, then stops the server.
  template <class T>
  T with(Task<T> client) {
    return run(loop, stopped_after(std::move(client)));
  }

  Task<std::unique_ptr<Stream>> connect() {
    Resolver resolver(loop.get_executor());
    ConnectOptions options{
        .endpoint = {.host = "127.0.0.1", .port = http->port()}, .tls = {}, .alpn = {}};
    auto stream = co_await Stream::connect(resolver, std::move(options), in(5s));
    EXPECT_TRUE(stream) << stream.error().message;
    co_return *std::move(stream);
  }

  Loop loop{1};
  Echo echo;
  std::unique_ptr<HttpServer> http;

 private:
  template <class T>
  Task<T> stopped_after(Task<T> client) {
    T value = co_await std::move(client);
    co_await http->stop(in(2s));
    co_return value;
  }
};

Task<> send(Stream& stream, std::string_view text) {
  const auto sent = co_await stream.write_all(std::as_bytes(std::span(text)));
  EXPECT_TRUE(sent) << sent.error().message;
}

// The server's output until it contains `enough`, or the connection is closed.
Task<std::string> read_until(Stream& stream, std::string_view enough) {
  std::string received;
  std::array<std::byte, 65536> buffer;
  while (enough.empty() || received.find(enough) == std::string::npos) {
    const auto count = co_await stream.read_some(buffer);
    if (!count) co_return received + "[" + count.error().message + "]";
    if (*count == 0) co_return received + "[end]";
    received.append(reinterpret_cast<const char*>(buffer.data()), *count);
  }
  co_return received;
}

Task<std::string> ask(Server& server, std::string request, std::string enough = {}) {
  const auto stream = co_await server.connect();
  co_await send(*stream, request);
  co_return co_await read_until(*stream, enough);
}

constexpr std::string_view kGet = "GET /a HTTP/1.1\r\nHost: h\r\n\r\n";
constexpr std::string_view kGetAndClose = "GET /a HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n";

TEST(HttpServer, AnswersAndKeepsTheConnection) {
  Server server;
  const auto task = [](Server& s) -> Task<std::string> {
    const auto stream = co_await s.connect();
    co_await send(*stream, kGet);
    const auto first = co_await read_until(*stream, "GET /a ");
    co_await send(*stream, "POST /b HTTP/1.1\r\nHost: h\r\nContent-Length: 2\r\n\r\nxy");
    const auto second = co_await read_until(*stream, "POST /b xy");
    co_return first + second;
  };
  const auto received = server.with(task(server));
  EXPECT_THAT(received, AllOf(StartsWith("HTTP/1.1 200 OK\r\nDate: "),
                              EndsWith("\r\n\r\nPOST /b xy"), Not(HasSubstr("Connection"))));
  EXPECT_THAT(server.echo.last_remote, StartsWith("127.0.0.1:"));
  EXPECT_TRUE(server.echo.last_loopback);
  EXPECT_EQ(server.http->counts().connections, 1U);
  EXPECT_EQ(server.http->counts().responses[2], 2U);
  EXPECT_EQ(server.http->counts().connections_open, 0U);
}

TEST(HttpServer, StreamsABody) {
  const std::string next(kGetAndClose);
  const std::vector<std::pair<std::string, std::string>> cases{
      {"GET /pieces HTTP/1.1\r\nHost: h\r\n\r\n" + next,
       "\r\n\r\n6\r\nfirst \r\ne\r\nand the second\r\n0\r\n\r\nHTTP/1.1 200 OK"},
      {"GET /pieces/failing HTTP/1.1\r\nHost: h\r\n\r\n", "e\r\nand the second\r\n[end]"},
      {"GET /pieces HTTP/1.0\r\nConnection: keep-alive\r\n\r\n",
       "close\r\n\r\nfirst and the second[end]"},
      {"HEAD /pieces HTTP/1.1\r\nHost: h\r\n\r\n" + next, "\r\n\r\nHTTP/1.1 200 OK"}};
  for (const auto& [request, expected] : cases) {
    Server server;
    const auto received = server.with(ask(server, request));
    EXPECT_THAT(received, HasSubstr(expected)) << request;
    EXPECT_EQ(received.find("chunked") != std::string::npos,
              request.find("HTTP/1.0") == std::string::npos)
        << request;
  }
}

TEST(HttpServer, PipelinedRequestsAreAnsweredInOrder) {
  Server server;
  std::string requests;
  for (int i = 0; i < 300; ++i) {
    requests += "GET /" + std::to_string(i) + " HTTP/1.1\r\nHost: h\r\n\r\n";
  }
  const auto received = server.with(ask(server, requests + std::string(kGetAndClose)));
  std::size_t at = 0;
  for (int i = 0; i < 300; ++i) {
    at = received.find("GET /" + std::to_string(i) + " ", at);
    ASSERT_NE(at, std::string::npos) << i;
  }
  EXPECT_THAT(received, AllOf(HasSubstr("Connection: close\r\n\r\nGET /a "), EndsWith("[end]")));
}

TEST(HttpServer, HeadSaysWhatGetWouldWithoutTheBody) {
  Server server;
  const auto received =
      server.with(ask(server, "HEAD /a HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n"));
  EXPECT_THAT(received, AllOf(HasSubstr("Content-Length: 8\r\n"), EndsWith("\r\n\r\n[end]")));
}

TEST(HttpServer, Http10ClosesUnlessAskedToKeep) {
  Server server;
  const auto received = server.with(ask(server,
                                        "GET /1 HTTP/1.0\r\nConnection: keep-alive\r\n\r\n"
                                        "GET /2 HTTP/1.0\r\n\r\n"));
  EXPECT_THAT(received, AllOf(HasSubstr("Connection: keep-alive\r\n\r\nGET /1 "),
                              EndsWith("Connection: close\r\n\r\nGET /2 [end]")));
}

TEST(HttpServer, LargeBodyArrivesWhole) {
  Server server;
  const auto received =
      server.with(ask(server, "GET /big HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n"));
  EXPECT_THAT(received, EndsWith("x[end]"));
  EXPECT_EQ(received.size() - received.find("\r\n\r\n") - 4 - 5, 8U << 20U);
}

TEST(HttpServer, SaysContinueToWhoWaitsForIt) {
  Server server;
  const auto task = [](Server& s) -> Task<std::string> {
    const auto stream = co_await s.connect();
    co_await send(*stream,
                  "PUT /a HTTP/1.1\r\nHost: h\r\nContent-Length: 2\r\nExpect: 100-continue\r\n"
                  "Connection: close\r\n\r\n");
    const auto first = co_await read_until(*stream, "\r\n\r\n");
    co_await send(*stream, "xy");
    const auto second = co_await read_until(*stream, {});
    co_return first + second;
  };
  EXPECT_THAT(
      server.with(task(server)),
      AllOf(StartsWith("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200"), EndsWith("PUT /a xy[end]")));
}

TEST(HttpServer, RefusesWithAProblemDocumentAndCloses) {
  struct Case {
    std::string request;
    int status;
  };
  auto options = local();
  options.max_header = 10'000;
  options.max_body = 100;
  for (const auto& [request, status] :
       {Case{"garbage\r\n\r\n", 400},
        Case{"GET / HTTP/1.1\r\nHost: h\r\nX: " + std::string(20'000, 'x'), 431},
        Case{"GET /" + std::string(20'000, 'x') + " HTTP/1.1\r\n", 414},
        Case{"PUT / HTTP/1.1\r\nHost: h\r\nContent-Length: 5000000\r\n\r\n" +
                 std::string(1'000'000, 'x'),
             413}}) {
    SCOPED_TRACE(status);
    Server server(options);
    const auto received = server.with(ask(server, request, "[never]"));
    EXPECT_THAT(received, AllOf(StartsWith("HTTP/1.1 " + std::to_string(status)),
                                HasSubstr("application/problem+json"),
                                HasSubstr("\"status\":" + std::to_string(status)),
                                HasSubstr("Connection: close"), EndsWith("[end]")));
  }
}

TEST(HttpServer, AnExceptionIsA500AndTheConnectionLivesOn) {
  Server server;
  const auto received =
      server.with(ask(server, "GET /throw HTTP/1.1\r\nHost: h\r\nX-Request-Id: its-own\r\n\r\n" +
                                  std::string(kGetAndClose)));
  EXPECT_THAT(received, AllOf(StartsWith("HTTP/1.1 500 "), HasSubstr("request id its-own"),
                              Not(HasSubstr("on purpose")), EndsWith("GET /a [end]")));
}

TEST(HttpServer, TooManyBodiesAtOnceAreRefused) {
  auto options = local();
  options.max_bodies = 1000;
  Server server(options);
  const auto received =
      server.with(ask(server, "PUT / HTTP/1.1\r\nHost: h\r\nContent-Length: 5000\r\n\r\n" +
                                  std::string(2000, 'x')));
  EXPECT_THAT(received, StartsWith("HTTP/1.1 503 "));
}

TEST(HttpServer, TurnsConnectionsAwayBeyondTheLimit) {
  auto options = local();
  options.max_connections = 2;
  Server server(options);
  const auto task = [](Server& s) -> Task<std::string> {
    const auto first = co_await s.connect();
    const auto second = co_await s.connect();
    const auto third = co_await s.connect();
    const auto refused = co_await read_until(*third, {});
    co_await send(*first, kGet);
    const auto served = co_await read_until(*first, "GET /a ");
    co_return refused + served;
  };
  EXPECT_THAT(server.with(task(server)),
              AllOf(StartsWith("HTTP/1.1 503 Service Unavailable\r\n"), HasSubstr("Retry-After: 1"),
                    HasSubstr("too many connections"), HasSubstr("[end]HTTP/1.1 200 OK")));
  EXPECT_EQ(server.http->counts().connections_refused, 1U);
}

// Sends a part of a request, waits longer than evictable_after, and lets another client send a
// request.
Task<std::string> keep_waiting(Server& server, std::string part) {
  const auto slow = co_await server.connect();
  co_await send(*slow, part);
  Timer timer(server.loop.get_executor(), 20ms);
  co_await timer.async_wait(use_task);
  const auto served = co_await ask(server, std::string(kGetAndClose));
  const auto given_up = co_await read_until(*slow, {});
  co_return served + " and " + given_up;
}

TEST(HttpServer, WhoKeepsItWaitingMakesRoomForOthers) {
  const std::pair<std::string, const char*> table[] = {
      {std::string(kGet), "GET /a [end]"},
      {"GET /a HTTP/1.1\r\nHo", "HTTP/1.1 408 "},
      {"PUT /a HTTP/1.1\r\nHost: h\r\nContent-Length: 5\r\n\r\nabc", "HTTP/1.1 408 "}};
  for (const auto& [part, last_words] : table) {
    SCOPED_TRACE(part);
    auto options = local();
    options.max_connections = 1;
    options.evictable_after = 5ms;
    Server server(options);
    EXPECT_THAT(server.with(keep_waiting(server, part)),
                AllOf(StartsWith("HTTP/1.1 200 OK"), HasSubstr(last_words)));
    EXPECT_EQ(server.http->counts().connections_refused, 0U);
  }
}

TEST(HttpServer, WhomItKeepsWaitingIsSpared) {
  auto options = local();
  options.max_connections = 1;
  options.evictable_after = 5ms;
  Server server(options);
  const auto task = [](Server& s) -> Task<std::string> {
    const auto busy = co_await s.connect();
    co_await send(*busy, "GET /hold HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n");
    Timer timer(s.loop.get_executor(), 20ms);
    co_await timer.async_wait(use_task);
    const auto refused = co_await ask(s, std::string(kGet));
    s.echo.release.set();
    const auto served = co_await read_until(*busy, {});
    co_return refused + served;
  };
  EXPECT_THAT(server.with(task(server)),
              AllOf(StartsWith("HTTP/1.1 503 "), EndsWith("GET /hold [end]")));
}

TEST(HttpServer, ASlowHeaderIsEndedWith408) {
  Server server(impatient());
  const auto received = server.with(ask(server, "GET /a HTTP/1.1\r\nHo"));
  EXPECT_THAT(received,
              AllOf(StartsWith("HTTP/1.1 408 "), HasSubstr("within 40ms"), EndsWith("[end]")));
  EXPECT_EQ(server.http->counts().timeouts, 1U);
}

TEST(HttpServer, DrippingDoesNotExtendTheTime) {
  Server server(impatient());
  const auto task = [](Server& s) -> Task<std::string> {
    const auto stream = co_await s.connect();
    const auto begin = std::chrono::steady_clock::now();
    co_await send(*stream, "GET /a HTTP/1.1\r\n");
    std::string received;
    std::array<std::byte, 4096> buffer;
    while (in(0ms) - begin < 5s) {
      const auto sent = co_await stream->write_all(std::as_bytes(std::span("X: y\r\n", 6)));
      if (!sent) break;
      Timer timer(s.loop.get_executor(), 2ms);
      co_await timer.async_wait(use_task);
      const auto result = stream->try_read(buffer);
      if (result.status == IoResult::Status::kEnd) break;
      if (result.status == IoResult::Status::kError) break;
      if (result.status == IoResult::Status::kOk) {
        received.append(reinterpret_cast<const char*>(buffer.data()), result.bytes);
      }
    }
    co_return received;
  };
  EXPECT_THAT(server.with(task(server)), StartsWith("HTTP/1.1 408 "));
}

TEST(HttpServer, ASlowBodyIsEndedWith408) {
  Server server(impatient());
  const auto received =
      server.with(ask(server, "PUT /a HTTP/1.1\r\nHost: h\r\nContent-Length: 5\r\n\r\nabc"));
  EXPECT_THAT(received,
              AllOf(StartsWith("HTTP/1.1 408 "), HasSubstr("within 80ms"), EndsWith("[end]")));
}

TEST(HttpServer, SilentAndIdleConnectionsAreClosedWithoutAWord) {
  Server server(impatient());
  EXPECT_EQ(server.with(ask(server, {})), "[end]");
  Server other(impatient());
  EXPECT_THAT(other.with(ask(other, std::string(kGet))), EndsWith("\r\n\r\nGET /a [end]"));
  EXPECT_EQ(other.http->counts().timeouts, 0U);
}

TEST(HttpServer, ALateAnswerIsA504) {
  Server server(impatient());
  const auto task = [](Server& s) -> Task<std::string> {
    const auto received = co_await ask(s, "GET /hold HTTP/1.1\r\nHost: h\r\n\r\n");
    s.echo.release.set();
    co_return received;
  };
  EXPECT_THAT(server.with(task(server)),
              AllOf(StartsWith("HTTP/1.1 504 "), HasSubstr("within 80ms"), EndsWith("[end]")));
}

TEST(HttpServer, AClientThatDoesNotReadIsDropped) {
  Server server(impatient());
  const auto task = [](Server& s) -> Task<int> {
    const auto stream = co_await s.connect();
    co_await send(*stream, "GET /big HTTP/1.1\r\nHost: h\r\n\r\n");
    while (s.http->counts().timeouts == 0) {
      Timer timer(s.loop.get_executor(), 2ms);
      co_await timer.async_wait(use_task);
    }
    co_return static_cast<int>(s.http->counts().timeouts);
  };
  EXPECT_EQ(server.with(task(server)), 1);
}

TEST(HttpServer, StopLetsARequestFinishAndClosesTheRest) {
  Server server;
  const auto task = [](Server& s) -> Task<std::string> {
    const auto idle = co_await s.connect();
    co_await send(*idle, kGet);
    co_await read_until(*idle, "GET /a ");
    s.echo.asked.reset();
    const auto busy = co_await s.connect();
    co_await send(*busy, "GET /hold HTTP/1.1\r\nHost: h\r\n\r\n");
    co_await s.echo.asked.wait();

    std::vector<Task<Result<void>>> both;
    const auto stop = [](Server& served) -> Task<Result<void>> {
      co_await served.http->stop(in(5s));
      co_return Result<void>{};
    };
    const auto release = [](Server& served, Stream& quiet) -> Task<Result<void>> {
      const auto received = co_await read_until(quiet, {});
      EXPECT_EQ(received, "[end]") << "an idle connection is closed at once";
      served.echo.release.set();
      co_return Result<void>{};
    };
    both.push_back(stop(s));
    both.push_back(release(s, *idle));
    co_await async::when_all(std::move(both));
    co_return co_await read_until(*busy, {});
  };
  EXPECT_THAT(server.with(task(server)),
              AllOf(HasSubstr("Connection: close"), EndsWith("GET /hold [end]")));
}

TEST(HttpServer, StopEndsAtItsDeadlineWhateverHangs) {
  Server server;
  const auto task = [](Server& s) -> Task<std::string> {
    const auto busy = co_await s.connect();
    co_await send(*busy, "GET /hold HTTP/1.1\r\nHost: h\r\n\r\n");
    co_await s.echo.asked.wait();
    co_await s.http->stop(in(20ms));
    co_return co_await read_until(*busy, {});
  };
  EXPECT_EQ(server.with(task(server)), "[end]");
}

Task<> pass(std::chrono::milliseconds time) {
  const auto executor = co_await async::this_executor();
  Timer timer(executor, time);
  co_await timer.async_wait(use_task);
}

TEST(HttpServer, WhoTakesALargeAnswerSlowlyMakesRoomForOthers) {
  for (const auto evictable_after : {5ms, 60'000ms}) {
    auto options = local();
    options.max_response_memory = 12U << 20U;  // one and a half
    options.evictable_after = evictable_after;
    Server server(options);
    const auto task = [](Server& s) -> Task<std::string> {
      const std::string big = "GET /big HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n";
      const auto slow = co_await s.connect();
      co_await send(*slow, big);
      co_await pass(100ms);
      const auto other = co_await ask(s, big);
      const auto late = co_await read_until(*slow, {});
      co_return other.substr(0, 12) + (late.size() > 8U << 20U ? " beside it" : " instead");
    };
    EXPECT_EQ(server.with(task(server)),
              evictable_after == 5ms ? "HTTP/1.1 200 instead" : "HTTP/1.1 503 beside it");
  }
}

std::shared_ptr<const std::string> text_of(std::string text) {
  return std::make_shared<const std::string>(std::move(text));
}

TEST(HttpServer, AResponseLastsUntilItsEventsEnd) {
  Server server(impatient());
  const auto task = [](Server& s) -> Task<std::string> {
    const auto stream = co_await s.connect();
    co_await send(*stream, "GET /events HTTP/1.1\r\nHost: h\r\n\r\n");
    const auto head = co_await read_until(*stream, "\r\n\r\n");
    // Longer than any other request may take.
    co_await pass(120ms);
    EXPECT_TRUE(s.echo.events->send(text_of("one ")));
    const auto one = co_await read_until(*stream, "one ");
    EXPECT_TRUE(s.echo.events->send(text_of("forgotten")));
    s.echo.events->end("last");
    const auto last = co_await read_until(*stream, {});
    co_return head + one + last;
  };
  EXPECT_THAT(server.with(task(server)),
              AllOf(StartsWith("HTTP/1.1 200 OK\r\n"), HasSubstr("Connection: close\r\n"),
                    Not(HasSubstr("Content-Length")), EndsWith("\r\n\r\none last[end]")));
  EXPECT_FALSE(server.echo.events->send(text_of("more")));
}

TEST(HttpServer, EventsEndWithTheirClient) {
  Server server;
  const auto task = [](Server& s) -> Task<bool> {
    {
      const auto stream = co_await s.connect();
      co_await send(*stream, "GET /events HTTP/1.1\r\nHost: h\r\n\r\n");
      co_await read_until(*stream, "\r\n\r\n");
    }
    const auto by = in(5s);
    while (!s.echo.events->ended() && in(0ms) < by) co_await pass(1ms);
    co_return s.echo.events->ended();
  };
  EXPECT_TRUE(server.with(task(server)));
}

TEST(HttpServer, SlowReadersOfEventsAreWarnedAndThenDisconnected) {
  Server server(impatient());
  const auto task = [](Server& s) -> Task<std::uint64_t> {
    const auto stream = co_await s.connect();
    co_await send(*stream, "GET /events HTTP/1.1\r\nHost: h\r\n\r\n");
    co_await read_until(*stream, "\r\n\r\n");
    const auto much = text_of(std::string(600'000, 'x'));
    // More than the kernel's buffers and the limit together.
    std::size_t taken = 0;
    while (s.echo.events->send(much) && taken < 100) {
      ++taken;
      co_await pass(1ms);
    }
    EXPECT_LT(taken, 100U);
    s.echo.events->end("too slow");
    const auto by = in(5s);
    while (s.http->counts().connections_open > 0 && in(0ms) < by) co_await pass(1ms);
    co_return s.http->counts().connections_open;
  };
  EXPECT_EQ(server.with(task(server)), 0U);
}

TEST(HttpServer, HeadAndStopEndEvents) {
  Server server;
  const auto task = [](Server& s) -> Task<std::string> {
    const auto head = co_await ask(s, "HEAD /events HTTP/1.1\r\nHost: h\r\n\r\n");
    EXPECT_TRUE(s.echo.events->ended());
    s.echo.events = std::make_shared<EventSink>(1000);
    const auto stream = co_await s.connect();
    co_await send(*stream, "GET /events HTTP/1.1\r\nHost: h\r\n\r\n");
    co_await read_until(*stream, "\r\n\r\n");
    co_await s.http->stop(in(5s));
    EXPECT_TRUE(s.echo.events->ended());
    const auto rest = co_await read_until(*stream, {});
    co_return head + rest;
  };
  EXPECT_THAT(server.with(task(server)), EndsWith("\r\n\r\n[end][end]"));
}

TEST(HttpServer, EveryAnswerHasAnId) {
  Server server;
  const auto received = server.with(ask(server,
                                        "GET /1 HTTP/1.1\r\nHost: h\r\nX-Request-Id: abc-17\r\n\r\n"
                                        "GET /2 HTTP/1.1\r\nHost: h\r\nX-Request-Id: <b>\r\n\r\n" +
                                            std::string(kGetAndClose)));
  const auto second = received.find("X-Request-Id: ", received.find("GET /1"));
  EXPECT_THAT(received, AllOf(HasSubstr("\r\nX-Request-Id: abc-17\r\n"), Not(HasSubstr("<b>")),
                              HasSubstr("-2\r\n")));
  EXPECT_NE(second, std::string::npos);
}

TEST(HttpServer, ListensOnIpv6AndOnBothAtOnce) {
  for (const std::string host : {"::1", "[::1]", "", "localhost"}) {
    SCOPED_TRACE(host);
    Loop loop{1};
    auto options = local();
    options.host = host;
    Echo echo;
    const auto server = HttpServer::listen(loop.get_executor(), options, echo.handler(), {});
    ASSERT_TRUE(server) << server.error().message;
    EXPECT_NE((*server)->port(), 0);
    EXPECT_THAT((*server)->address(), EndsWith(":" + std::to_string((*server)->port())));
  }
}

TEST(HttpServer, SaysWhyItCannotListen) {
  Loop loop{1};
  Echo echo;
  const auto first = HttpServer::listen(loop.get_executor(), local(), echo.handler(), {});
  ASSERT_TRUE(first);
  auto options = local();
  options.port = (*first)->port();
  const auto second = HttpServer::listen(loop.get_executor(), options, echo.handler(), {});
  ASSERT_FALSE(second);
  EXPECT_EQ(second.error().code, ErrorCode::kAlreadyExists);
  EXPECT_EQ(second.error().message,
            "listen on " + (*first)->address() + ": Address already in use");

  options.host = "203.0.113.1";
  EXPECT_EQ(HttpServer::listen(loop.get_executor(), options, echo.handler(), {}).error().code,
            ErrorCode::kInvalidArgument);
}

}  // namespace
}  // namespace etcdmon::net
