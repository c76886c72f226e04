#include "alert/rules/explains.hpp"

#include <chrono>
#include <vector>

#include <gtest/gtest.h>

#include "alert/cause/cause_of.hpp"
#include "alert/rules/rule.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;

constexpr WallTime kProblemBegan{1'760'000'000s};

// Times count from the start of the problem.
model::RecordedCause recorded(const model::CauseKey& key, Duration since,
                              std::optional<Duration> until = {},
                              std::vector<std::string> alerts = {}) {
  return {.diagnosis = {.kind = key.kind,
                        .certainty = model::Certainty::kLikely,
                        .members = key.members,
                        .culprit = key.culprit},
          .since = kProblemBegan + since,
          .until = until ? std::optional(kProblemBegan + *until) : std::nullopt,
          .alerts = std::move(alerts)};
}

TEST(Explains, NeedsKindMembersAndTimes) {
  const model::CauseKey disk{CauseKind::kDisk, {"m1"}};
  const model::CauseKey stall{CauseKind::kDisk, {"m1", "m2"}, "stall"};
  const model::CauseKey down{CauseKind::kMemberDown, {"m1"}, "process"};
  const model::CauseKey cut{CauseKind::kNetwork, {"m1"}, "cut"};
  const model::CauseKey load{CauseKind::kLoad, {}, "writes /jobs/"};
  const model::CauseKey own_link{CauseKind::kNetwork, {}, "monitor"};
  const struct {
    const char* name;
    model::RecordedCause cause;
    const char* rule;
    const char* subject;
    bool expected;
  } table[] = {
      {"a disk slows any member", recorded(disk, -1h), "HighLatency", "m2", true},
      {"but only its own fsyncs", recorded(disk, -1h), "etcdHighFsyncDurations", "m2", false},
      {"it does not stop a process", recorded(stall, 0s), "MemberUnreachable", "m1", false},
      {"a slow one is no outage", recorded(disk, 0s), "QuorumLost", "", false},
      {"stalled ones are", recorded(stall, 0s), "QuorumLost", "", true},
      {"a partition deletes nothing", recorded(cut, -1min), "KeysDeleted", "", false},
      {"nor did it slow reads before", recorded(cut, 2min, {}, {"0a"}), "HighLatency", "m1", false},
      {"but it may as it begins", recorded(cut, 5s, {}, {"0a"}), "HighLatency", "m1", true},
      {"a rule of a user", recorded(disk, 0s), "MyRule", "m1", false},
      {"latency is measured late", recorded(disk, -2min, -1min), "HighLatency", "m1", true},
      {"a disk stalls its member", recorded(disk, 0s), "MemberFlapping", "m1", true},
      {"another member is slow next", recorded(disk, -3min, 10s, {"0a"}), "HighLatency", "m2",
       false},
      {"but not that late", recorded(disk, -5min, -2min), "HighLatency", "m1", false},
      {"an outage is not", recorded(stall, -2min, -1min), "QuorumLost", "", false},
      {"a diagnosis takes a minute", recorded(disk, 1min), "HighLatency", "m1", true},
      {"the problem is much older", recorded(disk, 5min), "HighLatency", "m1", false},
      {"unless it was diagnosed", recorded(disk, 5min, {}, {"0a"}), "HighLatency", "m1", true},
      {"a member has just stopped", recorded(down, -20s), "LeaderChanges", "", true},
      {"it stopped an hour ago", recorded(down, -1h), "HighLatency", "m2", false},
      {"it is back", recorded(down, -3s, 30s, {"0a"}), "etcdGRPCRequestsSlow", "m2", false},
      {"it is still down", recorded(down, -1h), "QuorumAtRisk", "", true},
      {"another one is down", recorded(down, 0s), "MemberUnreachable", "m2", false},
      {"a member hangs under load", recorded(load, -1min), "MemberHung", "m2", false},
      {"as was diagnosed", recorded(load, -1min, {}, {"0a"}), "MemberHung", "m2", true},
      {"the monitor's link", recorded(own_link, -1min), "etcdGRPCRequestsSlow", "m1", false},
  };
  for (const auto& row : table) {
    const auto effect = ref_of(row.rule, row.subject, kProblemBegan, {}, "0a");
    EXPECT_EQ(explains(row.cause, effect), row.expected) << row.name;
  }
}

TEST(Explains, ASlowDiskThatIsFoundLateExplainsOnlyItsOwnMember) {
  const auto disk = ref_of("etcdHighFsyncDurations", "m1", kProblemBegan + 10min);
  EXPECT_TRUE(explains(disk, ref_of("HighLatency", "m1", kProblemBegan)));
  EXPECT_FALSE(explains(disk, ref_of("HighLatency", "m2", kProblemBegan)));
}

TEST(Explains, AnswersTheSameForAProblemAndForItsDiagnosis) {
  const struct {
    const char* reported_by;
    model::CauseKey diagnosed;
  } causes[] = {{"MemberUnreachable", {CauseKind::kMemberDown, {"m1"}}},
                {"etcdHighFsyncDurations", {CauseKind::kDisk, {"m1"}}}};
  for (const auto& [rule, key] : causes) {
    for (const auto* const effect :
         {"HighLatency", "LeaderChanges", "MemberFlapping", "QuotaSteps"}) {
      for (const auto* const member : {"m1", "m2"}) {
        for (const Duration before : {-10min, 0min, 1min, 10min}) {
          // An earlier stage of a problem belongs to it, but to a cause only by its diagnosis.
          const auto kind = ref_of(effect, {}).kind;
          if (before < 0min && kind != ProblemKind::kElections) continue;
          const auto problem = ref_of(effect, member, kProblemBegan);
          EXPECT_EQ(explains(ref_of(rule, "m1", kProblemBegan - before), problem),
                    explains(recorded(key, -before), problem))
              << rule << " and " << effect << " of " << member << ", " << before / 1min;
        }
      }
    }
  }
}

TEST(Explains, KnowsCausesForTheRulesThatAreDiagnosed) {
  EXPECT_FALSE(has_causes("KnownBadVersion"));
  EXPECT_FALSE(has_causes("Anomaly"));
  for (const auto* const rule :
       {"MemberUnreachable", "MemberUnstarted", "CrashLoop", "PrefixGrowth", "FdHigh",
        "etcdExcessiveDatabaseGrowth", "CertificateExpired", "LeasesExpired"})
    EXPECT_TRUE(has_causes(rule)) << rule;
}

TEST(CauseOf, ALostHostIsNotTheProcessThatStartsAfterItsReturn) {
  std::vector records{recorded({CauseKind::kMemberDown, {"m1"}, "host"}, 0s, 80s, {"0a"}),
                      recorded({CauseKind::kMemberDown, {"m1"}, "process"}, 81s, 95s, {"0a"})};
  records[0].diagnosis.certainty = model::Certainty::kPossible;
  const auto down = ref_of("MemberUnreachable", "m1", kProblemBegan, kProblemBegan + 95s, "0a");
  EXPECT_EQ(cause_of(down, records), &records.at(0));
}

TEST(CauseOf, FailuresThatSpanSeveralFaultsIsTheFaultOfTheMoment) {
  const std::vector records{recorded({CauseKind::kMemberDown, {"m1"}, "process"}, -7s, 44s),
                            recorded({CauseKind::kNetwork, {"m2"}}, 59s, 161s)};
  const auto failures =
      ref_of("etcdHighNumberOfFailedGRPCRequests", {}, kProblemBegan, kProblemBegan + 260s);
  EXPECT_EQ(cause_of(failures, records, kProblemBegan + 43s), &records.at(0));
  EXPECT_EQ(cause_of(failures, records, kProblemBegan + 90s), &records.at(1));
}

TEST(CauseOf, IsNotThatOfThePreviousFault) {
  const std::vector records{recorded({CauseKind::kDisk, {"m1"}}, -2min, -1s, {"0a"})};
  const auto failures = [](std::optional<WallTime> until) {
    return ref_of("etcdHighNumberOfFailedGRPCRequests", {}, kProblemBegan, until);
  };
  EXPECT_EQ(cause_of(failures({}), records, kProblemBegan + 47s), nullptr);
  EXPECT_EQ(cause_of(failures(kProblemBegan + 2min), records), nullptr);
  EXPECT_EQ(cause_of(failures(kProblemBegan + 10s), records), &records.at(0)) << "its last effect";
}

TEST(CauseOf, ALostQuorumNamesAllMembersThatWereDownAtTheMoment) {
  const std::vector records{recorded({CauseKind::kMemberDown, {"m1"}, "process"}, 0s, 90s, {"0a"}),
                            recorded({CauseKind::kMemberDown, {"m1", "m2"}}, 1s, 50s, {"0a"})};
  const auto outage = ref_of("QuorumLost", {}, kProblemBegan, kProblemBegan + 90s, "0a");
  EXPECT_EQ(cause_of(outage, records), &records.at(1));
  EXPECT_EQ(cause_of(outage, records, kProblemBegan + 40s), &records.at(1));
  EXPECT_EQ(cause_of(outage, records, kProblemBegan + 80s), &records.at(0));
}

TEST(CauseOf, FollowsTheMomentThatIsAskedAbout) {
  const std::vector records{recorded({CauseKind::kDisk, {"m1"}}, 0s, 5min, {"0a"}),
                            recorded({CauseKind::kCpu, {"m2"}}, 10min, 15min, {"0a"}),
                            recorded({CauseKind::kDatabase}, 0s)};
  const auto slow = ref_of("HighLatency", "m1", kProblemBegan, kProblemBegan + 20min, "0a");
  EXPECT_EQ(cause_of(slow, records), &records.at(0));
  EXPECT_EQ(cause_of(slow, records, kProblemBegan + 12min), &records.at(1));
  EXPECT_EQ(cause_of(slow, records, kProblemBegan + 8min), nullptr);
}

}  // namespace
}  // namespace etcdmon::alert
