// Single faults of a cluster that is otherwise healthy: when they are reported, and when not.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "collect/testing/test_cluster.hpp"

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;
using model::Check;
using model::EventKind;
using model::PartitionKind;
using model::Reach;
using model::Severity;
using test::Mode;
using test::TestCluster;
using testing::Contains;
using testing::HasSubstr;
using testing::Not;

class SingleFaults : public testing::Test {
 public:
  SingleFaults() : cluster(3) { cluster.run(31); }
  ~SingleFaults() override { EXPECT_EQ(cluster.broken_invariants, ""); }

  model::MemberFacts& facts(std::size_t i) { return cluster.observation.members[i]; }

  TestCluster cluster;
};

TEST_F(SingleFaults, AMemberThatDoesNotKnowTheNewLeaderYetIsNotCutOff) {
  cluster.follow({"a", "b", "c"}, "", 5);
  cluster.run(10);
  cluster.follow({"b", "c"}, "b", 6);
  cluster.run(1);
  EXPECT_FALSE(cluster.has(Check::kPartition)) << cluster.problems();
  cluster.run(3);
  EXPECT_TRUE(cluster.has(Check::kPartition)) << cluster.problems();
}

TEST_F(SingleFaults, VersionSkew) {
  cluster["b"].version = "3.4.23";
  cluster.run(1);
  EXPECT_EQ(cluster.verdict(Check::kVersionSkew).severity, Severity::kInfo);
  EXPECT_EQ(cluster.verdict(Check::kVersionSkew).detail, "3.4.23 on b, 3.5.16 on a and c.");
  EXPECT_EQ(cluster.assessment.healthy, true);
  EXPECT_THAT(cluster.events(), Contains(EventKind::kVersionChanged));
  cluster.run(60 * 60);
  EXPECT_EQ(cluster.verdict(Check::kVersionSkew).severity, Severity::kWarning);
  cluster["b"].version = "3.5.30";
  cluster.run(1);
  EXPECT_FALSE(cluster.has(Check::kVersionSkew));
  cluster["b"].version = "3.7.1";
  cluster.run(1);
  EXPECT_EQ(cluster.verdict(Check::kVersionSkew).severity, Severity::kWarning);
  EXPECT_THAT(cluster.verdict(Check::kVersionSkew).summary,
              HasSubstr("a mix that etcd does not support"));
}

TEST_F(SingleFaults, Certificates) {
  const auto expiring = [&](Duration in, std::optional<Duration> life = std::nullopt) {
    const auto ends = cluster.observation.at.wall + in;
    facts(0).certificates = {
        {"client url", "CN=a", "CN=ca", life ? ends - *life : WallTime{}, ends}};
    cluster.run(1);
    return cluster.has(Check::kCertificateExpiry, "a client url")
               ? std::optional(cluster.verdict(Check::kCertificateExpiry, "a client url").severity)
               : std::nullopt;
  };
  EXPECT_EQ(expiring(24h * 31), std::nullopt);
  EXPECT_EQ(expiring(24h * 29), Severity::kWarning);
  EXPECT_EQ(expiring(24h * 6), Severity::kCritical);
  EXPECT_EQ(expiring(-1h), Severity::kCritical);
  EXPECT_THAT(cluster.verdict(Check::kCertificateExpiry, "a client url").summary,
              HasSubstr("has expired"));
  EXPECT_EQ(cluster.assessment.healthy, false);
  EXPECT_EQ(expiring(9h, 24h), std::nullopt) << "renewed each day";
  EXPECT_EQ(expiring(5h, 24h), Severity::kWarning);
  EXPECT_EQ(expiring(1h, 24h), Severity::kCritical);
  // The monitor's own certificate is used at every member, but is one finding.
  for (std::size_t i = 0; i < 3; ++i) {
    facts(i).certificates = {
        {"our client certificate", "CN=us", "CN=ca", {}, cluster.observation.at.wall + 24h}};
  }
  cluster.run(1);
  EXPECT_EQ(cluster.problems(), "CertificateExpiry(our client certificate)");
  for (std::size_t i = 0; i < 3; ++i) facts(i).certificates[0].where = "certificate authority";
  cluster.run(1);
  EXPECT_EQ(cluster.problems(), "CertificateExpiry(certificate authority)");
  EXPECT_THAT(cluster.verdict(Check::kCertificateExpiry, "certificate authority").summary,
              HasSubstr("The CA certificate of "));
}

