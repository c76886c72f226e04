// A member that is starved of CPU: it talks to its peers, and answers a request now and then.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "collect/testing/test_cluster.hpp"

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;
using model::Check;
using test::Mode;
using test::TestCluster;

class Overload : public testing::Test {
 protected:
  Overload() { cluster_.run(40); }

  // Meanwhile the host of b answers TCP handshakes.
  void run_with(Mode mode, int seconds) {
    cluster_["b"].mode = mode;
    for (; seconds > 0; --seconds) {
      cluster_.observation.members[1].path = {
          .round_trip = 1ms, .tried_at = cluster_.observation.at.steady, .silent_at = {}};
      cluster_.run(1);
    }
  }
  void run_with_reads(bool succeed, Duration take, int seconds) {
    for (const auto* name : {"a", "b"}) {
      cluster_[name].reads = succeed;
      cluster_[name].read_time = take;
    }
    cluster_.run(seconds);
  }

  TestCluster cluster_{3};
};

TEST_F(Overload, IsUnhealthyBeforeThePeersHaveReported) {
  run_with(Mode::kBlackHoled, 2);
  for (int second = 0; second < 30; ++second) {
    run_with(Mode::kBlackHoled, 1);
    ASSERT_EQ(cluster_.problems(), "MemberHung(b)") << second;
    ASSERT_EQ(cluster_.assessment.healthy, false) << second;
  }
}

TEST_F(Overload, CountsStallsWithAndWithoutMetricsTogether) {
  for (const auto mode : {Mode::kBusy, Mode::kBlackHoled, Mode::kBlackHoled, Mode::kBusy}) {
    run_with(Mode::kUp, 15);
    ASSERT_FALSE(cluster_.has(Check::kMemberFlapping, "b"));
    run_with(mode, 5);
  }
  EXPECT_THAT(cluster_.verdict(Check::kMemberFlapping, "b").summary,
              testing::HasSubstr("has stalled 4 times"));
}

TEST_F(Overload, IsNoFaultOfTheMonitorsNetwork) {
  run_with(Mode::kBlackHoled, 30);
  EXPECT_THAT(cluster_.event_texts(), testing::Not(testing::HasSubstr("cannot reach")));
  EXPECT_EQ(cluster_.assessment.partition.kind, model::PartitionKind::kNone);
}

TEST_F(Overload, EndsWithOneFastAnswerOrFiveSlowOnes) {
  const struct {
    Duration answer_time;
    int answers;
    bool hangs;
  } table[] = {
      {2ms, 1, false}, {600ms, 1, true}, {600ms, 4, true}, {2ms, 1, true}, {600ms, 5, false}};
  for (const auto& row : table) {
    run_with(Mode::kBlackHoled, 10);
    cluster_["b"].answer_time = row.answer_time;
    run_with(Mode::kUp, row.answers);
    EXPECT_EQ(cluster_.has(Check::kMemberHung, "b"), row.hangs) << row.answers;
  }
}

TEST_F(Overload, IsRememberedBetweenSlowAnswers) {
  const struct {
    std::string pulses;  ///< (s)low, (f)ast or (m)issed
    bool is_slow;
  } table[] = {{"ss", false},
               {"sfsffsffff", true},
               {"sssfffff", false},
               {"ssfffffs", false},
               {"smmsmmsmm", true},
               {"mmmmf", false},
               {"sss" + std::string(22, 'm'), false}};
  for (const auto& row : table) {
    for (const char pulse : "ffffffffff" + row.pulses) {
      cluster_["b"].answer_time = pulse == 's' ? 400ms : 2ms;
      run_with(pulse == 'm' ? Mode::kStopped : Mode::kUp, 1);
    }
    EXPECT_EQ(cluster_.assessment.members[1].state == model::State::kSlow, row.is_slow)
        << row.pulses;
  }
}

TEST_F(Overload, CountsOutagesThatEndBeforeThePeersHaveReported) {
  for (int i = 0; i < 3; ++i) {
    run_with(Mode::kBlackHoled, 3);
    run_with(Mode::kUp, 4);
  }
  EXPECT_EQ(cluster_.problems(), "MemberFlapping(b)");
}

TEST_F(Overload, DoesNotMakeAStalledLeaderLookLikeAPartition) {
  run_with(Mode::kBlackHoled, 30);
  cluster_.follow({"c"}, "", 5);
  for (int second = 0; second < 4; ++second) {
    run_with(Mode::kBlackHoled, 1);
    EXPECT_FALSE(cluster_.has(Check::kPartition)) << second;
  }
}

