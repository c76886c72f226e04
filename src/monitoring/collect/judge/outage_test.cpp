// What begins and what ends an outage.
#include <gtest/gtest.h>

#include "collect/testing/test_cluster.hpp"

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;
using model::Check;
using test::Mode;
using test::TestCluster;

TEST(Outage, OneFailedReadIsNotALostQuorum) {
  TestCluster cluster(3);
  cluster.run(40);
  // The monitor reaches only b, and knows nothing about the others but that reads succeed.
  cluster["b"].metrics = false;
  cluster["a"].mode = cluster["c"].mode = Mode::kBlackHoled;
  cluster.run(30);
  ASSERT_EQ(cluster.assessment.quorum.has_quorum, true);
  cluster["b"].reads = false;
  cluster.run(1);
  EXPECT_EQ(cluster.assessment.quorum.has_quorum, true);
  cluster.run(3);
  EXPECT_EQ(cluster.assessment.quorum.has_quorum, false);
  EXPECT_LT(cluster.observation.at.steady - cluster.verdict(Check::kQuorumLost).since, 6s);
}

TEST(Outage, AStandstillCountsBeforeQuorumIsLost) {
  const struct {
    const char* name;
    Mode third;
    bool second_reads;
    bool commits;
    int seconds;
    bool is_outage;
  } rows[] = {
      {"a stall without a spare member", Mode::kDead, false, false, 4, true},
      {"as short as an election", Mode::kDead, false, false, 2, false},
      {"writes continue", Mode::kDead, false, true, 4, false},
      {"another member serves reads", Mode::kDead, true, false, 4, false},
      {"one member fails alone", Mode::kUp, true, false, 4, false},
  };
  for (const auto& row : rows) {
    TestCluster cluster(3);
    cluster.run(10);
    if (row.third == Mode::kDead) cluster.kill("c");
    cluster.run(20);
    cluster["a"].reads = false;
    cluster["b"].reads = row.second_reads;
    const auto began = cluster.observation.at.wall;
    for (int second = 0; second < row.seconds; ++second) {
      for (const auto* name : {"a", "b"}) cluster[name].applied += row.commits;
      cluster.run(1);
    }
    EXPECT_EQ(cluster.assessment.quorum.has_quorum, true) << row.name;
    ASSERT_EQ(cluster.assessment.outage_since.has_value(), row.is_outage) << row.name;
    if (!row.is_outage) continue;
    EXPECT_LT(std::chrono::abs(*cluster.assessment.outage_since - began), 1500ms);
    cluster["a"].reads = cluster["b"].reads = true;
    cluster.run(1);
    EXPECT_EQ(cluster.assessment.outage_since, std::nullopt);
  }
}

TEST(Outage, WritesDoNotWorkDuringAnElection) {
  const struct {
    const char* name;
    void (*lose_leader)(TestCluster&);
  } rows[] = {
      {"the leader dies", [](TestCluster& c) { c.kill("a"); }},
      {"the leader freezes",
       [](TestCluster& c) {
         c["a"].mode = Mode::kStopped;
         c.run(4);
       }},
      {"the followers drop it",
       [](TestCluster& c) {
         c.follow({"a", "b", "c"}, "", 5);
         c.run(1);
       }},
  };
  for (const auto& row : rows) {
    for (const auto timeout : {1'000ms, 5'000ms}) {
      SCOPED_TRACE(testing::Message() << row.name << ", " << timeout.count() << " ms");
      TestCluster cluster(3);
      cluster.options.election_timeout = timeout;
      cluster.run(40);
      row.lose_leader(cluster);
      for (int second = 0; second < 8; ++second) {
        EXPECT_NE(cluster.assessment.service.writes, true) << second;
        EXPECT_GE(cluster.assessment.service.impact, model::Impact::kSlow) << second;
        // Followers that still named it after two timeouts would prove that it is alive.
        if ((second + 1) * 1s == timeout) cluster.follow({"b", "c"}, "", 6);
        cluster.run(1);
      }
      cluster.follow({"a", "b", "c"}, "b", 7);
      cluster.run(2);
      EXPECT_EQ(cluster.assessment.service.writes, true);
    }
  }
}

