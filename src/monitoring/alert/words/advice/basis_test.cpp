#include "alert/engine/basis.hpp"

#include <gtest/gtest.h>

#include "alert/words/advice/testing/advised_cluster.hpp"

namespace etcdmon::alert {
namespace {

Basis basis_for(AdvisedCluster& cluster, const std::string& rule, std::string_view subject = "s2") {
  Basis basis;
  advise({.facts = cluster.facts,
          .access = cluster.access,
          .rule = rule,
          .subject = subject,
          .member = cluster["s2"].id,
          .revision = 480'000,
          .basis = &basis});
  return basis;
}

TEST(Basis, OfAGrowthIsItsCulprit) {
  AdvisedCluster cluster;
  cluster.facts.growing = {{"/app/", "It grew.", "old revisions /app/"}};
  EXPECT_EQ(basis_for(cluster, "PrefixGrowth", "/app/"), Basis{"old revisions /app/"});
}

TEST(Basis, OfAFullDatabaseIsItsRemedyAndItsCulprit) {
  AdvisedCluster cluster;
  EXPECT_EQ(basis_for(cluster, "AlarmNospace"), Basis{"old revisions "});
  cluster.facts.filling = {.last_writes = "Most are jobs.", .last_written = "/jobs/"};
  EXPECT_EQ(basis_for(cluster, "AlarmNospace"), Basis{"old revisions /jobs/"});
  cluster.facts.filling = {.prefix = "/reports/", .text = "/reports/ has about 30 MB."};
  cluster.facts.space.remedy = SpacePlan::Remedy::kLessData;
  EXPECT_EQ(basis_for(cluster, "AlarmNospace"), Basis{"keys /reports/"});
  cluster.facts.space = {};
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