TEST_F(SingleFaults, ADelayedMemberStillNamesAClearedAlarm) {
  cluster["c"].errors = {"memberID:2 alarm:NOSPACE "};
  cluster.run(1);
  EXPECT_EQ(cluster.problems(), "");
  cluster["a"].errors = cluster["c"].errors;
  cluster.run(1);
  EXPECT_EQ(cluster.problems(), "AlarmNospace(b)");
  cluster["a"].errors.clear();
  cluster.run(1);
  EXPECT_EQ(cluster.problems(), "");
}

TEST_F(SingleFaults, CorruptAlarmWithoutAMember) {
  cluster.observation.alarms =
      std::vector<model::AlarmEntry>{{MemberId{}, model::AlarmType::kCorrupt}};
  const SteadyTime at = cluster.observation.at.steady;
  cluster.observation.alarms_at = at - 909ms;
  cluster.judge_again();
  EXPECT_FALSE(cluster.has(Check::kAlarmCorrupt));  // Status is newer and does not name it
  cluster.observation.alarms_at = at;
  cluster.judge_again();
  EXPECT_TRUE(cluster.has(Check::kAlarmCorrupt));
  EXPECT_EQ(cluster.assessment.healthy, false);
}

// Its alarm remains in etcd until it is disarmed, and writes are refused.
TEST_F(SingleFaults, TheAlarmOfARemovedMemberKeepsItsSubject) {
  const auto raise = [&] {
    for (const auto* name : {"a", "b"}) cluster[name].errors = {"memberID:3 alarm:CORRUPT "};
    cluster.run(1);
  };
  raise();
  const auto since = cluster.verdict(Check::kAlarmCorrupt, "c").since;
  cluster.remove("c");
  raise();
  EXPECT_EQ(cluster.problems(), "AlarmCorrupt(c)");
  EXPECT_EQ(cluster.verdict(Check::kAlarmCorrupt, "c").since, since);
  EXPECT_THAT(cluster.verdict(Check::kAlarmCorrupt, "c").detail,
              HasSubstr("on c, which has left the cluster"));
  // Its successor has the same name.
  cluster.add("d", false, true);
  cluster["d"].entry.name = "c";
  cluster.observation.membership.members.back().name = "c";
  raise();
  EXPECT_EQ(cluster.problems(), "AlarmCorrupt(c)");
  EXPECT_EQ(cluster.assessment.members[2].healthy, true);
}

TEST_F(SingleFaults, AnotherClusterAnswers) {
  cluster["c"].other_member = {MemberId{99}, ClusterId{88}};
  cluster.run(1);
  EXPECT_FALSE(cluster.has(Check::kClusterIdMismatch, "c"));  // one sample
  cluster.run(1);
  EXPECT_TRUE(cluster.has(Check::kClusterIdMismatch, "c"));
  EXPECT_FALSE(cluster.has(Check::kMisAddressed, "c"));
  EXPECT_THAT(cluster.verdict(Check::kClusterIdMismatch, "c").detail,
              HasSubstr("The cluster id at c is 58. The other findings describe cluster 4d"));
}

TEST_F(SingleFaults, AnEndpointOfAnotherCluster) {
  cluster.observation.endpoints = {
      {"http://10.0.0.9:2379", {MemberId{9}}, ClusterId{88}, {}, true}};
  cluster.run(2);
  EXPECT_EQ(cluster.problems(), "ClusterIdMismatch(http://10.0.0.9:2379)");
}

