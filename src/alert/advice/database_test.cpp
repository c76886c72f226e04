#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/advice/testing/advised_cluster.hpp"

namespace etcdmon::alert {
namespace {

TEST(AutoCompaction, IsNotAdvisedForTheDemoWhichSetsIt) {
  for (const auto* rule : {"AlarmNospace", "QuotaSteps", "CompactionStalled"}) {
    AdvisedCluster cluster;
    cluster.facts.never_compacted = true;
    EXPECT_THAT(cluster.advice(rule, "s1").text, testing::HasSubstr("--auto-compaction"));
    cluster.facts.run_by = &distribution::find("demo");
    EXPECT_THAT(cluster.advice(rule, "s1").text,
                testing::Not(testing::HasSubstr("--auto-compaction")));
  }
}

TEST(Compaction, IsNotPromisedToHelpIfLiveKeysMayFillTheDatabase) {
  for (const auto* rule : {"AlarmNospace", "QuotaSteps"}) {
    AdvisedCluster cluster;
    EXPECT_THAT(cluster.advice(rule, "s1").text, testing::StartsWith("Compact"));
    cluster.facts.has_few_old_revisions = true;
    EXPECT_THAT(cluster.advice(rule, "s1").text, testing::HasSubstr("live keys may be filling it"));
    cluster.facts.filling.last_writes = "Nearly all of the data went to /jobs/.";
    EXPECT_THAT(cluster.advice(rule, "s1").text, testing::StartsWith("Compact"));
  }
}

TEST(TwoClusters, AreBothSavedBeforeAnythingIsMoved) {
  model::Observation seen;
  seen.clusters = {{ClusterId{0xa1}, "http://10.0.0.1:2379", {"m1"}, 4, 300},
                   {ClusterId{0xb2}, "http://10.0.0.2:2379", {}, {}, {}}};
  AdvisedCluster cluster;
  cluster.facts.clusters = advice_facts(seen, {}).clusters;
  // The cluster that answered first may wait for the member that has the data.
  cluster.down("s1")["s1"].reach = model::Reach::kUnstarted;
  for (const auto* member : {"", "s1"}) {
    const auto advice = cluster.advice("ClusterIdMismatch", member);
    EXPECT_THAT(advice.text, testing::HasSubstr("do not move or delete any data yet"));
    EXPECT_EQ(advice.command,
              "etcdctl --endpoints=http://10.0.0.1:2379 snapshot save ./m1-a1.db\n"
              "etcdctl --endpoints=http://10.0.0.2:2379 snapshot save ./b2.db");
  }
}

}  // namespace
}  // namespace etcdmon::alert
