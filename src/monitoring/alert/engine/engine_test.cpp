#include "alert/engine/engine.hpp"

#include <utility>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/testing/scene.hpp"
#include "model/testing/states.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using model::AlertEvent;
using model::Severity;

std::vector<std::string> event_names(const std::vector<AlertEvent>& events) {
  std::vector<std::string> out;
  for (const auto& event : events)
    out.push_back(
        fmt::format("{} {} {}", model::name_of(event.what), event.alert.rule, event.alert.subject));
  return out;
}

// One measured rule with limits for warning and critical.
ActiveRule fsync_rule() {
  ActiveRule active{find_rule("etcdHighFsyncDurations"), {}};
  active.tuning = active.rule->tuning;
  active.tuning.wait = {0s, 600s, 300s};
  return active;
}

TEST(Engine, AlertsHaveAnInstanceAndTheLabelsOfTheirCluster) {
  auto scene = Scene::of(3);
  WordedEngine engine("prod", default_rules(), {}, {{"team", "shop"}});
  scene.verdict(model::Check::kMemberUnreachable, Severity::kWarning);
  const auto labels = *engine.step(scene.now, scene.input()).at(0).alert.labels;
  EXPECT_EQ(labels.at("instance"), "prod/infra1");
  EXPECT_EQ(labels.at("team"), "shop");
  WordedEngine reloaded("prod", default_rules(), {}, {{"team", "search"}});
  reloaded.restore(engine.state());
  EXPECT_EQ(reloaded.active()->at(0)->labels->at("team"), "search");
}

TEST(Engine, PendingThenFiringThenResolved) {
  auto scene = Scene::of(3);
  WordedEngine engine("prod");
  scene.verdict(model::Check::kMemberUnreachable, Severity::kWarning);
  EXPECT_THAT(event_names(engine.step(scene.now, scene.input())),
              testing::ElementsAre("pending MemberUnreachable infra1"));
  scene.advance(59s);
  EXPECT_TRUE(engine.step(scene.now, scene.input()).empty());
  scene.advance(1s);
  EXPECT_THAT(event_names(engine.step(scene.now, scene.input())),
              testing::ElementsAre("firing MemberUnreachable infra1"));
  scene.assessment.verdicts.clear();
  scene.advance(5s);
  EXPECT_TRUE(engine.step(scene.now, scene.input()).empty()) << "keeps firing for 10 s";
  scene.advance(10s);
  EXPECT_THAT(event_names(engine.step(scene.now, scene.input())),
              testing::ElementsAre("resolved MemberUnreachable infra1"));
  EXPECT_TRUE(engine.active()->empty());
}

TEST(Engine, AFindingWithTooLittleEvidenceStaysPending) {
  auto scene = Scene::of(3);
  WordedEngine engine("prod");
  const auto step_with = [&](bool stays_pending) {
    scene.reported["BackupFailing"] = {{.summary = "It failed.", .stays_pending = stays_pending}};
    scene.advance(1h);
    return event_names(engine.step(scene.now, scene.input()));
  };
  for (int hour = 0; hour < 2; ++hour) EXPECT_THAT(step_with(true), testing::IsEmpty());
  ASSERT_EQ(engine.active()->size(), 1U);
  EXPECT_EQ(engine.active()->front()->state, model::AlertState::kPending);
  EXPECT_THAT(step_with(false), testing::ElementsAre("firing BackupFailing "));
  EXPECT_THAT(step_with(true), testing::IsEmpty()) << "it continues";
}

TEST(Engine, SaysWhenItWillHaveSomethingToTell) {
  auto scene = Scene::of(3);
  WordedEngine engine("prod");
  (void)engine.step(scene.now, scene.input());
  EXPECT_FALSE(engine.next_due());
  const auto began = scene.now.steady;
  scene.verdict(model::Check::kMemberUnreachable, Severity::kWarning);
  (void)engine.step(scene.now, scene.input());
  EXPECT_EQ(engine.next_due(), began + 60s) << "it fires then";
  scene.advance(60s);
  (void)engine.step(scene.now, scene.input());
  EXPECT_FALSE(engine.next_due());
  scene.assessment.verdicts.clear();
  scene.advance(1s);
  (void)engine.step(scene.now, scene.input());
  EXPECT_EQ(engine.next_due(), began + 70s) << "it is over then";
}

