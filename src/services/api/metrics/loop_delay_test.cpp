#include "api/metrics/loop_delay.hpp"

#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "api/testing/answer.hpp"

namespace etcdmon::api {
namespace {

using namespace std::chrono_literals;
using std::chrono::steady_clock;

Task<> measure_once(Duration& delay) {
  delay = co_await next_loop_delay(1ms);
}

Task<> keep_loop_busy() {
  const auto end = steady_clock::now() + 20ms;
  while (steady_clock::now() < end) {
  }
  co_return;
}

TEST(LoopDelay, IsHowLongTheLoopIsBusy) {
  Duration delay{0};
  std::vector<Task<>> both;
  both.push_back(measure_once(delay));
  both.push_back(keep_loop_busy());
  async::test::run(test::test_loop(), async::when_all(std::move(both)));
  EXPECT_GE(delay, 18ms);
}

}  // namespace
}  // namespace etcdmon::api
