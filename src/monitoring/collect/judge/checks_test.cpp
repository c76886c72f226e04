// One row for each check: a fault in a healthy cluster, the verdict that it causes, and what it
// says.
#include <algorithm>
#include <array>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "collect/testing/test_cluster.hpp"
#include "model/rejections.hpp"
#include "model/testing/all_checks.hpp"

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;
using model::Check;
using test::Mode;
using test::TestCluster;
using enum model::Severity;

const Error kNotEtcd{ErrorCode::kUnavailable, "no HTTP/2 preface", Cause::kProtocol};

void set_mode(TestCluster& cluster, Mode mode) {
  for (const auto* name : {"a", "b", "c"}) cluster[name].mode = mode;
}

void raise_alarm(TestCluster& cluster, const std::string& type) {
  for (const auto* name : {"a", "b", "c"})
    cluster[name].errors = {"memberID:2 alarm:" + type + " "};
  cluster.run(1);
}

void add_endpoint(TestCluster& cluster, std::string url, std::vector<MemberId> answered,
                  std::optional<Error> error = std::nullopt) {
  cluster.observation.endpoints.push_back({.url = std::move(url),
                                           .answered = std::move(answered),
                                           .cluster_id = {},
                                           .last_error = std::move(error),
                                           .tried = true});
}

void fail_new_connection(TestCluster& cluster, Cause cause) {
  const auto now = cluster.observation.at.steady;
  cluster.observation.members[1].new_connection =
      model::ProbeOutcome{now, now, Error{ErrorCode::kUnavailable, "no connection", cause}};
  cluster.run(1);
}

void report_short_member_list(TestCluster& cluster) {
  auto members = cluster.observation.membership.members;
  members.pop_back();
  auto& facts = cluster.observation.members[1];
  facts.local_members = std::make_shared<const std::vector<model::MemberEntry>>(members);
  facts.local_members_at = cluster.observation.at.steady;
  cluster.run(6);
}

void restart(TestCluster& cluster) {
  cluster.kill("b");
  cluster.run(5);
  cluster.start("b");
  cluster.run(9);
}

void set_watchers(TestCluster& cluster, double each) {
  for (const auto* name : {"a", "b", "c"}) cluster[name].watchers = each;
}

struct CheckCase {
  Check check;
  const char* subject;
  model::Severity severity;
  const char* summary;
  void (*cause)(TestCluster&);
  int voters = 3;
  int learners = 0;
};

