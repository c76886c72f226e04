// Scenarios: members that join, start, are promoted, leave, or are listed without a client URL.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "collect/testing/test_cluster.hpp"

namespace etcdmon::collect {
namespace {

using model::Check;
using model::EventKind;
using model::Reach;
using test::expect_healthy;
using test::Mode;
using test::TestCluster;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;

TEST(JudgeMembers, LearnersDoNotCountForQuorum) {
  TestCluster cluster(3, 1);
  cluster.run(60);
  expect_healthy(cluster);
  EXPECT_EQ(cluster.assessment.quorum.voters, 3);
  EXPECT_EQ(cluster.assessment.quorum.learners, 1);
  cluster.kill("d");
  cluster.run(5);
  EXPECT_EQ(cluster.assessment.quorum.failures_tolerated, 1);
  EXPECT_EQ(cluster.problems(), "MemberUnreachable(d)");
  EXPECT_THAT(cluster.verdict(Check::kMemberUnreachable, "d").summary, HasSubstr("learner"));
  cluster.start("d");
  cluster.run(1);
  cluster["d"].entry.learner = false;
  cluster.observation.membership.members[3].learner = false;
  cluster.run(12);
  EXPECT_EQ(cluster.assessment.quorum.voters, 4);
  EXPECT_THAT(cluster.events(), Contains(EventKind::kMemberPromoted));
  expect_healthy(cluster);
}

TEST(JudgeMembers, AnUnstartedMemberIsAVoter) {
  TestCluster cluster(2);
  cluster.run(30);
  cluster.add("c", false, false);
  cluster.run(5);
  EXPECT_EQ(cluster.assessment.quorum.voters, 3);
  EXPECT_EQ(cluster.assessment.quorum.failures_tolerated, 0);
  EXPECT_EQ(cluster.reach("c"), Reach::kUnstarted);
  EXPECT_EQ(cluster.problems(), "MemberUnstarted(3)");
  EXPECT_EQ(cluster.assessment.quorum.has_quorum, true);
  cluster["c"].entry.name = "c";
  cluster["c"].entry.client_urls = {"http://10.0.0.3:2379"};
  cluster.observation.membership.members[2] = cluster["c"].entry;
  cluster["c"].mode = Mode::kUp;
  cluster.run(30);
  expect_healthy(cluster);
  EXPECT_THAT(cluster.events(), Contains(EventKind::kMemberAdded));
}

// A monitor that starts during an upgrade from etcd 3.5 to 3.6, at the member that runs 3.6.
TEST(JudgeMembers, RunningMembersThatAreListedWithoutUrlAreNotUnstarted) {
  for (const bool named : {true, false}) {
    TestCluster cluster(3);
    cluster.follow({"a", "b", "c"}, "b", 5);
    for (const auto* name : {"b", "c"}) {
      if (!named) cluster[name].entry.name.clear();
      cluster.hide_url(name);
    }
    for (int second = 0; second < 90; ++second) {
      cluster.run(1);
      ASSERT_EQ(cluster.problems(), "") << second;
      ASSERT_FALSE(cluster.has(Check::kMemberUnstarted, named ? "c" : "3")) << second;
    }
    expect_healthy(cluster);
    EXPECT_EQ(cluster.assessment.quorum.available, 3);
    EXPECT_TRUE(cluster.has(Check::kAdvertisedUnreachable, named ? "c" : "3"));
    // "c" is stopped to be upgraded.
    cluster["c"].mode = Mode::kDead;
    cluster.run(30);
    EXPECT_EQ(cluster.problems(), "");
    EXPECT_EQ(cluster.assessment.quorum.available, 2);
    EXPECT_EQ(cluster.assessment.quorum.has_quorum, true);
  }
}

// While a member answers, only failed reads prove that quorum is lost.
TEST(JudgeMembers, UnstartedMembersAloneDoNotProveALostQuorum) {
  TestCluster cluster(1);
  cluster.run(30);
  cluster.add("b", false, false), cluster.add("c", false, false);
  cluster["a"].reads = true;
  cluster.run(60);
  EXPECT_FALSE(cluster.has(Check::kQuorumLost)) << cluster.problems();
  cluster["a"].reads = false;
  cluster.run(40);
  EXPECT_TRUE(cluster.has(Check::kQuorumLost)) << cluster.problems();
}

TEST(JudgeMembers, ARemovedMemberIsForgotten) {
  TestCluster cluster(3);
  cluster.run(30);
  cluster.remove("c");
  cluster.run(15);
  expect_healthy(cluster);
  EXPECT_EQ(cluster.assessment.quorum.voters, 2);
  EXPECT_THAT(cluster.events(), ElementsAre(EventKind::kMemberRemoved));
}

TEST(JudgeMembers, ReplacedUnderTheSameName) {
  TestCluster cluster(3);
  cluster.run(30);
  cluster.kill("c");
  cluster.run(5);
  cluster.remove("c");
  cluster.run(2);
  cluster.add("d", false, true);
  cluster["d"].entry.name = "c";
  cluster.observation.membership.members[2].name = "c";
  cluster.run(30);
  expect_healthy(cluster);
  EXPECT_EQ(cluster.assessment.members[2].name, "c");
  EXPECT_EQ(cluster.assessment.members[2].restarts_15m, 0U);
}

}  // namespace
}  // namespace etcdmon::collect
