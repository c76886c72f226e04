// When a leader that changes often is reported.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/testing/followed_incidents.hpp"
#include "alert/testing/scene.hpp"
#include "model/testing/states.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;

struct ChangeCase {
  std::string name;
  std::vector<int> changes;   ///< minutes ago, oldest first
  std::vector<int> old;       ///< the old leaders, by number; 0: unknown
  std::vector<int> restarts;  ///< minutes ago, by member; -1: none
  std::string text;           ///< empty: no alert
};

class LeaderChanges : public testing::TestWithParam<ChangeCase> {};

TEST_P(LeaderChanges, AreReportedWhileTheyHappen) {
  const auto& tested = GetParam();
  auto scene = Scene::of(5);
  constexpr auto kWait = 1min;
  const auto now = scene.now;
  for (std::size_t i = 0; i < tested.changes.size(); ++i) {
    const auto ago = std::chrono::minutes(tested.changes[i]) - kWait;
    scene.assessment.leader.history.push_back(
        {.from = MemberId{static_cast<std::uint64_t>(tested.old.empty() ? 0 : tested.old[i])},
         .at = now.wall - ago,
         .at_steady = now.steady - ago});
  }
  for (std::size_t i = 0; i < tested.restarts.size(); ++i) {
    const auto started = now.wall - std::chrono::minutes(tested.restarts[i]) + kWait;
    if (tested.restarts[i] >= 0)
      scene.seen.members[i].metrics.emplace().process_start_time =
          std::chrono::duration<double>(started.time_since_epoch()).count();
  }
  const auto alert = scene.fires("LeaderChanges", kWait);
  EXPECT_EQ(alert ? alert->summary : "", tested.text);
}

const std::vector<ChangeCase> kChangeCases = {
    {"ThreeAreAllowed", {9, 5, 2}, {}, {}, ""},
    {"SixWithinNineMinutes",
     {10, 8, 7, 5, 3, 1},
     {1, 2, 1, 3, 2, 1},
     {},
     "The leader of prod has changed 6 times within 9 minutes."},
    {"StableForTenMinutes", {20, 18, 16, 14, 12, 10}, {}, {}, ""},
    {"AShortBurstEndsSooner", {6, 5, 4, 3}, {}, {}, ""},
    {"NotStableYet",
     {55, 30, 20, 9},
     {},
     {},
     "The leader of prod has changed 4 times within 46 minutes."},
    {"OverMoreThanAnHour", {70, 40, 20, 2}, {}, {}, ""},
    {"AnUpgradeRestartsEachMemberOnce",
     {22, 17, 12, 7, 2},
     {1, 2, 3, 4, 5},
     {21, 16, 11, 6, 1},
     ""},
    {"ALeaderThatCrashesRepeatedly",
     {22, 17, 12, 7, 2},
     {1, 1, 2, 1, 2},
     {6, 1, -1, -1, -1},
     "The leader of prod has changed 5 times within 20 minutes."},
};

INSTANTIATE_TEST_SUITE_P(Table, LeaderChanges, testing::ValuesIn(kChangeCases),
                         [](const auto& tested) { return tested.param.name; });

TEST(RequestedLeaderChanges, AreNotCounted) {
  for (const auto is_requested :
       {std::optional(false), std::optional(true), std::optional<bool>()}) {
    auto scene = Scene::of(3);
    for (const auto ago : {40s, 30s, 20s, 10s}) {
      scene.assessment.leader.history.push_back(
          {.at = scene.now.wall - ago, .at_steady = scene.now.steady - ago});
    }
    scene.assessment.leader.history.back().is_requested = is_requested;
    EXPECT_EQ(static_cast<bool>(scene.fires("LeaderChanges", 1min)), is_requested == false);
  }
}

// An old leader that is down has its own alert, and may be about to start again.
TEST(LeaderChange, OfALeaderThatIsDownIsNotCounted) {
  auto scene = Scene::of(5);
  for (const auto old : {1U, 2U, 3U, 4U})
    scene.assessment.leader.history.push_back(
        {.from = MemberId{old}, .at_steady = scene.now.steady});
  EXPECT_TRUE(scene.fires("LeaderChanges", 1min));
  model::set_reach(scene.assessment.members[3], model::Reach::kUnreachable);
  EXPECT_FALSE(scene.fires("LeaderChanges", 1min));
}

TEST(LeaderChange, ThatEndsAnOutageIsNotCounted) {
  auto scene = Scene::of(5);
  scene.assessment.leader.history.assign(4, {.at_steady = scene.now.steady});
  EXPECT_TRUE(scene.fires("LeaderChanges", 1min));
  scene.assessment.leader.history.back().ends_outage = true;
  EXPECT_FALSE(scene.fires("LeaderChanges", 1min));
}

TEST(LeaderChange, IsNoDetailOfASlowDisk) {
  FollowedIncidents book;
  const Now now{SteadyTime(10'000s), WallTime(1'760'000'000s)};
  const auto incident_of = [&](const char* rule, const char* subject, Duration since) {
    model::Alert alert;
    alert.id = fingerprint("shop", rule, subject);
    alert.cluster = "shop";
    alert.rule = rule;
    alert.subject = subject;
    alert.pending_since = now.wall + since;
    return book.put(alert, now).incident.id;
  };
  const auto disk = incident_of("etcdHighFsyncDurations", "a", 0s);
  const auto changes = incident_of("LeaderChanges", "", 5min);
  EXPECT_NE(changes, disk);
  EXPECT_EQ(incident_of("etcdHighNumberOfFailedProposals", "b", 10min), disk)
      << "the older of two causes";
}

TEST(ChangeOfLeader, CountsWhileTheOldLeaderAnswersLate) {
  for (const auto state : {model::State::kFailing, model::State::kDown}) {
    auto scene = Scene::of(3);
    auto ago = 60s;
    for (const auto old : {3U, 1U, 2U, 1U}) {
      scene.assessment.leader.history.push_back(
          {.from = MemberId{old}, .at = scene.now.wall - ago, .at_steady = scene.now.steady - ago});
      ago -= 10s;
    }
    auto& third = scene.assessment.members[2];
    model::set_reach(third, model::Reach::kHung);
    third.since = scene.now.steady;
    third.state.kind = state;
    EXPECT_EQ(scene.fires("LeaderChanges", 30s).has_value(), state == model::State::kFailing);
  }
}

}  // namespace
}  // namespace etcdmon::alert
