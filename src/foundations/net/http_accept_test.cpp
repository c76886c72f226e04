// How an HTTP server accepts connections.

#include <gtest/gtest.h>

#include "net/http_server.hpp"
#include "net/testing/loop.hpp"

namespace etcdmon::net {
namespace {

using namespace std::chrono_literals;

Task<int> turns_until_accepted(HttpServer& server, std::uint64_t connections) {
  int turns = 0;
  while (server.counts().connections < connections && turns < 1'000) {
    co_await async::yield();
    ++turns;
  }
  co_await server.stop(test::in(2s));
  co_return turns;
}

// On a busy loop, each turn takes long.
TEST(HttpAccept, ClientsThatConnectAtOnceNeedFewTurns) {
  constexpr int kClients = 64;
  Loop loop{1};
  HttpServerOptions options;
  options.host = "127.0.0.1";
  options.port = 0;
  const auto server = HttpServer::listen(loop.get_executor(), options, {}, {});
  ASSERT_TRUE(server);
  (*server)->start();
  const asio::ip::tcp::endpoint address(asio::ip::address_v4::loopback(), (*server)->port());
  std::vector<asio::ip::tcp::socket> sockets;
  for (int i = 0; i < kClients; ++i) {
    // The kernel completes the connection before the server accepts it.
    sockets.emplace_back(loop).connect(address);
  }
  EXPECT_LT(test::run(loop, turns_until_accepted(**server, kClients)), kClients / 2);
}

}  // namespace
}  // namespace etcdmon::net
