#include "net/event_sink.hpp"

#include <array>

#include <gtest/gtest.h>

#include "net/http_server.hpp"
#include "net/resolver.hpp"
#include "net/stream.hpp"
#include "net/testing/loop.hpp"

namespace etcdmon::net {
namespace {

using namespace std::chrono_literals;
using Text = EventSink::Text;

constexpr int kTexts = 100;

std::function<Text()> texts(int& taken) {
  return [&taken] {
    return taken++ < kTexts ? std::make_shared<const std::string>("small ") : Text();
  };
}

TEST(EventSink, SendsItsBeginningFirstAndWithoutALimit) {
  int taken = 0;
  EventSink sink(10);
  sink.begin_with(texts(taken));
  const auto change = std::make_shared<const std::string>("change ");
  EXPECT_TRUE(sink.send(change));
  EXPECT_TRUE(sink.send(change)) << "the client cannot have read it yet";
  for (int i = 0; i < kTexts; ++i) EXPECT_EQ(*sink.take(), "small ");
  EXPECT_EQ(*sink.take(), "change change ");
  EXPECT_EQ(sink.take(), nullptr);
  EXPECT_TRUE(sink.send(change));
  EXPECT_FALSE(sink.send(change));
}

TEST(EventSink, JoinsSmallTexts) {
  EventSink sink(100'000);
  const auto large = std::make_shared<const std::string>(20'000, 'x');
  for (const auto* text : {"a", "b"}) sink.send(std::make_shared<const std::string>(text));
  sink.send(large);
  sink.send(std::make_shared<const std::string>("c"));
  EXPECT_EQ(*sink.take(), "ab");
  EXPECT_EQ(sink.take(), large) << "is not copied";
  EXPECT_EQ(*sink.take(), "c");
  EXPECT_EQ(sink.take(), nullptr);
}

TEST(EventSink, DiscardsItsBeginningAtTheEnd) {
  int taken = 0;
  EventSink sink(10);
  sink.begin_with(texts(taken));
  sink.end("last");
  EXPECT_EQ(*sink.take(), "last");
  EXPECT_EQ(sink.take(), nullptr);
  EXPECT_EQ(taken, 0);
}

// The client reads nothing, so that only the server's own pauses count.
Task<int> turns_while_sending(Executor executor, HttpServer& server, const int& taken) {
  Resolver resolver(std::move(executor));
  ConnectOptions options{
      .endpoint = {.host = "127.0.0.1", .port = server.port()}, .tls = {}, .alpn = {}};
  const auto stream = co_await Stream::connect(resolver, std::move(options), test::in(5s));
  EXPECT_TRUE(stream);
  const auto sent =
      co_await (*stream)->write_all(test::bytes_of("GET / HTTP/1.1\r\nHost: h\r\n\r\n"));
  EXPECT_TRUE(sent);
  int turns = 0;
  while (taken <= kTexts) {
    if (taken > 0) ++turns;
    co_await async::yield();
  }
  co_await server.stop(test::in(2s));
  co_return turns;
}

Task<Response> response_with_texts(int& taken) {
  Response response;
  response.events = std::make_shared<EventSink>(1'000);
  response.events->begin_with(texts(taken));
  co_return response;
}

TEST(EventSink, OtherTasksRunBetweenTwoTexts) {
  Loop loop{1};
  int taken = 0;
  const auto handler = [&taken](const Request&) { return response_with_texts(taken); };
  HttpServerOptions options;
  options.host = "127.0.0.1";
  options.port = 0;
  const auto server = HttpServer::listen(loop.get_executor(), options, handler, {});
  ASSERT_TRUE(server);
  (*server)->start();
  EXPECT_GE(test::run(loop, turns_while_sending(loop.get_executor(), **server, taken)), kTexts);
}

}  // namespace
}  // namespace etcdmon::net
