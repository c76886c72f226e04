#include <functional>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/rules/dead_rule.hpp"
#include "alert/testing/scene.hpp"
#include "base/testing/text_fault.hpp"
#include "model/testing/states.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using model::Metric;
using model::Severity;

constexpr double kGiB = 1U << 30U;

struct Case {
  const char* name;
  const char* rule;
  std::function<void(Scene&)> arrange;
  std::optional<Severity> want;
  Duration time = 20min;
};

std::function<void(Scene&)> with(Metric metric, double value) {
  return [=](Scene& scene) { scene.set(metric, value); };
}
std::function<void(Scene&)> with(Metric a, double x, Metric b, double y) {
  return [=](Scene& scene) { scene.set(a, x).set(b, y); };
}

constexpr auto kWarn = Severity::kWarning;
constexpr auto kCrit = Severity::kCritical;
constexpr std::nullopt_t kSilent = std::nullopt;

void roll_back(Scene& scene, Severity severity) {
  scene.verdict(model::Check::kDataRolledBack, severity);
  scene.assessment.verdicts.back().summary = "The cluster prod has older data than before.";
}

class Rules : public testing::TestWithParam<Case> {};

TEST_P(Rules, Judge) {
  const auto& c = GetParam();
  auto scene = Scene::of(3);
  c.arrange(scene);
  const auto alert = scene.fires(c.rule, c.time);
  EXPECT_EQ(alert ? std::optional(alert->severity) : std::nullopt, c.want);
  if (!alert) return;
  EXPECT_EQ(text_fault(alert->summary, "prod", "infra"), "");
}

