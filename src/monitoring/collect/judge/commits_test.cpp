// Writes that wait although reads succeed.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "collect/testing/test_cluster.hpp"

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;
using model::Check;
using test::TestCluster;

void commit_for(TestCluster& cluster, int seconds) {
  for (; seconds > 0; --seconds) {
    for (const auto* name : {"a", "b", "c"}) ++cluster[name].applied;
    cluster.run(1);
  }
}

TEST(Commits, WritesThatTheLeaderCannotCommitAreAnOutage) {
  for (int before = 40; before < 50; ++before) {
    SCOPED_TRACE(before);
    TestCluster cluster(3);
    cluster["a"].pending_writes = 2;
    commit_for(cluster, before);
    const auto began = cluster.observation.at.steady;
    cluster.run(16);
    ASSERT_EQ(cluster.problems(), "QuorumLost()");
    const auto& verdict = cluster.verdict(Check::kQuorumLost);
    EXPECT_LE(std::chrono::abs(verdict.since - began), 2s);
    EXPECT_THAT(verdict.detail, testing::HasSubstr("none is committed"));
    cluster.run(60);
    ASSERT_EQ(cluster.problems(), "QuorumLost()");
    for (int second = 0; second < 10; ++second) {
      commit_for(cluster, 1);
      test::expect_healthy(cluster);
    }
  }
}

TEST(Commits, PendingWritesAloneProveNothing) {
  const struct {
    const char* name;
    const char* pending_on;
    int seconds;      ///< for which writes are pending
    int commit_each;  ///< seconds; 0: never
    bool after_election = false;
  } table[] = {{"a busy cluster", "a", 60, 1},
               {"slow disks", "a", 60, 3},
               {"a follower that is cut off", "b", 60, 0},
               {"a write during one scrape", "a", 1, 0},
               {"a write that was lost in an election", "b", 7, 0, true}};
  for (const auto& row : table) {
    for (int before = 40; before < 50; ++before) {
      TestCluster cluster(3);
      cluster.run(before);
      if (row.after_election) cluster.follow({"a", "b", "c"}, "b", 6);
      for (int second = 0; second < 60; ++second) {
        cluster[row.pending_on].pending_writes = second < row.seconds ? 1 : 0;
        if (row.commit_each > 0 && second % row.commit_each == 0)
          commit_for(cluster, 1);
        else
          cluster.run(1);
        ASSERT_EQ(cluster.assessment.quorum.has_quorum, true) << row.name << ", " << before;
      }
    }
  }
}

TEST(Commits, ReadsDecideAgainWhenClientsStopWriting) {
  TestCluster cluster(3);
  cluster.run(40);
  const auto idle_until = cluster.observation.at.steady;
  cluster["a"].pending_writes = 1;
  cluster.run(16);
  EXPECT_GE(cluster.verdict(Check::kQuorumLost).since, idle_until);
  cluster["a"].pending_writes = 0;
  cluster.run(65);
  test::expect_healthy(cluster);
}

// A read waits for two syncs of a slow disk, and a write only for one.
TEST(Commits, ProveAQuorumWhileReadsTimeOut) {
  const struct {
    int idle_first;   ///< seconds
    int commit_each;  ///< seconds
    bool has_quorum;
  } table[] = {{0, 1, true}, {0, 3, true}, {0, 9, false}, {20, 1, true}, {20, 4, false}};
  for (const auto& row : table) {
    TestCluster cluster(3);
    commit_for(cluster, 40);
    for (const auto* name : {"a", "b", "c"}) cluster[name].reads = false;
    cluster.kill("c");
    cluster.run(row.idle_first);
    for (int round = 0; round < 20; ++round) {
      cluster.run(row.commit_each - 1);
      commit_for(cluster, 1);
      if (round < 8) continue;
      ASSERT_EQ(cluster.assessment.quorum.has_quorum, row.has_quorum)
          << row.idle_first << ", " << row.commit_each << ", " << round;
    }
  }
}

TEST(Commits, AMemberThatCatchesUpProvesNoQuorum) {
  TestCluster cluster(5);
  for (const auto* name : {"a", "c", "d", "e"}) cluster[name].applied += 100;
  cluster.run(40);
  for (const auto* name : {"c", "d", "e"}) cluster.kill(name);
  for (int second = 0; second < 10; ++second) {
    ++cluster["b"].applied;
    cluster.run(1);
  }
  EXPECT_EQ(cluster.assessment.quorum.has_quorum, false);
}

TEST(Commits, ProveAQuorumToANewMonitorToo) {
  TestCluster cluster(3);
  for (const auto* name : {"a", "b", "c"}) cluster[name].reads = false;
  for (int round = 0; round < 5; ++round) {
    cluster.run(2);
    commit_for(cluster, 1);
    ASSERT_EQ(cluster.assessment.quorum.has_quorum, true) << round;
  }
}

TEST(Commits, TheFirstAnswerOfAMemberThatIsAheadProvesNoQuorum) {
  TestCluster cluster(5);
  for (const auto* name : {"a", "c", "d", "e"}) cluster[name].mode = test::Mode::kDead;
  cluster["a"].applied += 100;
  for (int second = 0; second < 10; ++second) {
    cluster.run(1);
    cluster["a"].mode = test::Mode::kUp;
    ASSERT_NE(cluster.assessment.quorum.has_quorum, true) << second;
  }
}

}  // namespace
}  // namespace etcdmon::collect
