#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/words/advice/advice.hpp"
#include "alert/words/advice/testing/advised_cluster.hpp"

namespace etcdmon::alert {
namespace {

model::Diagnosis likely(CauseKind kind, std::string member, std::string text) {
  return {.kind = kind,
          .text = std::move(text),
          .certainty = model::Certainty::kLikely,
          .member = std::move(member)};
}
void disk_of_leader_is_slow(AdvisedCluster& cluster) {
  cluster.facts.cause = likely(CauseKind::kDisk, "s1", "The disk of s1 is slow.");
}
void disk_of_s2_stalls(AdvisedCluster& cluster) {
  cluster.facts.cause = likely(CauseKind::kDisk, "s2", "The disk of s2 has stalled.");
  cluster.facts.cause.blocks = true;
}
void s2_has_no_cpu(AdvisedCluster& cluster) {
  cluster.facts.cause = likely(CauseKind::kCpu, "s2", "s2 is not getting enough CPU.");
}

struct StepForCause {
  std::string_view rule;
  std::string member;
  void (*change)(AdvisedCluster&);
  std::string_view expected;
};

const StepForCause kStepsForCauses[] = {
    {"etcdHighFsyncDurations", "s2", disk_of_leader_is_slow,
     "Check the disk of s2: stop or move other programs that use it.\n"
     "10.0.0.2$ vmstat 1 5; ps -eo stat,pid,args | grep ^D\n"
     "(nothing)"},
    {"HighLatency", "s2", disk_of_leader_is_slow,
     "The disk of s1 is slow. Check the disk of s1: stop or move other programs that use it. It is "
     "the leader, so it delays all writes.\n"
     "10.0.0.1$ vmstat 1 5; ps -eo stat,pid,args | grep ^D\n"
     "(nothing)"},
    {"HighLatency", "s3", s2_has_no_cpu,
     "s2 is not getting enough CPU. Check whether other programs are using the CPU on s2, or a CPU "
     "limit is throttling etcd.\n"
     "10.0.0.2$ top -b -n 1 | head -n 15; grep -s throttled /sys/fs/cgroup$(sed -n 's/^0:://p' "
     "/proc/$(pgrep -xo etcd)/cgroup)/cpu.stat\n"
     "(nothing)"},
    {"LeaderDisputed", "", disk_of_s2_stalls,
     "The disk of s2 has stalled. Check the volume of s2: a thread in state D is waiting for it. "
     "Do not restart any other member.\n"
     "10.0.0.2$ ps -Lo stat,wchan:24,comm -C etcd | grep -v ^S; vmstat 1 3\n"
     "(nothing)"},
    {"ReadFailing", "s2", disk_of_s2_stalls,
     "The disk of s2 has stalled. Check the volume of s2: a thread in state D is waiting for it. "
     "Do not restart any other member.\n"
     "10.0.0.2$ ps -Lo stat,wchan:24,comm -C etcd | grep -v ^S; vmstat 1 3\n"
     "(nothing)"},
};

TEST(Advice, FollowsTheDiagnosis) {
  for (const auto& step : kStepsForCauses) {
    AdvisedCluster cluster;
    step.change(cluster);
    EXPECT_EQ(cluster.about(step.rule, step.member), step.expected) << step.rule;
  }
}

TEST(Advice, CanBeShownWithoutItsCause) {
  AdvisedCluster cluster;
  disk_of_leader_is_slow(cluster);
  for (const auto certainty : {model::Certainty::kLikely, model::Certainty::kPossible}) {
    cluster.facts.cause.certainty = certainty;
    EXPECT_THAT(cluster.advice("HighLatency", "s2").without_cause().text,
                testing::StartsWith("Check the disk of s1"));
  }
}

TEST(Advice, StatesTheObservationsIfTheCauseIsNotKnown) {
  AdvisedCluster cluster;
  cluster.facts.observations = {{"Memory usage on s1 rose.", "s1"},
                                {"Long ago.", "s2", WallTime() - std::chrono::minutes(15)}};
  for (const auto* rule :
       {"HighLatency", "LeaderChanges", "MemberFlapping", "MemberHung", "CrashLoop"}) {
    const auto step = cluster.advice(rule, "s2");
    EXPECT_THAT(step.text, testing::HasSubstr(" Meanwhile, memory usage on s1 rose.")) << rule;
    EXPECT_THAT(step.text, testing::Not(testing::HasSubstr("ong ago"))) << rule;
    const bool exits = rule == std::string_view("CrashLoop");
    EXPECT_THAT(step.command, testing::HasSubstr(exits ? "check --hosts" : "explain-log -"))
        << rule;
  }
}

TEST(Advice, NamesTwoSlowDisksForEitherMember) {
  AdvisedCluster cluster;
  cluster.facts.cause = likely(model::CauseKind::kDisk, "s2", "The disks of s2 and s3 are slow.");
  cluster.facts.cause.members = {"s2", "s3"};
  for (const auto* const member : {"s2", "s3"})
    EXPECT_THAT(cluster.advice("MemberFlapping", member).text, testing::StartsWith("The disks"));
}

TEST(Advice, IsToCompactIfKeysAreOnlyRewritten) {
  AdvisedCluster cluster;
  cluster.facts.growing = {{"/app/", "", "old revisions /app/"}, {"/new/", "", "writes /new/"}};
  for (const bool never_compacted : {true, false}) {
    cluster.facts.never_compacted = never_compacted;
    const auto step = cluster.advice("PrefixGrowth", "", "/app/");
    EXPECT_THAT(step.command, testing::HasSubstr("compaction --physical"));
    EXPECT_EQ(step.text.find("--auto-compaction") != std::string::npos, never_compacted);
  }
  EXPECT_THAT(cluster.advice("PrefixGrowth", "", "/new/").command, testing::HasSubstr(" du "));
}

TEST(Advice, DoesNotRestartAMemberThatIsStarting) {
  const std::pair<const char*, const char*> alerts[] = {
      {"MemberUnreachable", "s3"}, {"MemberHung", "s3"}, {"QuorumAtRisk", ""}};
  for (const auto& [rule, member] : alerts) {
    AdvisedCluster cluster;
    cluster.down("s3", Cause::kTimeout)["s3"].state.kind = model::State::kStarting;
    EXPECT_THAT(cluster.about(rule, member), testing::StartsWith("Wait, and do not restart s3"));
    cluster.facts.stated = {likely(CauseKind::kSnapshot, "s3", "A snapshot.")};
    EXPECT_THAT(cluster.about(rule, member), testing::StartsWith("A snapshot. Wait"));
    cluster.down("s2").facts.has_quorum = false;
    EXPECT_EQ(cluster.advice(rule, member).touches, "s2 only") << rule;
  }
}

TEST(Advice, HasTheCommandOfItsFirstSentence) {
  AdvisedCluster cluster;
  cluster.down("s2").down("s3").facts.has_quorum = false;
  cluster["s2"].reach = model::Reach::kHung;
  const auto step = cluster.advice("QuorumLost");
  EXPECT_THAT(step.text, testing::StartsWith("Start s3. If that is not enough, restart s2"));
  EXPECT_EQ(step.host, "10.0.0.3");
}

TEST(Advice, RaisesASmallerQuotaOnlyIfARestartIsSafe) {
  AdvisedCluster cluster;
  cluster.facts.stated = {likely(CauseKind::kQuota, "s3", "A quota.")};
  EXPECT_THAT(cluster.about("AlarmNospace", "s3"), testing::StartsWith("A quota. Set `--quota"));
  cluster.facts.corrupt = true;
  EXPECT_THAT(cluster.about("AlarmNospace", "s3"), testing::StartsWith("Do not disarm"));
  cluster.down("s2").facts.corrupt = false;
  EXPECT_THAT(cluster.about("AlarmNospace", "s3"), testing::StartsWith("Bring s2 back"));
}

TEST(Advice, AboutOneMemberYieldsToAnOutageThatOthersCause) {
  AdvisedCluster cluster;
  cluster.down("s1").down("s3");
  cluster.facts.has_quorum = false;
  for (const auto* rule : {"MemberFlapping", "MemberHung", "MemberUnreachable", "CrashLoop",
                           "NewConnectionsFailing", "ReadFailing"})
    EXPECT_EQ(cluster.about(rule, "s2"), cluster.about("QuorumLost", "")) << rule;
}

TEST(Advice, AboutFailingConnectionsConsidersAPublishedPort) {
  AdvisedCluster cluster;
  cluster["s2"].advertises_url = false;
  cluster["s2"].url = "http://10.0.0.2:4001";
  EXPECT_THAT(cluster.about("NewConnectionsFailing", "s2"), testing::HasSubstr("sport = :4001 "));
  cluster["s2"].url = "http://localhost:22379";
  EXPECT_THAT(cluster.about("NewConnectionsFailing", "s2"), testing::HasSubstr("sport = :2379 "));
  cluster.down("s2", Cause::kTimeout);
  EXPECT_THAT(
      cluster.about("NewConnectionsFailing", "s2"),
      testing::StartsWith("Check the published port or the tunnel at http://localhost:22379"));
}

TEST(AdviceOnAStart, IsToWaitOnlyForItsUsualTime) {
  for (const auto* const rule : {"MemberUnreachable", "QuorumAtRisk"}) {
    AdvisedCluster cluster;
    auto& state = cluster.down("s3", Cause::kTimeout)["s3"].state;
    state.kind = model::State::kStarting;
    EXPECT_THAT(cluster.advice(rule, "s3").text, testing::StartsWith("Wait, and do not restart"));
    state.cannot_join = true;
    EXPECT_THAT(cluster.about(rule, "s3"),
                testing::AllOf(testing::StartsWith("Find out why s3 cannot join"),
                               testing::HasSubstr("mon$ etcd-monitor check --hosts")));
  }
}

TEST(MonitorsOwnLink, IsTestedFromTheMonitor) {
  AdvisedCluster cluster;
  cluster.facts.cause = {.kind = model::CauseKind::kNetwork,
                         .text = "The monitor's own link loses packets.",
                         .certainty = model::Certainty::kLikely,
                         .culprit = std::string(model::culprits::kMonitorLink)};
  EXPECT_THAT(cluster.about("HighLatency", "s2"), testing::HasSubstr("mon$ ping "));
}

}  // namespace
}  // namespace etcdmon::alert
