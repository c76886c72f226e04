// What each rule says when it fires and when its alert is resolved, on one sample cluster. The
// texts of findings are in collect/judge/checks_test.cpp.
#include <functional>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/rules/ended.hpp"
#include "alert/rules/prefix_growth.hpp"
#include "alert/testing/scene.hpp"
#include "base/testing/text_fault.hpp"
#include "base/testing/transcript.hpp"
#include "model/testing/states.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using model::Metric;

using Change = std::function<void(Scene&)>;

struct TextCase {
  const char* rule;
  Change fault;
  Change repair;
};

Change set(Metric metric, double value) {
  return [=](Scene& scene) { scene.set(metric, value); };
}
Change set(Metric a, double x, Metric b, double y) {
  return [=](Scene& scene) { scene.set(a, x).set(b, y); };
}

void lose_member(Scene& scene, int count = 1) {
  for (int i = 1; i <= count; ++i) scene.stop(scene.members.size() - static_cast<std::size_t>(i));
  scene.assessment.quorum.available = 3 - count;
  scene.assessment.quorum.failures_tolerated = 0;
  scene.assessment.quorum.has_quorum = count < 2;
}
void recover(Scene& scene) {
  scene.assessment = Scene::of(3).assessment;
}
// The scene lasts for 30 minutes.
void change_leader(Scene& scene) {
  for (int i = 0; i < 5; ++i) {
    scene.assessment.leader.history.push_back(
        {.at_steady = scene.now.steady + 19min + i * 2min, .reason = "re-elected in term 7"});
  }
}