const std::vector<Case> kMixin = {
    {"OneMemberDown", "etcdMembersDown", [](Scene& s) { s.stop(1); }, kWarn},
    {"OnlyTheMonitorHasLostIt", "etcdMembersDown",
     [](Scene& s) { s.assessment.members[1].state.kind = model::State::kOutOfReach; }, kSilent},
    {"NotForNineteenMinutes", "etcdMembersDown", [](Scene& s) { s.stop(1); }, kSilent, 19min},
    {"MembersThatAreBusyAreNotDown", "etcdMembersDown",
     [](Scene& s) { model::set_reach(s.assessment, 1, model::Reach::kBackendBusy); }, kSilent},
    {"MembersThatNeverStartedAreNotDown", "etcdMembersDown",
     [](Scene& s) { model::set_reach(s.assessment, 1, model::Reach::kUnstarted); }, kSilent, 25min},
    {"DeadMembersAreNotSlow", "etcdHighFsyncDurations",
     [](Scene& s) {
       s.set(Metric::kWalFsyncP99, 2);
       model::set_reach(s.assessment.members[0], model::Reach::kUnreachable);
     },
     kSilent},
    {"LostByItsPeersOnly", "etcdMembersDown",
     [](Scene& s) {
       using enum model::LinkState;
       s.assessment.peers.members = {MemberId{1}, MemberId{2}, MemberId{3}};
       s.assessment.peers.cells = {kUp, kUp, kCut, kUp, kUp, kCut, kUp, kUp, kUp};
     },
     kWarn},
    // Three voters and a learner, with two voters up: there is a quorum, although the mixin's rule
    // says otherwise.
    {"LearnersDoNotCount", "etcdInsufficientMembers",
     [](Scene& s) {
       s.assessment.quorum.learners = 1;
       s.assessment.quorum.available = 2;
     },
     kSilent},
    {"BelowQuorum", "etcdInsufficientMembers", [](Scene& s) { s.assessment.quorum.available = 1; },
     kCrit},
    {"MembersUnknown", "etcdInsufficientMembers", [](Scene& s) { s.assessment.quorum = {}; },
     kSilent},
    {"NoLeader", "etcdNoLeader", with(Metric::kHasLeader, 0), kCrit},
    {"Leader", "etcdNoLeader", with(Metric::kHasLeader, 1), kSilent},
    {"FourChanges", "etcdHighNumberOfLeaderChanges",
     [](Scene& s) {
       for (const auto ago : {8min, 3min, 2min, 1min})
         s.assessment.leader.history.push_back({.at_steady = s.now.steady - ago});
     },
     kWarn, 6min},
    {"ThreeChanges", "etcdHighNumberOfLeaderChanges",
     [](Scene& s) {
       for (int i = 0; i < 3; ++i)
         s.assessment.leader.history.push_back({.at_steady = s.now.steady - 1min});
     },
     kSilent, 6min},
    {"LongAgo", "etcdHighNumberOfLeaderChanges",
     [](Scene& s) {
       for (int i = 0; i < 9; ++i)
         s.assessment.leader.history.push_back({.at_steady = s.now.steady - 20min});
     },
     kSilent, 6min},
    {"OneInFifty", "etcdHighNumberOfFailedGRPCRequests",
     with(Metric::kErrorRatio, 0.02, Metric::kRequestRate, 100), kWarn},
    {"OneInTen", "etcdHighNumberOfFailedGRPCRequests",
     with(Metric::kErrorRatio, 0.1, Metric::kRequestRate, 100), kCrit, 6min},
    {"FewRequestsAreNoRate", "etcdHighNumberOfFailedGRPCRequests",
     with(Metric::kErrorRatio, 1, Metric::kRequestRate, 1), kSilent},
    {"AFewMoreAreARate", "etcdHighNumberOfFailedGRPCRequests",
     with(Metric::kErrorRatio, 1, Metric::kRequestRate, 1.5), kCrit, 6min},
    {"SlowReads", "etcdGRPCRequestsSlow", with(Metric::kServerReadP99, 0.2), kCrit},
    {"TheServerKnowsBetterThanOurProbes", "etcdGRPCRequestsSlow",
     with(Metric::kServerReadP99, 0.1, Metric::kProbeReadP99, 1), kSilent},
    {"ProbesWhereTheServerSaysNothing", "etcdGRPCRequestsSlow", with(Metric::kProbeReadP95, 0.2),
     kWarn},
    {"SlowPeer", "etcdMemberCommunicationSlow", with(Metric::kPeerRttP99, 0.16), kWarn},
    {"FailedProposals", "etcdHighNumberOfFailedProposals", with(Metric::kProposalsFailedRate, 6),
     kWarn},
    {"SlowFsync", "etcdHighFsyncDurations", with(Metric::kWalFsyncP99, 0.6), kWarn},
    {"VerySlowFsync", "etcdHighFsyncDurations", with(Metric::kWalFsyncP99, 1.1), kCrit},
    {"SlowCommit", "etcdHighCommitDurations", with(Metric::kBackendCommitP99, 0.3), kWarn},
    {"QuotaNearlyReached", "etcdDatabaseQuotaLowSpace",
     with(Metric::kDbSize, 1.95, Metric::kDbQuota, 2), kCrit},
    {"WillReachItsQuota", "etcdExcessiveDatabaseGrowth",
     with(Metric::kDbSizeIn4h, 2.1, Metric::kDbQuota, 2), kWarn},
    {"Fragmented", "etcdDatabaseHighFragmentationRatio",
     with(Metric::kDbSizeInUse, 0.3 * kGiB, Metric::kDbSize, kGiB), kWarn},
    {"MostlyUsed", "etcdDatabaseHighFragmentationRatio",
     with(Metric::kDbSizeInUse, 0.7 * kGiB, Metric::kDbSize, kGiB), kSilent},
    {"SmallDatabasesMayBeFragmented", "etcdDatabaseHighFragmentationRatio",
     with(Metric::kDbSizeInUse, 1e7, Metric::kDbSize, 1e8), kSilent},
};