TEST_F(SingleFaults, MisAddressed) {
  cluster["c"].other_member = {MemberId{1}, ClusterId{77}};
  cluster.run(3);
  EXPECT_EQ(cluster.problems(), "MisAddressed(c)");
  EXPECT_EQ(cluster.verdict(Check::kMisAddressed, "c").summary,
            "c of test is not monitored: its address points to a.");
  EXPECT_EQ(cluster.assessment.members[2].state, model::State::kOutOfReach);  // its peers hear it
  EXPECT_EQ(cluster.assessment.members[2].healthy, std::nullopt);
}

TEST_F(SingleFaults, Endpoints) {
  const Error refused{ErrorCode::kUnavailable, "connection refused", Cause::kRefused};
  const Error garbage{ErrorCode::kUnavailable, "no HTTP/2 preface", Cause::kProtocol};
  cluster.observation.endpoints = {
      {"http://lb:2379", {MemberId{1}, MemberId{2}}, ClusterId{77}, {}, true},
      {"http://10.0.0.1:2379", {MemberId{1}}, ClusterId{77}, {}, true},
      {"http://localhost:2379", {MemberId{1}}, ClusterId{77}, {}, true},
      {"http://10.0.0.3:2379", {}, {}, refused, true},  // a known member has its own verdict
      {"http://old:2379",
       {MemberId{66}, MemberId{3}},
       ClusterId{77},
       {},
       true},  // its member was replaced
      {"http://web:80", {}, {}, garbage, true},
      {"http://untried:2379", {}, {}, {}, false},
  };
  cluster.run(1);
  EXPECT_EQ(cluster.problems(), "EndpointUnusable(http://web:80)");
  EXPECT_EQ(cluster.verdict(Check::kEndpointUnusable, "http://web:80").summary,
            "An endpoint of test cannot be used: the server at http://web:80 is not etcd.");
  EXPECT_TRUE(cluster.has(Check::kLoadBalancer, "http://lb:2379"));
  EXPECT_TRUE(cluster.has(Check::kDuplicateEndpoint, "http://localhost:2379"));
  EXPECT_FALSE(cluster.has(Check::kDuplicateEndpoint, "http://10.0.0.1:2379"));
  EXPECT_FALSE(cluster.has(Check::kLoadBalancer, "http://old:2379"));
  EXPECT_EQ(cluster.assessment.healthy, true);
}

