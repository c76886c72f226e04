// Leader changes that only the members' counters show.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "collect/testing/test_cluster.hpp"

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;

// Pages of /metrics and answers to Status, without a pulse.
class LeaderCounters : public testing::Test {
 public:
  LeaderCounters() : cluster(3) {
    cluster.run(31);
    for (std::size_t i = 0; i < 3; ++i) facts(i).metrics->leader_changes_seen = 1;
    pages(4);
  }
  ~LeaderCounters() override { EXPECT_EQ(cluster.broken_invariants, ""); }

  model::MemberFacts& facts(std::size_t i) { return cluster.observation.members[i]; }
  void pages(int count) {
    for (; count > 0; --count) {
      for (std::size_t i = 0; i < 3; ++i) facts(i).metrics->at += 1s;
      cluster.judge_again();
    }
  }
  // The pages of cluster.run() do not have the counter.
  void count(std::size_t i, double changes) {
    auto& seen = facts(i).metrics->leader_changes_seen;
    seen = seen.value_or(1) + changes;
  }
  void set_term(std::uint64_t term) {
    for (std::size_t i = 0; i < 3; ++i) facts(i).status->raft_term = term;
  }
  std::uint64_t changes() const { return cluster.assessment.leader.changes; }

  test::TestCluster cluster;
};

// Within a second "b" was elected in term 6, and "a" again in term 7.
TEST_F(LeaderCounters, ShowChangesBetweenTwoPulses) {
  EXPECT_EQ(changes(), 0U);
  set_term(7);
  count(0, 2), count(1, 2);
  pages(3);
  EXPECT_EQ(changes(), 2U);
  EXPECT_EQ(cluster.assessment.leader.changes_1h, 2U);
}

TEST_F(LeaderCounters, SeveralChangesAtOnceAreOneEvent) {
  (void)cluster.take_events();
  set_term(9);
  count(0, 4), count(1, 4);
  pages(3);
  std::string texts;
  for (const auto& event : cluster.take_events()) {
    if (event.kind == model::EventKind::kLeaderChanged) texts += event.text + '\n';
  }
  EXPECT_EQ(texts,
            "a was re-elected leader (term 9).\n"
            "The leader changed 3 times, last to a (term 9): seen only in "
            "etcd_server_leader_changes_seen_total.\n");
}

TEST_F(LeaderCounters, OfOneMemberProveNoChange) {
  set_term(7);
  count(0, 2);
  pages(3);
  EXPECT_EQ(changes(), 1U) << "which the new term shows";
}

// If packets are lost, followers lose their leader and find it again in the same term.
TEST_F(LeaderCounters, FindingTheSameLeaderAgainIsNoChange) {
  for (int i = 0; i < 5; ++i) {
    for (std::size_t member = 0; member < 3; ++member) count(member, 1);
    pages(2);
  }
  EXPECT_EQ(changes(), 0U) << cluster.event_texts();
}

TEST_F(LeaderCounters, NoChangeIsReportedWhileThereIsNoLeader) {
  cluster.follow({"a", "b", "c"}, "", 5);
  cluster.run(5);
  set_term(7);
  for (std::size_t i = 0; i < 3; ++i) count(i, 2);
  pages(4);
  EXPECT_EQ(changes(), 0U) << cluster.event_texts();
}

TEST_F(LeaderCounters, ChangesDuringAnOutageBelongToIt) {
  cluster.follow({"a", "b", "c"}, "", 5);
  cluster.run(30);
  cluster.follow({"a", "b", "c"}, "a", 9);
  cluster.run(5);
  for (std::size_t i = 0; i < 3; ++i) facts(i).metrics->leader_changes_seen = 5;
  pages(4);
  EXPECT_THAT(cluster.assessment.leader.history,
              testing::AllOf(testing::SizeIs(4), testing::Each(testing::Field(
                                                     &model::LeaderChange::ends_outage, true))));
}

// A leader that is known only from /metrics has the term 0.
TEST(Judge, LearningTheTermIsNoElection) {
  test::TestCluster cluster(3);
  for (const std::uint64_t term : {0U, 2U}) {
    cluster.follow({"a", "b", "c"}, "a", term);
    cluster.run(30);
    EXPECT_EQ(cluster.assessment.leader.name, "a");
    EXPECT_EQ(cluster.assessment.leader.term, term);
  }
  EXPECT_EQ(cluster.assessment.leader.changes, 0U);
}

}  // namespace
}  // namespace etcdmon::collect