const std::vector<Case> kHealth = {
    {"AllAliveIsNoRisk", "QuorumAtRisk", [](Scene&) {}, kSilent},
    {"NoneMayBeLost", "QuorumAtRisk",
     [](Scene& s) {
       s.assessment.quorum.available = 2;
       s.assessment.quorum.failures_tolerated = 0;
     },
     kWarn, 6min},
    {"NoneMayBeLostForLong", "QuorumAtRisk",
     [](Scene& s) {
       s.assessment.quorum.available = 2;
       s.assessment.quorum.failures_tolerated = 0;
     },
     kCrit, 61min},
    {"ADeadMemberIsAWarningForAnHour", "QuorumAtRisk",
     [](Scene& s) {
       s.assessment.quorum.available = 2;
       s.assessment.quorum.failures_tolerated = 0;
     },
     kWarn, 59min},
    {"LostIsAnotherRule", "QuorumAtRisk",
     [](Scene& s) {
       s.assessment.quorum.available = 1;
       s.assessment.quorum.failures_tolerated = 0;
       s.assessment.quorum.has_quorum = false;
     },
     kSilent},
    {"TwoVotersAreBuiltSo", "QuorumAtRisk", [](Scene& s) { s = Scene::of(2); }, Severity::kInfo},
    {"AnyAlarm", "AlarmActive",
     [](Scene& s) {
       s.seen.alarms = {{.member = MemberId{2}, .type = model::AlarmType::kUnknown}};
     },
     kCrit},
    {"AlarmsUnknown", "AlarmActive", [](Scene&) {}, kSilent},
    {"FirstSigns", "PartitionSuspected", [](Scene& s) { s.assessment.partition.suspected = true; },
     kWarn},
    {"FarBehind", "RevisionStall", [](Scene& s) { s.assessment.members[2].lag = 2000; }, kWarn},
    {"LearnersMayBeBehind", "RevisionStall",
     [](Scene& s) {
       s.assessment.members[2].lag = 2000;
       s.assessment.members[2].voter = false;
     },
     kSilent},
    {"ApplyLags", "ApplyLag", with(Metric::kApplyLag, 1001), kWarn},
    {"ApplyLagsALot", "ApplyLag", with(Metric::kApplyLag, 4001), kCrit},
    {"DefragmentingHoldsUpWhatIsToBeApplied", "ApplyLag",
     with(Metric::kApplyLag, 9000, Metric::kDefragInflight, 1), kSilent},
    {"ReadsOfABusyMemberAreSlow", "HighLatency",
     [](Scene& s) {
       s.members[0].read_probe_median_1m_ms = 900;
       model::set_reach(s.assessment, 0, model::Reach::kBackendBusy);
     },
     kSilent},
    {"ProposalsWait", "PendingProposals", with(Metric::kProposalsPending, 6), kWarn},
    {"AFewWait", "PendingProposals", with(Metric::kProposalsPending, 5), kSilent},
    {"LateHeartbeats", "HeartbeatFailures", with(Metric::kHeartbeatFailureRate, 0.2), kWarn},
    {"OneLateHeartbeat", "HeartbeatFailures", with(Metric::kHeartbeatFailureRate, 0.004), kSilent},
    {"SlowWatchers", "SlowWatchers", with(Metric::kSlowWatchers, 3, Metric::kPendingEvents, 10),
     kWarn},
    // Before 3.4.38, 3.5.22 and 3.6.1, etcd may subtract a watcher twice from its count of all
    // watchers.
    {"WatchersMiscounted", "SlowWatchers", with(Metric::kSlowWatchers, 1, Metric::kWatchers, 0),
     kWarn},
    {"NothingWaits", "SlowWatchers", with(Metric::kSlowWatchers, 3, Metric::kPendingEvents, 0),
     kSilent},
    {"FewDescriptors", "FdHigh", with(Metric::kOpenFds, 85, Metric::kMaxFds, 100), kWarn},
    {"NoDescriptors", "FdHigh", with(Metric::kOpenFds, 95, Metric::kMaxFds, 100), kCrit},
    {"QuotaInfo", "QuotaSteps", with(Metric::kDbSize, 66, Metric::kDbQuota, 100), Severity::kInfo},
    {"QuotaWarning", "QuotaSteps", with(Metric::kDbSize, 76, Metric::kDbQuota, 100), kWarn},
    {"QuotaCritical", "QuotaSteps", with(Metric::kDbSize, 86, Metric::kDbQuota, 100), kCrit},
    {"FsyncWorseThanAGoodDisk", "FsyncSlow", with(Metric::kWalFsyncP99, 0.011), Severity::kInfo},
    {"CommitWorseThanAGoodDisk", "CommitSlow", with(Metric::kBackendCommitP99, 0.03),
     Severity::kInfo},
    {"LongDefrag", "DefragInProgress",
     [](Scene& s) { s.verdict(model::Check::kDefragmenting, Severity::kInfo); }, kWarn, 61s},
    {"DefragOfALargeDatabase", "DefragInProgress",
     [](Scene& s) {
       s.set(Metric::kDbSizeInUse, 4e9);
       s.verdict(model::Check::kDefragmenting, Severity::kInfo);
     },
     kSilent, 200s},
    {"OldBackup", "BackupAge", [](Scene& s) { s.last_backup = s.now.wall - 40h; }, kWarn},
    {"VeryOldBackup", "BackupAge", [](Scene& s) { s.last_backup = s.now.wall - 80h; }, kCrit},
    {"NoGoodBackupAtAll", "BackupAge", [](Scene& s) { s.no_backup_since = s.now.wall - 40h; },
     kWarn},
    {"BackupsUnknown", "BackupAge", [](Scene&) {}, kSilent},
    {"BackupFromTheFuture", "BackupAge", [](Scene& s) { s.last_backup = s.now.wall + 1h; }, kSilent,
     2min},
    {"BackupsFail", "BackupFailing",
     [](Scene& s) {
       s.reported["BackupFailing"] = {{.summary = "The last 2 backups of prod failed."}};
     },
     kWarn, 1s},
    {"HalfOfTheKeysAreDeleted", "KeysDeleted",
     [](Scene& s) {
       s.reported["KeysDeleted"] = {{.summary = "50 keys were deleted from prod.", .value = 50}};
     },
     kWarn, 1s},
    {"ClientsStayAway", "ClientsMissing",
     [](Scene& s) {
       s.reported["ClientsMissing"] = {{.summary = "Clients of prod are missing.", .value = 1}};
     },
     kWarn, 1s},
    {"ClientsAreBack", "ClientsMissing",
     [](Scene& s) {
       s.reported["ClientsMissing"] = {{.summary = "Clients of prod are back.", .value = 0}};
     },
     kSilent},
    {"MostLeasesExpire", "LeasesExpired",
     [](Scene& s) {
       s.reported["LeasesExpired"] = {{.summary = "30 of 40 leases expired in prod.", .value = 75}};
     },
     kWarn, 1s},
    {"SomeLeasesExpire", "LeasesExpired",
     [](Scene& s) {
       s.reported["LeasesExpired"] = {{.summary = "10 of 40 leases expired in prod.", .value = 25}};
     },
     kSilent},
    {"ClusterStartedEmpty", "DataLost", [](Scene& s) { roll_back(s, kCrit); }, kCrit, 1s},
    {"ARestoreIsNoLoss", "DataLost", [](Scene& s) { roll_back(s, kWarn); }, kSilent},
    {"ClusterWasRestored", "DataRolledBack", [](Scene& s) { roll_back(s, kWarn); }, kWarn, 1s},
    {"ALossIsNoRestore", "DataRolledBack", [](Scene& s) { roll_back(s, kCrit); }, kSilent},
    {"NoKeysAreDeleted", "KeysDeleted", [](Scene&) {}, kSilent},
    {"NoNamespaceIsDeleted", "NamespaceDeleted", [](Scene&) {}, kSilent},
    {"ANamespaceIsDeleted", "NamespaceDeleted",
     [](Scene& s) {
       s.reported["NamespaceDeleted"] = {{.subject = "shop",
                                          .severity = model::Severity::kInfo,
                                          .summary = "The namespace shop was deleted from prod."}};
     },
     model::Severity::kInfo, 1s},
    {"ChangesAreStored", "ChangeLogStalled", [](Scene&) {}, kSilent},
    {"ChangesAreNotStored", "ChangeLogStalled",
     [](Scene& s) {
       s.reported["ChangeLogStalled"] = {{.summary = "The log of prod has stalled."}};
     },
     kWarn, 2min},
    {"TheDiskHasRoom", "BackupDiskLow", [](Scene&) {}, kSilent},
    {"TheDiskLacksRoom", "BackupDiskLow",
     [](Scene& s) { s.reported["BackupDiskLow"] = {{.summary = "The disk of prod lacks room."}}; },
     kWarn, 1s},
    {"TheLogHasRoom", "ChangeLogShort", [](Scene&) {}, kSilent},
    {"TheLogLacksRoom", "ChangeLogShort",
     [](Scene& s) { s.reported["ChangeLogShort"] = {{.summary = "The log of prod lacks room."}}; },
     kWarn, 1s},
    {"OneClusterHasTheFolder", "BackupsShared", [](Scene&) {}, kSilent},
    {"TwoClustersShareIt", "BackupsShared",
     [](Scene& s) { s.reported["BackupsShared"] = {{.summary = "Two clusters are named prod."}}; },
     kWarn, 1s},
    {"AllBackupsAreEncrypted", "BackupsUnencrypted", [](Scene&) {}, kSilent},
    {"SomeAreReadable", "BackupsUnencrypted",
     [](Scene& s) { s.reported["BackupsUnencrypted"] = {{.summary = "For prod."}}; }, kWarn, 1s},
    {"BackupsAreTested", "BackupsUnverified", [](Scene&) {}, kSilent},
    {"BackupsCannotBeTested", "BackupsUnverified",
     [](Scene& s) { s.reported["BackupsUnverified"] = {{.summary = "No etcd 3.6 for prod."}}; },
     kWarn, 10min},
    {"BackupsAreThere", "BackupsMissing", [](Scene&) {}, kSilent},
    {"BackupsVanish", "BackupsMissing",
     [](Scene& s) { s.reported["BackupsMissing"] = {{.summary = "3 backups of prod are gone."}}; },
     kWarn, 1s},
    {"BackupsWork", "BackupFailing", [](Scene&) {}, kSilent},
    {"BenchmarksGotWorse", "BenchmarkRegression",
     [](Scene& s) { s.benchmark = {52, "P99 6.12 ms, was 4.03 ms"}; }, kWarn, 1s},
    {"BenchmarksAreALittleWorse", "BenchmarkRegression",
     [](Scene& s) { s.benchmark = {19, "P99 4.80 ms, was 4.03 ms"}; }, kSilent},
    {"NoBenchmarkRan", "BenchmarkRegression", [](Scene&) {}, kSilent},
    {"PodsGrowOutOfLine", "PrefixGrowth",
     [](Scene& s) {
       s.reported["PrefixGrowth"] = {{.subject = "/registry/pods/",
                                      .summary = "The database of prod is filling up with pods."}};
     },
     kWarn, 1s},
    {"NothingGrowsOutOfLine", "PrefixGrowth", [](Scene&) {}, kSilent},
    {"ValuesAreUnusual", "Anomaly",
     [](Scene& s) {
       s.reported["Anomaly"] = {
           {.severity = model::Severity::kInfo, .summary = "Unusual values in prod."}};
     },
     Severity::kInfo, 1s},
    {"AllValuesAreUsual", "Anomaly", [](Scene&) {}, kSilent},
    {"ABudgetIsUsedUpTooFast", "ErrorBudget",
     [](Scene& s) {
       s.reported["ErrorBudget"] = {{.subject = "availability", .summary = "Reads of prod fail."}};
     },
     kWarn, 1s},
    {"AllBudgetsLast", "ErrorBudget", [](Scene&) {}, kSilent},
};