TEST_F(Overload, AnOutageEndsWithOneFastReadOrSeveralSlowOnes) {
  const struct {
    Duration read_time;
    int seconds;
    bool has_quorum;
  } table[] = {{1500ms, 1, false}, {1500ms, 2, false}, {1500ms, 4, true}, {3ms, 1, true}};
  cluster_.kill("c");
  for (const auto& row : table) {
    run_with_reads(false, {}, 10);
    ASSERT_EQ(cluster_.assessment.quorum.has_quorum, false);
    run_with_reads(true, row.read_time, row.seconds);
    EXPECT_EQ(cluster_.assessment.quorum.has_quorum, row.has_quorum) << row.seconds;
  }
}

TEST_F(Overload, ALoginThatTimedOutIsOverOnceAnotherHasSucceeded) {
  const Error late{.code = ErrorCode::kUnauthenticated,
                   .message = "logging in as monitor: no response in time",
                   .is_from_login = true};
  const auto now = cluster_.observation.at.steady;
  cluster_.observation.auth_required = true;
  cluster_.observation.members[0].serializable_read = model::ProbeOutcome{now, now, late};
  cluster_.judge_again();
  EXPECT_EQ(cluster_.problems(), "");
  EXPECT_THAT(cluster_.events(), testing::Not(testing::Contains(model::EventKind::kAuthRequired)));
  cluster_.observation.login_error = late;
  cluster_.judge_again();
  EXPECT_EQ(cluster_.problems(), "NotAuthorised()");
}

TEST_F(Overload, ALoginThatTimesOutIsNoChangeOfTheCluster) {
  cluster_.observation.auth_required = true;
  cluster_.observation.login_error = Error{ErrorCode::kDeadlineExceeded, "late", Cause::kTimeout};
  cluster_.run(1);
  EXPECT_THAT(cluster_.events(), testing::Not(testing::Contains(model::EventKind::kAuthRequired)));
}

TEST_F(Overload, ALatePulseDoesNotEndFailingConnections) {
  const auto now = cluster_.observation.at.steady;
  cluster_.observation.members[1].new_connection = {
      now, now, Error{ErrorCode::kDeadlineExceeded, "late", Cause::kTimeout}};
  for (const auto mode : {Mode::kUp, Mode::kBlackHoled, Mode::kUp, Mode::kBusy, Mode::kUp}) {
    run_with(mode, 1);
    EXPECT_EQ(cluster_.problems(), "NewConnectionsFailing(b)");
  }
}

// The old process sends a last page during its shutdown, and the new one its first before it
// answers.
TEST_F(Overload, ASlowRestartIsNoChangeOfTheClock) {
  cluster_.kill("b");
  for (const double later : {0, 60}) {
    cluster_.run(1);
    auto& page = *cluster_.observation.members[1].metrics;
    page.at = cluster_.observation.at.steady;
    *page.process_start_time += later;
    cluster_.judge_again();
  }
  EXPECT_THAT(cluster_.events(), testing::Contains(model::EventKind::kMemberRestarted));
  EXPECT_THAT(cluster_.events(), testing::Not(testing::Contains(model::EventKind::kClockStepped)));
}

TEST_F(Overload, ReadsThatFailedDuringAnOutageBlameNoMember) {
  cluster_.kill("c");
  run_with_reads(false, {}, 20);
  cluster_["a"].reads = true;
  cluster_.run(1);
  EXPECT_EQ(cluster_.problems(), "MemberUnreachable(c)");
  cluster_.run(3);
  EXPECT_TRUE(cluster_.has(Check::kReadFailing, "b")) << "its later reads fail too";
}

TEST_F(Overload, AFollowerIsNotBlamedForOneStallOfItsLeader) {
  const auto seconds_until_blamed = [](const char* slow, const char* failing) {
    TestCluster cluster(3);
    cluster[slow].answer_time = 600ms;
    cluster.run(40);
    cluster[failing].reads = false;
    const auto has_failed = [](const auto& member) { return !member.linearizable_read->ok(); };
    int seconds = 0;  // since the first read failed
    for (int i = 0; i < 90 && !cluster.has(Check::kReadFailing, failing); ++i) {
      if (std::ranges::any_of(cluster.observation.members, has_failed)) ++seconds;
      cluster.run(1);
    }
    return seconds;
  };
  EXPECT_EQ(seconds_until_blamed("a", "b"), 12) << "`check` ends after 15 s by default";
  for (const auto& [slow, failing] : {std::pair("c", "b"), {"a", "a"}, {"c", "a"}})
    EXPECT_EQ(seconds_until_blamed(slow, failing), 5) << slow << ", " << failing;
}

