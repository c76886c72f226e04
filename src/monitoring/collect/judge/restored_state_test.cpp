#include <algorithm>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "collect/testing/test_cluster.hpp"

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;

TEST(RestoredState, CountsLeaderChangesForAnHourAfterEach) {
  const Now now{SteadyTime(1'000s), WallTime(1'000h)};
  std::vector<model::LeaderChange> changes;
  for (const auto ago : {55min, 50min, 10min, 5min})
    changes.push_back({.from = MemberId{1}, .to = MemberId{2}, .term = 3, .at = now.wall - ago});
  model::Alert firing;
  firing.rule = "LeaderChanges";
  firing.value = 4;
  firing.firing_since = now.wall - 5min;
  auto state = make_judge_state({firing}, now);
  restore_leader_changes(*state, changes, now);
  test::TestCluster cluster(3);
  cluster.restore(std::move(state));
  cluster.run(1);
  EXPECT_EQ(cluster.assessment.leader.changes_1h, 4U);
  EXPECT_EQ(cluster.assessment.leader.changes, 0U) << "since the monitor started";
  EXPECT_EQ(cluster.assessment.leader.history.size(), 4U);
  EXPECT_THAT(cluster.events(), testing::Not(testing::Contains(model::EventKind::kLeaderChanged)))
      << "they are reported already";
  cluster.run(11 * 60);
  EXPECT_EQ(cluster.assessment.leader.changes_1h, 2U);
}

TEST(RestoredState, OneStallShowsThatAMemberIsStillFlapping) {
  for (const int after : {20, 200}) {
    const Now now{SteadyTime(1'000s), WallTime(1'000h)};
    model::Alert firing;
    firing.rule = "MemberFlapping";
    firing.labels = std::map<std::string, std::string>{{"member_id", to_hex(MemberId{2})}};
    firing.firing_since = now.wall - 1min;
    test::TestCluster cluster(3);
    cluster.restore(make_judge_state({firing}, now));
    cluster.run(after);
    EXPECT_EQ(cluster.problems(), "");
    ++cluster["b"].long_syncs;
    cluster.run(11);
    EXPECT_EQ(cluster.problems(), after == 20 ? "MemberFlapping(b)" : "");
  }
}

TEST(RestoredState, DoesNotInventANumberOfRestarts) {
  const Now now{SteadyTime(1'000s), WallTime(1'000h)};
  model::Alert firing;
  firing.rule = "CrashLoop";
  firing.summary = "as saved";
  firing.labels = std::map<std::string, std::string>{{"member_id", to_hex(MemberId{2})}};
  firing.firing_since = now.wall - 1min;
  test::TestCluster cluster(3);
  cluster.restore(make_judge_state({firing}, now));
  cluster["b"].mode = test::Mode::kDead;
  cluster.run(10);
  const auto& verdicts = cluster.assessment.verdicts;
  const auto loop = std::ranges::find(verdicts, model::Check::kCrashLoop, &model::Verdict::check);
  ASSERT_NE(loop, verdicts.end());
  EXPECT_EQ(loop->summary, firing.summary);
}

}  // namespace
}  // namespace etcdmon::collect