TEST(Engine, AlertsThatStayAsTheyAreAreSharedByAllViews) {
  auto scene = Scene::of(2);
  scene.set(model::Metric::kWalFsyncP99, 0.6).set(model::Metric::kWalFsyncP99, 0.7, 1);
  WordedEngine engine("prod", {fsync_rule()});
  (void)engine.step(scene.now, scene.input());
  const auto before = *engine.active();
  scene.advance(1s);
  scene.set(model::Metric::kWalFsyncP99, 0.8, 1);
  (void)engine.step(scene.now, scene.input());
  EXPECT_EQ(engine.active()->at(0), before[0]);
  EXPECT_NE(engine.active()->at(1), before[1]);
  EXPECT_EQ(before[1]->value, 0.7) << "a copy taken earlier does not change";
}

TEST(Engine, AfterARestartWhatIsNotFoundYetIsNotTakenForOver) {
  auto scene = Scene::of(3);
  WordedEngine before("prod");
  scene.verdict(model::Check::kAlarmNospace, Severity::kCritical);
  scene.verdict(model::Check::kMemberUnreachable, Severity::kWarning);
  (void)before.step(scene.now, scene.input());
  scene.advance(30s);
  (void)before.step(scene.now, scene.input());
  scene.advance(1h);
  WordedEngine after("prod");
  after.restore(before.state(), scene.now.steady + 90s);
  const auto verdicts = std::exchange(scene.assessment.verdicts, {});
  auto& contact = scene.assessment.members[0].state.contact;
  const auto known = std::exchange(contact, model::Contact::kUntried);
  EXPECT_TRUE(after.step(scene.now, scene.input()).empty());
  EXPECT_EQ(after.active()->size(), 2U);
  scene.advance(60s);
  contact = known;
  scene.assessment.verdicts = verdicts;
  EXPECT_THAT(event_names(after.step(scene.now, scene.input())), testing::IsEmpty())
      << "the hour without the monitor is no part of its minute";
  scene.advance(29s);
  EXPECT_THAT(event_names(after.step(scene.now, scene.input())), testing::IsEmpty());
  scene.advance(1s);
  EXPECT_THAT(event_names(after.step(scene.now, scene.input())),
              testing::ElementsAre("firing MemberUnreachable infra1"))
      << "the half minute before the restart counts";
  scene.assessment.verdicts.clear();
  scene.advance(60s);
  EXPECT_THAT(event_names(after.step(scene.now, scene.input())),
              testing::UnorderedElementsAre("resolved AlarmNospace infra1",
                                            "resolved MemberUnreachable infra1"));
}

TEST(Engine, AdvisesTheNextStepUntilTheAlertResolves) {
  auto scene = Scene::of(3);
  WordedEngine engine("prod");
  EXPECT_FALSE(scene.view(engine).conclusion.lead);
  model::set_reach(scene.assessment.members[2], model::Reach::kUnreachable);
  scene.verdict(model::Check::kMemberUnreachable, Severity::kWarning, "infra3", MemberId{3});
  const auto began = engine.step(scene.now, scene.input());
  ASSERT_FALSE(began.empty());
  EXPECT_THAT(began[0].alert.next->text,
              testing::StartsWith("Start infra3, and do not restart anything else."));
  EXPECT_EQ(scene.view(engine).conclusion.lead->rule, "MemberUnreachable");
  scene.advance(120s);
  (void)engine.step(scene.now, scene.input());

  scene.assessment.members[2].cause = Cause::kTimeout;
  scene.advance(1s);
  (void)engine.step(scene.now, scene.input());
  EXPECT_THAT(engine.active()->front()->next->text, testing::StartsWith("Start the host of infra3"))
      << "it follows the state of the cluster";

  for (auto& member : scene.assessment.members) model::set_reach(member, model::Reach::kReachable);
  scene.assessment.verdicts.clear();
  scene.advance(5s);
  (void)engine.step(scene.now, scene.input());
  EXPECT_FALSE(engine.active()->empty());
  EXPECT_FALSE(scene.view(engine).conclusion.lead) << "the alert still fires, but all is well";
  scene.advance(10s);
  const auto ended = engine.step(scene.now, scene.input());
  ASSERT_FALSE(ended.empty());
  EXPECT_EQ(*ended[0].alert.next, model::Advice{});
}

