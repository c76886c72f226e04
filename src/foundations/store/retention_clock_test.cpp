#include "store/retention_clock.hpp"

#include <gtest/gtest.h>

namespace etcdmon::store {
namespace {

using namespace std::chrono_literals;
using Days = std::chrono::days;

struct Row {
  const char* name;
  Duration jump;    ///< of the wall clock, between two processes
  Duration passed;  ///< since the start
  Duration lag;     ///< then
};

TEST(RetentionClockTest, FollowsTheWallClockSlowlyAfterAJump) {
  const Row rows[] = {
      {"no jump", 0s, 1h, 0s},
      {"a short stop", 10min, 0s, 10min},
      {"a short stop, some time later", 10min, 10min, 0s},
      {"months ahead", Days(180), 0s, Days(180)},
      {"months ahead for a day", Days(180), Days(1), Days(179)},
      {"months ahead for as long", Days(180), Days(180), 0s},
      {"set back", -Days(30), 1h, 0s},
  };
  const Now stopped{SteadyTime(1h), WallTime(Days(20'000))};
  for (const auto& row : rows) {
    const Now started{SteadyTime(5h), stopped.wall + row.jump};
    RetentionClock clock(stopped.wall, started);
    EXPECT_EQ(clock.lag({started.steady + row.passed, started.wall + row.passed}), row.lag)
        << row.name;
  }
}

TEST(RetentionClockTest, AJumpWhileTheMonitorRunsIsFollowedSlowly) {
  const Now started{SteadyTime(1h), WallTime(Days(20'000))};
  RetentionClock clock(std::nullopt, started);
  EXPECT_EQ(clock.at(started), started.wall);
  const Now ahead{started.steady + 1min, started.wall + Days(365)};
  EXPECT_EQ(clock.at(ahead), started.wall + 2min);
  // Corrected again: nothing was lost, and the clock is right at once.
  const Now corrected{ahead.steady + 1min, started.wall + 2min};
  EXPECT_EQ(clock.at(corrected), corrected.wall);
}

}  // namespace
}  // namespace etcdmon::store
