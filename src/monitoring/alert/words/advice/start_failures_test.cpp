#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/words/advice/testing/advised_cluster.hpp"
#include "model/peer_finding.hpp"

namespace etcdmon::alert {
namespace {

using model::PeerFinding;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

// s2 and s3 are silent, and their peer ports show the same.
AdvisedCluster with_silent_majority(PeerFinding finding) {
  AdvisedCluster cluster;
  cluster.facts.has_quorum = false;
  std::vector<PeerFinding> findings;
  for (const auto* name : {"s2", "s3"}) {
    auto& member = cluster.down(name, Cause::kTimeout)[name];
    if (finding.waits()) member.state.kind = model::State::kStarting;
    if (!finding.waits()) member.reach = model::Reach::kHung;
    finding.member = member.id;
    finding.name = name;
    findings.push_back(finding);
  }
  cluster.facts.peer_findings = std::make_shared<const std::vector<PeerFinding>>(findings);
  return cluster;
}

TEST(StartFailures, AreNotAnsweredWithARestart) {
  using enum PeerFinding::Sign;
  const std::pair<PeerFinding, const char*> table[] = {
      {{.sign = kWaiting, .awaited = {"s1"}}, "Do not restart s2: it is waiting for s1."},
      {{.sign = kWaiting, .fault = "Fault.", .fix = "Fix."}, "Fault. Fix."},
      {{.sign = kSilent}, "Do not restart s2 and s3 before you know the cause"},
      {{.sign = kNone}, "Do not restart s2 and s3 before you know the cause"}};
  for (const auto& [finding, text] : table) {
    EXPECT_THAT(with_silent_majority(finding).about("QuorumLost"),
                AllOf(StartsWith(text), HasSubstr("\nmon$ etcd-monitor check --hosts ")));
  }
  EXPECT_THAT(with_silent_majority({.has_served = true, .sign = kSilent}).about("QuorumLost"),
              StartsWith("Restart s2 and s3, which are hanging."));
}

TEST(StartFailures, NameTheDistributionOnlyIfTheSettingsLackIt) {
  AdvisedCluster cluster;
  EXPECT_EQ(cluster.advice("CrashLoop", "s3").command, "etcd-monitor check --hosts --config=/c");
  cluster.access.has_distribution = false;
  EXPECT_EQ(cluster.advice("CrashLoop", "s3").command,
            "etcd-monitor check --hosts --distribution=systemd --config=/c");
}

TEST(StartFailures, ShowTheLogIfTheMonitorCannotReadHosts) {
  AdvisedCluster cluster;
  cluster.access.enter = "kubectl exec -it monitor -- ";
  EXPECT_THAT(cluster.about("CrashLoop", "s3"),
              AllOf(HasSubstr("10.0.0.3$ journalctl"), Not(HasSubstr("--hosts"))));
  EXPECT_THAT(cluster.down("s3").advice("MemberUnreachable", "s3").then_command,
              StartsWith("journalctl"));
}

TEST(StartFailures, AtAnEndpointDependOnTheMemberList) {
  AdvisedCluster cluster;
  cluster.down("s3")["s3"].reach = model::Reach::kUnstarted;
  const std::pair<const char*, const char*> table[] = {
      {"http://10.0.0.4:2379", "etcd cannot start there before `member add`"},
      {"http://10.0.0.3:2379", "Do not remove s3 before you know why it has not joined."},
      {"http://10.0.0.1:2389", "Start etcd at http://10.0.0.1:2389."}};
  for (const auto& [url, text] : table) {
    cluster.facts.dead_endpoints = {url};
    EXPECT_THAT(cluster.about("EndpointUnusable", "", url),
                AllOf(HasSubstr(text), HasSubstr("$ etcd-monitor check --hosts")));
  }
}

TEST(StartFailures, AtALocalEndpointAreAMembersOnlyIfOneIsDown) {
  const std::string url = "http://127.0.0.4:2379";
  AdvisedCluster cluster;
  cluster.facts.dead_endpoints = {url};
  EXPECT_THAT(cluster.about("EndpointUnusable", "", url),
              HasSubstr("The member list does not have " + url));
  EXPECT_THAT(cluster.down("s3").about("EndpointUnusable", "", url),
              HasSubstr("Start etcd at " + url));
}

TEST(StartFailures, AreSuspectedOfMembersWhoseAddressesNeedALogin) {
  AdvisedCluster cluster;
  cluster.facts.has_quorum = false;
  EXPECT_THAT(cluster.about("QuorumLost"), StartsWith("Test the peer ports"));
  for (const auto* name : {"s2", "s3"})
    cluster.down(name)[name].state.contact = model::Contact::kUntried;
  EXPECT_THAT(cluster.about("QuorumLost"),
              AllOf(StartsWith("Start the members that are stopped."), HasSubstr("check --hosts")));
}

TEST(StartFailures, NameTheVoterWhoseHostAnotherClusterHas) {
  AdvisedCluster cluster;
  cluster.facts.clusters = {cluster["s1"], cluster["s3"]};
  EXPECT_EQ(cluster.advice("ClusterIdMismatch").then_command, "");
  EXPECT_THAT(cluster.down("s3").advice("ClusterIdMismatch").then_command,
              AllOf(HasSubstr("member remove "), Not(HasSubstr("10.0.0.3"))));
  cluster.facts.has_quorum = false;
  EXPECT_EQ(cluster.advice("ClusterIdMismatch").then_command, "");
}

TEST(StartFailures, NameTheReplacementOfAHostThatStaysAway) {
  AdvisedCluster cluster;
  auto& member = cluster.down("s3", Cause::kTimeout)["s3"];
  EXPECT_THAT(cluster.advice("MemberUnreachable", "s3").then_command, HasSubstr("--hosts --fix"));
  member.stays_away = true;
  const auto step = cluster.advice("MemberUnreachable", "s3");
  EXPECT_THAT(step.text, StartsWith("Start the host of s3"));
  EXPECT_THAT(step.then_command, HasSubstr("member replace "));
}

TEST(StartFailures, DoNotRemoveAMemberWhileAnotherClusterAnswers) {
  AdvisedCluster cluster;
  cluster.facts.clusters.resize(2);
  auto& member = cluster.down("s3", Cause::kTimeout)["s3"];
  member.may_be_lost = true;
  EXPECT_THAT(cluster.about("MemberUnreachable", "s3"), Not(HasSubstr("member re")));
  member.reach = model::Reach::kUnstarted;
  member.name = "a3";
  EXPECT_THAT(cluster.about("MemberUnstarted", "a3"), Not(HasSubstr("member re")));
}

}  // namespace
}  // namespace etcdmon::alert
