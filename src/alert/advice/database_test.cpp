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

}  // namespace
}  // namespace etcdmon::alert