// Reminders and escalations send it without an event.
TEST(Engine, TheNextStepHasTheCurrentRevision) {
  auto scene = Scene::of(3);
  WordedEngine engine("prod");
  scene.verdict(model::Check::kAlarmNospace, Severity::kCritical);
  // `repair now` reads the revision itself, but it is not advised while a voter is down.
  model::set_reach(scene.assessment.members[2], model::Reach::kUnreachable);
  for (const int revision : {480'000, 490'000}) {
    for (auto& member : scene.seen.members) member.status->revision = revision;
    (void)engine.step(scene.now, scene.input());
    EXPECT_THAT(engine.active()->front()->next->command,
                testing::HasSubstr(fmt::format("compaction --physical {} ", revision)));
    scene.advance(10s);
  }
}

// A dead host first keeps its connections, so it seems to hang.
TEST(Engine, AMemberThatIsDownFiresAMinuteAfterItsLastSignOfLife) {
  auto scene = Scene::of(3);
  WordedEngine engine("prod");
  const auto silent_since = scene.now.steady;
  scene.advance(4s);
  scene.verdict(model::Check::kMemberHung, Severity::kWarning);
  scene.assessment.verdicts[0].since = silent_since;
  (void)engine.step(scene.now, scene.input());
  scene.advance(26s);
  scene.assessment.verdicts[0].check = model::Check::kMemberUnreachable;
  (void)engine.step(scene.now, scene.input());
  EXPECT_EQ(engine.next_due(), silent_since + 60s);
  scene.advance(29s);
  EXPECT_THAT(event_names(engine.step(scene.now, scene.input())), testing::IsEmpty());
  scene.advance(1s);
  EXPECT_THAT(event_names(engine.step(scene.now, scene.input())),
              testing::ElementsAre("firing MemberUnreachable infra1"));
}

TEST(Engine, AFindingThatEndsBeforeItsWaitRaisesNoAlert) {
  auto scene = Scene::of(3);
  WordedEngine engine("prod");
  scene.verdict(model::Check::kMemberUnreachable, Severity::kWarning);
  (void)engine.step(scene.now, scene.input());
  scene.assessment.verdicts.clear();
  scene.advance(30s);
  EXPECT_TRUE(engine.step(scene.now, scene.input()).empty());
  EXPECT_TRUE(engine.active()->empty());
}

TEST(Engine, HigherSeverityIsReportedLowerIsNot) {
  auto scene = Scene::of(3);
  WordedEngine engine("prod");
  scene.verdict(model::Check::kAlarmNospace, Severity::kWarning);
  EXPECT_THAT(event_names(engine.step(scene.now, scene.input())),
              testing::ElementsAre("firing AlarmNospace infra1"));
  scene.assessment.verdicts[0].severity = Severity::kCritical;
  scene.advance(1s);
  EXPECT_THAT(event_names(engine.step(scene.now, scene.input())),
              testing::ElementsAre("changed AlarmNospace infra1"));
  scene.assessment.verdicts[0].severity = Severity::kWarning;
  scene.advance(1s);
  EXPECT_TRUE(engine.step(scene.now, scene.input()).empty());
}

