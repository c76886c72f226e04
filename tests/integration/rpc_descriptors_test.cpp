// A connection in a process that has no file descriptor left.
#include <sys/resource.h>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "kit/sanitizer.hpp"
#include "net/resolver.hpp"
#include "net/testing/loop.hpp"
#include "rpc/connection.hpp"

namespace etcdmon::rpc {
namespace {

Task<Result<std::string>> call_without_descriptors(Connection& connection) {
  rlimit usual{};
  ::getrlimit(RLIMIT_NOFILE, &usual);
  const rlimit none{.rlim_cur = 0, .rlim_max = usual.rlim_max};
  ::setrlimit(RLIMIT_NOFILE, &none);
  Call call{"/test.Service/Method", "", net::test::in(std::chrono::seconds(5))};
  auto response = co_await connection.unary(std::move(call));
  ::setrlimit(RLIMIT_NOFILE, &usual);
  co_await connection.close();
  co_return response;
}

TEST(RpcConnection, ACallFailsIfNoSocketCanBeOpened) {
  if (kit::kAddressSanitizer)
    GTEST_SKIP()
        << "UBSan makes a pipe to look at an object, and fails where no descriptor is left";
  Loop loop{1};
  net::Resolver resolver(loop.get_executor());
  const asio::steady_timer opens_the_reactor(loop);
  ConnectionOptions options;
  options.endpoint = {.host = "127.0.0.1", .port = 1};
  Connection connection(loop.get_executor(), resolver, options, Logger{});
  const auto response = net::test::run(loop, call_without_descriptors(connection));
  ASSERT_FALSE(response);
  EXPECT_THAT(response.error().message, testing::ContainsRegex("open files|descriptor"));
}

}  // namespace
}  // namespace etcdmon::rpc