std::string name_of_case(const testing::TestParamInfo<Case>& info) {
  return info.param.name;
}
INSTANTIATE_TEST_SUITE_P(Mixin, Rules, testing::ValuesIn(kMixin), name_of_case);
INSTANTIATE_TEST_SUITE_P(Health, Rules, testing::ValuesIn(kHealth), name_of_case);

TEST(CompactionStalled, NeedsRevisionsAndTwoHours) {
  auto scene = Scene::of(3);
  WordedEngine engine("prod",
                      {{find_rule("CompactionStalled"), find_rule("CompactionStalled")->tuning}});
  const auto look = [&](double revision, double compacted, Duration after) {
    scene.advance(after);
    scene.set(Metric::kRevision, revision).set(Metric::kCompactRevision, compacted);
    (void)engine.step(scene.now, scene.input());
    return *engine.status()[0].value;
  };
  EXPECT_EQ(look(1'000, 100, 0s), 0);
  EXPECT_EQ(look(300'000, 100, 1h), 0) << "one hour may pass between two compactions";
  EXPECT_EQ(look(500'000, 100, 1h), 499'000);
  EXPECT_EQ(look(500'000, 490'000, 1min), 0) << "compacted";
}

// Without any compaction the history is as old as the cluster, whenever the monitor started.
TEST(CompactionStalled, CountsAllRevisionsOfAClusterThatWasNeverCompacted) {
  auto scene = Scene::of(1);
  scene.set(Metric::kRevision, 480'000).set(Metric::kCompactRevision, 0);
  EXPECT_FALSE(scene.fires("CompactionStalled", 1h)) << "it may have started just now";
  scene.seen.members[0].metrics.emplace().process_start_time =
      std::chrono::duration<double>((scene.now.wall - 3h).time_since_epoch()).count();
  EXPECT_EQ(scene.fires("CompactionStalled", 1min)->value, 480'000);
}

// The 99th percentile covers five minutes.
TEST(SlowDisk, FiresOnlyWhileItIsStillSlow) {
  const auto measured = [](float up_to) {
    return std::make_shared<const model::Durations>(model::Durations{
        {model::Timed::kWalFsync, up_to / 2, 0}, {model::Timed::kWalFsync, up_to, 100}});
  };
  auto scene = Scene::of(1);
  scene.set(Metric::kWalFsyncP99, 2);
  scene.members[0].durations = measured(0.002F);
  EXPECT_FALSE(scene.fires("etcdHighFsyncDurations", 20min)) << "it is fast again";
  scene.members[0].durations = measured(0.8F);
  EXPECT_EQ(scene.fires("etcdHighFsyncDurations", 20min)->severity, kWarn);
  scene.members[0].durations = measured(4);
  EXPECT_EQ(scene.fires("etcdHighFsyncDurations", 20min)->severity, kCrit);
}

TEST(KnownBadVersion, SaysWhichAndWhatIsSafe) {
  struct Row {
    const char* version;
    std::optional<Severity> want;
    const char* says;
  };
  for (const auto& row : {
           Row{"3.5.2", kWarn, "and can lose data. Upgrade to 3.5.37."},
           Row{"3.5.16", Severity::kInfo, "Upgrade to 3.5.37."},
           Row{"3.5.37", kSilent, ""},
           Row{"3.4.44", Severity::kInfo, "No 3.4 release has all the fixes."},
           Row{"3.6.13", Severity::kInfo, "Upgrade to 3.6.18."},
           Row{"3.7.0", Severity::kInfo, "Upgrade to 3.7.5."},
           Row{"3.8.0", kSilent, ""},
           Row{"unknown", kSilent, ""},
       }) {
    SCOPED_TRACE(row.version);
    auto scene = Scene::of(1);
    scene.seen.members[0].status->version = row.version;
    const auto alert = scene.fires("KnownBadVersion", 2min);
    EXPECT_EQ(alert ? std::optional(alert->severity) : std::nullopt, row.want);
    if (alert) {
      EXPECT_THAT(alert->summary, testing::HasSubstr(row.says));
    }
  }
}

TEST(DatabaseSize, IsHeldAgainstTheSmallerOfLimitAndQuota) {
  struct Row {
    const char* name;
    double size;
    std::optional<double> quota;
    std::optional<Severity> want;
  };
  for (const auto& row :
       {Row{"Small", kGiB, {}, kSilent}, Row{"EightyPercentOfTheFlag", 7 * kGiB, {}, kWarn},
        Row{"NearTheQuota", 2 * kGiB - 1, 2 * kGiB, kCrit},
        Row{"LargeQuotaDoesNotLoosenTheFlag", 8 * kGiB, 20 * kGiB, kCrit}}) {
    SCOPED_TRACE(row.name);
    auto scene = Scene::of(1);
    scene.set(Metric::kDbSize, row.size);
    if (row.quota) scene.set(Metric::kDbQuota, *row.quota);
    const auto alert = scene.fires("DatabaseSize", 1min);
    EXPECT_EQ(alert ? std::optional(alert->severity) : std::nullopt, row.want);
  }
}

TEST(QuotaSteps, SaysWhenTheDatabaseIsFull) {
  auto scene = Scene::of(1);
  scene.set(Metric::kDbSize, 0.8 * kGiB).set(Metric::kDbQuota, kGiB);
  struct Row {
    std::optional<Duration> earliest;
    std::optional<Duration> latest;
    const char* says;
  };
  for (const auto& row : {Row{3h, 5h, "GB. It will probably be full in 3 to 5 hours."},
                          Row{30s, 40s, "GB. It will probably be full within a minute."},
                          Row{60h, {}, "GB. It will probably be full in 2 days at the earliest."},
                          Row{{}, {}, "GB."}}) {
    model::LimitForecast forecast{.horizon = 365 * 24h};
    if (row.earliest) forecast.earliest = scene.now.wall + *row.earliest;
    if (row.latest) forecast.latest = scene.now.wall + *row.latest;
    scene.forecasts.db_full = forecast;
    const auto alert = scene.fires("QuotaSteps", 1min);
    ASSERT_TRUE(alert);
    EXPECT_THAT(alert->summary, testing::EndsWith(row.says));
  }
}

// A time at which it will be full would be nonsense.
TEST(QuotaSteps, NamesNoTimeForAFullDatabase) {
  auto scene = Scene::of(1);
  scene.forecasts.db_full =
      model::LimitForecast{.earliest = scene.now.wall, .latest = scene.now.wall, .horizon = 24h};
  scene.set(Metric::kDbSize, kGiB).set(Metric::kDbQuota, kGiB);
  EXPECT_EQ(scene.fires("QuotaSteps", 1min)->summary,
            "The database of prod is 100 % full: 1.1 GB of 1.1 GB.");
  scene.set(Metric::kDbSize, 0.997 * kGiB);
  EXPECT_EQ(scene.fires("QuotaSteps", 1min)->summary,
            "The database of prod is 99.7 % full: 1.1 GB of 1.1 GB.")
      << "the next write may exceed the quota";
  scene.set(Metric::kDbSize, 0.98 * kGiB);
  scene.verdict(model::Check::kAlarmNospace, kCrit);
  EXPECT_EQ(scene.fires("QuotaSteps", 1min)->summary,
            "The database of prod is 98 % full: 1.1 GB of 1.1 GB.")
      << "etcd refuses what would exceed the quota";
}

TEST(QuotaSteps, WarnsOfRefusedWritesOnlyBeforeTheDatabaseIsFull) {
  for (const auto& [share, warns] : {std::pair(0.9, true), std::pair(1.02, false)}) {
    auto scene = Scene::of(1);
    scene.set(Metric::kDbSize, share * kGiB).set(Metric::kDbQuota, kGiB);
    const auto alert = scene.fires("QuotaSteps", 1min);
    ASSERT_TRUE(alert) << share;
    EXPECT_EQ(alert->detail.ends_with("When it is full, etcd refuses writes."), warns) << share;
  }
}

// A benchmark that was started by hand is not compared, so "no benchmarks" could be false.
TEST(BenchmarkRegression, SaysWhichBenchmarksItLacks) {
  EXPECT_EQ(find_rule("BenchmarkRegression")->values.missing_because,
            "too few scheduled benchmarks");
}

TEST(AvailableNodes, FloorIsTheQuorumAndCeilingTheVoters) {
  struct Row {
    int voters, available, flag;
    bool want;
  };
  for (const auto& row :
       {Row{3, 3, 2, false}, Row{3, 2, 2, false}, Row{3, 1, 2, true}, Row{5, 2, 1, true},
        Row{1, 1, 2, false}, Row{3, 2, 3, true}, Row{0, 0, 2, false}}) {
    Scene scene;
    scene.assessment.quorum = {
        .voters = row.voters, .quorum_size = row.voters / 2 + 1, .available = row.available};
    scene.thresholds.min_available_nodes = row.flag;
    EXPECT_EQ(scene.fires("AvailableNodes", 1min).has_value(), row.want)
        << row.voters << '/' << row.available << '/' << row.flag;
  }
}

TEST(AvailableNodes, CountsVotersThatMayWork) {
  auto scene = Scene::of(3);
  scene.assessment.quorum = {.voters = 3, .quorum_size = 2, .available = 0, .unknown = 2};
  EXPECT_FALSE(scene.fires("AvailableNodes", 2min));
}

TEST(QuorumAtRisk, DoesNotClaimALossThatIsUnproven) {
  auto scene = Scene::of(3);
  scene.stop(2);
  scene.assessment.quorum = {
      .voters = 3, .quorum_size = 2, .available = 2, .has_quorum = true, .unknown = 1};
  EXPECT_FALSE(scene.fires("QuorumAtRisk", 6min));
  scene.assessment.quorum.unknown = 0;
  EXPECT_EQ(scene.fires("QuorumAtRisk", 6min).value_or(model::Alert{}).summary,
            "infra3 of prod is down. The cluster still works, but stops if one more member fails.");
}

TEST(HighLatency, NeedsAMedian) {
  auto scene = Scene::of(1);
  EXPECT_FALSE(scene.fires("HighLatency", 1min));
  scene.members[0].read_probe_median_1m_ms = 150;
  const auto alert = scene.fires("HighLatency", 1min);
  ASSERT_TRUE(alert);
  EXPECT_EQ(alert->subject, "infra1");
  EXPECT_THAT(alert->summary, testing::HasSubstr("0.15 s"));
}

TEST(DeadRule, SaysWhichRulesSeeNothingOnceAMemberHasHadPages) {
  auto scene = Scene::of(3);
  const std::vector<BlindRule> blind = {{"Own", {"a_metric", "b_metric"}, {}, false},
                                        {"Broken", {}, "several elements", false},
                                        {"QuotaSteps", {}, {}, true}};
  auto input = scene.input();
  RuleInput seen{input.seen, input.assessment, input.members, input.thresholds, {}, nullptr, blind};
  std::vector<Finding> findings;
  for (auto& member : scene.seen.members) member.scrape = model::ProbeOutcome{};
  for (auto& member : scene.members) member.scrapes = 2;
  dead_rules(seen, findings);
  EXPECT_TRUE(findings.empty()) << "no member has had a third page yet";
  scene.members[0].scrapes = 3;
  dead_rules(seen, findings);
  ASSERT_EQ(findings.size(), 3U) << "members that joined just now hide nothing";
  EXPECT_EQ(findings[0].subject, "Own");
  EXPECT_EQ(findings[0].summary,
            "Your rule Own cannot fire: no member of prod has a_metric, b_metric.");
  EXPECT_EQ(findings[1].summary, "Your rule Broken cannot fire for prod: several elements.");
  EXPECT_EQ(findings[2].severity, model::Severity::kInfo);
  findings.clear();
  for (auto& member : scene.seen.members) member.scrape->error = Error{};
  dead_rules(seen, findings);
  EXPECT_TRUE(findings.empty()) << "without answers no rule can be judged";
}

}  // namespace
}  // namespace etcdmon::alert
