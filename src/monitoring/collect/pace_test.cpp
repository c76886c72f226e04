#include "collect/pace.hpp"

#include <algorithm>

#include <gtest/gtest.h>

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;

// A loop whose work piles up while it needs more than the whole processor.
struct SimulatedLoop {
  Pace pace{};
  SteadyTime now{100s};
  Duration backlog{0};
  Duration late_for{0};
  int changes_of_overload = 0;

  // `demand`: processors that the full pace needs. The pulse takes 60 % of that.
  void run(double demand, Duration time) {
    constexpr Duration kTick = 20ms;
    for (const auto end = now + time; now < end; now += kTick) {
      const auto slowdown = pace.requests();
      const double load = demand * (0.6 / slowdown.pulse + 0.4 / slowdown.others);
      const auto more = std::chrono::duration_cast<Duration>((load - 1) * kTick);
      backlog = std::clamp<Duration>(backlog + more, 0s, 1s);
      if (backlog > 225ms) late_for += kTick;
      const bool was_overloaded = pace.is_overloaded();
      pace.on_wake_up(10, backlog, now);
      changes_of_overload += pace.is_overloaded() != was_overloaded;
    }
  }
};

TEST(Pace, ThinsOutScrapesBeforeThePulse) {
  const struct {
    double demand;
    Slowdown expected;
  } table[] = {{0.9, {1, 1}}, {1.1, {1, 2}}, {1.3, {1, 3}},
               {2, {2, 3}},   {4, {4, 6}},   {50, {10, 12}}};
  for (const auto& row : table) {
    SimulatedLoop loop;
    int seconds_as_expected = 0;
    for (int second = 0; second < 3'600; ++second) {
      loop.run(row.demand, 1s);
      seconds_as_expected += loop.pace.requests() == row.expected ? 1 : 0;
    }
    // The rest of the hour is spent on tries.
    EXPECT_GT(seconds_as_expected, 3'200) << row.demand;
    EXPECT_EQ(loop.changes_of_overload, row.demand > 1 ? 1 : 0) << row.demand;
    if (row.demand < 10) {
      EXPECT_LT(loop.late_for, 2min) << row.demand;
    }
  }
}

TEST(Pace, ReturnsToTheConfiguredIntervals) {
  SimulatedLoop loop;
  loop.run(4, 1h);
  const auto slow = loop.pace.achieved({});
  EXPECT_GE(slow.pulse_interval, 4s);
  EXPECT_GE(slow.metrics_interval, 60s);
  EXPECT_EQ(loop.pace.achieved({.pulse_interval = 0s}).pulse_interval, 0s);

  while (loop.pace.requests() != Slowdown{} && loop.now < SteadyTime(80min)) loop.run(0.5, 1s);
  ASSERT_EQ(loop.pace.requests(), Slowdown{});
  EXPECT_NE(loop.pace.windows(), Slowdown{}) << "the last pages are still old";
  loop.run(0.5, 3min);
  EXPECT_FALSE(loop.pace.is_overloaded());
  EXPECT_EQ(loop.pace.slack(), 0s);
  EXPECT_EQ(loop.pace.achieved({}).pulse_interval, 1s);
  EXPECT_EQ(loop.pace.achieved({}).metrics_interval, 10s);
}

TEST(Pace, ASuspensionIsNoOverload) {
  SimulatedLoop loop;
  for (int i = 0; i < 10; ++i) {
    loop.run(0.5, 5s);
    loop.now += 30s;
    loop.pace.on_wake_up(5'000, 30s, loop.now);
  }
  EXPECT_EQ(loop.changes_of_overload, 0);
  EXPECT_EQ(loop.pace.slack(), 0s);
}

}  // namespace
}  // namespace etcdmon::collect
