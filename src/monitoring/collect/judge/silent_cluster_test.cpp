// No member responds, and the monitor has not seen why.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "collect/testing/test_cluster.hpp"

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;
using model::Check;
using test::Mode;
using test::TestCluster;

// Only the host of a answers TCP handshakes.
void run_with_one_live_host(TestCluster& cluster, int seconds) {
  for (; seconds > 0; --seconds) {
    cluster.observation.members[0].path = {
        .round_trip = 1ms, .tried_at = cluster.observation.at.steady, .silent_at = {}};
    cluster.run(1);
  }
}

TEST(SilentCluster, HasLostPodsWithoutANameIfClusterDnsWorks) {
  const struct {
    std::string url_of_a;
    std::string domain_of_others;
    bool host_answers;
    bool is_lost;
  } table[] = {{"http://a.etcd.db.svc:2379", ".etcd.db.svc", true, true},
               {"http://etcd.db.svc.cluster.local:2379", ".etcd.db.svc.cluster.local", true, true},
               {"http://a.etcd.db.svc:2379", ".etcd.db.svc", false, false},
               {"http://localhost:2379", ".etcd.db.svc", true, false},
               {"http://etcd.db.svc.east:2379", ".etcd.db.svc.west", true, false},
               {"http://a.example.com:2379", ".example.com", true, false}};
  for (const auto& row : table) {
    SCOPED_TRACE(row.url_of_a);
    TestCluster cluster(3);
    for (auto& facts : cluster.observation.members) {
      facts.endpoint = "http://" + facts.entry.name + row.domain_of_others + ":2379";
      cluster[facts.entry.name].mode = Mode::kDead;
      cluster[facts.entry.name].refusal = Cause::kDns;
    }
    cluster.observation.members[0].endpoint = row.url_of_a;
    cluster["a"].refusal = Cause::kTimeout;
    cluster.run(5);
    row.host_answers ? run_with_one_live_host(cluster, 4) : cluster.run(4);
    EXPECT_EQ(cluster.has(Check::kQuorumLost), row.is_lost);
    EXPECT_EQ(cluster.has(Check::kMonitorIsolated), !row.is_lost);
    EXPECT_FALSE(cluster.has(Check::kNewConnectionsFailing, "a")) << "no peer has heard from it";
  }
}

TEST(SilentCluster, IsNotBlamedOnTheMonitorsNetworkIfAHostAnswers) {
  TestCluster cluster(3);
  cluster.run(40);
  for (const auto* name : {"a", "b", "c"}) cluster[name].mode = Mode::kStopped;
  run_with_one_live_host(cluster, 5);
  EXPECT_EQ(cluster.verdict(Check::kMonitorIsolated).summary,
            "This monitor gets no response from any member of test, although it can connect to "
            "the address of a.");
}

constexpr const char* kIngress = "http://ingress:8443";

void add_ingress(TestCluster& cluster) {
  cluster.observation.members.emplace_back().endpoint = kIngress;
  cluster.observation.endpoints = {{kIngress, {MemberId{1}, MemberId{2}}, ClusterId{77}, {}, true}};
}

// The members answer there in turn.
void run_with_ingress(TestCluster& cluster, int seconds) {
  for (; seconds > 0; --seconds) {
    const auto now = std::max(cluster.observation.at.steady, SteadyTime(1'000s)) + 100ms;
    auto& ingress = cluster.observation.members.back();
    ingress.connection = {.state = model::ConnectionFacts::State::kUp, .connects = 1};
    ingress.pulse = ingress.linearizable_read = model::ProbeOutcome{now, now, {}};
    ingress.status = model::StatusSample{.sent = now,
                                         .received = now,
                                         .cluster_id = ClusterId{77},
                                         .member_id = MemberId{1 + ++ingress.answers % 3},
                                         .leader = MemberId{1}};
    cluster.run(1);
  }
}

TEST(SilentCluster, IsNotMonitoredIfOnlyALoadBalancerLeadsToItsMembers) {
  for (const auto cause : {Cause::kTimeout, Cause::kDns, Cause::kRefused}) {
    SCOPED_TRACE(name_of(cause));
    TestCluster cluster(3);
    for (const auto* name : {"a", "b", "c"}) {
      cluster[name].mode = Mode::kDead;
      cluster[name].refusal = cause;
    }
    add_ingress(cluster);
    run_with_ingress(cluster, 200);
    ASSERT_EQ(cluster.problems(), "EndpointUnusable(http://ingress:8443)");
    const auto& verdict = cluster.verdict(Check::kEndpointUnusable, kIngress);
    EXPECT_EQ(verdict.summary,
              "The members of test are not monitored: they can be reached only through the load "
              "balancer http://ingress:8443.");
    EXPECT_THAT(verdict.detail, testing::StartsWith("A read through it succeeded."));
    EXPECT_EQ(cluster.assessment.healthy, std::nullopt);
    EXPECT_THAT(cluster.events(), testing::Not(testing::Contains(model::EventKind::kMemberDown)));

    cluster["a"].mode = Mode::kUp;
    run_with_ingress(cluster, 5);
    EXPECT_FALSE(cluster.has(Check::kEndpointUnusable, kIngress)) << "a member can be reached";
    EXPECT_TRUE(cluster.has(Check::kMemberUnreachable, "b"));
  }
}

TEST(SilentCluster, IsNotBlamedOnTheMonitorsNetworkIfALoadBalancerAnswers) {
  TestCluster cluster(3);
  cluster.run(40);
  for (const auto* name : {"a", "b", "c"}) cluster[name].mode = Mode::kBlackHoled;
  add_ingress(cluster);
  run_with_ingress(cluster, 20);
  EXPECT_EQ(cluster.verdict(Check::kMonitorIsolated).summary,
            "This monitor cannot reach any member of test at its own address, although "
            "http://ingress:8443 responds.");
}

}  // namespace
}  // namespace etcdmon::collect
