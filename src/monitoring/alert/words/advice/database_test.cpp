#include <array>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/words/advice/testing/advised_cluster.hpp"

namespace etcdmon::alert {
namespace {

// The databases of s1, s2 and s3 with a NOSPACE alarm. Sizes are in MB, and the quota is 100.
SpacePlan plan_for(std::array<std::int64_t, 3> sizes, std::int64_t in_use, Compaction compaction,
                   std::int64_t live = 0) {
  constexpr std::int64_t kMegabyte = 1'000'000;
  SpaceFacts facts{.has_alarm = true, .compaction = compaction, .live_bytes = live * kMegabyte};
  for (const auto size : sizes) {
    facts.files.push_back({.member = MemberId{0xa1U + facts.files.size()},
                           .size = size * kMegabyte,
                           .in_use = std::min(size, in_use) * kMegabyte,
                           .quota = 100 * kMegabyte});
  }
  return plan_space(facts);
}

TEST(AutoCompaction, IsNotAdvisedForTheDemoWhichSetsIt) {
  for (const auto* rule : {"AlarmNospace", "QuotaSteps", "CompactionStalled"}) {
    AdvisedCluster cluster;
    cluster.facts.never_compacted = true;
    EXPECT_THAT(cluster.about(rule, "s1"), testing::HasSubstr("--auto-compaction"));
    cluster.facts.run_by = &distribution::find("demo");
    EXPECT_THAT(cluster.about(rule, "s1"), testing::Not(testing::HasSubstr("--auto-compaction")));
  }
}

TEST(Compaction, IsBoundToItsCluster) {
  AdvisedCluster cluster;
  model::Observation seen;
  seen.membership.cluster_id = ClusterId{0xc1};
  cluster.facts.cluster_id = advice_facts(seen, {}).cluster_id;
  for (const auto* rule : {"AlarmNospace", "DatabaseSize", "CompactionStalled"})
    EXPECT_THAT(cluster.advice(rule, "s1").command, testing::HasSubstr(" --cluster-id=c1")) << rule;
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
    cluster.down("s3");
    cluster.facts.space =
        plan_for({100, 100, 100}, 10, never_compacted ? Compaction::kNone : Compaction::kEarlier);
    const auto command = cluster.advice("AlarmNospace", "s1").command;
    EXPECT_EQ(command.find(" compaction ") != std::string::npos, never_compacted) << command;
  }
}

TEST(FullDatabase, TakesOneCommandUnlessThatWouldRefuse) {
  const auto is_one_command = [](AdvisedCluster& cluster, const char* rule) {
    return cluster.advice(rule, "s1").command.starts_with("etcd-monitor repair now");
  };
  AdvisedCluster cluster;
  EXPECT_TRUE(is_one_command(cluster, "AlarmNospace"));
  EXPECT_FALSE(is_one_command(cluster, "DatabaseSize"));
  cluster.facts.space.is_nearly_full = true;
  EXPECT_TRUE(is_one_command(cluster, "QuotaSteps"));
  EXPECT_FALSE(is_one_command(cluster.down("s3"), "AlarmNospace"));
}

TEST(FullDatabase, GetsOnlyTheStepsThatAreLeft) {
  AdvisedCluster cluster;
  // While a voter is down, the steps are separate commands.
  cluster.down("s1");
  const auto left = [&cluster] {
    const auto command = cluster.advice("AlarmNospace", "s1").command;
    std::string steps = command.find(" compaction ") == std::string::npos ? "" : "compact ";
    if (command.find(" defrag --cluster") != std::string::npos) steps += "all ";
    for (const auto& member : cluster.facts.members) {
      if (command.find(member.url) != std::string::npos) steps += member.name + " ";
    }
    return steps + command.substr(command.rfind(' ') + 1);
  };
  auto& space = cluster.facts.space;
  space = plan_for({100, 100, 100}, 100, Compaction::kEarlier);
  EXPECT_EQ(left(), "compact all disarm");
  space = plan_for({100, 100, 100}, 100, Compaction::kComplete);
  EXPECT_EQ(left(), "all disarm");
  space = plan_for({100, 70, 100}, 100, Compaction::kComplete);
  EXPECT_EQ(left(), "s3 disarm");
  space = plan_for({70, 70, 70}, 70, Compaction::kComplete);
  EXPECT_EQ(left(), "disarm");
  // After the quota was raised, the same keys are still there.
  cluster.facts.filling = {.prefix = "/blobs/", .text = "/blobs/ has about 16 MB."};
  space = plan_for({70, 70, 70}, 70, Compaction::kComplete, 65);
  EXPECT_EQ(left(), "disarm");
  cluster.facts.corrupt = true;
  EXPECT_THAT(cluster.advice("AlarmNospace", "s1").text, testing::StartsWith("Do not disarm"));
}

TEST(FullDatabase, NeedsFewerKeysOnlyIfTheLiveOnesDoNotFit) {
  using enum Compaction;
  const struct {
    const char* name;
    SpacePlan plan;
    const char* text;
  } table[] = {
      {"LiveKeys", plan_for({100, 100, 100}, 100, kEarlier, 95), "They fill it. Compacting and"},
      {"OldRevisionsToo", plan_for({100, 100, 100}, 100, kEarlier, 65),
       "disarm the alarm. If that does not free enough space, delete unneeded keys under /app/."},
      {"NothingLeftToCompact", plan_for({100, 100, 100}, 100, kComplete, 65), "They fill it."},
      {"MostOfANearlyEmptyDatabase", plan_for({1, 1, 100}, 1, kComplete, 1),
       "Defragment one member at a time, and disarm the alarm."},
  };
  for (const auto& [name, plan, text] : table) {
    AdvisedCluster cluster;
    cluster.facts.filling = {.prefix = "/app/", .text = "They fill it."};
    cluster.facts.space = plan;
    EXPECT_THAT(cluster.advice("AlarmNospace", "s3").text, testing::HasSubstr(text)) << name;
  }
}

TEST(FullDatabase, OnlyLooksAtKeysThatHaveNoPrefix) {
  AdvisedCluster cluster;
  cluster.facts.filling = {.text = "They fill it."};
  cluster.facts.space = plan_for({100, 100, 100}, 100, Compaction::kEarlier, 95);
  const auto step = cluster.advice("AlarmNospace", "s3");
  EXPECT_THAT(step.text, testing::Not(testing::HasSubstr("delete")));
  EXPECT_THAT(step.command, testing::EndsWith(" du --depth=1 ''"));
}

TEST(AutoCompaction, IsAdvisedWithItsMode) {
  AdvisedCluster cluster;
  cluster.facts.never_compacted = true;
  for (const auto* rule : {"AlarmNospace", "DatabaseSize", "CompactionStalled"}) {
    const auto step = cluster.advice(rule, "s1");
    EXPECT_THAT(
        step.text + step.then,
        testing::HasSubstr("--auto-compaction-mode=periodic --auto-compaction-retention=1h"))
        << rule;
  }
}

TEST(AutoCompaction, IsNotAdvisedAgainstLiveKeys) {
  AdvisedCluster cluster;
  cluster.facts.never_compacted = true;
  cluster.facts.filling.prefix = "/cache/";
  EXPECT_THAT(cluster.advice("AlarmNospace", "s1").then,
              testing::HasSubstr("delete keys or raise"));
}

TEST(CorruptAlarm, WithoutAMemberSaysWhenToDisarmIt) {
  const auto step = AdvisedCluster().advice("AlarmCorrupt");
  EXPECT_THAT(step.text, testing::StartsWith("Do not disarm the alarm yet."));
  EXPECT_THAT(step.then, testing::StartsWith("If all hashes are equal"));
  EXPECT_THAT(step.then_command, testing::EndsWith("alarm disarm"));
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
              "etcd-monitor ctl --config=/c --endpoints=http://10.0.0.1:2379 snapshot save "
              "./m1-a1-$(date +%s).db "
              "&&\n"
              "etcd-monitor ctl --config=/c --endpoints=http://10.0.0.2:2379 snapshot save "
              "./b2-$(date +%s).db");
  }
}

}  // namespace
}  // namespace etcdmon::alert