const CheckCase kCheckCases[] = {
    {Check::kMemberUnreachable, "b", kWarning,
     "b of test is down. The cluster still works, but stops if one more member fails.",
     [](TestCluster& c) { c.kill("b"); }},
    {Check::kMemberHung, "b", kWarning,
     "b of test is hanging: it is running, but not responding. The cluster still works, but stops "
     "if one "
     "more member fails.",
     [](TestCluster& c) { c["b"].mode = Mode::kStopped, c.run(12); }},
    {Check::kBackendBusy, "b", kWarning, "b of test is not serving requests: its database is busy.",
     [](TestCluster& c) { c["b"].mode = Mode::kBusy, c.run(15); }},
    {Check::kDefragmenting, "b", kInfo,
     "b of test is defragmenting its database and cannot serve requests until it is done.",
     [](TestCluster& c) { c["b"].mode = Mode::kBusy, c["b"].defragmenting = true, c.run(15); }},
    {Check::kNotAuthorised, "", kWarning,
     "This monitor's user lacks permissions on test, so some checks are missing.",
     [](TestCluster& c) { set_mode(c, Mode::kNotAllowed), c.run(5); }},
    {Check::kMisAddressed, "c", kWarning, "c of test is not monitored: its address points to a.",
     [](TestCluster& c) { c["c"].other_member = {MemberId{1}, ClusterId{77}}, c.run(3); }},
    {Check::kLoadBalancer, "http://lb:2379", kInfo,
     "http://lb:2379 is a load balancer: it forwards to a and b of test.",
     [](TestCluster& c) {
       add_endpoint(c, "http://lb:2379", {MemberId{1}, MemberId{2}}), c.run(1);
     }},
    {Check::kDuplicateEndpoint, "http://localhost:2379", kInfo,
     "http://localhost:2379 and http://10.0.0.1:2379 are the same member: a of test.",
     [](TestCluster& c) {
       add_endpoint(c, "http://10.0.0.1:2379", {MemberId{1}});
       add_endpoint(c, "http://localhost:2379", {MemberId{1}});
       c.run(1);
     }},
    {Check::kEndpointUnusable, "http://web:80", kWarning,
     "An endpoint of test cannot be used: the server at http://web:80 is not etcd.",
     [](TestCluster& c) { add_endpoint(c, "http://web:80", {}, kNotEtcd), c.run(1); }},
    {Check::kAdvertisedUnreachable, "b", kInfo,
     "b of test advertises a client URL that cannot be reached.",
     [](TestCluster& c) { c.observation.members[1].fallback = true, c.run(1); }},
    {Check::kMetricsUnavailable, "b", kWarning,
     "The metrics of b of test cannot be read, so its disk and load are not checked.",
     [](TestCluster& c) { c["b"].metrics = false, c.run(25); }},
    {Check::kQuorumLost, "", kCritical,
     "The cluster test is down: only 1 of its 3 members is up, and 2 are needed.",
     [](TestCluster& c) { c.kill("a"), c.kill("b"), c.follow({"c"}, "", 5), c.run(5); }},
    {Check::kNoLeader, "", kCritical, "The cluster test has no leader, so writes fail.",
     [](TestCluster& c) { c.follow({"a", "b", "c"}, "", 5), c.run(4); }},
    {Check::kLeaderDisputed, "", kWarning, "Two members of test claim to be the leader: a and c.",
     [](TestCluster& c) { c.follow({"c", "d"}, "c", 6), c["a"].reads = false, c.run(8); }, 4},
    {Check::kSplitBrain, "", kCritical,
     "The cluster test has two leaders, a and c: both serve clients, and their data is diverging.",
     [](TestCluster& c) {
       c.follow({"c", "d"}, "c", 6);
       for (const auto* name : {"a", "b", "c", "d"}) c[name].reads = true;
       c.run(8);
     },
     4},
    {Check::kPartition, "", kWarning,
     "Network fault in test: b and c cannot reach each other. The cluster still works.",
     [](TestCluster& c) { c.cut("b", "c"), c.run(15); }},
    {Check::kAlarmNospace, "b", kCritical,
     "The database of test is full, so etcd refuses all writes.",
     [](TestCluster& c) { raise_alarm(c, "NOSPACE"); }},
    {Check::kAlarmCorrupt, "b", kCritical,
     "The members of test have different data, so etcd refuses all writes.",
     [](TestCluster& c) { raise_alarm(c, "CORRUPT"); }},
    {Check::kVersionSkew, "", kWarning,
     "The members of test run etcd 3.5 and 3.7, a mix that etcd does not support.",
     [](TestCluster& c) { c["b"].version = "3.7.1", c.run(1); }},
    {Check::kClusterIdMismatch, "c", kCritical,
     "The addresses of test lead to 2 different clusters: a and b (keys unknown, revision unknown) "
     "| c (keys unknown, revision unknown).",
     [](TestCluster& c) { c["c"].other_member = {MemberId{99}, ClusterId{88}}, c.run(2); }},
    {Check::kMemberListDisagreement, "b", kWarning,
     "b of test has a different member list from the rest of the cluster.",
     [](TestCluster& c) { report_short_member_list(c), report_short_member_list(c); }},
    {Check::kLeaderViewDisagreement, "c", kCritical,
     "c of test follows the leader b, while the other members follow a.",
     [](TestCluster& c) { c.follow({"c"}, "b", 5), c["c"].reads = true, c.run(35); }},
    {Check::kRevisionDivergence, "b", kCritical,
     "b of test probably has wrong data: its revision differs from the other members.",
     [](TestCluster& c) { c["b"].revision = 49, c.run(35); }},
    {Check::kDataDivergence, "c", kCritical,
     "The data of c of test differs from the other members, so its clients may read wrong values.",
     [](TestCluster& c) {
       for (std::size_t i = 0; i < 3; ++i) {
         for (const int revision : {40, 50})
           c.observation.members[i].hash_history.push_back({{}, revision, 5, i == 2 ? 1U : 2U});
       }
       c.run(1);
     }},
    {Check::kDataRolledBack, "", kWarning,
     "The cluster test has older data than before: its revision dropped from 50 to 6, so it lacks "
     "the changes since then.",
     [](TestCluster& c) {
       for (const auto* name : {"a", "b", "c"}) c[name].revision = 6;
       c["a"].watchers = 1;
       c.run(10);
     }},
    {Check::kMajorityRemoved, "", kWarning,
     "The cluster test has only 1 of its 3 members left: the others disappeared from the member "
     "list at once.",
     [](TestCluster& c) { c.remove("b"), c.remove("c"), c.run(5); }},
    {Check::kMemberRestarted, "b", kInfo, "b of test has restarted once within 15 minutes.",
     restart},
    {Check::kCrashLoop, "b", kWarning, "b of test has restarted 3 times within 15 minutes.",
     [](TestCluster& c) { restart(c), restart(c), restart(c); }},
    {Check::kMemberFlapping, "b", kWarning,
     "b of test has stopped responding 3 times within 15 minutes.",
     [](TestCluster& c) {
       for (int i = 0; i < 3; ++i)
         c["b"].mode = Mode::kStopped, c.run(12), c["b"].mode = Mode::kUp, c.run(8);
     }},
    {Check::kNewConnectionsFailing, "b", kWarning,
     "New connections to b of test are failing, although existing ones work.",
     [](TestCluster& c) { fail_new_connection(c, Cause::kTimeout); }},
    {Check::kLearnerLagging, "d", kWarning,
     "The learner d of test is not catching up, so it cannot become a voting member.",
     [](TestCluster& c) { c["a"].applied = 100'000, c.run(660); }, 3, 1},
    {Check::kLearnerNotPromoted, "d", kInfo,
     "d of test is a learner that has caught up, but cannot vote until it is promoted.",
     [](TestCluster& c) { c.add("d", true, true), c.run(310); }},
    {Check::kMemberUnstarted, "3", kWarning,
     "3 of test was added, but has never started. The cluster still works, but stops if one more "
     "member fails.",
     [](TestCluster& c) { c.add("c", false, false), c.run(5); }, 2},
    {Check::kReadFailing, "b", kWarning,
     "Reads through b of test are failing, although it is running.",
     [](TestCluster& c) { c["b"].reads = false, c.run(40); }},
    {Check::kWatchesLost, "", kWarning,
     "Clients are no longer watching test: their 171 watches ended. If it backs Kubernetes, no API "
     "server is working.",
     [](TestCluster& c) { set_watchers(c, 57), c.run(630), set_watchers(c, 0), c.run(90); }},
    {Check::kTokenKeysDiffer, "", kWarning,
     "The members of test reject each other's JWT tokens, so requests fail when a client switches "
     "to another member.",
     [](TestCluster& c) {
       c.observation.token_rejections = {{"10.0.0.3:2379", "10.0.0.1:2379"}};
       c.run(1);
     }},
    {Check::kRequestsRejected, "", kWarning,
     "21 % of the requests to test are being rejected: permission denied.",
     [](TestCluster& c) {
       for (const double rate : {0.0, 21.0}) {
         c["a"].rejections = std::make_shared<const model::Rejections>(
             model::Rejections{100, {{"PermissionDenied", "Put", 0, rate}}, rate});
         c.run(50);
       }
     }},
    {Check::kGatewayOff, "", kInfo,
     "The gRPC gateway is disabled on b of test, so clients that use HTTP, such as Patroni and "
     "APISIX, "
     "cannot work there.",
     [](TestCluster& c) { c.observation.members[1].has_gateway = false, c.run(1); }},
    {Check::kPossibleLeak, "", kInfo,
     "The number of watchers in test has grown steadily from 0 to 1800 in 2 min.",
     [](TestCluster& c) {
       for (int step = 1; step <= 6; ++step) set_watchers(c, 100 * step), c.run(20);
       c.run(40);
     }},
    {Check::kMonitorStalled, "", kWarning,
     "This monitor is running too slowly: its last check of test was late by 30 s.",
     [](TestCluster& c) { c.stall(30s); }},
    {Check::kMonitorIsolated, "", kWarning,
     "This monitor can no longer reach any member of test: its own network is probably down.",
     [](TestCluster& c) { set_mode(c, Mode::kStopped), c.run(2); }},
    {Check::kCertificateExpiry, "a client url", kWarning,
     "The TLS certificate of a of test expires in 28 days.",
     [](TestCluster& c) {
       c.observation.members[0].certificates = {
           {"client url", "CN=a", "CN=ca", {}, c.observation.at.wall + 29 * 24h}};
       c.run(1);
     }},
};

TEST(Checks, EveryCheckHasARowHere) {
  for (const auto& check : model::check_definitions()) {
    EXPECT_NE(std::ranges::find(kCheckCases, check.check, &CheckCase::check), std::end(kCheckCases))
        << "kCheckCases in collect/judge/checks_test.cpp has no row for " << check.name;
  }
}

class Checks : public testing::TestWithParam<CheckCase> {};

TEST_P(Checks, FindTheirFault) {
  const auto& tested = GetParam();
  TestCluster cluster(tested.voters, tested.learners);
  cluster.run(31);
  ASSERT_FALSE(cluster.has(tested.check, tested.subject)) << "there is no fault yet";
  tested.cause(cluster);
  const auto& verdict = cluster.verdict(tested.check, tested.subject);
  EXPECT_EQ(name_of(verdict.severity), name_of(tested.severity));
  EXPECT_EQ(verdict.summary, tested.summary);
  EXPECT_EQ(cluster.assessment.healthy == false, model::counts_against_health(verdict));
  EXPECT_EQ(cluster.broken_invariants, "");
}

TEST(Checks, FindVotersThatWereRemovedOneAfterTheOther) {
  TestCluster cluster(3, 0);
  cluster.run(31);
  cluster.remove("c");
  cluster.run(60);
  EXPECT_FALSE(cluster.has(Check::kMajorityRemoved, ""));
  cluster.remove("b");
  cluster.run(5);
  EXPECT_EQ(
      cluster.verdict(Check::kMajorityRemoved, "").summary,
      "The cluster test has only 1 of its 3 members left: the others were removed one by one.");
}

// Alerts wait 90 s for the judgement after a restart of the monitor.
TEST_P(Checks, FindTheirFaultAgainAfterARestart) {
  const auto& tested = GetParam();
  // These faults are the monitor's own, over, or reported by a single answer in these tests.
  constexpr std::array kOver{
      Check::kMonitorStalled,         Check::kMonitorIsolated, Check::kMemberRestarted,
      Check::kMemberListDisagreement, Check::kCrashLoop,       Check::kMemberFlapping,
      Check::kNewConnectionsFailing,  Check::kPossibleLeak};
  TestCluster cluster(tested.voters, tested.learners);
  cluster.run(31);
  tested.cause(cluster);
  const auto verdict = cluster.verdict(tested.check, tested.subject);
  model::Alert alert;
  alert.rule = model::name_of(tested.check);
  alert.summary = verdict.summary;
  alert.detail = verdict.detail;
  alert.firing_since = cluster.observation.at.wall;
  if (!verdict.member.none())
    alert.labels = std::map<std::string, std::string>{{"member_id", to_hex(verdict.member)}};
  cluster.restore(make_judge_state({alert}, cluster.observation.at));
  cluster.run(90);
  const bool is_over = std::ranges::find(kOver, tested.check) != kOver.end();
  EXPECT_TRUE(is_over || cluster.has(tested.check, tested.subject));
}

INSTANTIATE_TEST_SUITE_P(Table, Checks, testing::ValuesIn(kCheckCases), [](const auto& tested) {
  return std::string(name_of(tested.param.check));
});

TEST(MembersRestoredOnTheirOwn, AreOneFinding) {
  TestCluster cluster(3);
  cluster.run(5);
  std::uint64_t number = 90;
  for (const auto* name : {"a", "b", "c"})
    cluster[name].other_member = {TestCluster::id(name), ClusterId{++number}};
  cluster.run(60);
  EXPECT_EQ(cluster.problems(), "SplitBrain()");
  EXPECT_EQ(cluster.verdict(Check::kSplitBrain).summary,
            "The members of test are 3 separate clusters now: a | b | c. Each serves clients, and "
            "their data is diverging.");
}

// Its data was lost or is too old: etcd accepts connections for a moment, and ends.
TEST(CrashLoop, IsFoundAlthoughNoStartIsAnswered) {
  TestCluster cluster(3);
  cluster.run(5);
  cluster.kill("b");
  for (int start = 0; start < 3; ++start) {
    cluster.run(3);
    auto& connection = cluster.observation.members[1].connection;
    connection.last_error = Error{ErrorCode::kUnavailable, "closed", Cause::kProtocol};
    cluster.judge_again();
    EXPECT_EQ(cluster.has(Check::kCrashLoop, "b"), start > 0) << start;
  }
  EXPECT_THAT(cluster.verdict(Check::kCrashLoop, "b").summary,
              testing::StartsWith("b of test has started at least 3 times since it went down"));
  EXPECT_TRUE(cluster.has(Check::kMemberUnreachable, "b"));
}

TEST(NewConnections, FailIfTheNameHasNotResolvedForHalfAMinute) {
  TestCluster cluster(3);
  cluster.run(5);
  const auto fail_for = [&cluster](int seconds) {
    for (; seconds > 0; seconds -= 5) {
      fail_new_connection(cluster, Cause::kDns);
      cluster.run(5);
    }
  };
  for (int hiccup = 0; hiccup < 3; ++hiccup) {
    fail_for(25);
    test::expect_healthy(cluster);
    cluster.observation.members[1].new_connection->error.reset();
    cluster.run(5);
  }
  fail_for(35);
  ASSERT_EQ(cluster.problems(), "NewConnectionsFailing(b)");
  EXPECT_EQ(cluster.assessment.healthy, false);
  EXPECT_EQ(cluster.verdict(Check::kNewConnectionsFailing, "b").summary,
            "The host name of b of test no longer resolves for this monitor, so new connections "
            "fail.");
  cluster.observation.members[1].new_connection->error.reset();
  cluster.run(1);
  test::expect_healthy(cluster);
}

TEST(NotAuthorised, DoesNotCallStoppedMembersRunning) {
  TestCluster cluster(3);
  cluster.observation.login_error = Error{ErrorCode::kUnavailable, "etcdserver: no leader"};
  for (const auto* name : {"b", "c"}) cluster[name].mode = Mode::kDead;
  cluster.run(10);
  EXPECT_EQ(cluster.verdict(Check::kNotAuthorised).detail, "etcdserver: no leader.");
}

TEST(NewConnections, AreNotReportedIfSomethingElseExplainsTheirFailure) {
  TestCluster cluster(3);
  cluster.run(5);
  fail_new_connection(cluster, Cause::kTls);
  EXPECT_EQ(cluster.problems(), "NewConnectionsFailing(b)");
  cluster.observation.members[1].certificates = {{"client url", "CN=b", "CN=ca", {}, WallTime(1h)}};
  cluster.run(1);
  EXPECT_EQ(cluster.problems(), "CertificateExpiry(b client url)");
  cluster.observation.members[1].certificates = {};
  cluster["b"].mode = Mode::kStopped;
  cluster.run(15);
  fail_new_connection(cluster, Cause::kTimeout);
  EXPECT_EQ(cluster.problems(), "MemberHung(b)");
  cluster["b"].mode = Mode::kUp;
  cluster.run(1);
  EXPECT_EQ(cluster.problems(), "");
}

// As for `check`, which has no connection from before.
TEST(MemberWhoseHostAloneAnswers, HangsUnlessItWorksWithItsPeers) {
  for (const auto& [mode, problems] : {std::pair(Mode::kBlackHoled, "NewConnectionsFailing(b)"),
                                       std::pair(Mode::kStopped, "MemberHung(b)")}) {
    TestCluster cluster(3);
    cluster.run(31);
    cluster["b"].mode = mode;
    cluster.run(40);
    auto& facts = cluster.observation.members[1];
    facts.connection.state = model::ConnectionFacts::State::kDown;
    facts.answers = 0;
    facts.connection.connects = 1;  // through a load balancer
    facts.connection.last_up.reset();
    facts.connection.failures = 1;
    facts.connection.last_error = Error{ErrorCode::kUnavailable, "no answer", Cause::kTimeout};
    facts.path = {.round_trip = 1ms, .tried_at = cluster.observation.at.steady, .silent_at = {}};
    cluster.judge_again();
    EXPECT_EQ(cluster.problems(), problems);
    EXPECT_EQ(cluster.assessment.healthy, false);
    add_endpoint(cluster, facts.endpoint, {TestCluster::id("a"), TestCluster::id("c")});
    cluster.judge_again();
    EXPECT_EQ(cluster.reach("b"), model::Reach::kUnreachable) << "a load balancer has answered";
  }
}

TEST(StarvedMember, IsNotTakenForACutLinkOfTheMonitor) {
  struct Case {
    bool is_forwarded;
    double round_trip;
    bool hangs;
  };
  for (const auto& [is_forwarded, round_trip, hangs] :
       {Case{false, 0.001, true}, Case{true, 0.001, false}, Case{true, 0.7, true}}) {
    SCOPED_TRACE(testing::Message() << is_forwarded << ", " << round_trip);
    TestCluster cluster(3);
    cluster["b"].round_trip = round_trip;
    cluster.run(31);
    cluster["b"].mode = Mode::kBlackHoled;
    cluster.run(40);
    auto& facts = cluster.observation.members[1];
    facts.fallback = is_forwarded;
    facts.path = {.round_trip = 1ms, .tried_at = cluster.observation.at.steady, .silent_at = {}};
    cluster.judge_again();
    EXPECT_EQ(cluster.problems(), hangs ? "MemberHung(b)" : "NewConnectionsFailing(b)");
    EXPECT_EQ(cluster.assessment.healthy, false);
  }
}

TEST(FailingReads, AreNotForgottenWhenTheMemberMissesAPulse) {
  for (const auto mode : {Mode::kStopped, Mode::kBusy}) {
    TestCluster cluster(3);
    cluster["b"].reads = false;
    cluster.run(40);
    for (int second = 0; second < 30; ++second) {
      cluster["b"].mode = second % 4 == 0 ? mode : Mode::kUp;
      cluster.run(1);
      const bool keeps_stalling = mode == Mode::kBusy && second >= 12;
      ASSERT_EQ(cluster.problems(),
                keeps_stalling ? "MemberFlapping(b) ReadFailing(b)" : "ReadFailing(b)")
          << second;
    }
  }
}

TEST(MemberThatLostItsLeader, IsCutOffUntilAReadSucceeds) {
  TestCluster cluster(3);
  cluster.run(31);
  cluster.follow({"c"}, "", 5);
  cluster.run(5);
  cluster["c"].reads = false;
  cluster.follow({"c"}, "a", 5);
  for (int second = 0; second < 30; ++second) {
    cluster.run(1);
    ASSERT_EQ(cluster.problems(), "Partition()") << second;
  }
  cluster["c"].reads = true;
  cluster.run(2);
  EXPECT_EQ(cluster.problems(), "");
}

TEST(ExpiredCertificate, MakesItsMemberAndTheClusterUnhealthy) {
  TestCluster cluster(3);
  cluster.run(5);
  for (const auto& [where, is_healthy] : {std::pair("metrics url", true), {"client url", false}}) {
    cluster.observation.members[1].certificates = {{where, "CN=b", "CN=ca", {}, WallTime(1h)}};
    cluster.run(1);
    EXPECT_EQ(cluster.assessment.healthy, is_healthy) << where;
    EXPECT_EQ(cluster.assessment.members[1].healthy, is_healthy) << where;
  }
}

TEST(OlderData, IsReportedOnlyWhileClientsMayStillWatch) {
  for (const double watchers : {0, 1}) {
    TestCluster cluster(3);
    cluster.run(31);
    for (const auto* name : {"a", "b", "c"}) cluster[name].revision = 6;
    cluster.run(100);
    EXPECT_TRUE(cluster.has(Check::kDataRolledBack));
    cluster["b"].watchers = watchers;
    cluster.run(100);
    EXPECT_EQ(cluster.has(Check::kDataRolledBack), watchers > 0);
  }
}

TEST(MembersThatWereSeenToStop, DoNotMakeTheMonitorSuspectItsNetwork) {
  TestCluster cluster(3);
  cluster.run(31);
  for (const auto* name : {"a", "b", "c"}) cluster.kill(name);
  cluster.run(5);
  set_mode(cluster, Mode::kBlackHoled);
  for (int second = 0; second < 60; ++second) {
    cluster.run(1);
    ASSERT_FALSE(cluster.has(Check::kMonitorIsolated)) << second;
  }
}

TEST(Endpoint, SaysThatNoneOfSeveralWorks) {
  model::Observation observation;
  observation.at = Now{SteadyTime(1'000s), {}};
  const Error refused{ErrorCode::kUnavailable, "connection refused", Cause::kRefused};
  observation.endpoints = {{"http://a:2379", {}, {}, refused, true},
                           {"http://b:2379", {}, {}, refused, true}};
  const auto found = judge(make_judge_state(), observation, {}).assessment;
  ASSERT_EQ(found.verdicts.size(), 2U);
  EXPECT_THAT(found.verdicts[0].summary,
              testing::HasSubstr("none of its 2 endpoints works (nothing is listening at http://"));
}

TEST(Endpoint, SaysThatAGrpcProxyNamesNoMembers) {
  model::Observation observation;
  observation.cluster = "shop";
  observation.at = Now{SteadyTime(1'000s), {}};
  observation.endpoints = {{"proxy:2379", {MemberId{1}, MemberId{2}}, {}, {}, true}};
  auto& proxy = observation.members.emplace_back();
  proxy.endpoint = "http://proxy:2379";
  proxy.grpc_proxy = true;
  const auto found = judge(make_judge_state(), observation, {}).assessment;
  ASSERT_EQ(found.verdicts.size(), 1U);
  EXPECT_EQ(found.verdicts[0].summary,
            "The members of shop are not monitored: http://proxy:2379 is etcd's gRPC proxy, which "
            "does not list them.");
  EXPECT_EQ(found.verdicts[0].detail, "It is not known whether the cluster works.");
  EXPECT_EQ(found.healthy, std::nullopt);
}

TEST(Endpoint, IsNotJudgedBeforeTheOthersHadTimeToAnswer) {
  model::Observation observation;
  observation.at = Now{SteadyTime(1'000s), {}};
  const Error refused{ErrorCode::kUnavailable, "connection refused", Cause::kRefused};
  observation.endpoints = {{"https://a:2379", {}, {}, refused, true}, {.url = "https://b:2379"}};
  EXPECT_TRUE(judge(make_judge_state(), observation, {}).assessment.verdicts.empty());
  observation.last_health_check = observation.at.steady;
  EXPECT_EQ(judge(make_judge_state(), observation, {}).assessment.verdicts.size(), 1U);
}

TEST(Endpoint, SaysWhyTlsFails) {
  model::Observation observation;
  observation.cluster = "shop";
  observation.at = Now{SteadyTime(1'000s), {}};
  const Error expired{ErrorCode::kUnavailable,
                      "connect a:2379: TLS: the server's certificate (CN=etcd) expired on "
                      "2026-12-22T10:52:32Z",
                      Cause::kTls};
  observation.endpoints = {{"https://a:2379", {}, {}, expired, true},
                           {"https://b:2379", {}, {}, expired, true}};
  const auto found = judge(make_judge_state(), observation, {}).assessment;
  ASSERT_EQ(found.verdicts.size(), 2U);
  EXPECT_EQ(found.verdicts[0].summary,
            "The cluster shop is not monitored: TLS fails at https://a:2379, since the server's "
            "certificate (CN=etcd) expired on 2026-12-22T10:52:32Z.");
}

}  // namespace
}  // namespace etcdmon::collect
