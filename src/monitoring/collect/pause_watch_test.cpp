#include "collect/pause_watch.hpp"

#include <gtest/gtest.h>

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;

Now moment_at(Duration since_start) {
  return {SteadyTime(1h + since_start), WallTime(1'760'000'000s + since_start)};
}

TEST(PauseMeter, FindsTheLongestTimeWithoutSuccess) {
  PauseMeter meter;
  for (const auto time : {0ms, 200ms, 405ms, 600ms}) meter.add_success(moment_at(time));
  EXPECT_EQ(meter.longest(), std::nullopt);
  meter.add_success(moment_at(1'700ms));
  meter.add_success(moment_at(2'400ms));
  // The answer of another member to an earlier request.
  meter.add_success(moment_at(2'350ms));
  ASSERT_TRUE(meter.longest());
  EXPECT_EQ(meter.longest()->length, 900ms);
  EXPECT_EQ(meter.longest()->at, moment_at(600ms).wall);
}

TEST(PauseMeter, IgnoresTheTimeInWhichTheMonitorWasLate) {
  PauseMeter meter;
  meter.add_success(moment_at(0ms));
  meter.skip();
  meter.add_success(moment_at(5s));
  EXPECT_EQ(meter.longest(), std::nullopt);
  meter.add_success(moment_at(6s));
  EXPECT_EQ(meter.longest()->length, 800ms);
}

}  // namespace
}  // namespace etcdmon::collect
