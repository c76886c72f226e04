#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/testing/patterns.hpp"
#include "collect/testing/test_cluster.hpp"

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;
using model::Impact;
using model::State;
using test::Mode;
using test::TestCluster;

struct StateCase {
  const char* name;
  void (*fault)(TestCluster&);
  State state;  ///< of c
  Impact impact;
};

const StateCase kStateCases[] = {
    {"healthy", [](TestCluster&) {}, State::kServing, Impact::kNone},
    {"no permission", [](TestCluster& c) { c["c"].mode = Mode::kNotAllowed; }, State::kServing,
     Impact::kNone},
    {"slow", [](TestCluster& c) { c["c"].answer_time = 400ms; }, State::kSlow, Impact::kSlow},
    {"its link has become slow",
     [](TestCluster& c) {
       c["c"].answer_time = 400ms;
       c.observation.members[2].path.round_trip = 390ms;
     },
     State::kSlow, Impact::kSlow},
    {"the monitor's link has become slow",
     [](TestCluster& c) {
       for (auto& member : c.observation.members) {
         c[member.entry.name].answer_time = 400ms;
         member.path.round_trip = 390ms;
       }
     },
     State::kServing, Impact::kNone},
    {"stopped", [](TestCluster& c) { c["c"].mode = Mode::kDead; }, State::kDown, Impact::kNone},
    {"frozen", [](TestCluster& c) { c["c"].mode = Mode::kStopped; }, State::kDown,
     Impact::kSomeFail},
    {"blocked database", [](TestCluster& c) { c["c"].mode = Mode::kBusy; }, State::kFailing,
     Impact::kSomeFail},
    {"reads fail", [](TestCluster& c) { c["c"].reads = false; }, State::kFailing,
     Impact::kSomeFail},
    {"firewall", [](TestCluster& c) { c["c"].mode = Mode::kBlackHoled; }, State::kOutOfReach,
     Impact::kNone},
    {"no quorum", [](TestCluster& c) { c["a"].mode = c["b"].mode = Mode::kDead; }, State::kFailing,
     Impact::kWritesFail},
};

TEST(MemberState, IsNotSlowForAMemberThatHasAlwaysBeenFarAway) {
  TestCluster cluster(3);
  cluster["c"].answer_time = 400ms;
  cluster.observation.members[2].path.round_trip = 390ms;
  cluster.run(60);
  EXPECT_EQ(cluster.assessment.members[2].state.kind, State::kServing);
  EXPECT_EQ(cluster.assessment.members[2].distance, 390ms);
}

TEST(MemberState, FollowsTheTable) {
  for (const auto& row : kStateCases) {
    SCOPED_TRACE(row.name);
    TestCluster cluster(3);
    cluster.run(40);
    row.fault(cluster);
    cluster.run(60);
    EXPECT_EQ(name_of(cluster.assessment.members[2].state.kind), name_of(row.state));
    EXPECT_EQ(name_of(cluster.assessment.service.impact), name_of(row.impact));
    EXPECT_EQ(cluster.assessment.service.writes, row.impact < Impact::kWritesFail);
    EXPECT_TRUE(cluster.assessment.service.settled);
  }
}

// `check` has 15 seconds, and prints the first settled result.
TEST(MemberState, SettlesSoonAndOnlyOnTheFinalHealth) {
  for (const auto& row : kStateCases) {
    SCOPED_TRACE(row.name);
    TestCluster cluster(3);
    row.fault(cluster);
    for (int second = 0; second < 14 && !cluster.assessment.service.settled; ++second)
      cluster.run(1);
    EXPECT_TRUE(cluster.assessment.service.settled);
    EXPECT_EQ(cluster.assessment.healthy,
              row.state != State::kDown && row.state != State::kFailing);
  }
}

TEST(MemberState, IsStartingWhileItReceivesASnapshot) {
  TestCluster cluster(3);
  cluster["c"].mode = Mode::kBusy;
  cluster["c"].receives_snapshot = true;
  cluster.run(60);
  EXPECT_EQ(cluster.assessment.members[2].state.kind, State::kStarting);
  EXPECT_THAT(cluster.verdict(model::Check::kMemberUnreachable, "c").summary,
              testing::HasSubstr("is receiving a snapshot"));
}

TEST(MemberState, CannotJoinIfItsStartTakesLongerThanUsual) {
  const struct {
    const char* name;
    int snapshot_seconds;
    int later_seconds;
    const char* says;
  } table[] = {{"an ordinary start", 0, 30, "c of test is still starting."},
               {"its peers reject it", 0, 70, "c of test is running, but cannot join the cluster."},
               {"a long transfer", 300, 0, "c of test is starting: it is receiving a snapshot."},
               {"it reads the snapshot", 300, 30, "c of test is still starting."}};
  for (const auto& row : table) {
    SCOPED_TRACE(row.name);
    TestCluster cluster(3);
    cluster.run(40);
    cluster["c"].mode = Mode::kDead;
    cluster.run(5);
    cluster.start("c");
    cluster["c"].mode = Mode::kBusy;
    const auto now = cluster.observation.at.steady;
    auto& connection = cluster.observation.members[2].connection;
    connection = {.state = model::ConnectionFacts::State::kUp,
                  .since = now,
                  .last_up = now,
                  .last_ended = connection.last_ended,
                  .connects = connection.connects + 1};
    cluster["c"].receives_snapshot = true;
    cluster.run(row.snapshot_seconds);
    cluster["c"].receives_snapshot = false;
    cluster.run(row.later_seconds);
    const auto state = cluster.assessment.members[2].state;
    EXPECT_EQ(state.kind, State::kStarting);
    EXPECT_EQ(state.cannot_join, row.later_seconds > 45);
    EXPECT_THAT(cluster.verdict(model::Check::kMemberUnreachable, "c").summary,
                testing::StartsWith(row.says));
  }
}

TEST(MemberState, AMovedPodHasRestarted) {
  TestCluster cluster(3);
  cluster.run(40);
  cluster["c"].mode = Mode::kStopped;
  cluster.run(12);
  cluster.start("c");
  cluster["c"].mode = Mode::kBusy;  // only /metrics uses a new connection
  cluster.run(12);
  EXPECT_THAT(cluster.event_texts(), testing::HasSubstr("c was restarted"));
  EXPECT_THAT(cluster.event_texts(), testing::Not(contains_pattern("clock|busy")));
}

TEST(MemberState, AnOrderlyRestartCountsOnce) {
  TestCluster cluster(3);
  cluster.run(40);
  for (std::uint64_t restarts = 1; restarts <= 2; ++restarts) {
    cluster["c"].mode = Mode::kRefusing;
    cluster.run(5);
    cluster["c"].mode = Mode::kDead;
    cluster.run(15);
    EXPECT_EQ(cluster.assessment.members[2].restarts_15m, restarts - 1);
    cluster.start("c");
    cluster.run(100);
    EXPECT_EQ(cluster.assessment.members[2].restarts_15m, restarts);
  }
}

}  // namespace
}  // namespace etcdmon::collect