TEST(Outage, ALeaderThatOnlyTheMonitorHasLostIsNoElection) {
  for (const auto mode : {Mode::kBlackHoled, Mode::kRefusing}) {
    TestCluster cluster(3);
    cluster.options.election_timeout = 5'000ms;
    cluster.run(40);
    cluster["a"].mode = mode;
    cluster["b"].reads = cluster["c"].reads = true;
    // A refused connection looks like a death until the next read.
    if (mode == Mode::kRefusing) cluster.run(1);
    for (int second = 0; second < 15; ++second) {
      cluster.run(1);
      EXPECT_EQ(cluster.assessment.service.writes, true) << second;
    }
  }
}

TEST(Outage, BeginsWhenItsVerdictSays) {
  TestCluster cluster(3);
  cluster.run(10);
  cluster.kill("b");
  cluster.kill("c");
  cluster.run(30);
  const auto& now = cluster.observation.at;
  EXPECT_EQ(cluster.assessment.outage_since,
            now.wall - (now.steady - cluster.verdict(Check::kQuorumLost).since));
}

TEST(Outage, OnlyAnElectionAfterALongTimeEndsAnOutage) {
  TestCluster cluster(3);
  cluster.run(10);
  std::uint64_t term = 5;
  for (const auto& [leaderless, ends_outage] : {std::pair(3, false), {40, true}, {0, false}}) {
    cluster.follow({"a", "b", "c"}, "", term);
    cluster.run(leaderless);
    cluster.follow({"a", "b", "c"}, "a", ++term);
    cluster.run(5);
    const auto& change = cluster.assessment.leader.history.back();
    EXPECT_EQ(change.term, term);
    EXPECT_EQ(change.ends_outage, ends_outage) << leaderless;
  }
}

// If large packets are lost, leaders are elected but commit nothing. Status keeps the old term.
TEST(Outage, IncludesTheElectionsWhileQuorumIsLost) {
  TestCluster cluster(3);
  cluster.run(10);
  for (const auto* name : {"a", "b", "c"}) cluster[name].reads = false;
  cluster.run(60);
  ASSERT_EQ(cluster.assessment.quorum.has_quorum, false);
  for (const auto* name : {"a", "b", "c"}) cluster[name].reads = true;
  cluster.run(1);
  cluster.follow({"a", "b", "c"}, "a", 10);
  cluster.run(1);
  ASSERT_EQ(cluster.assessment.leader.history.size(), 1U);
  EXPECT_TRUE(cluster.assessment.leader.history.back().ends_outage);
}

// During a shutdown, etcd closes its client port some seconds before it stops sending messages.
TEST(Outage, AMemberThatShutsDownIsNoFaultOfTheNetwork) {
  TestCluster cluster(5);
  cluster.run(40);
  cluster["e"].mode = Mode::kStopped;  // so that the metrics are read more often
  cluster.run(4);
  for (int second = 0; second < 30; ++second) {
    cluster["b"].mode = second < 9 ? Mode::kRefusing : Mode::kDead;
    cluster.run(1);
    EXPECT_NE(cluster.assessment.members[1].state.kind, model::State::kOutOfReach) << second;
  }
}

TEST(Outage, TheLastMessagesOfAMemberDoNotShowThatItStillRuns) {
  for (int shutdown = 1; shutdown <= 25; ++shutdown) {
    TestCluster cluster(3);
    cluster.run(40);
    cluster["b"].mode = Mode::kRefusing;
    cluster.run(shutdown);
    cluster["b"].mode = Mode::kDead;
    const auto& leader = cluster.observation.members[0];
    for (const auto before = leader.metrics->at; leader.metrics->at == before;) cluster.run(1);
    EXPECT_EQ(cluster.assessment.members[1].state.kind, model::State::kDown) << shutdown;
  }
}

}  // namespace
}  // namespace etcdmon::collect
