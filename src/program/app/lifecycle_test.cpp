#include "app/lifecycle.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/testing/run.hpp"

namespace etcdmon::app {
namespace {

using namespace std::chrono_literals;

Task<> note(std::vector<std::string>& order, std::string name) {
  order.push_back(std::move(name));
  co_return;
}

Task<> hang() {
  co_await async::sleep_for(1h);
}

bool stop(Loop& loop, Lifecycle& lifecycle) {
  return async::test::run(loop, lifecycle.stop(20ms));
}

TEST(Lifecycle, StopsInReverseOrderAndOnce) {
  Loop loop(1);
  std::vector<std::string> order;
  Lifecycle lifecycle{Logger{}};
  lifecycle.started("first", [&order] { return note(order, "first"); });
  lifecycle.started("second", [&order] { return note(order, "second"); });
  EXPECT_TRUE(stop(loop, lifecycle));
  EXPECT_THAT(order, testing::ElementsAre("second", "first"));
  EXPECT_TRUE(stop(loop, lifecycle));
  EXPECT_EQ(order.size(), 2U);
}

TEST(Lifecycle, AStepThatHangsIsLeftBehind) {
  Loop loop(1);
  std::vector<std::string> order;
  Lifecycle lifecycle{Logger{}};
  lifecycle.started("first", [&order] { return note(order, "first"); });
  lifecycle.started("hangs", [] { return hang(); });
  EXPECT_FALSE(stop(loop, lifecycle));
  EXPECT_THAT(order, testing::ElementsAre("first"));
}

}  // namespace
}  // namespace etcdmon::app