TEST(Engine, ASteppedWallClockChangesNothing) {
  auto scene = Scene::of(3);
  WordedEngine engine("prod");
  scene.verdict(model::Check::kMemberUnreachable, Severity::kWarning);
  (void)engine.step(scene.now, scene.input());
  scene.now.wall += 24h;
  scene.now.steady += 1s;
  EXPECT_TRUE(engine.step(scene.now, scene.input()).empty());
}

TEST(Engine, StateIsTakenOverByAnotherEngine) {
  auto scene = Scene::of(3);
  WordedEngine before("prod");
  scene.verdict(model::Check::kMemberUnreachable, Severity::kWarning);
  (void)before.step(scene.now, scene.input());
  scene.advance(30s);
  (void)before.step(scene.now, scene.input());
  WordedEngine after("prod");
  after.restore(before.state());
  EXPECT_THAT(event_names(after.step(scene.now, scene.input())), testing::IsEmpty());
  scene.advance(30s);
  EXPECT_THAT(event_names(after.step(scene.now, scene.input())),
              testing::ElementsAre("firing MemberUnreachable infra1"));
}

TEST(Engine, AStalledCompactionContinuesAfterARestart) {
  using model::Metric;
  const std::vector<ActiveRule> rules{
      {find_rule("CompactionStalled"), find_rule("CompactionStalled")->tuning}};
  auto scene = Scene::of(1);
  WordedEngine before("prod", rules);
  scene.set(Metric::kCompactRevision, 1'000).set(Metric::kRevision, 2'000);
  (void)before.step(scene.now, scene.input());
  scene.advance(3h);
  scene.set(Metric::kRevision, 300'000);
  (void)before.step(scene.now, scene.input());
  scene.advance(1min);
  EXPECT_THAT(event_names(before.step(scene.now, scene.input())),
              testing::ElementsAre("firing CompactionStalled "));
  for (const bool compacted : {false, true}) {
    WordedEngine after("prod", rules);
    after.restore(before.state());
    scene.advance(1min);
    if (compacted) scene.set(Metric::kCompactRevision, 299'000);
    auto events = after.step(scene.now, scene.input()).size();
    scene.advance(2min);
    events += after.step(scene.now, scene.input()).size();
    EXPECT_EQ(events, compacted ? 1U : 0U);
  }
}

TEST(Engine, PatienceAfterARestartIsOnlyForWhatWasNotFoundYet) {
  auto scene = Scene::of(3);
  scene.verdict(model::Check::kAlarmNospace, Severity::kCritical);
  WordedEngine before("prod");
  EXPECT_THAT(event_names(before.step(scene.now, scene.input())),
              testing::Contains("firing AlarmNospace infra1"));
  WordedEngine after("prod");
  after.restore(before.state(), scene.now.steady + 90s);
  scene.advance(1s);
  EXPECT_TRUE(after.step(scene.now, scene.input()).empty());
  scene.assessment.verdicts.clear();
  scene.advance(31s);
  EXPECT_THAT(event_names(after.step(scene.now, scene.input())),
              testing::ElementsAre("resolved AlarmNospace infra1"))
      << "it was seen after the restart, and is over";
}

TEST(Engine, EachSeverityHasItsOwnPatience) {
  auto scene = Scene::of(1);
  scene.set(model::Metric::kWalFsyncP99, 2.0);
  WordedEngine engine("prod", {fsync_rule()});
  (void)engine.step(scene.now, scene.input());
  scene.advance(300s);
  EXPECT_THAT(event_names(engine.step(scene.now, scene.input())),
              testing::ElementsAre("firing etcdHighFsyncDurations infra1"));
  EXPECT_EQ(engine.active()->at(0)->severity, Severity::kCritical);

  // Always beyond the warning limit, not always beyond the critical one.
  scene.set(model::Metric::kWalFsyncP99, 0.7);
  scene.advance(300s);
  EXPECT_TRUE(engine.step(scene.now, scene.input()).empty());
  EXPECT_EQ(engine.active()->at(0)->severity, Severity::kWarning);

  scene.set(model::Metric::kWalFsyncP99, 2.0);
  (void)engine.step(scene.now, scene.input());
  EXPECT_EQ(engine.active()->at(0)->severity, Severity::kWarning) << "not for long enough yet";
  scene.advance(300s);
  EXPECT_THAT(event_names(engine.step(scene.now, scene.input())),
              testing::ElementsAre("changed etcdHighFsyncDurations infra1"));
}

TEST(Engine, AWarningBecomesCriticalByTimeAlone) {
  auto scene = Scene::of(3);
  scene.assessment.quorum.available = 2;
  scene.assessment.quorum.failures_tolerated = 0;
  WordedEngine engine("prod");
  const auto pending = engine.step(scene.now, scene.input());
  ASSERT_EQ(pending.size(), 1U);
  EXPECT_EQ(pending[0].alert.severity, Severity::kWarning) << "what it will fire as first";
  scene.advance(5min);
  EXPECT_THAT(event_names(engine.step(scene.now, scene.input())),
              testing::ElementsAre("firing QuorumAtRisk "));
  EXPECT_EQ(engine.active()->at(0)->severity, Severity::kWarning);
  scene.advance(55min);
  EXPECT_THAT(event_names(engine.step(scene.now, scene.input())),
              testing::ElementsAre("changed QuorumAtRisk "));
  EXPECT_EQ(engine.active()->at(0)->severity, Severity::kCritical);
}

TEST(Engine, AClusterWithoutASpareIsReportedOnce) {
  auto scene = Scene::of(1);
  WordedEngine engine("prod", {{find_rule("QuorumAtRisk"), find_rule("QuorumAtRisk")->tuning}});
  (void)engine.step(scene.now, scene.input());
  scene.advance(5min);
  EXPECT_THAT(event_names(engine.step(scene.now, scene.input())),
              testing::ElementsAre("firing QuorumAtRisk "));
  scene.assessment.quorum.available = 0;
  scene.assessment.quorum.has_quorum = false;
  scene.advance(2min);
  EXPECT_TRUE(engine.step(scene.now, scene.input()).empty()) << "its only member restarted";
}

TEST(Engine, ABusyMemberBringsNothingNewAndEndsNothing) {
  using model::Metric;
  auto scene = Scene::of(2);
  WordedEngine engine("prod", {{find_rule("ApplyLag"), find_rule("ApplyLag")->tuning}});
  scene.set(Metric::kApplyLag, 2000);
  (void)engine.step(scene.now, scene.input());
  scene.advance(1min);
  EXPECT_THAT(event_names(engine.step(scene.now, scene.input())),
              testing::ElementsAre("firing ApplyLag infra1"));
  scene.set(Metric::kApplyLag, 2000, 1);
  scene.set(Metric::kDefragInflight, 1).set(Metric::kDefragInflight, 1, 1);
  for (int i = 0; i < 2; ++i) {
    scene.advance(2min);
    EXPECT_TRUE(engine.step(scene.now, scene.input()).empty());
  }
  scene.set(Metric::kDefragInflight, 0, 1);
  EXPECT_THAT(event_names(engine.step(scene.now, scene.input())),
              testing::ElementsAre("pending ApplyLag infra2"))
      << "its minute begins now";
  model::set_reach(scene.assessment.members[1], model::Reach::kBackendBusy);
  scene.advance(1min);
  EXPECT_THAT(event_names(engine.step(scene.now, scene.input())),
              testing::ElementsAre("firing ApplyLag infra2"))
      << "a disk that stalls again and again is no excuse";
}

// A read succeeds some seconds before the second member is known to answer.
TEST(Engine, NothingFiresAtTheMomentWhenAQuorumReturns) {
  auto scene = Scene::of(3);
  WordedEngine engine("prod", default_rules());
  scene.verdict(model::Check::kQuorumLost, Severity::kCritical, "", MemberId{});
  scene.assessment.quorum.available = 1;
  scene.assessment.quorum.has_quorum = false;
  for (int i = 0; i < 80; ++i) {
    (void)engine.step(scene.now, scene.input());
    scene.advance(1s);
  }
  scene.assessment.verdicts.clear();
  scene.assessment.quorum.has_quorum = true;
  for (int i = 0; i < 5; ++i) {
    EXPECT_THAT(event_names(engine.step(scene.now, scene.input())), testing::IsEmpty());
    scene.advance(1s);
  }
}

// All members have the same data, and each of them has its own file.
TEST(Engine, AFullDatabaseIsOneCriticalAlert) {
  using model::Metric;
  constexpr double kGiB = 1U << 30U;
  auto scene = Scene::of(3);
  const auto fill = [&](double share) {
    for (std::size_t i = 0; i < 3; ++i)
      scene.set(Metric::kDbSize, share * kGiB, i).set(Metric::kDbQuota, kGiB, i);
    scene.set(Metric::kDbSizeIn4h, 2 * share * kGiB);
  };
  WordedEngine engine("prod", default_rules());
  std::vector<std::string> fired;
  const auto run = [&](std::chrono::minutes time) {
    for (auto left = Duration(time); left > 0s; left -= 10s) {
      for (const auto& event : engine.step(scene.now, scene.input())) {
        if (event.what == AlertEvent::What::kFiring && event.alert.severity > Severity::kInfo)
          fired.push_back(event.alert.rule + " " + event.alert.subject);
      }
      scene.advance(10s);
    }
    return std::exchange(fired, {});
  };
  fill(1);
  scene.verdict(model::Check::kAlarmNospace, Severity::kCritical);
  EXPECT_THAT(run(20min), testing::ElementsAre("AlarmNospace infra1"));

  // infra3 stops, the others are compacted and defragmented, and the alarm is disarmed.
  scene.seen.members[2].status->db_size = static_cast<std::uint64_t>(kGiB);
  scene.members[2].values = {};
  model::set_reach(scene.assessment.members[2], model::Reach::kUnreachable);
  for (const std::size_t i : {0U, 1U})
    scene.set(Metric::kDbSize, 0.2 * kGiB, i).set(Metric::kDbSizeIn4h, 0.2 * kGiB, i);
  scene.assessment.verdicts.clear();
  EXPECT_THAT(run(20min), testing::IsEmpty()) << "the size of infra3 is not known";
}

// DatabaseSize waits for as long as QuotaSteps fires: it is not about to fire.
TEST(Engine, AnAlertEndsBesideACauseThatYields) {
  auto scene = Scene::of(1);
  constexpr double kGiB = 1U << 30U;
  scene.set(model::Metric::kDbSize, 0.83 * kGiB).set(model::Metric::kDbQuota, kGiB);
  scene.set(model::Metric::kDbSizeIn4h, 2 * kGiB);
  WordedEngine engine("prod", default_rules());
  (void)engine.step(scene.now, scene.input());
  scene.advance(11min);
  (void)engine.step(scene.now, scene.input());
  scene.set(model::Metric::kDbSizeIn4h, 0.83 * kGiB);
  scene.advance(2min);
  EXPECT_THAT(event_names(engine.step(scene.now, scene.input())),
              testing::Contains("resolved etcdExcessiveDatabaseGrowth infra1"));
}

// Each of these alerts looks for a pending cause among the others, which must still exist.
TEST(Engine, AlertsThatExplainEachOtherEndInOneStep) {
  auto scene = Scene::of(3);
  WordedEngine engine("prod");
  const auto step_with = [&](double forecast) {
    for (std::size_t member = 0; member < 3; ++member) {
      scene.set(model::Metric::kDbSize, 0.5e9, member).set(model::Metric::kDbQuota, 1e9, member);
      scene.set(model::Metric::kDbSizeIn4h, forecast, member);
    }
    scene.advance(1h);
    return event_names(engine.step(scene.now, scene.input()));
  };
  (void)step_with(2e9);
  ASSERT_THAT(step_with(2e9), testing::Contains("firing etcdExcessiveDatabaseGrowth infra3"));
  EXPECT_THAT(step_with(0.5e9), testing::Contains("resolved etcdExcessiveDatabaseGrowth infra3"));
  EXPECT_TRUE(engine.active()->empty());
}

TEST(Engine, ARestartedMemberResolvesNothing) {
  using model::Metric;
  auto scene = Scene::of(3);
  WordedEngine engine("prod", {{find_rule("FdHigh"), find_rule("FdHigh")->tuning}});
  const auto use = [&scene](double fds, std::size_t member) {
    scene.set(Metric::kMaxFds, 100, member).set(Metric::kOpenFds, fds, member);
  };
  for (std::size_t i = 0; i < 3; ++i) use(85, i);
  (void)engine.step(scene.now, scene.input());
  scene.advance(2min);
  EXPECT_EQ(engine.step(scene.now, scene.input()).size(), 3U);
  for (auto& member : scene.members) member.values = {};
  scene.advance(3min);
  EXPECT_TRUE(engine.step(scene.now, scene.input()).empty());
  use(10, 0);
  EXPECT_THAT(event_names(engine.step(scene.now, scene.input())),
              testing::ElementsAre("resolved FdHigh infra1"));
  scene.seen.members[2].entry.name = "infra4";
  EXPECT_THAT(event_names(engine.step(scene.now, scene.input())),
              testing::ElementsAre("resolved FdHigh infra3"))
      << "it was replaced";
  scene.advance(8min);
  EXPECT_THAT(event_names(engine.step(scene.now, scene.input())),
              testing::ElementsAre("resolved FdHigh infra2"))
      << "the state is unknown";
}

TEST(Engine, NothingIsReportedTwice) {
  auto scene = Scene::of(3);
  scene.stop(0);
  scene.verdict(model::Check::kMemberUnreachable, Severity::kWarning);
  WordedEngine engine("prod");
  (void)engine.step(scene.now, scene.input());
  scene.advance(25min);
  EXPECT_THAT(event_names(engine.step(scene.now, scene.input())),
              testing::ElementsAre("firing MemberUnreachable infra1"));
  scene.advance(1s);
  EXPECT_TRUE(engine.step(scene.now, scene.input()).empty()) << "etcdMembersDown stays pending";
  // Without the more specific rule, the mixin's rule fires.
  auto rules = default_rules();
  for (auto& active : rules) {
    if (active.rule->name == "MemberUnreachable") active.tuning.enabled = false;
  }
  engine.set_rules(rules);
  scene.advance(1s);
  EXPECT_THAT(event_names(engine.step(scene.now, scene.input())),
              testing::ElementsAre("resolved MemberUnreachable infra1", "firing etcdMembersDown "));
}

TEST(Engine, SaysHowEachRuleStands) {
  auto scene = Scene::of(2);
  scene.set(model::Metric::kWalFsyncP99, 0.2).set(model::Metric::kWalFsyncP99, 0.3, 1);
  const auto& quorum = *find_rule("etcdInsufficientMembers");
  WordedEngine engine("prod", {fsync_rule(),
                               {find_rule("BackupAge"), find_rule("BackupAge")->tuning},
                               {&quorum, quorum.tuning}});
  (void)engine.step(scene.now, scene.input());
  const auto status = engine.status();
  ASSERT_EQ(status.size(), 3U);
  EXPECT_TRUE(status[0].has_data);
  EXPECT_EQ(status[0].value, 0.3);
  EXPECT_EQ(status[0].subject, "infra2");
  EXPECT_FALSE(status[1].has_data) << "no backup time is known";
  EXPECT_EQ(status[2].threshold, 2) << "the quorum rule has no setting";
}

TEST(Fingerprint, SeparatesItsParts) {
  EXPECT_NE(fingerprint("ab", "c", ""), fingerprint("a", "bc", ""));
  EXPECT_EQ(fingerprint("prod", "NoLeader", ""), fingerprint("prod", "NoLeader", ""));
  EXPECT_EQ(fingerprint("a", "b", "c").size(), 16U);
}

}  // namespace
}  // namespace etcdmon::alert