const std::vector<TextCase> kTextCases = {
    {"AlarmActive",
     [](Scene& s) {
       s.seen.alarms = {{.member = MemberId{2}, .type = model::AlarmType::kNospace}};
     },
     [](Scene& s) { s.seen.alarms->clear(); }},
    {"PartitionSuspected",
     [](Scene& s) {
       s.assessment.partition = {.suspected = true,
                                 .text = "infra3 may be cut off from the leader infra1"};
     },
     recover},
    {"RevisionStall", [](Scene& s) { s.assessment.members[2].lag = 2000; },
     [](Scene& s) { s.assessment.members[2].lag = 0; }},
    {"ApplyLag", set(Metric::kApplyLag, 1200), set(Metric::kApplyLag, 0)},
    {"PendingProposals", set(Metric::kProposalsPending, 12), set(Metric::kProposalsPending, 0)},
    {"HeartbeatFailures", set(Metric::kHeartbeatFailureRate, 0.2),
     set(Metric::kHeartbeatFailureRate, 0)},
    {"SlowWatchers", set(Metric::kSlowWatchers, 3, Metric::kPendingEvents, 900),
     set(Metric::kSlowWatchers, 0)},
    {"CompactionStalled",
     [](Scene& s) {
       s.seen.members[0].metrics.emplace().process_start_time = 1e9;
       s.set(Metric::kRevision, 480'000).set(Metric::kCompactRevision, 0);
     },
     set(Metric::kCompactRevision, 479'000)},
    {"FdHigh", set(Metric::kOpenFds, 850, Metric::kMaxFds, 1000), set(Metric::kOpenFds, 100)},
    {"DefragInProgress",
     [](Scene& s) { s.verdict(model::Check::kDefragmenting, model::Severity::kInfo); },
     [](Scene& s) { s.assessment.verdicts.clear(); }},
    {"BackupAge", [](Scene& s) { s.last_backup = s.now.wall - 40h; },
     [](Scene& s) { s.last_backup = s.now.wall; }},
    {"BackupFailing",
     [](Scene& s) {
       s.reported["BackupFailing"] = {{.summary = "The last 2 backups of prod failed: no space."}};
     },
     [](Scene& s) { s.reported.clear(); }},
    {"BackupsMissing",
     [](Scene& s) {
       s.reported["BackupsMissing"] = {{.summary = "3 backups of prod have vanished from /b."}};
     },
     [](Scene& s) { s.reported.clear(); }},
    {"BackupDiskLow",
     [](Scene& s) { s.reported["BackupDiskLow"] = {{.summary = "The disk of prod lacks room."}}; },
     [](Scene& s) { s.reported.clear(); }},
    {"BackupsShared",
     [](Scene& s) { s.reported["BackupsShared"] = {{.summary = "Two clusters are named prod."}}; },
     [](Scene& s) { s.reported.clear(); }},
    {"BackupsUnencrypted",
     [](Scene& s) { s.reported["BackupsUnencrypted"] = {{.summary = "Files of prod are plain."}}; },
     [](Scene& s) { s.reported.clear(); }},
    {"BackupsUnverified",
     [](Scene& s) {
       s.reported["BackupsUnverified"] = {{.summary = "The backups of prod cannot be verified."}};
     },
     [](Scene& s) { s.reported.clear(); }},
    {"NamespaceDeleted",
     [](Scene& s) {
       s.reported["NamespaceDeleted"] = {
           {.subject = "infra", .summary = "The namespace infra was deleted from prod."}};
     },
     [](Scene& s) { s.reported.clear(); }},
    {"ChangeLogShort",
     [](Scene& s) { s.reported["ChangeLogShort"] = {{.summary = "The log of prod lacks room."}}; },
     [](Scene& s) { s.reported.clear(); }},
    {"ChangeLogStalled",
     [](Scene& s) {
       s.reported["ChangeLogStalled"] = {{.summary = "The change log of prod has stalled: full."}};
     },
     [](Scene& s) { s.reported.clear(); }},
    {"BenchmarkRegression", [](Scene& s) { s.benchmark = {52, "P99 6.12 ms, was 4.03 ms"}; },
     [](Scene& s) { s.benchmark = {0, ""}; }},
    {"Anomaly",
     [](Scene& s) {
       s.reported["Anomaly"] = {{.subject = "WAL fsync of m2",
                                 .severity = model::Severity::kInfo,
                                 .summary = "Unusual values in prod: WAL fsync of m2 (48 ms)."}};
     },
     [](Scene& s) { s.reported.clear(); }},
    {"ErrorBudget",
     [](Scene& s) {
       s.reported["ErrorBudget"] = {
           {.subject = "availability", .summary = "The cluster prod often loses quorum briefly."}};
     },
     [](Scene& s) { s.reported.clear(); }},
    {"PrefixGrowth",
     [](Scene& s) {
       s.reported["PrefixGrowth"] = {describe_growth({.prefix = "/registry/pods/",
                                                      .bytes = 1.2e9,
                                                      .bytes_per_day = 8.5e8,
                                                      .usual_bytes_per_day = 1.2e7,
                                                      .quota = 8.59e9},
                                                     "prod")};
     },
     [](Scene& s) { s.reported.clear(); }},
    {"KnownBadVersion", [](Scene& s) { s.seen.members[0].status->version = "3.5.16"; },
     [](Scene& s) { s.seen.members[0].status->version = "3.6.99"; }},
    {"LeaderChanges", change_leader, [](Scene&) {}},
    {"etcdMembersDown", [](Scene& s) { lose_member(s); }, recover},
    {"etcdInsufficientMembers", [](Scene& s) { lose_member(s, 2); }, recover},
    {"etcdNoLeader", set(Metric::kHasLeader, 0), set(Metric::kHasLeader, 1)},
    {"etcdHighNumberOfLeaderChanges", change_leader, recover},
    {"etcdHighNumberOfFailedGRPCRequests", set(Metric::kErrorRatio, 0.1, Metric::kRequestRate, 100),
     set(Metric::kErrorRatio, 0)},
    {"etcdGRPCRequestsSlow", set(Metric::kServerReadP99, 1.03), set(Metric::kServerReadP99, 0.01)},
    {"etcdMemberCommunicationSlow", set(Metric::kPeerRttP99, 0.3), set(Metric::kPeerRttP99, 0.01)},
    {"etcdHighNumberOfFailedProposals", set(Metric::kProposalsFailedRate, 5.6),
     set(Metric::kProposalsFailedRate, 0)},
    {"etcdHighFsyncDurations", set(Metric::kWalFsyncP99, 1.88), set(Metric::kWalFsyncP99, 0.002)},
    {"etcdHighCommitDurations", set(Metric::kBackendCommitP99, 0.3),
     set(Metric::kBackendCommitP99, 0.002)},
    {"etcdDatabaseQuotaLowSpace", set(Metric::kDbSize, 2.06e9, Metric::kDbQuota, 2.147e9),
     set(Metric::kDbSize, 1e9)},
    {"etcdExcessiveDatabaseGrowth", set(Metric::kDbSizeIn4h, 2.9e9, Metric::kDbQuota, 2.147e9),
     set(Metric::kDbSizeIn4h, 1e9)},
    {"etcdDatabaseHighFragmentationRatio", set(Metric::kDbSizeInUse, 3e8, Metric::kDbSize, 1e9),
     set(Metric::kDbSize, 3.1e8)},
    {"FsyncSlow", set(Metric::kWalFsyncP99, 0.012), set(Metric::kWalFsyncP99, 0.002)},
    {"CommitSlow", set(Metric::kBackendCommitP99, 0.03), set(Metric::kBackendCommitP99, 0.002)},
    {"QuotaSteps",
     [](Scene& s) {
       s.set(Metric::kDbSize, 1.89e9).set(Metric::kDbQuota, 2.147e9);
       const auto now = s.now.wall;
       s.forecasts.db_full = model::LimitForecast{.earliest = now + 3h, .latest = now + 6h};
     },
     set(Metric::kDbSize, 1e9)},
    {"HighLatency", [](Scene& s) { s.members[0].read_probe_median_1m_ms = 150; },
     [](Scene& s) { s.members[0].read_probe_median_1m_ms = 2; }},
    {"DatabaseSize", set(Metric::kDbSize, 7.6e9), set(Metric::kDbSize, 1e9)},
    {"AvailableNodes",
     [](Scene& s) {
       s.thresholds.min_available_nodes = 3;
       lose_member(s);
     },
     recover},
    {"DeadRule",
     [](Scene& s) {
       for (auto& member : s.seen.members) member.scrape = model::ProbeOutcome{};
       for (auto& member : s.members) member.scrapes = 3;
     },
     set(Metric::kProposalsPending, 0)},
    {"QuorumAtRisk", [](Scene& s) { lose_member(s); }, recover},
};

class Texts : public testing::TestWithParam<TextCase> {};

TEST_P(Texts, FiringAndResolved) {
  const auto& tested = GetParam();
  auto scene = Scene::of(3);
  std::vector<ActiveRule> rules;
  for (const std::string_view name :
       {std::string_view(tested.rule), std::string_view("PendingProposals")}) {
    if (rules.empty() || rules[0].rule->name != name)
      rules.push_back({find_rule(name), find_rule(name)->tuning});
  }
  WordedEngine engine("prod", rules);
  std::string fires;
  std::string ends;
  const auto step = [&] {
    for (const auto& event : engine.step(scene.now, scene.input())) {
      if (event.alert.rule != tested.rule) continue;
      if (event.what == model::AlertEvent::What::kResolved) ends = event.alert.summary;
      EXPECT_TRUE(ends.empty() || event.alert.detail.empty());
    }
    for (const auto& alert : *engine.active()) {
      if (alert->rule == tested.rule && alert->state == model::AlertState::kFiring)
        fires = alert->summary;
    }
  };
  tested.fault(scene);
  step();
  for (int i = 0; i < 3; ++i) {
    scene.advance(10min);
    step();
  }
  tested.repair(scene);
  // DeadRule learns of new data one step later.
  for (const auto time : {Duration(1min), Duration(1h)}) {
    scene.advance(time);
    step();
  }
  expect_transcript("rules", {fires, ends});
  for (const auto* text : {&fires, &ends}) EXPECT_EQ(text_fault(*text, "prod", "infra"), "");
}

INSTANTIATE_TEST_SUITE_P(Table, Texts, testing::ValuesIn(kTextCases),
                         [](const auto& tested) { return std::string(tested.param.rule); });

model::Alert alert_of(std::string_view rule, std::string subject, std::string member_id) {
  model::Alert alert;
  alert.rule = rule;
  alert.cluster = "prod";
  alert.subject = std::move(subject);
  if (!member_id.empty())
    alert.labels = std::map<std::string, std::string>{{"member_id", std::move(member_id)}};
  return alert;
}

TEST(Texts, EveryRuleHasATextForItsEnd) {
  const auto scene = Scene::of(3);
  const auto general = ended_text(scene.input(), alert_of("unknown", "", ""), {220s});
  EXPECT_EQ(general, "A problem with prod is resolved. It lasted 3 min 40 s.");
  for (const auto& rule : catalogue()) {
    const auto text = ended_text(scene.input(), alert_of(rule.name, "infra2", "2"), {220s});
    EXPECT_EQ(text_fault(text, "prod", "infra2"), "") << rule.name;
    EXPECT_NE(text, general) << "no text for the end of " << rule.name;
  }
  EXPECT_EQ(ended_text(scene.input(), alert_of("MemberUnreachable", "infra3", "3"), {220s}),
            "infra3 of prod is responding again. It was down for 3 min 40 s.");
  auto cut_off = alert_of("MemberUnreachable", "infra3", "3");
  cut_off.member_state = model::State::kOutOfReach;
  EXPECT_EQ(ended_text(scene.input(), cut_off, {220s}),
            "infra3 of prod is responding again. This monitor could not reach it for 3 min 40 s.");
}

TEST(Texts, AnEndNamesASubjectThatIsEmptyOrNotPrintable) {
  const auto scene = Scene::of(3);
  const struct {
    const char* rule;
    const char* subject;
    const char* begins;
  } rows[] = {
      {"PrefixGrowth", "",
       "The database of prod is no longer filling up with keys without a slash."},
      {"PrefixGrowth", "/a\nb/",
       "The database of prod is no longer filling up with keys under /a b/."},
      {"QuotaSteps", "", "The database of prod has space again."},
  };
  for (const auto& row : rows) {
    const auto text = ended_text(scene.input(), alert_of(row.rule, row.subject, ""), {220s});
    EXPECT_TRUE(text.starts_with(row.begins)) << text;
  }
}

void raise_nospace(Scene& scene) {
  scene.verdict(model::Check::kAlarmNospace, model::Severity::kCritical);
}

TEST(Texts, AProblemThatSomethingWorseHidesIsNotOver) {
  constexpr const char* kOver = "";
  constexpr const char* kSilent =
      "infra3 of prod now has a different problem: it is not responding.";
  constexpr const char* kRefuses =
      "The cluster prod now has a different problem: it refuses all writes.";
  constexpr const char* kNoWrites =
      "The cluster prod now has a different problem: it is not accepting writes.";
  const Change two_down = [](Scene& s) {
    lose_member(s, 2);
    model::set_reach(s.assessment.members[2], model::Reach::kReachable);
  };
  const Change hangs = [](Scene& s) {
    model::set_reach(s.assessment.members[2], model::Reach::kHung);
  };
  const Change unknown = [](Scene& s) { s.assessment.quorum.has_quorum.reset(); };
  struct Row {
    const char* name;
    const char* rule;
    Change now;
    const char* says;
  };
  for (const auto& row : {
           Row{"QuorumWasLost", "QuorumAtRisk", two_down, kNoWrites},
           Row{"QuorumIsAboutToBeLost", "QuorumAtRisk",
               [&](Scene& s) {
                 two_down(s);
                 s.assessment.quorum.has_quorum = true;
               },
               "The cluster prod now has a different problem: too few of its members are up."},
           Row{"ItHangsNow", "MemberUnreachable", hangs, kSilent},
           Row{"ASlowMemberIsDown", "HighLatency", hangs, kSilent},
           Row{"NoRequestsSucceedWithoutQuorum", "etcdHighNumberOfFailedGRPCRequests", two_down,
               kNoWrites},
           Row{"NoDiskIsSlowWithoutWrites", "etcdHighFsyncDurations", two_down, kNoWrites},
           Row{"AFullDatabaseDoesNotGrow", "etcdExcessiveDatabaseGrowth", raise_nospace, kRefuses},
           Row{"SpaceIsOfNoUseBeforeTheAlarmIsDisarmed", "QuotaSteps", raise_nospace, kRefuses},
           Row{"AFullDatabaseHidesNoMember", "MemberUnreachable", raise_nospace, kOver},
           Row{"WithoutPermissionMetricsAreProof", "etcdHighFsyncDurations", unknown, kOver},
           Row{"ItWasBetweenTheOthers", "Partition", [](Scene& s) { lose_member(s); }, kOver},
           Row{"ADeadMemberHasNoLinks", "Partition",
               [](Scene& s) {
                 lose_member(s);
                 for (auto& member : s.assessment.members) member.since = s.now.steady;
               },
               "The cluster prod now has a different problem: not all of its members are up."},
           Row{"ItLeftTheCluster", "HighLatency",
               [&](Scene& s) {
                 two_down(s);
                 s.seen.members.pop_back();
                 s.assessment.members.pop_back();
               },
               kOver},
       }) {
    auto scene = Scene::of(3);
    row.now(scene);
    const std::string_view rule = row.rule;
    const bool of_cluster = rule == "QuorumAtRisk" || rule == "Partition";
    const auto alert = alert_of(row.rule, of_cluster ? "" : "infra3", of_cluster ? "" : "3");
    const auto obstacle = obstacle_in(scene, alert);
    const bool is_hidden = obstacle > Obstacle::kUnobserved;
    EXPECT_EQ(is_hidden ? hidden_text(alert, obstacle) : kOver, row.says) << row.name;
  }
}

TEST(Texts, ACertificateIsReplacedWhenItsMemberAnswers) {
  auto scene = Scene::of(3);
  const auto of_member = alert_of("CertificateExpired", "infra3 client url", "3");
  const auto own = alert_of("CertificateExpired", "our client certificate", "");
  lose_member(scene, 1);
  EXPECT_EQ(obstacle_in(scene, of_member), Obstacle::kUnobserved) << "it has still expired";
  EXPECT_EQ(obstacle_in(scene, own), Obstacle::kNone);
  lose_member(scene, 3);
  EXPECT_EQ(obstacle_in(scene, own), Obstacle::kUnobserved);
}

// As after a restart of the monitor while all members are down.
TEST(Texts, NothingEndsWhileNoMemberIsKnown) {
  const Scene scene;
  for (const auto* rule : {"QuorumLost", "MemberUnreachable", "AlarmNospace", "HighLatency",
                           "CertificateExpired", "NotAuthorised"}) {
    EXPECT_EQ(obstacle_in(scene, alert_of(rule, "infra1", "1")), Obstacle::kUnobserved) << rule;
  }
}

TEST(Texts, AnAlertWithoutValuesIsNotSaidToBeOver) {
  const auto scene = Scene::of(3);
  const Ending unknown{.lasted = 220s, .has_values = false};
  EXPECT_EQ(ended_text(scene.input(), alert_of("FdHigh", "infra2", "2"), unknown),
            "FdHigh may be ongoing on infra2 of prod: there has been no data for 10 minutes. It "
            "lasted at least 3 min 40 s.");
  EXPECT_EQ(ended_text(scene.input(), alert_of("CompactionStalled", "", ""), unknown),
            "CompactionStalled may be ongoing on prod: there has been no data for 10 minutes. It "
            "lasted at least 3 min 40 s.");
}

TEST(Texts, AMemberThatLeftHasNoProblem) {
  auto scene = Scene::of(3);
  scene.seen.members.pop_back();
  scene.assessment.members.pop_back();
  EXPECT_EQ(ended_text(scene.input(), alert_of("MemberUnreachable", "infra3", "3"), {220s}),
            "infra3 is no longer a member of prod. This problem lasted 3 min 40 s.");
  EXPECT_EQ(ended_text(scene.input(), alert_of("MemberUnreachable", "infra2", "3"), {220s}),
            "infra2 of prod has been replaced by a new member. This problem lasted 3 min 40 s.");
}

TEST(Texts, AnAlertDoesNotResolveWhileSomethingWorseHidesItsProblem) {
  auto scene = Scene::of(3);
  const auto* const rule = find_rule("QuorumAtRisk");
  WordedEngine engine("prod", {{rule, rule->tuning}});
  lose_member(scene);
  (void)engine.step(scene.now, scene.input());
  scene.advance(6min);
  (void)engine.step(scene.now, scene.input());
  lose_member(scene, 2);
  for (const auto time : {Duration(5min), Duration(2h)}) {
    scene.advance(time);
    EXPECT_TRUE(engine.step(scene.now, scene.input()).empty());
  }
  ASSERT_EQ(engine.active()->size(), 1U);
  EXPECT_EQ(engine.active()->front()->summary,
            "The cluster prod now has a different problem: it is not accepting writes.");
  recover(scene);
  scene.advance(1min);
  const auto events = engine.step(scene.now, scene.input());
  ASSERT_EQ(events.size(), 1U);
  EXPECT_EQ(
      events[0].alert.summary,
      "The cluster prod can tolerate a member failure again. It had no redundancy for 6 min.");
}

TEST(Texts, UsersRulesKeepTheirOwnWords) {
  auto alert = alert_of("SlowDisk", "infra3", "3");
  alert.summary = "infra3 syncs in 2.5s";
  EXPECT_EQ(ended_user_text(alert, {220s}, true),
            "Resolved after 3 min 40 s: infra3 syncs in 2.5s");
  EXPECT_EQ(ended_user_text(alert, {220s}, false),
            "SlowDisk is no longer firing for infra3 of prod. It fired for 3 min 40 s.");
  alert.summary.clear();
  EXPECT_EQ(ended_user_text(alert, {220s}, true), ended_user_text(alert, {220s}, false));
}

TEST(Texts, AnOutageLastsUntilTheRestoredClusterResponds) {
  auto scene = Scene::of(3);
  const auto* const rule = find_rule("QuorumLost");
  WordedEngine engine("prod", {{rule, rule->tuning}});
  std::string last;
  const auto run = [&](int seconds) {
    for (; seconds > 0; --seconds) {
      scene.advance(1s);
      for (const auto& event : engine.step(scene.now, scene.input())) last = event.alert.summary;
    }
  };
  lose_member(scene, 3);
  scene.assessment.verdicts = {
      {model::Check::kQuorumLost, model::Severity::kCritical, {}, {}, {}, {}, scene.now.steady}};
  run(30);
  scene.assessment.verdicts.clear();
  scene.assessment.quorum.has_quorum.reset();
  scene.seen.membership.restored_as = ClusterId{88};
  run(10);
  scene.seen.membership.restored_as.reset();
  run(2);
  recover(scene);
  run(30);
  EXPECT_EQ(last, "The cluster prod is available again. It was down for 30 s.");
}

}  // namespace
}  // namespace etcdmon::alert
