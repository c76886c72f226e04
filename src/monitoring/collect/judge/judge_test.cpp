// Scenarios: faults from their beginning to the recovery of the cluster.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "collect/testing/test_cluster.hpp"

namespace etcdmon::collect {
namespace {

using model::Check;
using model::EventKind;
using model::LinkState;
using model::PartitionKind;
using model::Reach;
using model::Severity;
using test::expect_healthy;
using test::Mode;
using test::TestCluster;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

TEST(Judge, HealthyFromTheFirstPulse) {
  TestCluster cluster(3);
  cluster.run(1);
  expect_healthy(cluster);
  EXPECT_EQ(cluster.assessment.quorum.voters, 3);
  EXPECT_EQ(cluster.assessment.quorum.quorum_size, 2);
  EXPECT_EQ(cluster.assessment.quorum.available, 3);
  EXPECT_EQ(cluster.assessment.quorum.failures_tolerated, 1);
  EXPECT_EQ(cluster.assessment.leader.name, "a");
  EXPECT_EQ(cluster.assessment.leader.term, 5U);
  cluster.run(120);
  expect_healthy(cluster);
  EXPECT_EQ(cluster.assessment.leader.changes, 0U);
  EXPECT_THAT(cluster.events(), IsEmpty());
  EXPECT_EQ(cluster.assessment.peers.at(0, 1), LinkState::kUp);
  EXPECT_NEAR(*cluster.assessment.peers.rtt_ms[1], 0.5, 1e-9);
}

TEST(Judge, NothingIsKnownBeforeTheFirstAnswer) {
  TestCluster cluster(3);
  cluster.judge_again();
  EXPECT_EQ(cluster.assessment.healthy, std::nullopt);
  EXPECT_EQ(cluster.assessment.quorum.has_quorum, std::nullopt);
  EXPECT_EQ(cluster.problems(), "");
}

TEST(Judge, ARefusedConnectionIsReportedAtOnce) {
  TestCluster cluster(3);
  cluster.run(30);
  cluster.kill("b");
  EXPECT_EQ(cluster.reach("b"), Reach::kUnreachable);
  EXPECT_EQ(cluster.verdict(Check::kMemberUnreachable, "b").summary,
            "b of test is down. The cluster still works, but stops if one more member fails.");
  EXPECT_THAT(cluster.events(), ElementsAre(EventKind::kMemberDown));
  cluster.run(60);
  EXPECT_EQ(cluster.problems(), "MemberUnreachable(b)");
  EXPECT_EQ(cluster.verdict(Check::kMemberUnreachable, "b").severity, Severity::kWarning);
  EXPECT_EQ(cluster.assessment.quorum.has_quorum, true);
  EXPECT_EQ(cluster.assessment.quorum.failures_tolerated, 0);
  EXPECT_EQ(cluster.assessment.healthy, false);
  cluster.start("b");
  cluster.run(15);
  expect_healthy(cluster);
  EXPECT_THAT(cluster.events(), ElementsAre(EventKind::kMemberDown, EventKind::kMemberUp,
                                            EventKind::kMemberRestarted));
}

TEST(Judge, TwoOfThreeDeadLoseQuorum) {
  TestCluster cluster(3);
  cluster.run(30);
  cluster.kill("b");
  cluster.kill("a");
  cluster.run(1);
  EXPECT_FALSE(cluster.has(Check::kQuorumLost));
  cluster.follow({"c"}, "", 5);
  cluster.run(3);
  EXPECT_EQ(cluster.problems(), "QuorumLost() MemberUnreachable(a) MemberUnreachable(b)");
  EXPECT_EQ(cluster.verdict(Check::kQuorumLost).summary,
            "The cluster test is down: only 1 of its 3 members is up, and 2 are needed.");
  EXPECT_THAT(cluster.verdict(Check::kQuorumLost).detail,
              HasSubstr("Missing: a is down and b is down."));
  EXPECT_EQ(cluster.assessment.leader.leader, std::nullopt);
  EXPECT_EQ(cluster.assessment.quorum.failures_tolerated, 0);
  const auto since = cluster.verdict(Check::kQuorumLost).since;
  cluster.run(60);
  EXPECT_EQ(cluster.verdict(Check::kQuorumLost).since, since);
  cluster.start("a");
  cluster.start("b");
  cluster.follow({"a", "b", "c"}, "b", 6);
  cluster.run(15);
  expect_healthy(cluster);
  EXPECT_EQ(cluster.assessment.leader.changes, 1U);
  EXPECT_EQ(cluster.assessment.leader.history.back().reason, "the old leader a went down");
}

// Votes may be split once; the second round ends within four election timeouts.
TEST(Judge, AnElectionOfTwoRoundsIsNotALostQuorum) {
  TestCluster cluster(3);
  cluster.run(30);
  cluster.kill("a");
  cluster.follow({"b", "c"}, "", 6);
  cluster.run(4);
  EXPECT_EQ(cluster.problems(), "NoLeader() MemberUnreachable(a)");
  EXPECT_EQ(cluster.assessment.quorum.has_quorum, true);
  cluster.follow({"b", "c"}, "b", 7);
  cluster.run(2);
  EXPECT_EQ(cluster.problems(), "MemberUnreachable(a)");
}

TEST(Judge, AllMembersDeadIsNotAFaultOfTheMonitor) {
  TestCluster cluster(3);
  cluster.run(30);
  for (const auto* name : {"a", "b", "c"}) cluster.kill(name);
  cluster.run(3);
  EXPECT_THAT(cluster.problems(), HasSubstr("QuorumLost()"));
  EXPECT_FALSE(cluster.has(Check::kMonitorIsolated));
  EXPECT_EQ(cluster.assessment.healthy, false);
}

TEST(Judge, IfAllAreSilentTheMonitorSuspectsItself) {
  TestCluster cluster(3);
  cluster.run(30);
  for (const auto* name : {"a", "b", "c"}) cluster[name].mode = Mode::kStopped;
  cluster.run(2);
  EXPECT_EQ(cluster.problems(), "MonitorIsolated()");
  EXPECT_EQ(cluster.assessment.quorum.has_quorum, true);
  cluster.run(3);
  EXPECT_EQ(cluster.problems(),
            "MonitorIsolated() MemberUnreachable(a) MemberUnreachable(b) MemberUnreachable(c)");
  EXPECT_EQ(cluster.assessment.quorum.has_quorum, std::nullopt);
  cluster.run(30);
  EXPECT_THAT(cluster.problems(), HasSubstr("MemberHung(a) MemberHung(b) MemberHung(c)"));
  EXPECT_TRUE(cluster.has(Check::kQuorumLost) && !cluster.has(Check::kMonitorIsolated));
  for (const auto* name : {"a", "b", "c"}) cluster[name].mode = Mode::kUp;
  cluster.run(5);
  expect_healthy(cluster);
}

TEST(Judge, AMonitorThatIsCutOffKnowsNothing) {
  TestCluster cluster(3);
  cluster.run(30);
  for (const auto* name : {"a", "b", "c"}) cluster[name].mode = Mode::kBlackHoled;
  cluster.run(40);
  EXPECT_THAT(cluster.problems(), HasSubstr("MonitorIsolated()"));
  EXPECT_EQ(cluster.assessment.healthy, std::nullopt);
  EXPECT_EQ(cluster.reach("a"), Reach::kUnreachable);
  EXPECT_EQ(cluster.assessment.quorum.has_quorum, std::nullopt);
  EXPECT_FALSE(cluster.has(Check::kQuorumLost));
  EXPECT_FALSE(cluster.has(Check::kNoLeader));
  for (const auto* name : {"a", "b", "c"}) cluster[name].mode = Mode::kUp;
  cluster.run(15);
  expect_healthy(cluster);
}

TEST(Judge, StoppedLeaderHangsAndIsReplaced) {
  TestCluster cluster(3);
  cluster.run(30);
  cluster["a"].mode = Mode::kStopped;
  cluster.run(2);
  EXPECT_EQ(cluster.problems(), "");
  cluster.follow({"b", "c"}, "b", 6);
  cluster.run(1);
  EXPECT_EQ(cluster.assessment.leader.name, "b");
  EXPECT_EQ(cluster.reach("a"), Reach::kHung);
  EXPECT_EQ(cluster.problems(), "MemberHung(a)");
  EXPECT_LT(cluster.assessment.verdicts.at(0).since, cluster.assessment.members.at(0).since)
      << "it has hung since the first late answer, not since the proof";
  EXPECT_EQ(cluster.assessment.leader.changes, 1U);
  cluster.run(30);
  EXPECT_EQ(cluster.problems(), "MemberHung(a)");
  EXPECT_EQ(cluster.assessment.quorum.has_quorum, true);
  // It resumes, and still claims leadership for a moment.
  cluster["a"].mode = Mode::kUp;
  cluster.run(1);
  cluster.follow({"a"}, "b", 6);
  cluster.run(3);
  expect_healthy(cluster);
  EXPECT_EQ(cluster.assessment.leader.changes, 1U);
}

TEST(Judge, AnOrdinaryElectionCausesNoVerdict) {
  TestCluster cluster(3);
  cluster.run(30);
  cluster.follow({"b", "c"}, "", 5);  // they miss its heartbeats, which it does not know yet
  cluster.run(1);
  EXPECT_EQ(cluster.problems(), "");
  EXPECT_EQ(cluster.assessment.leader.leader, std::nullopt);
  cluster.follow({"a", "b", "c"}, "c", 5);  // the new leader's first entry is not applied yet
  cluster.run(1);
  EXPECT_EQ(cluster.problems(), "");
  EXPECT_EQ(cluster.assessment.leader.name, "c");
  cluster.follow({"a", "b", "c"}, "c", 6);
  cluster.run(10);
  expect_healthy(cluster);
  EXPECT_EQ(cluster.assessment.leader.changes, 1U);
  EXPECT_EQ(cluster.assessment.leader.history.back().term, 6U);
  EXPECT_EQ(cluster.assessment.leader.history.back().from, TestCluster::id("a"));
  EXPECT_THAT(cluster.events(), ElementsAre(EventKind::kLeaderChanged));
  EXPECT_THAT(cluster.event_texts(), HasSubstr("The leader changed from a to c"));
}

TEST(Judge, NoLeaderWhileAllAreAlive) {
  TestCluster cluster(3);
  cluster.run(30);
  cluster.follow({"a", "b", "c"}, "", 5);
  cluster.run(4);
  EXPECT_TRUE(cluster.has(Check::kNoLeader));
  EXPECT_EQ(cluster.verdict(Check::kNoLeader).severity, Severity::kCritical);
  cluster.run(2);
  EXPECT_EQ(cluster.assessment.quorum.has_quorum, false);
  EXPECT_THAT(cluster.events(), Contains(EventKind::kLeaderLost));
  EXPECT_EQ(cluster.assessment.partition.kind, PartitionKind::kNone);
  cluster.follow({"a", "b", "c"}, "a", 7);
  cluster.run(5);
  expect_healthy(cluster);
  EXPECT_EQ(cluster.assessment.leader.history.back().from,
            cluster.assessment.leader.history.back().to);
  EXPECT_EQ(cluster.assessment.leader.history.back().reason, "re-elected in term 7");
}

TEST(Judge, LeaderMovedTenTimes) {
  TestCluster cluster(3);
  cluster.run(30);
  const std::vector<std::string> names = {"a", "b", "c"};
  for (std::size_t i = 1; i <= 10; ++i) {
    cluster.follow(names, names[i % 3], 5 + i);
    cluster.run(1);
    EXPECT_EQ(cluster.assessment.leader.name, names[i % 3]);
    EXPECT_EQ(cluster.problems(), "");
  }
  EXPECT_EQ(cluster.assessment.leader.changes, 10U);
  EXPECT_EQ(cluster.assessment.leader.changes_1h, 10U);
  cluster.run(1);
  expect_healthy(cluster);
}

TEST(Judge, DisputedLeadershipIsNotASplitBrainWithoutProof) {
  TestCluster cluster(4);
  cluster.run(30);
  cluster.follow({"c", "d"}, "c", 6);
  cluster["a"].reads = false;
  cluster.run(2);
  EXPECT_FALSE(cluster.has(Check::kLeaderDisputed));
  cluster.run(6);
  EXPECT_TRUE(cluster.has(Check::kLeaderDisputed));
  EXPECT_FALSE(cluster.has(Check::kSplitBrain));
  EXPECT_EQ(cluster.verdict(Check::kLeaderDisputed).severity, Severity::kWarning);
  EXPECT_EQ(cluster.assessment.leader.leader, std::nullopt);
}

// After a stalled disk, the old leader steps down and serves the waiting reads between two pulses.
TEST(Judge, AReadAfterTheLastClaimProvesNoSplitBrain) {
  TestCluster cluster(4);
  cluster.run(30);
  cluster.follow({"c", "d"}, "c", 6);
  cluster["c"].reads = true;
  cluster["a"].reads = false;
  cluster.run(8);
  cluster["a"].reads = true;
  cluster.run(1);
  EXPECT_FALSE(cluster.has(Check::kSplitBrain));
  cluster.follow({"a", "b"}, "c", 6);
  cluster.run(1);
  EXPECT_FALSE(cluster.has(Check::kSplitBrain));
}

TEST(Judge, SplitBrainIsProvenByReadsOnBothSides) {
  TestCluster cluster(4);
  cluster.run(30);
  cluster.follow({"c", "d"}, "c", 6);
  for (const auto* name : {"a", "b", "c", "d"}) cluster[name].reads = true;
  cluster.run(8);
  EXPECT_TRUE(cluster.has(Check::kSplitBrain));
  EXPECT_EQ(cluster.verdict(Check::kSplitBrain).severity, Severity::kCritical);
  EXPECT_TRUE(cluster.assessment.leader.split_brain);
  EXPECT_FALSE(cluster.has(Check::kLeaderDisputed));
  cluster.follow({"a", "b", "c", "d"}, "c", 6);
  for (const auto* name : {"a", "b", "c", "d"}) cluster[name].reads.reset();
  cluster.run(5);
  expect_healthy(cluster);
}

TEST(Judge, AnOldLeaderThatStepsDownIsNoDispute) {
  TestCluster cluster(3);
  cluster.run(30);
  cluster.follow({"b", "c"}, "b", 6);  // a still claims leadership
  cluster.run(1);
  EXPECT_EQ(cluster.assessment.leader.name, "b");
  cluster.follow({"a"}, "", 5);
  cluster.run(1);
  EXPECT_EQ(cluster.problems(), "");
  cluster.follow({"a"}, "b", 6);
  cluster.run(30);
  expect_healthy(cluster);
}

TEST(Judge, FollowersCutFromEachOther) {
  TestCluster cluster(3);
  cluster.run(30);
  cluster.cut("b", "c");
  cluster.run(15);
  EXPECT_EQ(cluster.problems(), "Partition()");
  const auto& partition = cluster.assessment.partition;
  EXPECT_EQ(partition.kind, PartitionKind::kPairwise);
  EXPECT_EQ(partition.text, "b and c cannot reach each other");
  EXPECT_THAT(partition.cut_links,
              ElementsAre(std::pair(TestCluster::id("b"), TestCluster::id("c")),
                          std::pair(TestCluster::id("c"), TestCluster::id("b"))));
  EXPECT_EQ(cluster.verdict(Check::kPartition).severity, Severity::kWarning);
  cluster.heal();
  cluster.run(15);
  expect_healthy(cluster);
}

TEST(Judge, AnIsolatedMemberIsSuspectedAndThenConfirmed) {
  TestCluster cluster(3);
  cluster.run(31);
  cluster.follow({"c"}, "", 5);
  cluster.run(3);
  EXPECT_EQ(cluster.problems(), "Partition()");
  EXPECT_TRUE(cluster.assessment.partition.suspected);
  EXPECT_EQ(cluster.assessment.partition.kind, PartitionKind::kIsolatedMember);
  EXPECT_EQ(cluster.assessment.partition.text, "c may be cut off from the leader a");
  EXPECT_EQ(cluster.assessment.peers.at(2, 0), LinkState::kSuspect);
  cluster.cut("c", "a");
  cluster.cut("c", "b");
  cluster.run(12);
  EXPECT_EQ(cluster.problems(), "Partition()");
  EXPECT_FALSE(cluster.assessment.partition.suspected);
  EXPECT_EQ(cluster.assessment.partition.kind, PartitionKind::kIsolatedMember);
  EXPECT_EQ(cluster.assessment.partition.text, "c is cut off from a and b");
  EXPECT_EQ(cluster.assessment.partition.cut_links.size(), 4U);
  EXPECT_EQ(cluster.assessment.quorum.has_quorum, true);
  EXPECT_EQ(cluster.assessment.quorum.failures_tolerated, 0);
  EXPECT_EQ(cluster.assessment.leader.name, "a");
}

TEST(Judge, ACutBetweenFollowersCostsTheLeaderNoVoter) {
  TestCluster cluster(3);
  cluster.run(30);
  cluster.cut("b", "c");
  cluster.run(35);
  EXPECT_EQ(cluster.assessment.partition.kind, PartitionKind::kPairwise);
  EXPECT_EQ(cluster.assessment.quorum.failures_tolerated, 1);
}

TEST(Judge, OneWayCut) {
  TestCluster cluster(3);
  cluster.run(30);
  cluster.cut_one_way("b", "c");
  cluster.run(35);
  EXPECT_EQ(cluster.assessment.partition.kind, PartitionKind::kOneWay);
  EXPECT_EQ(cluster.assessment.partition.text, "packets from c do not reach b");
  EXPECT_THAT(cluster.assessment.partition.cut_links,
              ElementsAre(std::pair(TestCluster::id("c"), TestCluster::id("b"))));
  EXPECT_EQ(cluster.problems(), "Partition()");
}

TEST(Judge, MinorityAndMajority) {
  TestCluster cluster(5);
  cluster.run(30);
  for (const auto* left : {"a", "b"}) {
    for (const auto* right : {"c", "d", "e"}) cluster.cut(left, right);
  }
  cluster.follow({"a", "b"}, "", 5);
  cluster.follow({"c", "d", "e"}, "c", 6);
  cluster.run(15);
  EXPECT_EQ(cluster.problems(), "Partition()");
  const auto& partition = cluster.assessment.partition;
  EXPECT_EQ(partition.kind, PartitionKind::kSplit);
  EXPECT_EQ(partition.text, "a and b are cut off from c, d and e");
  EXPECT_EQ(partition.groups.size(), 2U);
  EXPECT_EQ(partition.cut_links.size(), 12U);
  EXPECT_EQ(cluster.assessment.leader.name, "c");
  EXPECT_EQ(cluster.assessment.quorum.has_quorum, true);
  EXPECT_EQ(cluster.assessment.quorum.available, 5);
  EXPECT_EQ(cluster.assessment.quorum.failures_tolerated, 0) << "c needs both d and e";
  EXPECT_EQ(cluster.verdict(Check::kPartition).severity, Severity::kWarning);
}

TEST(Judge, UnreachableFromTheMonitorOnly) {
  TestCluster cluster(3);
  cluster.run(30);
  cluster["c"].mode = Mode::kBlackHoled;
  for (int second = 0; second < 240; ++second) {
    cluster.run(1);
    ASSERT_FALSE(cluster.assessment.partition.suspected) << "second " << second;
    ASSERT_EQ(cluster.assessment.healthy, true) << "second " << second;
    ASSERT_EQ(cluster.assessment.quorum.failures_tolerated, 1) << "second " << second;
  }
  EXPECT_EQ(cluster.problems(), "MemberUnreachable(c)");
  EXPECT_EQ(cluster.assessment.partition.kind, PartitionKind::kUnreachableFromUs);
  EXPECT_THAT(cluster.verdict(Check::kMemberUnreachable, "c").summary,
              HasSubstr("this monitor cannot reach it"));
  EXPECT_EQ(cluster.assessment.quorum.available, 3);
  EXPECT_EQ(cluster.assessment.peers.at(0, 2), LinkState::kUp);
  EXPECT_EQ(cluster.assessment.healthy, true) << "its own path says nothing about the cluster";
  EXPECT_EQ(cluster.assessment.members[2].healthy, std::nullopt);
}

// A monitor that starts outside the members' network, or while a member is down.
TEST(Judge, PeersDecideAboutAMemberThatNeverAnswered) {
  struct Case {
    Mode mode;
    bool counts_cut_peers_active;
    bool runs;
  };
  for (const auto& [mode, counts_cut_peers_active, runs] :
       {Case{Mode::kBlackHoled, false, true}, Case{Mode::kBlackHoled, true, true},
        Case{Mode::kDead, false, false}, Case{Mode::kStopped, true, false}}) {
    SCOPED_TRACE(static_cast<int>(mode));
    TestCluster cluster(3);
    cluster.counts_cut_peers_active = counts_cut_peers_active;
    cluster["c"].mode = mode;
    cluster.run(5);
    for (const auto& verdict : cluster.assessment.verdicts)
      EXPECT_THAT(verdict.summary, Not(HasSubstr("is up, but this")))
          << "etcd 3.5 reports this of dead hosts";
    cluster.run(5);
    if (runs) {
      EXPECT_THAT(cluster.verdict(Check::kMemberUnreachable, "c").summary,
                  HasSubstr("c of test is up, but this monitor cannot reach it."));
    }
    cluster.run(40);
    EXPECT_EQ(cluster.assessment.healthy, runs);
    EXPECT_EQ(cluster.assessment.quorum.available, runs ? 3 : 2);
    EXPECT_THAT(cluster.event_texts(), Not(HasSubstr(runs ? "c is down" : "c answers")));
  }
}

TEST(Judge, UnreachableLeaderStaysLeader) {
  TestCluster cluster(3);
  cluster.run(30);
  cluster["a"].mode = Mode::kBlackHoled;
  cluster.run(60);
  EXPECT_EQ(cluster.problems(), "MemberUnreachable(a)");
  EXPECT_EQ(cluster.assessment.leader.name, "a");
  EXPECT_EQ(cluster.assessment.leader.changes, 0U);
}

TEST(Judge, NospaceRaisedAndCleared) {
  TestCluster cluster(3);
  cluster.run(30);
  for (const auto* name : {"a", "b", "c"}) cluster[name].errors = {"memberID:2 alarm:NOSPACE "};
  cluster.run(1);
  EXPECT_EQ(cluster.problems(), "AlarmNospace(b)");
  EXPECT_EQ(cluster.verdict(Check::kAlarmNospace, "b").severity, Severity::kCritical);
  cluster.observation.alarms =
      std::vector<model::AlarmEntry>{{MemberId{2}, model::AlarmType::kNospace}};
  cluster.observation.alarms_at = cluster.observation.at.steady;
  cluster.run(10);
  EXPECT_EQ(cluster.problems(), "AlarmNospace(b)");
  for (const auto* name : {"a", "b", "c"}) cluster[name].errors.clear();
  cluster.run(1);
  expect_healthy(cluster);
  EXPECT_THAT(cluster.events(), ElementsAre(EventKind::kAlarmRaised, EventKind::kAlarmCleared));
}

TEST(Judge, DefragmentationIsNoFailure) {
  TestCluster cluster(3);
  cluster.run(30);
  cluster["b"].mode = Mode::kBusy;
  cluster["b"].defragmenting = true;
  cluster.run(30);
  EXPECT_EQ(cluster.reach("b"), Reach::kDefragmenting);
  EXPECT_EQ(cluster.problems(), "");
  EXPECT_TRUE(cluster.has(Check::kDefragmenting, "b"));
  EXPECT_EQ(cluster.assessment.quorum.has_quorum, true);
  cluster["b"].mode = Mode::kUp;
  cluster["b"].defragmenting = false;
  cluster.run(12);
  expect_healthy(cluster);
  EXPECT_THAT(cluster.events(), ElementsAre(EventKind::kDefragStarted, EventKind::kDefragEnded));
}

TEST(Judge, ReportsACompactionAtMostOnceAnHour) {
  TestCluster cluster(3);
  cluster.run(30);
  const auto compact = [&cluster](double revision) {
    cluster.run(1);
    for (auto& member : cluster.observation.members)
      if (member.metrics) member.metrics->compact_revision = revision;
    cluster.judge_again();
  };
  for (const double revision : {100, 100, 200, 300}) compact(revision);
  EXPECT_THAT(cluster.events(), ElementsAre(EventKind::kCompacted));
  EXPECT_THAT(cluster.event_texts(), HasSubstr("before revision 200"));
}

TEST(Judge, BusyBackendIsNotHung) {
  TestCluster cluster(3);
  cluster.run(30);
  cluster["b"].mode = Mode::kBusy;
  cluster.run(5);
  EXPECT_EQ(cluster.reach("b"), Reach::kBackendBusy);
  EXPECT_EQ(cluster.problems(), "");
  cluster.run(10);
  EXPECT_EQ(cluster.problems(), "BackendBusy(b)");
  cluster["b"].mode = Mode::kStopped;
  cluster.run(20);
  EXPECT_EQ(cluster.problems(), "MemberHung(b)");
}

TEST(Judge, NotAuthorisedIsNeverDown) {
  TestCluster cluster(3);
  cluster.run(30);
  for (const auto* name : {"a", "b", "c"}) cluster[name].mode = Mode::kNotAllowed;
  cluster.observation.auth_required = true;
  cluster.run(100);
  EXPECT_EQ(cluster.problems(), "NotAuthorised()");
  EXPECT_EQ(cluster.reach("a"), Reach::kNotAuthorised);
  EXPECT_EQ(cluster.assessment.quorum.has_quorum, true);
  EXPECT_EQ(cluster.assessment.leader.name, "a");
  EXPECT_EQ(cluster.assessment.healthy, true);
  EXPECT_THAT(cluster.events(), ElementsAre(EventKind::kAuthRequired, EventKind::kVerdictRaised));
  // Without permission for Status, /metrics shows the loss of quorum.
  for (const auto* name : {"a", "b", "c"}) cluster[name].leader = MemberId{};
  cluster.run(25);
  EXPECT_EQ(cluster.assessment.quorum.has_quorum, false);
}

TEST(Judge, ASuspendedMonitorBlamesNoMember) {
  TestCluster cluster(3);
  cluster.run(30);
  cluster.stall(std::chrono::seconds(30));
  EXPECT_EQ(cluster.problems(), "MonitorStalled()");
  cluster.run(1);
  EXPECT_EQ(cluster.problems(), "MonitorStalled()");
  EXPECT_EQ(cluster.assessment.quorum.has_quorum, true);
  cluster.run(2);
  expect_healthy(cluster);
  EXPECT_EQ(cluster.assessment.leader.changes, 0U);
  EXPECT_THAT(cluster.events(), ElementsAre(EventKind::kVerdictRaised, EventKind::kVerdictCleared));
}

TEST(Judge, AClockStepChangesNothing) {
  TestCluster cluster(3);
  cluster.run(30);
  cluster.step_wall_clock(std::chrono::hours(2));
  // The members compute their start time from the same clock.
  for (const auto* name : {"a", "b", "c"}) cluster[name].start_time += 7'200;
  cluster.run(30);
  expect_healthy(cluster);
  EXPECT_THAT(cluster.events(), ElementsAre(EventKind::kClockStepped, EventKind::kClockStepped,
                                            EventKind::kClockStepped, EventKind::kClockStepped));
  EXPECT_THAT(cluster.event_texts(), Not(HasSubstr("restarted")));
  EXPECT_EQ(cluster.assessment.members[0].restarts_15m, 0U);
}

TEST(Judge, ASingleVoter) {
  TestCluster cluster(1);
  cluster.run(30);
  expect_healthy(cluster);
  EXPECT_EQ(cluster.assessment.quorum.failures_tolerated, 0);
  cluster.kill("a");
  cluster.run(4);
  EXPECT_EQ(cluster.problems(), "QuorumLost() MemberUnreachable(a)");
  cluster.start("a");
  cluster.follow({"a"}, "a", 6);
  cluster.run(15);
  expect_healthy(cluster);
}

TEST(Judge, CrashLoop) {
  TestCluster cluster(3);
  cluster.run(30);
  for (int i = 0; i < 3; ++i) {
    cluster.run(15);
    cluster.kill("b");
    cluster.run(5);
    cluster.start("b");
    cluster.run(9);
  }
  EXPECT_EQ(cluster.problems(), "CrashLoop(b)");
  cluster.run(20);
  EXPECT_EQ(cluster.assessment.members[1].restarts_15m, 3U);
  expect_healthy(cluster);
}

TEST(Judge, SameInputsSameJudgement) {
  const auto play = [] {
    TestCluster cluster(5);
    cluster.run(20);
    cluster.kill("b");
    cluster.cut("c", "d");
    cluster.follow({"a", "c", "d", "e"}, "e", 6);
    cluster.run(25);
    cluster["a"].mode = Mode::kStopped;
    cluster.run(10);
    return std::pair(cluster.assessment.verdicts, cluster.event_texts());
  };
  EXPECT_EQ(play(), play());
}

}  // namespace
}  // namespace etcdmon::collect
