// A recorded rolling upgrade from etcd 3.5 to 3.6: each member stops for some seconds, and no other
// fault is reported, whenever the monitor starts.
#include <gtest/gtest.h>

#include "collect/testing/replay.hpp"
#include "collect/testing/test_cluster.hpp"

namespace etcdmon::collect {
namespace {

using std::chrono::seconds;
using test::Replay;

struct Upgrade {
  const char* name;
  seconds start;
  std::vector<std::string> endpoints;  ///< empty: all
  int monitored;                       ///< members that the monitor reaches at the end
};

std::ostream& operator<<(std::ostream& out, const Upgrade& upgrade) {
  return out << upgrade.name;
}

class RecordedUpgrade : public testing::TestWithParam<Upgrade> {};

TEST_P(RecordedUpgrade, CausesNoAlarm) {
  const auto& upgrade = GetParam();
  Replay replay("3.5.16-to-3.6.14", {.start = upgrade.start, .endpoints = upgrade.endpoints});
  while (replay.step()) {
    for (const auto& verdict : replay.assessment.verdicts) {
      const bool stopped = verdict.check == model::Check::kMemberUnreachable;
      ASSERT_TRUE(stopped || verdict.severity == model::Severity::kInfo)
          << replay.problems() << " " << replay.seconds_since("leader") << " s";
      ASSERT_NE(verdict.check, model::Check::kMemberUnstarted) << verdict.subject;
    }
    ASSERT_NE(replay.assessment.quorum.has_quorum, std::optional(false));
  }
  EXPECT_EQ(replay.assessment.quorum.voters, 3);
  EXPECT_EQ(replay.assessment.quorum.available, 3);
  EXPECT_EQ(replay.assessment.healthy, true) << replay.problems();
  int monitored = 0;
  for (const auto& member : replay.assessment.members)
    monitored += member.reach == model::Reach::kReachable;
  EXPECT_EQ(monitored, upgrade.monitored);
}

// At the end "m2" lists itself only with a client URL.
INSTANTIATE_TEST_SUITE_P(Starts, RecordedUpgrade,
                         testing::Values(Upgrade{"Before", seconds(0), {}, 3},
                                         Upgrade{"BeforeAtOne", seconds(0), {"m0"}, 3},
                                         Upgrade{"AfterTheFirst", seconds(30), {}, 3},
                                         Upgrade{"AfterTheFirstAtOne", seconds(30), {"m0"}, 3},
                                         Upgrade{"AfterTheSecond", seconds(60), {}, 3},
                                         Upgrade{"AfterTheSecondAtOne", seconds(60), {"m1"}, 2},
                                         Upgrade{"AfterTheLastAtOne", seconds(95), {"m2"}, 1}),
                         [](const auto& tested) { return std::string(tested.param.name); });

// Half-way through an upgrade, the monitor knows only the address of the upgraded member. The
// connections to a follower that hangs stay open for minutes.
TEST(FollowerWithoutAddress, IsFoundToHangByTheLeader) {
  test::TestCluster cluster(3);
  cluster.counts_cut_peers_active = true;
  cluster.hide_url("b");
  cluster.run(30);
  EXPECT_EQ(cluster.problems(), "");
  cluster["b"].mode = test::Mode::kStopped;
  cluster.run(25);
  EXPECT_EQ(cluster.problems(), "MemberUnreachable(b)");
  EXPECT_EQ(cluster.assessment.quorum.available, 2);
  EXPECT_EQ(cluster.assessment.healthy, false);
}

}  // namespace
}  // namespace etcdmon::collect
