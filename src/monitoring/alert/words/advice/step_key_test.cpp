#include "alert/engine/step_key.hpp"

#include <gtest/gtest.h>

#include "alert/words/advice/testing/advised_cluster.hpp"

namespace etcdmon::alert {
namespace {

StepKey key_for(AdvisedCluster& cluster, const std::string& rule, std::string_view subject = "s2") {
  StepKey step_key;
  advise({.facts = cluster.facts,
          .access = cluster.access,
          .rule = rule,
          .subject = subject,
          .member = cluster["s2"].id,
          .revision = 480'000,
          .step_key = &step_key});
  return step_key;
}

TEST(StepKey, OfAGrowthIsItsCulprit) {
  AdvisedCluster cluster;
  cluster.facts.growing = {{"/app/", "It grew.", "old revisions /app/"}};
  EXPECT_EQ(key_for(cluster, "PrefixGrowth", "/app/"), StepKey{"old revisions /app/"});
}

TEST(StepKey, OfAFullDatabaseIsItsRemedyAndItsCulprit) {
  AdvisedCluster cluster;
  EXPECT_EQ(key_for(cluster, "AlarmNospace"), StepKey{"old revisions "});
  cluster.facts.filling = {.last_writes = "Most are jobs.", .last_written = "/jobs/"};
  EXPECT_EQ(key_for(cluster, "AlarmNospace"), StepKey{"old revisions /jobs/"});
  cluster.facts.filling = {.prefix = "/reports/", .text = "/reports/ has about 30 MB."};
  cluster.facts.space.remedy = SpacePlan::Remedy::kLessData;
  EXPECT_EQ(key_for(cluster, "AlarmNospace"), StepKey{"keys /reports/"});
  cluster.facts.space = {};
  cluster.facts.filling = {.repair = {.text = "The monitor is repairing it.", .command = "list"}};
  EXPECT_EQ(key_for(cluster, "AlarmNospace"), StepKey{});
}

TEST(StepKey, OfSlowRequestsIsTheirCause) {
  AdvisedCluster cluster;
  EXPECT_TRUE(key_for(cluster, "HighLatency").is_tentative);
  cluster.facts.cause = {
      .kind = model::CauseKind::kDisk, .text = "The disk of s1 is slow.", .members = {"s1"}};
  EXPECT_EQ(key_for(cluster, "HighLatency"), (StepKey{"disk s1: ", true}));
  cluster.facts.cause.certainty = model::Certainty::kLikely;
  cluster.facts.cause.text = "s1 has a slow disk.";
  EXPECT_EQ(key_for(cluster, "HighLatency"), StepKey{"disk s1: "}) << "whatever its words";
  cluster.facts.cause.kind = model::CauseKind::kMemberDown;
  EXPECT_TRUE(key_for(cluster, "HighLatency").is_tentative);
  EXPECT_EQ(key_for(cluster.down("s2"), "MemberUnreachable"), StepKey{});
}

}  // namespace
}  // namespace etcdmon::alert
