// Members that the monitor cannot ask, and servers that are not what their ids say.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "collect/testing/test_cluster.hpp"
#include "model/wrong_port.hpp"

namespace etcdmon::collect {
namespace {

using model::Check;
using model::State;
using test::Mode;
using test::TestCluster;

// As on k0s: all members advertise 127.0.0.1, and the monitor runs beside a.
void advertise_loopback(TestCluster& cluster) {
  for (const auto* name : {"a", "b", "c"})
    cluster[name].entry.client_urls = {"http://127.0.0.1:2379"};
  for (const auto* name : {"b", "c"}) cluster[name].other_member = {MemberId{1}, ClusterId{77}};
}

TEST(MembersOnLoopback, WorkIfTheirPeerHearsThem) {
  TestCluster cluster(3);
  advertise_loopback(cluster);
  cluster.run(300);
  EXPECT_EQ(cluster.problems(), "MisAddressed(b) MisAddressed(c)");
  EXPECT_EQ(cluster.assessment.members[1].state, State::kOutOfReach);
  EXPECT_EQ(cluster.assessment.quorum.failures_tolerated, 1);
  EXPECT_EQ(cluster.assessment.healthy, true);

  cluster.cut("a", "c");
  cluster.run(30);
  EXPECT_EQ(cluster.assessment.members[2].state, State::kDown);
  EXPECT_EQ(cluster.assessment.quorum.failures_tolerated, 0);
}

TEST(MembersOnLoopback, AreUnknownWithoutMetrics) {
  TestCluster cluster(3);
  advertise_loopback(cluster);
  cluster["a"].metrics = false;
  cluster.run(300);
  EXPECT_EQ(cluster.assessment.quorum.unknown, 2);
  EXPECT_EQ(cluster.assessment.service.reads, true);
  EXPECT_EQ(cluster.assessment.healthy, std::nullopt);
}

TEST(MembersOnLoopback, DoNotHideALostQuorum) {
  TestCluster cluster(3);
  advertise_loopback(cluster);
  cluster.counts_cut_peers_active = true;
  cluster.run(60);
  cluster.follow({"a"}, "", 5);
  cluster.run(10);
  EXPECT_TRUE(cluster.has(Check::kQuorumLost));
  EXPECT_EQ(cluster.assessment.quorum.available, 1);
}

TEST(MembersOnLoopback, AreNotDownBecauseTheLocalOneIs) {
  TestCluster cluster(3);
  advertise_loopback(cluster);
  cluster.run(60);
  for (const auto* name : {"a", "b", "c"}) cluster[name].mode = Mode::kRefusing;
  cluster.run(60);
  EXPECT_EQ(cluster.problems(), "MemberUnreachable(a)");
  EXPECT_EQ(cluster.assessment.quorum.unknown, 2);
  cluster.run(120);
  EXPECT_EQ(cluster.problems(), "MonitorIsolated() MemberUnreachable(a)");
}

TEST(UnprovenOutage, IsCriticalAlthoughNoMemberIsKnownToBeDown) {
  for (const int voters : {1, 3}) {
    TestCluster cluster(voters);
    cluster.run(40);
    for (const auto* name : {"a", "b", "c"}) {
      if (TestCluster::id(name).value > static_cast<std::uint64_t>(voters)) break;
      cluster[name].mode = Mode::kDead;
      // Not all are silent, which is reported at once.
      cluster[name].refusal = name[0] == 'c' ? Cause::kRefused : Cause::kUnreachable;
    }
    cluster.run(160);
    EXPECT_EQ(cluster.assessment.quorum.has_quorum, std::nullopt) << voters;
    ASSERT_TRUE(cluster.has(Check::kMonitorIsolated)) << voters;
    EXPECT_EQ(cluster.verdict(Check::kMonitorIsolated).severity, model::Severity::kCritical);
    EXPECT_EQ(cluster.broken_invariants, "");
  }
}

TEST(ServersWithEqualIds, AreNotOneMember) {
  TestCluster cluster(1);
  auto& seen = cluster.observation;
  seen.membership.members[0].peer_urls = {"http://localhost:2380"};
  for (const auto* url : {"http://10.0.0.1:2379", "b:2379", "c:2379"})
    seen.endpoints.push_back({url, {MemberId{1}}, {}, {}, true});
  seen.rivals = {{"b:2379", "b", "b at b:2379", 3}, {"c:2379", "c", "c at c:2379", 4}};
  cluster.run(3);
  EXPECT_EQ(cluster.assessment.healthy, false);
  EXPECT_FALSE(cluster.has(Check::kDuplicateEndpoint, "b:2379"));
  const auto& verdict = cluster.verdict(Check::kSplitBrain);
  EXPECT_EQ(
      verdict.summary,
      "The servers of test are 3 separate clusters: a at http://10.0.0.1:2379 | b at b:2379 | "
      "c at c:2379. Each has its own leader and data.");
  EXPECT_THAT(verdict.detail, testing::HasSubstr("peer URL http://localhost:2380"));
}

TEST(WrongPortOfEtcd, IsNamed) {
  TestCluster cluster(3);
  cluster.observation.endpoints = {{"a:2381", {}, {}, model::WrongPort{}.as_error(), true}};
  cluster.run(3);
  const auto& verdict = cluster.verdict(Check::kEndpointUnusable, "a:2381");
  EXPECT_EQ(verdict.summary,
            "An endpoint of test cannot be used: a:2381 is etcd's metrics port, not its client "
            "port.");
  EXPECT_THAT(verdict.detail, testing::HasSubstr("2379"));
}

}  // namespace
}  // namespace etcdmon::collect
