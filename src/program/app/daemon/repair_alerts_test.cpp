#include "app/daemon/repair_alerts.hpp"

#include <chrono>

#include <gmock/gmock.h>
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

TEST(RepairAlerts, NameWhatBlocksARepairAndItsFix) {
  using repair::Wait;
  EXPECT_TRUE(blocked_findings({.cluster = "prod"}, {}).empty());
  const auto finding = [](Wait reason) {
    return blocked_findings({.cluster = "prod"},
                            {.warning = repair::Warning{.obstacle = {reason, "it is so"}}})
        .at(0);
  };
  EXPECT_EQ(finding(Wait::kNoAccess).summary, "The monitor cannot repair prod: it is so.");
  EXPECT_THAT(finding(Wait::kNoAccess).next->text, testing::HasSubstr("`privileged`"));
  EXPECT_THAT(finding(Wait::kLearner).summary, testing::StartsWith("The monitor needs approval"));
}

TEST(RepairAlerts, SayWhatTheMonitorDoesAboutAFullDatabase) {
  using enum repair::Mode;
  using repair::Wait;
  constexpr auto kList = "etcd-monitor repair list --cluster=prod";
  const struct {
    repair::Mode mode;
    std::optional<Plan::State> state;
    std::optional<Wait> wait;
    const char* text;
    const char* command;  ///< empty: the manual steps
  } table[] = {
      {kOff, {}, {}, "Automatic repair is off.", ""},
      {kObserve, Plan::State::kProposed, {}, "Automatic repair is off.", ""},
      {kAuto, {}, {}, "The monitor will repair the database as soon as", kList},
      {kAuto, Plan::State::kRunning, {}, "The monitor is repairing the database.", kList},
      {kAuto,
       {},
       Wait::kNoAccess,
       "The monitor's repair is waiting: it is so. Set the cluster's `privi",
       ""},
      {kAuto, Plan::State::kRunning, Wait::kNoRoom, "The monitor's repair is waiting", kList},
      {kAuto, Plan::State::kProposed, Wait::kApproval,
       "Approve the repair. It discards old revisions",
       "etcd-monitor repair approve 5f --cluster=prod"},
  };
  for (const auto& row : table) {
    repair::RemediationSettings settings;
    settings.mode = row.mode;
    repair::Memory memory;
    if (row.state)
      memory.current = Plan{.id = "5f", .kind = repair::Kind::kRecoverSpace, .state = *row.state};
    repair::Readiness readiness;
    if (row.wait) readiness.recovery_waits_for = repair::Obstacle{*row.wait, "it is so"};
    const auto advice = recovery_advice({.cluster = "prod"}, settings, memory, readiness);
    EXPECT_THAT(advice.text, testing::StartsWith(row.text));
    EXPECT_EQ(advice.command, row.command) << row.text;
    EXPECT_EQ(proposal_findings({.cluster = "prod"}, row.mode, memory, {}, {}).size(),
              row.wait == Wait::kApproval ? 1U : 0U);
  }
}

}  // namespace
}  // namespace etcdmon::app
