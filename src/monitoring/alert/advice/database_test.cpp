#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/advice/testing/advised_cluster.hpp"

namespace etcdmon::alert {
namespace {

TEST(AutoCompaction, IsNotAdvisedForTheDemoWhichSetsIt) {
  for (const auto* rule : {"AlarmNospace", "QuotaSteps", "CompactionStalled"}) {
    AdvisedCluster cluster;
    cluster.facts.never_compacted = true;
    EXPECT_THAT(cluster.about(rule, "s1"), testing::HasSubstr("--auto-compaction"));
    cluster.facts.run_by = &distribution::find("demo");
    EXPECT_THAT(cluster.about(rule, "s1"), testing::Not(testing::HasSubstr("--auto-compaction")));
  }
}

TEST(Compaction, IsNotPromisedToHelpIfLiveKeysMayFillTheDatabase) {
  for (const auto* rule : {"AlarmNospace", "QuotaSteps"}) {
    AdvisedCluster cluster;
    EXPECT_THAT(cluster.advice(rule, "s1").text, testing::StartsWith("Discard"));
    cluster.facts.has_few_old_revisions = true;
    EXPECT_THAT(cluster.advice(rule, "s1").text, testing::HasSubstr("live keys may be filling it"));
    cluster.facts.filling.last_writes = "Nearly all of the data went to /jobs/.";
    EXPECT_THAT(cluster.advice(rule, "s1").text, testing::StartsWith("Discard"));
  }
}

TEST(Compaction, IsSkippedForFreePagesOnlyIfThereHasBeenOne) {
  for (const bool never_compacted : {true, false}) {
    AdvisedCluster cluster;
    cluster["s2"].is_fragmented = true;
    cluster.facts.never_compacted = never_compacted;
    const auto command = cluster.advice("AlarmNospace", "s1").command;
    EXPECT_EQ(command.find(" compaction ") != std::string::npos, never_compacted) << command;
  }
}

TEST(FullDatabase, GetsOnlyTheStepsThatAreLeft) {
  AdvisedCluster cluster;
  const auto left = [&cluster] {
    const auto command = cluster.advice("AlarmNospace", "s1").command;
    std::string steps = command.find(" compaction ") == std::string::npos ? "" : "compact ";
    if (command.find(" defrag --cluster") != std::string::npos) steps += "all ";
    for (const auto& member : cluster.facts.members) {
      if (command.find(member.url) != std::string::npos) steps += member.name + " ";
    }
    return steps + command.substr(command.rfind(' ') + 1);
  };
  EXPECT_EQ(left(), "compact all disarm");
  cluster.facts.is_compacted = true;
  EXPECT_EQ(left(), "all disarm");
  cluster["s2"].has_room = true;
  EXPECT_EQ(left(), "s1 s3 disarm");
  cluster["s1"].has_room = cluster["s3"].has_room = true;
  EXPECT_EQ(left(), "disarm");
  // After the quota was raised, the same keys are still there.
  cluster.facts.filling = {.prefix = "/blobs/", .text = "/blobs/ has about 16 MB."};
  EXPECT_EQ(left(), "disarm");
  cluster.facts.corrupt = true;
  EXPECT_THAT(cluster.advice("AlarmNospace", "s1").text, testing::StartsWith("Do not disarm"));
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
    EXPECT_EQ(
        advice.command,
        "etcd-monitor ctl --config=/c --endpoints=http://10.0.0.1:2379 snapshot save ./m1-a1.db "
        "&&\n"
        "etcd-monitor ctl --config=/c --endpoints=http://10.0.0.2:2379 snapshot save ./b2.db");
  }
}

}  // namespace
}  // namespace etcdmon::alert
