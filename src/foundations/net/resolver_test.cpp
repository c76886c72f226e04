#include "net/resolver.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/task_scope.hpp"
#include "net/detail/srv_records.hpp"
#include "net/testing/loop.hpp"

namespace etcdmon::net {
namespace {

using namespace std::chrono_literals;
using test::run;

TEST(Resolver, LiteralsNeedNoLookup) {
  Loop loop;
  Resolver resolver(loop.get_executor());
  const auto v4 = run(loop, resolver.resolve("127.0.0.1", 2379, SteadyTime{}));
  ASSERT_TRUE(v4);
  EXPECT_EQ(v4->front(), asio::ip::tcp::endpoint(asio::ip::make_address("127.0.0.1"), 2379));
  const auto v6 = run(loop, resolver.resolve("::1", 1, SteadyTime{}));
  ASSERT_TRUE(v6);
  EXPECT_TRUE(v6->front().address().is_v6());
}

TEST(Resolver, AsksTheSystemForNames) {
  Loop loop;
  Resolver resolver(loop.get_executor());
  const auto found = run(loop, resolver.resolve("localhost", 2379, test::in(10s)));
  ASSERT_TRUE(found) << found.error().message;
  for (const auto& endpoint : *found) {
    EXPECT_TRUE(endpoint.address().is_loopback());
    EXPECT_EQ(endpoint.port(), 2379);
  }
}

TEST(Resolver, AnUnknownNameIsADnsError) {
  Loop loop;
  Resolver resolver(loop.get_executor());
  // A label above 63 bytes is refused without a request to the server.
  const auto found =
      run(loop, resolver.resolve(std::string(70, 'a') + ".invalid", 2379, test::in(10s)));
  ASSERT_FALSE(found);
  EXPECT_EQ(found.error().cause, Cause::kDns);
  EXPECT_THAT(found.error().message, testing::StartsWith("resolve aaaa"));
}

TEST(Resolver, GivesUpAtTheDeadline) {
  Loop loop;
  Resolver resolver(loop.get_executor());
  const auto found = run(loop, resolver.resolve("localhost", 2379, SteadyTime{}));
  ASSERT_FALSE(found);
  EXPECT_EQ(found.error().code, ErrorCode::kDeadlineExceeded);
  EXPECT_EQ(found.error().cause, Cause::kDns);
}

Task<> resolve_in_vain(Resolver& resolver) {
  const auto ignored = co_await resolver.resolve("localhost", 1, SteadyTime::max());
  static_cast<void>(ignored);
}

Task<bool> cancel_lookups(Loop& loop) {
  Resolver resolver(loop.get_executor());
  async::TaskScope scope(loop.get_executor(), Logger{});
  for (int i = 0; i < 20; ++i) scope.spawn("lookup", resolve_in_vain(resolver));
  co_await async::yield();
  co_await scope.close();
  // A cancelled lookup does not affect the next one for the same name.
  const auto found = co_await resolver.resolve("localhost", 1, test::in(10s));
  co_return found.has_value();
}

TEST(Resolver, CancelledQuestionsEndAtOnce) {
  Loop loop;
  EXPECT_TRUE(run(loop, cancel_lookups(loop)));
}

TEST(Resolver, CanBeDestroyedWhileAsking) {
  for (int i = 0; i < 20; ++i) {
    Loop loop;
    auto resolver = std::make_unique<Resolver>(loop.get_executor());
    asio::co_spawn(loop, resolve_in_vain(*resolver), [](const std::exception_ptr&) {});
    loop.poll();
    resolver.reset();
  }
}

TEST(SrvAnswer, SortsByPriorityThenWeight) {
  const auto targets = detail::usable_targets(
      "x",
      {{"third.a", 2379, 1, 1}, {"second.a", 2380, 0, 1}, {"first.a", 2381, 0, 9}, {".", 2379}});
  ASSERT_TRUE(targets) << targets.error().message;
  ASSERT_EQ(targets->size(), 3U);
  EXPECT_EQ((*targets)[0].host, "first.a");
  EXPECT_EQ((*targets)[0].port, 2381);
  EXPECT_EQ((*targets)[0].weight, 9);
  EXPECT_EQ((*targets)[1].host, "second.a");
  EXPECT_EQ((*targets)[2].priority, 1);
}

TEST(SrvAnswer, NoRecordIsNotFound) {
  const auto targets = detail::usable_targets("x", {});
  ASSERT_FALSE(targets);
  EXPECT_EQ(targets.error().code, ErrorCode::kNotFound);
}

}  // namespace
}  // namespace etcdmon::net