TEST_F(Overload, AFollowerIsNotBlamedWhileItsLeaderHangsBehindAPublishedPort) {
  cluster_.observation.members[0].fallback = true;
  cluster_["a"].mode = Mode::kBlackHoled;
  cluster_["b"].reads = false;
  for (int second = 0; second < 12; ++second) {
    cluster_.run(1);
    ASSERT_FALSE(cluster_.has(Check::kReadFailing, "b")) << second;
  }
  cluster_.run(40);
  EXPECT_TRUE(cluster_.has(Check::kReadFailing, "b"));
}

TEST_F(Overload, APunctualStartIsNotReportedAsTheDelayOfTheMonitor) {
  cluster_.observation.round_void = true;
  cluster_.observation.loop_lag = 6ms;
  cluster_.judge_again();
  EXPECT_THAT(cluster_.verdict(Check::kMonitorStalled).summary, testing::EndsWith("was late."));
}

TEST_F(Overload, ASlowStartIsNoHang) {
  cluster_.kill("b");
  cluster_.run(70);
  auto& connection = cluster_.observation.members[1].connection;
  connection.state = model::ConnectionFacts::State::kUp;
  connection.last_up = connection.since = cluster_.observation.at.steady;
  ++connection.connects;
  for (int second = 0; second < 90; ++second) {
    run_with(Mode::kStopped, 1);
    ASSERT_EQ(cluster_.problems(), "MemberUnreachable(b)") << second;
  }
  EXPECT_EQ(cluster_.assessment.members[1].state.kind, model::State::kStarting);
  EXPECT_EQ(cluster_.assessment.quorum.available, 2);
}

TEST_F(Overload, AMemberThatHasJustStartedKnowsNoTokens) {
  cluster_.kill("b");
  cluster_.run(20);
  cluster_.start("b");
  cluster_.observation.auth_required = true;
  run_with(Mode::kNoToken, 4);
  EXPECT_FALSE(cluster_.has(Check::kNotAuthorised));
  EXPECT_THAT(cluster_.events(), testing::Not(testing::Contains(model::EventKind::kAuthRequired)));
  cluster_.run(30);
  EXPECT_TRUE(cluster_.has(Check::kNotAuthorised));
}

TEST_F(Overload, AHangAfterARestartIsNoCrashLoop) {
  cluster_.kill("b");
  cluster_.run(7);
  cluster_.start("b");
  cluster_.run(30);
  run_with(Mode::kStopped, 45);
  run_with(Mode::kUp, 1);
  EXPECT_TRUE(cluster_.has(Check::kMemberFlapping, "b")) << cluster_.problems();
}

// Its peers lose their streams when it is killed, and again when its one new process ends.
TEST_F(Overload, TheEndOfAHungProcessIsNoFailedStart) {
  cluster_.counts_cut_peers_active = true;
  run_with(Mode::kStopped, 70);
  cluster_.kill("b");
  cluster_.run(25);
  EXPECT_EQ(cluster_.assessment.members[1].restarts_15m, 0U);
  run_with(Mode::kRefusing, 12);
  run_with(Mode::kDead, 12);
  EXPECT_EQ(cluster_.assessment.members[1].restarts_15m, 1U);
  EXPECT_FALSE(cluster_.has(Check::kCrashLoop, "b"));
}

TEST_F(Overload, OfAMajorityIsAnOutageUnlessCommitsContinue) {
  const struct {
    int monitor_age;  ///< seconds
    int commit_each;  ///< seconds
    bool has_quorum;
  } table[] = {{0, 1, true}, {40, 1, true}, {0, 4, false}, {40, 4, false}};
  for (const auto& row : table) {
    cluster_ = TestCluster(3);
    cluster_.run(row.monitor_age);
    cluster_["c"].mode = Mode::kDead;
    cluster_["a"].reads = false;
    for (int second = 0; second < 30; ++second) {
      if (second % row.commit_each == 0) ++cluster_["a"].applied;
      run_with(Mode::kBlackHoled, 1);
      if (second < 15) continue;
      ASSERT_EQ(cluster_.assessment.quorum.has_quorum, row.has_quorum)
          << row.monitor_age << ", " << row.commit_each << ", " << second;
    }
  }
}

}  // namespace
}  // namespace etcdmon::collect
