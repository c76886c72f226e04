#include <gtest/gtest.h>

#include "alert/advice/testing/advised_cluster.hpp"
#include "alert/cause/circumstances.hpp"

namespace etcdmon::alert {
namespace {

Basis basis_for(AdvisedCluster& cluster, const std::string& rule,
                const Circumstances* circumstances = nullptr) {
  model::Alert alert;
  alert.rule = rule;
  alert.next = cluster.advice(rule, "s2");
  return basis_of(alert, cluster.facts, circumstances);
}

TEST(Basis, OfAFullDatabaseIsItsRemedyAndItsCulprit) {
  AdvisedCluster cluster;
  EXPECT_EQ(basis_for(cluster, "AlarmNospace"), Basis{"old revisions "});
  const Circumstances known{.retained_writes = {.group = "/jobs/", .sentence = "Most are jobs."}};
  cluster.facts.filling = {.last_writes = known.retained_writes.sentence};
  EXPECT_EQ(basis_for(cluster, "AlarmNospace", &known), Basis{"old revisions /jobs/"});
  cluster.facts.filling = {.prefix = "/reports/", .text = "/reports/ has about 30 MB."};
  EXPECT_EQ(basis_for(cluster, "AlarmNospace", &known), Basis{"keys /reports/"});
  cluster.facts.filling = {.repair = {.text = "The monitor is repairing it.", .command = "list"}};
  EXPECT_EQ(basis_for(cluster, "AlarmNospace"), Basis{});
}

TEST(Basis, OfSlowRequestsIsTheirCause) {
  AdvisedCluster cluster;
  EXPECT_TRUE(basis_for(cluster, "HighLatency").is_tentative);
  cluster.facts.cause = {
      .kind = model::CauseKind::kDisk, .text = "The disk of s1 is slow.", .members = {"s1"}};
  EXPECT_EQ(basis_for(cluster, "HighLatency"), (Basis{"disk s1: ", true}));
  cluster.facts.cause.certainty = model::Certainty::kLikely;
  cluster.facts.cause.text = "s1 has a slow disk.";
  EXPECT_EQ(basis_for(cluster, "HighLatency"), Basis{"disk s1: "}) << "whatever its words";
  cluster.facts.cause.kind = model::CauseKind::kMemberDown;
  EXPECT_TRUE(basis_for(cluster, "HighLatency").is_tentative);
  EXPECT_EQ(basis_for(cluster.down("s2"), "MemberUnreachable"), Basis{});
}

}  // namespace
}  // namespace etcdmon::alert
