#include "app/daemon/overload.hpp"

#include <gtest/gtest.h>

namespace etcdmon::app {
namespace {

using namespace std::chrono_literals;

TEST(OverloadFindings, SayHowOftenTheMonitorAsks) {
  collect::Pace pace;
  EXPECT_TRUE(overload_findings(pace, {}).empty());
  SteadyTime now(100s);
  const auto summary_at = [&](collect::Slowdown slowdown) {
    for (int i = 0; i < 1'000 && pace.requests() != slowdown; ++i)
      pace.on_wake_up(10, 300ms, now += 300ms);
    return overload_findings(pace, {}).at(0).summary;
  };
  EXPECT_EQ(summary_at({1, 2}),
            "This monitor is overloaded: it reads metrics every 20 s instead of 10 s.");
  EXPECT_EQ(summary_at({2, 3}),
            "This monitor is overloaded: it reads metrics every 30 s instead of 10 s, and pings "
            "the members every 2 s instead of 1 s.");
}

}  // namespace
}  // namespace etcdmon::app
