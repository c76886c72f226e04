// A published port accepts connections, whatever happens behind it.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "collect/testing/test_cluster.hpp"

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;
using model::Check;
using test::Mode;
using test::TestCluster;

class PublishedPort : public testing::Test {
 protected:
  void run(int seconds) {
    for (; seconds > 0; --seconds) {
      for (auto& facts : cluster_.observation.members) {
        facts.fallback = true;
        facts.path = {
            .round_trip = 1ms, .tried_at = cluster_.observation.at.steady, .silent_at = {}};
      }
      cluster_.run(1);
    }
  }

  TestCluster cluster_{3};
};

TEST_F(PublishedPort, ThatIsSilentHasTheSameFindingWithAndWithoutAnEarlierConnection) {
  for (const int monitor_age : {0, 40}) {
    cluster_ = TestCluster(3);
    run(monitor_age);
    cluster_["b"].mode = Mode::kBlackHoled;
    run(20);
    EXPECT_EQ(cluster_.problems(), "NewConnectionsFailing(b)") << monitor_age;
    EXPECT_EQ(cluster_.assessment.quorum.failures_tolerated, 1) << monitor_age;
  }
}

TEST_F(PublishedPort, KeepsItsFindingWhenTheMonitorLosesTheOtherMembers) {
  run(40);
  cluster_["b"].mode = Mode::kBlackHoled;
  run(20);
  for (const auto* name : {"a", "c"}) cluster_[name].mode = Mode::kBlackHoled;
  for (int second = 0; second < 60; ++second) {
    run(1);
    ASSERT_TRUE(cluster_.has(Check::kNewConnectionsFailing, "b")) << second;
    ASSERT_FALSE(cluster_.has(Check::kNewConnectionsFailing, "a")) << second;
  }
  EXPECT_EQ(cluster_.verdict(Check::kNewConnectionsFailing, "b").summary,
            "New connections to b of test are failing.");
  EXPECT_EQ(cluster_.assessment.healthy, std::nullopt);
}

TEST_F(PublishedPort, DoesNotHideAMemberThatHangs) {
  run(40);
  cluster_["b"].mode = Mode::kStopped;
  run(20);
  EXPECT_EQ(cluster_.problems(), "MemberHung(b)");
}

TEST_F(PublishedPort, IsolatesAMonitorThatLosesTheMembersOneByOne) {
  run(40);
  cluster_.kill("c");
  cluster_["b"].mode = Mode::kBlackHoled;
  run(30);
  for (const auto* name : {"a", "c"}) {
    cluster_[name].mode = Mode::kBlackHoled;
    run(20);
  }
  EXPECT_TRUE(cluster_.has(Check::kMonitorIsolated)) << cluster_.problems();
  EXPECT_EQ(cluster_.assessment.healthy, std::nullopt);
}

TEST_F(PublishedPort, ThatClosesConnectionsDoesNotMakeAStartingMemberLookCutOff) {
  run(40);
  cluster_["c"].refusal = Cause::kReset;
  cluster_["c"].mode = Mode::kDead;
  run(40);
  cluster_["c"].mode = Mode::kRefusing;
  for (int second = 0; second < 15; ++second) {
    run(1);
    ASSERT_NE(cluster_.assessment.members[2].state.kind, model::State::kOutOfReach) << second;
  }
  run(40);
  EXPECT_EQ(cluster_.assessment.members[2].state.kind, model::State::kOutOfReach);
}

}  // namespace
}  // namespace etcdmon::collect