TEST(Endpoint, NothingUsableAtAll) {
  model::Observation observation;
  observation.at = Now{SteadyTime(1'000s), {}};
  observation.members.emplace_back().endpoint = "http://10.0.0.1:2379";
  const Error refused{ErrorCode::kUnavailable, "connection refused", Cause::kRefused};
  observation.members[0].pulse = model::ProbeOutcome{SteadyTime(999s), SteadyTime(999s), refused};
  observation.endpoints = {{"http://10.0.0.1:2379", {}, {}, refused, true}};
  const auto found = judge(make_judge_state(), observation, {}).assessment;
  ASSERT_EQ(found.verdicts.size(), 1U);
  EXPECT_EQ(found.verdicts[0].check, Check::kEndpointUnusable);
  EXPECT_EQ(found.verdicts[0].severity, Severity::kCritical);
  EXPECT_EQ(found.healthy, std::nullopt);
}

TEST(Endpoint, ALearnerDoesNotNameTheOtherMembers) {
  model::Observation observation;
  observation.at = Now{SteadyTime(1'000s), {}};
  auto& learner = observation.members.emplace_back();
  learner.endpoint = "http://10.0.0.4:2379";
  observation.cluster = "test";
  learner.status.emplace().learner = true;
  const auto verdicts = [&] {
    return judge(make_judge_state(), observation, {}).assessment.verdicts;
  };
  EXPECT_TRUE(verdicts().empty()) << "not asked for the members yet";
  observation.last_health_check = SteadyTime(999s);
  ASSERT_EQ(verdicts().size(), 1U);
  EXPECT_EQ(verdicts()[0].summary,
            "The other members of test are not monitored: http://10.0.0.4:2379 is a learner, which "
            "does not list them.");
}

TEST_F(SingleFaults, AdvertisedUrlCannotBeReached) {
  facts(1).fallback = true;
  facts(1).fallback_reason = "advertised client URL http://10.0.0.2:2379: no route";
  cluster.run(1);
  EXPECT_EQ(cluster.verdict(Check::kAdvertisedUnreachable, "b").severity, Severity::kInfo);
  EXPECT_EQ(cluster.assessment.healthy, true);
}

TEST_F(SingleFaults, MetricsUnavailable) {
  cluster["b"].metrics = false;
  cluster.run(25);
  EXPECT_EQ(cluster.problems(), "MetricsUnavailable(b)");
  EXPECT_EQ(cluster.assessment.healthy, true);
  cluster["b"].metrics = true;
  cluster.run(10);
  EXPECT_EQ(cluster.problems(), "");
}

TEST_F(SingleFaults, ReadsFailOnOneMember) {
  cluster["b"].reads = false;
  cluster.run(30);
  EXPECT_EQ(cluster.problems(), "");
  cluster.run(10);
  EXPECT_EQ(cluster.problems(), "ReadFailing(b)");
  EXPECT_EQ(cluster.assessment.quorum.has_quorum, true);
  EXPECT_EQ(cluster.assessment.healthy, false);
  cluster["b"].reads.reset();
  cluster.run(30);
  EXPECT_EQ(cluster.problems(), "");
}

TEST_F(SingleFaults, ReadsFailEverywhere) {
  for (const auto* name : {"a", "b", "c"}) cluster[name].reads = false;
  cluster.run(36);
  EXPECT_EQ(cluster.problems(), "QuorumLost()");
  EXPECT_EQ(cluster.verdict(Check::kQuorumLost).summary,
            "The cluster test is not accepting writes, although 3 of its 3 members are running.");
}

TEST_F(SingleFaults, MemberListDisagreement) {
  using List = std::vector<model::MemberEntry>;
  const auto whole = std::make_shared<const List>(cluster.observation.membership.members);
  auto seen_by_b = std::make_shared<const List>(whole->begin(), std::prev(whole->end()));
  const auto say = [&] {
    for (std::size_t i = 0; i < 3; ++i) {
      facts(i).local_members = i == 1 ? seen_by_b : whole;
      facts(i).local_members_at = cluster.observation.at.steady;
    }
  };
  say();
  cluster.run(10);
  EXPECT_FALSE(cluster.has(Check::kMemberListDisagreement, "b"));  // one sample
  say();
  cluster.run(1);
  EXPECT_EQ(cluster.verdict(Check::kMemberListDisagreement, "b").severity, Severity::kWarning);
  EXPECT_EQ(cluster.verdict(Check::kMemberListDisagreement, "b").detail,
            "Compared with the others, it does not list c.");
  cluster.run(30);
  EXPECT_EQ(cluster.verdict(Check::kMemberListDisagreement, "b").severity, Severity::kCritical);
  seen_by_b = whole;
  say();
  cluster.run(1);
  EXPECT_EQ(cluster.problems(), "");
}

// Members return their own lists at health checks only.
TEST_F(SingleFaults, AListFromBeforeTheLastChangeIsNoDisagreement) {
  const auto before = cluster.observation.membership.members;
  facts(1).local_members = std::make_shared<const std::vector<model::MemberEntry>>(before);
  facts(1).local_members_at = cluster.observation.at.steady;
  cluster.remove("c");
  cluster.observation.membership.changed_at = cluster.observation.at.steady + 1s;
  cluster.run(20);
  facts(1).local_members_at = cluster.observation.at.steady;
  cluster.run(1);
  EXPECT_EQ(cluster.problems(), "") << "the first list since then";
}

// Until all members were restarted after an upgrade from etcd 3.5 to 3.6.
TEST_F(SingleFaults, ListsWithoutNamesAndClientUrlsAreNoDisagreement) {
  auto seen_by_b = cluster.observation.membership.members;
  seen_by_b[0].client_urls = {};
  seen_by_b[2].client_urls = {}, seen_by_b[2].name.clear();
  for (int i = 0; i < 4; ++i) {
    facts(1).local_members = std::make_shared<const std::vector<model::MemberEntry>>(seen_by_b);
    facts(1).local_members_at = cluster.observation.at.steady;
    cluster.run(30);
    EXPECT_EQ(cluster.problems(), "");
  }
}

TEST_F(SingleFaults, RevisionDivergence) {
  cluster["b"].revision = 49;
  cluster.run(29);
  EXPECT_EQ(cluster.problems(), "");
  cluster.run(5);
  EXPECT_EQ(cluster.problems(), "RevisionDivergence(b)");
  EXPECT_EQ(cluster.verdict(Check::kRevisionDivergence, "b").severity, Severity::kCritical);
  EXPECT_EQ(cluster.verdict(Check::kRevisionDivergence, "b").detail,
            "After the same writes, b is at least 1 revision behind a and b is at least 1 "
            "revision behind c.");
}

// As the latency probes do: every 3 s at first, then every 6 s.
TEST_F(SingleFaults, RevisionDivergenceAlthoughTheRaftIndexMovesNowAndThen) {
  for (const int interval : {3, 6}) {
    TestCluster cluster(3);
    cluster["b"].revision = 49;
    for (int second = 1; second <= 120; ++second) {
      if (second % interval == 0) {
        for (const auto* name : {"a", "b", "c"}) ++cluster[name].applied;
      }
      cluster.run(1);
      if (second <= 29) {
        ASSERT_EQ(cluster.problems(), "") << second;
      }
      if (second >= 40) {
        ASSERT_EQ(cluster.problems(), "RevisionDivergence(b)") << second;
      }
    }
    cluster["b"].revision = 50;
    for (const auto* name : {"a", "b", "c"}) ++cluster[name].applied;
    cluster.run(3);
    EXPECT_EQ(cluster.problems(), "");
  }
}

TEST_F(SingleFaults, UnorderedRevisionsOfABusyClusterProveNothing) {
  cluster["b"].revision = 49;
  for (int i = 0; i < 60; ++i) {
    for (const auto* name : {"a", "b", "c"}) ++cluster[name].applied;
    cluster.run(1);
  }
  EXPECT_EQ(cluster.problems(), "");
}

TEST_F(SingleFaults, LeaderViewDisagreement) {
  cluster.follow({"c"}, "b", 5);
  cluster["c"].reads = true;
  cluster.run(25);
  EXPECT_EQ(cluster.problems(), "");
  cluster.run(10);
  EXPECT_EQ(cluster.problems(), "LeaderViewDisagreement(c)");
  cluster["c"].reads.reset();
  // A member that names the leader of an older term is behind: that is no second leader.
  cluster.follow({"a", "b"}, "a", 7);
  cluster.run(60);
  EXPECT_EQ(cluster.problems(), "ReadFailing(c)");
  EXPECT_EQ(cluster.assessment.leader.name, "a");
}

TEST_F(SingleFaults, DataDivergence) {
  const auto hash = [&](std::size_t i, std::int64_t revision, std::uint32_t value,
                        std::int64_t compacted = 5) {
    facts(i).hash_history.push_back({cluster.observation.at.steady, revision, compacted, value});
  };
  for (std::size_t i = 0; i < 3; ++i) hash(i, 40, i == 2 ? 0xbad : 0x900d);
  cluster.run(1);
  EXPECT_EQ(cluster.problems(), "");  // at one revision only
  hash(0, 45, 0x1), hash(1, 45, 0x1), hash(2, 45, 0x2, 6);
  cluster.run(1);
  EXPECT_EQ(cluster.problems(), "");  // another compaction cannot be compared
  for (std::size_t i = 0; i < 3; ++i) hash(i, 50, i == 2 ? 0xbad : 0x900d);
  cluster.run(1);
  EXPECT_EQ(cluster.problems(), "DataDivergence(c)");
  EXPECT_EQ(cluster.verdict(Check::kDataDivergence, "c").detail,
            "The hashes at revisions 40 and 50 differ.");
  for (std::size_t i = 0; i < 3; ++i) hash(i, 60, 0x900d);
  cluster.run(1);
  EXPECT_EQ(cluster.problems(), "");
}

// The next comparison of hashes may be hours away.
TEST(AfterARestart, FindingsContinueUntilNewEvidenceRefutesThem) {
  const auto alert = [](std::string rule, std::string member) {
    model::Alert alert;
    alert.rule = std::move(rule);
    alert.detail = "different hashes at revisions 40 and 50";
    alert.value = 4;
    alert.firing_since = WallTime(10min);
    if (!member.empty()) alert.labels = std::map<std::string, std::string>{{"member_id", member}};
    return alert;
  };
  const Now now{SteadyTime(1'000s), WallTime(20min)};
  TestCluster cluster(3, 1);
  cluster.restore(make_judge_state({alert("DataDivergence", "3"), alert("CrashLoop", "2"),
                                    alert("LearnerLagging", "4"), alert("LeaderChanges", "")},
                                   now));
  cluster["a"].applied = 100'000;
  cluster.run(120);
  EXPECT_EQ(cluster.problems(), "DataDivergence(c) LearnerLagging(d)");
  EXPECT_EQ(cluster.assessment.members[1].restarts_15m, 3U) << "the next one is a crash loop";
  EXPECT_EQ(cluster.verdict(Check::kDataDivergence, "c").since, now.steady - 10min);
  EXPECT_EQ(cluster.assessment.leader.changes_1h, 4U);
  cluster["d"].applied = 100'000;
  const auto compare = [&](std::int64_t revision, std::uint32_t hash_of_c) {
    for (std::size_t i = 0; i < 3; ++i) {
      cluster.observation.members[i].hash_history.push_back(
          {cluster.observation.at.steady, revision, 5, i == 2 ? hash_of_c : 1U});
    }
  };
  compare(60, 2);
  cluster.run(200);
  EXPECT_EQ(cluster.problems(), "DataDivergence(c)");
  compare(70, 1);
  cluster.run(1);
  EXPECT_EQ(cluster.problems(), "");
  cluster.run(50 * 60);
  EXPECT_EQ(cluster.assessment.leader.changes_1h, 0U);
}

TEST_F(SingleFaults, ReconnectsAreNoOutage) {
  for (int i = 0; i < 5; ++i) {
    auto& connection = facts(1).connection;
    connection.last_ended = cluster.observation.at.steady + 20ms;
    connection.state = model::ConnectionFacts::State::kDown;
    connection.last_error = Error{ErrorCode::kUnavailable, "connection ended", Cause::kReset};
    cluster.judge_again();
    EXPECT_EQ(cluster.reach("b"), Reach::kSuspect);
    cluster.run(1);
    EXPECT_EQ(cluster.problems(), "");
    EXPECT_EQ(cluster.reach("b"), Reach::kReachable);
  }
  EXPECT_THAT(cluster.events(), Not(Contains(EventKind::kMemberDown)));
  EXPECT_THAT(cluster.events(), Contains(EventKind::kMemberReconnected));
  EXPECT_EQ(cluster.assessment.members[1].restarts_15m, 0U);
}

TEST_F(SingleFaults, LearnerThatDoesNotCatchUp) {
  TestCluster with_learner(3, 1);
  with_learner["a"].applied = 100'000;
  with_learner.run(60);
  EXPECT_EQ(with_learner.problems(), "");
  with_learner.run(600);
  EXPECT_EQ(with_learner.problems(), "LearnerLagging(d)");
  EXPECT_EQ(with_learner.assessment.members[3].lag, 99'900U);
  with_learner["d"].applied = 99'000;
  with_learner.run(1);
  EXPECT_EQ(with_learner.problems(), "");
}

TEST_F(SingleFaults, TwoMembersWithTheSameName) {
  cluster.add("d", true, true);
  cluster["d"].entry.name = "c";
  cluster.observation.membership.members[3].name = "c";
  cluster.run(2);
  EXPECT_EQ(cluster.assessment.members[2].name, "c (3)");
  EXPECT_EQ(cluster.assessment.members[3].name, "c (4)");
}

TEST_F(SingleFaults, IsolatedLeaderIsReplaced) {
  cluster.follow({"b", "c"}, "b", 6);
  cluster.run(1);
  cluster.follow({"a"}, "", 5);
  cluster.cut("a", "b");
  cluster.cut("a", "c");
  cluster.run(15);
  EXPECT_EQ(cluster.problems(), "Partition()");
  EXPECT_EQ(cluster.assessment.partition.text, "a is cut off from b and c");
  EXPECT_EQ(cluster.assessment.leader.name, "b");
  EXPECT_EQ(cluster.assessment.quorum.has_quorum, true);
}

TEST_F(SingleFaults, ADeadMemberIsNoPartition) {
  cluster.kill("c");
  cluster.run(40);
  EXPECT_EQ(cluster.problems(), "MemberUnreachable(c)");
  EXPECT_EQ(cluster.assessment.partition.kind, PartitionKind::kNone);
  EXPECT_EQ(cluster.assessment.peers.at(0, 2), model::LinkState::kUnknown);
  cluster.start("c");
  for (int i = 0; i < 30; ++i) {
    cluster.run(1);
    EXPECT_EQ(cluster.assessment.partition.kind, PartitionKind::kNone);
    EXPECT_EQ(cluster.problems(), "");
  }
}

TEST_F(SingleFaults, SuspicionEndsWhenTheFollowerFindsItsLeaderAgain) {
  cluster.follow({"c"}, "", 5);
  cluster.run(4);
  EXPECT_TRUE(cluster.assessment.partition.suspected);
  cluster.follow({"c"}, "a", 5);
  cluster.run(2);
  EXPECT_EQ(cluster.problems(), "");
  EXPECT_FALSE(cluster.assessment.partition.suspected);
  EXPECT_EQ(cluster.assessment.leader.changes, 0U);
}

TEST_F(SingleFaults, TheMonitorCannotOpenConnections) {
  facts(0).connection.state = model::ConnectionFacts::State::kDown;
  facts(0).connection.failures = 1;
  facts(0).connection.since = cluster.observation.at.steady;
  facts(0).connection.last_error =
      Error{ErrorCode::kResourceExhausted, "too many open files", Cause::kLocal};
  cluster.judge_again();
  EXPECT_EQ(cluster.problems(), "MonitorStalled()");
  EXPECT_EQ(cluster.reach("a"), Reach::kReachable);
}

TEST_F(SingleFaults, AConnectionThatTheMonitorReplacedIsNoFault) {
  facts(0).connection.state = model::ConnectionFacts::State::kDown;
  facts(0).connection.since = cluster.observation.at.steady;
  facts(0).connection.last_error =
      Error{ErrorCode::kUnavailable, "dropped for a new one", Cause::kLocal};
  cluster.judge_again();
  EXPECT_EQ(cluster.problems(), "");
}

// A member that is behind learns of a new token late.
TEST_F(SingleFaults, AnUnknownTokenIsReportedAtTheSecondRefusal) {
  cluster["b"].mode = Mode::kNoToken;
  cluster.run(1);
  EXPECT_EQ(cluster.problems(), "");
  cluster.run(1);
  EXPECT_EQ(cluster.problems(), "NotAuthorised()");
  cluster["b"].mode = Mode::kUp;
  cluster.run(31);
  EXPECT_EQ(cluster.problems(), "");
}

TEST(ClearedAlarm, SaysWhetherItWasTheLast) {
  TestCluster cluster(3);
  cluster.run(30);
  const auto report = [&cluster](const std::vector<std::string>& errors) {
    for (const auto* name : {"a", "b", "c"}) cluster[name].errors = errors;
    cluster.run(1);
    return cluster.event_texts();
  };
  report({"memberID:1 alarm:NOSPACE ", "memberID:2 alarm:NOSPACE "});
  EXPECT_TRUE(report({"memberID:2 alarm:NOSPACE "}).ends_with("on a was cleared.\n"));
  EXPECT_TRUE(report({}).ends_with("on b was cleared. No member has it any more.\n"));
}

}  // namespace
}  // namespace etcdmon::collect
