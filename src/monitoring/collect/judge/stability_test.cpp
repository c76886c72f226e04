// Members that fail repeatedly, and what a cut link means for requests.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "collect/testing/test_cluster.hpp"

namespace etcdmon::collect {
namespace {

using model::Check;
using test::Mode;
using test::TestCluster;

struct RepeatedFault {
  const char* name;
  Mode mode;
  int down;  ///< seconds
  int up;
  int times;
  std::optional<Check> check{};
  int within = 100;
};

// The checks about repeated failures of "b", with the second in which each was first found.
std::map<Check, int> play(TestCluster& cluster, const RepeatedFault& fault) {
  std::map<Check, int> found;
  const int period = fault.down + fault.up;
  for (int second = 0; second < fault.times * period; ++second) {
    if (second % period == 0) cluster["b"].mode = fault.mode;
    if (second % period == fault.down && fault.mode == Mode::kDead) cluster.start("b");
    if (second % period == fault.down) cluster["b"].mode = Mode::kUp;
    cluster.run(1);
    for (const auto check : {Check::kCrashLoop, Check::kMemberFlapping}) {
      if (cluster.has(check, "b")) found.emplace(check, second);
    }
  }
  return found;
}

TEST(RepeatedFailures, AreOneProblemThatEndsWhenTheMemberWorks) {
  const RepeatedFault table[] = {
      {"short hangs", Mode::kStopped, 12, 8, 6, Check::kMemberFlapping},
      {"longer hangs", Mode::kStopped, 25, 35, 8, Check::kMemberFlapping},
      {"rare hangs", Mode::kStopped, 15, 300, 3, Check::kMemberFlapping, 645},
      {"slow restarts", Mode::kDead, 25, 12, 4, Check::kCrashLoop},
      {"the second of two long restarts", Mode::kDead, 50, 10, 2, Check::kCrashLoop, 70},
      {"fast restarts", Mode::kDead, 5, 5, 6, Check::kCrashLoop, 25},
      {"one slow restart", Mode::kDead, 55, 60, 1},
      {"two fast restarts", Mode::kDead, 10, 20, 2},
      {"two restarts minutes apart", Mode::kDead, 40, 120, 2},
      {"hangs that other checks report", Mode::kStopped, 90, 30, 4},
      {"only the monitor's path", Mode::kBlackHoled, 25, 12, 6}};
  for (const auto& fault : table) {
    SCOPED_TRACE(fault.name);
    TestCluster cluster(3);
    cluster.run(40);
    const auto found = play(cluster, fault);
    if (fault.check) {
      EXPECT_THAT(found,
                  testing::ElementsAre(testing::Pair(*fault.check, testing::Le(fault.within))));
    } else {
      EXPECT_THAT(found, testing::IsEmpty());
    }
    cluster.run(20);
    test::expect_healthy(cluster);
  }
}

TEST(RepeatedFailures, DoNotIncludeASingleRestartLongBefore) {
  TestCluster cluster(3);
  cluster.run(40);
  EXPECT_THAT(play(cluster, {"planned", Mode::kDead, 5, 300, 1}), testing::IsEmpty());
  const auto first_crash = cluster.observation.at.steady;
  EXPECT_THAT(play(cluster, {"two crashes", Mode::kDead, 5, 10, 2}), testing::IsEmpty());
  EXPECT_THAT(play(cluster, {"the third", Mode::kDead, 5, 3, 1}),
              testing::ElementsAre(testing::Key(Check::kCrashLoop)));
  const auto& verdicts = cluster.assessment.verdicts;
  const auto loop = std::ranges::find(verdicts, Check::kCrashLoop, &model::Verdict::check);
  ASSERT_NE(loop, verdicts.end());
  EXPECT_GE(loop->since, first_crash);
}

TEST(RepeatedFailures, CountAStarvedMemberThatItsPeersStillHear) {
  TestCluster cluster(3);
  cluster.run(40);
  bool flaps = false;
  for (int second = 0; second < 100; ++second) {
    cluster["b"].mode = second % 30 < 20 ? Mode::kBlackHoled : Mode::kUp;
    cluster.observation.members[1].path = {.round_trip = std::chrono::milliseconds(1),
                                           .tried_at = cluster.observation.at.steady,
                                           .silent_at = {}};
    cluster.run(1);
    flaps = flaps || cluster.has(Check::kMemberFlapping, "b");
  }
  EXPECT_TRUE(flaps);
}

TEST(RepeatedFailures, ContinueWithTheNextFailureAfterARestartOfTheMonitor) {
  const RepeatedFault table[] = {
      {"CrashLoop", Mode::kDead, 5, 15, 1, Check::kCrashLoop},
      {"MemberFlapping", Mode::kStopped, 12, 8, 1, Check::kMemberFlapping}};
  for (const auto& fault : table) {
    TestCluster cluster(3);
    cluster.run(1);
    model::Alert alert;
    alert.rule = fault.name;
    alert.firing_since = cluster.observation.at.wall;
    alert.labels = std::map<std::string, std::string>{{"member_id", "2"}};
    cluster.restore(make_judge_state({alert}, cluster.observation.at));
    cluster.run(40);
    EXPECT_EQ(cluster.problems(), "");
    EXPECT_THAT(play(cluster, fault), testing::ElementsAre(testing::Key(*fault.check)));
  }
}

TEST(RepeatedFailures, AStartThatOnlyThePeersSeeIsNoRecovery) {
  TestCluster cluster(3);
  cluster.run(40);
  cluster.kill("b");
  cluster.run(35);
  for (int second = 0; second < 40; ++second) {
    // The monitor's requests are refused, while the peers hear from it for a moment.
    if (second == 0) cluster["b"].mode = Mode::kRefusing;
    if (second == 3) cluster["b"].mode = Mode::kDead;
    cluster.run(1);
    ASSERT_EQ(cluster.assessment.healthy, false) << second;
  }
  cluster["b"].mode = Mode::kRefusing;
  cluster.run(45);
  EXPECT_TRUE(cluster.verdict(Check::kMemberUnreachable, "b").monitor_only);
}

TEST(CutLink, IsNotTheSilenceOfStreamsAfterANetworkOutage) {
  TestCluster cluster(3);
  cluster.run(40);
  cluster["c"].mode = Mode::kBlackHoled;
  cluster.cut("a", "c");
  cluster.cut("b", "c");
  cluster.follow({"c"}, "", 5);
  cluster.run(30);
  cluster["c"].mode = Mode::kUp;
  cluster.run(30);
  EXPECT_EQ(cluster.problems(), "ReadFailing(c)");
  cluster.run(30);
  EXPECT_EQ(cluster.problems(), "Partition()") << "TCP has retransmitted by now";
}

// After a late failure of one request, etcd counts the peer as inactive until it opens a new
// stream.
TEST(CutLink, IsNoLinkThatCarriesRaftMessages) {
  TestCluster cluster(3);
  cluster.run(40);
  cluster["c"].counted_inactive = TestCluster::id("a");
  for (int second = 0; second < 60; ++second) {
    cluster.run(1);
    ASSERT_EQ(cluster.problems(), "") << second;
  }
  EXPECT_FALSE(cluster.assessment.partition.suspected);
}

// Without pre-vote, as in etcd 3.4, a member that was cut off forces an election when it returns.
TEST(CutLink, AnElectionIsNoOutage) {
  TestCluster cluster(3);
  cluster.run(40);
  cluster.cut("a", "c");
  cluster.run(40);
  cluster.follow({"a", "b", "c"}, "", 5);
  cluster.run(3);
  EXPECT_EQ(cluster.verdict(Check::kPartition).severity, model::Severity::kWarning);
  EXPECT_THAT(cluster.verdict(Check::kPartition).summary, testing::EndsWith("each other."));
  cluster.run(5);
  EXPECT_EQ(cluster.verdict(Check::kPartition).severity, model::Severity::kCritical);
  EXPECT_THAT(cluster.verdict(Check::kPartition).summary,
              testing::EndsWith("not accepting writes."));
}

TEST(CutLink, SaysWhichRequestsFail) {
  const struct {
    const char* from;
    bool has_alarm;
    std::string_view ends;
  } table[] = {{"a", false, "each other. The cluster still works, but requests through c fail."},
               {"b", false, "each other. The cluster still works."},
               {"a", true, "each other."}};
  for (const auto& [from, has_alarm, ends] : table) {
    TestCluster cluster(3);
    cluster.run(40);
    if (has_alarm) {
      for (const auto* name : {"a", "b", "c"}) cluster[name].errors = {"memberID:2 alarm:NOSPACE "};
    }
    cluster.cut(from, "c");
    cluster.run(40);
    EXPECT_THAT(cluster.verdict(Check::kPartition).summary, testing::EndsWith(ends));
  }
}

TEST(Stability, AMemberThatStallsAgainAndAgainIsFlapping) {
  const struct {
    const char* name;
    int stalls;
    int pause;  ///< seconds
    bool defragments;
    bool flaps;
  } table[] = {{"a slow disk", 4, 10, false, true},
               {"a backup and a hash check", 3, 10, false, false},
               {"compactions", 6, 60, false, false},
               {"defragmentations", 4, 10, true, false}};
  for (const auto& row : table) {
    TestCluster cluster(3);
    cluster.run(30);
    cluster["b"].defragmenting = row.defragments;
    for (int i = 0; i < row.stalls; ++i) {
      cluster["b"].mode = Mode::kUp;
      cluster.run(row.pause);
      cluster["b"].mode = Mode::kBusy;
      cluster.run(3);
    }
    cluster["b"].mode = Mode::kUp;
    cluster.run(2);
    ASSERT_EQ(cluster.has(Check::kMemberFlapping, "b"), row.flaps) << row.name;
    if (!row.flaps) continue;
    EXPECT_THAT(cluster.verdict(Check::kMemberFlapping, "b").summary,
                testing::EndsWith("has stalled 4 times within 2 minutes."));
    cluster.run(10);
    EXPECT_EQ(cluster.problems(), "MemberFlapping(b)") << "the next stall is only just due";
    cluster.run(10);
    EXPECT_EQ(cluster.problems(), "");
  }
}

TEST(Stability, AMemberThatAnswersButAppliesNothingHasStalled) {
  const struct {
    const char* name;
    int seconds;  ///< of each of the four stalls
    bool has_writes;
    bool then_busy;
    const char* stalls;
  } table[] = {{"a slow write-ahead log", 4, true, false, "4 times"},
               {"the commit of the database waits too", 4, true, true, "4 times"},
               {"it is behind for a moment", 2, true, false, nullptr},
               {"an idle cluster", 4, false, false, nullptr}};
  for (const auto& row : table) {
    TestCluster cluster(3);
    cluster.run(30);
    for (int i = 0; i < 4; ++i) {
      cluster.run(5);
      for (const auto* name : {"a", "c"}) cluster[name].applied += row.has_writes ? 1U : 0U;
      cluster.run(row.seconds);
      for (const auto mode : {Mode::kBusy, Mode::kUp}) {
        cluster["b"].mode = mode;
        if (row.then_busy) cluster.run(2);
      }
      cluster["b"].applied = cluster["a"].applied;
    }
    ASSERT_EQ(cluster.has(Check::kMemberFlapping, "b"), row.stalls != nullptr) << row.name;
    if (row.stalls == nullptr) continue;
    EXPECT_THAT(cluster.verdict(Check::kMemberFlapping, "b").summary,
                testing::HasSubstr(row.stalls))
        << row.name;
  }
}

TEST(Stability, LongSyncsAreStallsAlsoIfNoMemberGetsAhead) {
  TestCluster cluster(3);
  cluster["b"].long_syncs = 50;
  cluster.run(30);
  EXPECT_EQ(cluster.problems(), "") << "these happened before the monitor started";
  std::optional<int> found;
  for (int second = 0; second < 120; ++second) {
    if (second % 12 == 0) ++cluster["b"].long_syncs;
    cluster.run(1);
    if (!found && cluster.has(Check::kMemberFlapping, "b")) found = second;
    ASSERT_EQ(cluster.problems(), found ? "MemberFlapping(b)" : "") << second;
  }
  EXPECT_THAT(found, testing::Optional(testing::AllOf(testing::Ge(36), testing::Le(46))));
  cluster["b"].long_syncs = 0;  // a new process
  cluster.run(30);
  test::expect_healthy(cluster);
}

}  // namespace
}  // namespace etcdmon::collect
