#include "os/signals.hpp"

#include <atomic>

#include <gtest/gtest.h>

#include "os/detail/stop_handlers.hpp"

namespace etcdmon::os {

namespace {

TEST(StopRequests, TheOuterOneContinuesAfterAnInnerOne) {
  static std::atomic<int> seen{0};
  const StopRequests outer({.handler = [](int, int count) { seen = count; }});
  detail::count_stop_request(kSigInt);
  {
    const StopRequests inner(StopRequests::Options{});
    EXPECT_EQ(StopRequests::last_signal(), 0);
    detail::count_stop_request(kSigHup);
    EXPECT_EQ(seen, 1);
  }
  EXPECT_EQ(StopRequests::last_signal(), kSigInt);
  detail::count_stop_request(kSigInt);
  EXPECT_EQ(seen, 2);
}

TEST(StopRequests, ARepeatedHangUpIsOneRequest) {
  const StopRequests requests(StopRequests::Options{});
  EXPECT_TRUE(detail::count_stop_request(kSigHup));
  EXPECT_FALSE(detail::count_stop_request(kSigHup));
}

}  // namespace

}  // namespace etcdmon::os
