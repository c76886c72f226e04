// Members that are silent from the monitor's first request on, and what their peer ports show.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "collect/testing/test_cluster.hpp"
#include "model/peer_finding.hpp"

namespace etcdmon::collect {
namespace {

using model::Check;
using model::PeerFinding;
using test::TestCluster;

void show_on_peer_port(TestCluster& cluster, const std::string& name, PeerFinding finding) {
  finding.member = TestCluster::id(name);
  finding.evidence = "Evidence.";
  cluster.observation.peer_findings = std::make_shared<const std::vector<PeerFinding>>(1, finding);
}

TEST(WaitingMember, IsNotCalledHung) {
  using enum PeerFinding::Sign;
  const struct {
    PeerFinding finding;
    Check check;
    const char* says;
    const char* detail = "Evidence.";
  } table[] = {
      {{.sign = kWaiting, .awaited = {"a", "b"}},
       Check::kMemberUnreachable,
       "c of test is waiting for a and b."},
      {{.sign = kWaiting}, Check::kMemberUnreachable, "c of test is starting or waiting for its"},
      {{.sign = kWaiting, .fault = "Fault."},
       Check::kMemberUnreachable,
       "c of test is running, but cannot join the cluster.",
       "Fault."},
      {{.sign = kNone},
       Check::kMemberHung,
       "c of test accepts connections, but is not responding."},
      {{.sign = kSilent}, Check::kMemberHung, "c of test is hanging"}};
  for (const auto& row : table) {
    SCOPED_TRACE(row.says);
    TestCluster cluster(3);
    cluster["c"].mode = test::Mode::kStopped;
    // Its host completes all TCP handshakes.
    cluster.observation.members[2].path = {std::chrono::milliseconds(1), SteadyTime::max(), {}};
    show_on_peer_port(cluster, "c", row.finding);
    cluster.run(20);
    const auto since = cluster.assessment.members[2].since;
    cluster.run(10);
    EXPECT_EQ(cluster.assessment.members[2].since, since);
    ASSERT_TRUE(cluster.has(row.check, "c")) << cluster.problems();
    EXPECT_THAT(cluster.verdict(row.check, "c").summary, testing::StartsWith(row.says));
    EXPECT_EQ(cluster.verdict(row.check, "c").detail, row.detail);
    const auto state = cluster.assessment.members[2].state;
    EXPECT_EQ(state == model::State::kStarting, row.finding.waits());
    EXPECT_EQ(state.cannot_join, !row.finding.fault.empty());
  }
}

// Three missed pulses and two further pages are not needed if all other evidence agrees.
TEST(FrozenMember, IsDownAsSoonAsTheLeaderAndItsPeerPortConfirmIt) {
  using enum PeerFinding::Sign;
  const struct {
    const char* name;
    std::optional<PeerFinding::Sign> sign;
    void (*change)(TestCluster& cluster);
    bool is_down;
  } table[] = {
      {"its peer port is silent", kSilent, [](TestCluster&) {}, true},
      {"its peer port is closed to the monitor", kNone, [](TestCluster&) {}, true},
      {"its peer port responds", kWaiting, [](TestCluster&) {}, false},
      {"its peer port was not asked", std::nullopt, [](TestCluster&) {}, false},
      {"the leader hears from it", kSilent,
       [](TestCluster& cluster) { cluster["c"].mode = test::Mode::kBlackHoled; }, false},
      {"the leader hears from nobody", kSilent,
       [](TestCluster& cluster) { cluster["b"].disk_stuck = true; }, false},
      {"the leader has no metrics", kSilent,
       [](TestCluster& cluster) { cluster["a"].metrics = false; }, false},
      {"etcd allows it more time", kSilent,
       [](TestCluster& cluster) { cluster.options.election_timeout = std::chrono::seconds(5); },
       false},
      {"its host is silent", kSilent,
       [](TestCluster& cluster) { cluster.observation.members[2].path = {}; }, false}};
  for (const auto& row : table) {
    SCOPED_TRACE(row.name);
    TestCluster cluster(3);
    cluster.counts_cut_peers_active = true;
    cluster["c"].mode = test::Mode::kStopped;
    cluster.observation.members[2].path = {std::chrono::milliseconds(1), SteadyTime::max(), {}};
    if (row.sign) show_on_peer_port(cluster, "c", {.sign = *row.sign});
    row.change(cluster);
    cluster.run(4);
    const auto& member = cluster.assessment.members[2];
    EXPECT_EQ(member.state == model::State::kDown, row.is_down);
    EXPECT_EQ(member.state.settled, row.is_down);
  }
}

TEST(WaitingMember, IsNotOneThatWorksWithItsPeers) {
  TestCluster cluster(3);
  cluster["c"].mode = test::Mode::kBlackHoled;
  show_on_peer_port(cluster, "c", {.sign = PeerFinding::Sign::kWaiting});
  cluster.run(30);
  EXPECT_NE(cluster.assessment.members[2].state.kind, model::State::kStarting);
  EXPECT_EQ(cluster.assessment.quorum.available, 3);
}

TEST(WaitingMember, MayBeAnotherClusterIfThatServesClients) {
  TestCluster cluster(3);
  cluster.add("d", false, false);
  show_on_peer_port(
      cluster, "d",
      {.sign = PeerFinding::Sign::kWaiting, .fault = "Fault.", .other_cluster = ClusterId{88}});
  cluster.observation.clusters = {{ClusterId{88}, "http://d:2379"}};
  cluster.run(10);
  EXPECT_FALSE(cluster.assessment.has_verdict(Check::kClusterIdMismatch));
  EXPECT_TRUE(cluster.assessment.has_verdict(Check::kMemberUnstarted));
  cluster.observation.clusters = {{ClusterId{88}, "http://d:2379", {"d"}, 4, 300}};
  cluster.run(3);
  EXPECT_THAT(cluster.assessment.verdicts.at(0).summary,
              testing::HasSubstr("d (http://d:2379, 300 keys, revision 4)"));
}

}  // namespace
}  // namespace etcdmon::collect
