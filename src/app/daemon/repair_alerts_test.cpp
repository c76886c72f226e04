#include "app/daemon/repair_alerts.hpp"

#include <chrono>

#include <gtest/gtest.h>

namespace etcdmon::app {
namespace {

using namespace std::chrono_literals;
using repair::Plan;

constexpr WallTime kFailedAt{std::chrono::hours(500'000)};

TEST(RepairAlerts, ReportAFailureUntilARepairSucceeds) {
  repair::Memory memory;
  const auto resolved = [&memory](Duration after) {
    return failure_findings("prod", repair::Mode::kAuto, memory, {{}, kFailedAt + after}).empty();
  };
  EXPECT_TRUE(resolved(0s));
  memory.current = Plan{.id = "1"};
  end_current(memory, Plan::State::kFailed, "defragment m2: timeout.", kFailedAt);
  EXPECT_FALSE(resolved(1h));
  EXPECT_TRUE(resolved(25h));

  memory.current = Plan{.id = "2", .kind = repair::Kind::kMoveLeader, .requested = true};
  EXPECT_FALSE(resolved(1h)) << "an operator only moves the leader";
  end_current(memory, Plan::State::kDone, "m2 leads the cluster.", kFailedAt + 1h);
  EXPECT_FALSE(resolved(2h));

  memory.current = Plan{.id = "3", .state = Plan::State::kRunning};
  EXPECT_FALSE(resolved(2h)) << "it may fail too";
  end_current(memory, Plan::State::kDone, "All members are defragmented.", kFailedAt + 2h);
  EXPECT_TRUE(resolved(2h));
}

}  // namespace
}  // namespace etcdmon::app
