// What channels receive about alerts that belong to one incident.
#include <set>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/testing/router_scene.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using model::Severity;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;
using testing::StartsWith;
using testing::UnorderedElementsAre;

TEST(IncidentMessages, OnlyAWorseImpactOrARiseToCriticalNotifiesAgain) {
  RouterScene scene;
  scene.fire("QuotaSteps", "a");
  EXPECT_THAT(scene.step(), ElementsAre("slack firing new: QuotaSteps/a"));
  scene.advance(1min);
  scene.fire("QuotaSteps", "b");
  scene.fire("DatabaseSize", "a");
  EXPECT_THAT(scene.run(1h), IsEmpty());
  scene.fire("QuotaSteps", "b", Severity::kCritical);
  EXPECT_THAT(scene.step(),
              ElementsAre(testing::StartsWith("slack firing changed: QuotaSteps/b ")));
  scene.fire("QuotaSteps", "a", Severity::kCritical);
  EXPECT_THAT(scene.run(1h), IsEmpty());
  scene.fire("AlarmNospace", "", Severity::kCritical);
  EXPECT_THAT(scene.step(), ElementsAre("slack firing changed: AlarmNospace/ QuotaSteps/a "
                                        "QuotaSteps/b DatabaseSize/a"));
  EXPECT_TRUE(scene.last.notifications.at(0).got_worse);
  EXPECT_THAT(scene.run(1h), IsEmpty());
}

TEST(IncidentMessages, AWorseImpactNotifiesAlsoAtTheSameSeverityAndIfItIsAcknowledged) {
  RouterScene scene;
  const auto id = scene.fire("QuotaSteps", "a", Severity::kCritical);
  scene.step();
  ASSERT_TRUE(scene.router.acknowledge({id, "ann", "", scene.now.wall, {}}, scene.now));
  scene.run(1min);
  scene.fire("AlarmNospace", "", Severity::kCritical);
  EXPECT_THAT(scene.run(1min), ElementsAre("slack firing changed: AlarmNospace/ QuotaSteps/a"));
}

TEST(IncidentMessages, SayWhatRemainsWhenApplicationsWorkAgain) {
  RouterScene scene;
  scene.fire("MemberUnreachable", "a");
  scene.step();
  scene.advance(10min);
  scene.fire("QuorumLost", "", Severity::kCritical);
  EXPECT_THAT(scene.step(), ElementsAre("slack firing changed: QuorumLost/ MemberUnreachable/a"));
  scene.advance(10min);
  scene.resolve("QuorumLost", "");
  EXPECT_THAT(scene.step(), ElementsAre("slack firing changed: QuorumLost/- MemberUnreachable/a"));
  EXPECT_THAT(scene.last.notifications.at(0).remains,
              ElementsAre("Not resolved: a of prod is down."));
  scene.advance(1min);
  scene.resolve("MemberUnreachable", "a");
  EXPECT_THAT(scene.run(1h), ElementsAre("slack resolved resolved: MemberUnreachable/a-"));
}

TEST(IncidentMessages, GoodNewsNamesNoConsequenceOfAnOutageThatIsEnding) {
  RoutingOptions options;
  options.root.channels = {"slack"};
  options.root.routes = {
      {.name = "root/page", .matchers = matching({"severity=critical"}), .channels = {"pager"}}};
  RouterScene scene(options);
  scene.fire("MemberUnreachable", "a");
  const auto outage = scene.fire("QuorumLost", "", Severity::kCritical);
  scene.run(10min);
  scene.fire("etcdGRPCRequestsSlow", "c", Severity::kCritical);
  scene.run(1min);
  auto ending = *scene.router.find_firing(outage);
  ending.evidence = model::Evidence::kEnding;
  scene.update(ending);
  scene.resolve("MemberUnreachable", "a");
  ASSERT_THAT(scene.step(), ElementsAre(testing::StartsWith("slack resolved")));
  EXPECT_THAT(scene.last.notifications.at(0).remains, testing::IsEmpty());
}

TEST(IncidentMessages, EndOnceWhenAllAlertsHaveEnded) {
  RouterScene scene;
  scene.fire("MemberUnreachable", "a");
  scene.fire("QuorumAtRisk", "");
  EXPECT_THAT(scene.step(), ElementsAre("slack firing new: MemberUnreachable/a QuorumAtRisk/"));
  scene.advance(10min);
  scene.resolve("MemberUnreachable", "a");
  EXPECT_THAT(scene.run(1min), ElementsAre("slack resolved resolved: MemberUnreachable/a-"));
  scene.resolve("QuorumAtRisk", "");
  EXPECT_THAT(scene.run(1h), IsEmpty());
  EXPECT_EQ(scene.router.next_due(), std::nullopt);
}

TEST(IncidentMessages, EndWhenOnlyMilderAftereffectsLast) {
  RouterScene scene;
  scene.fire("QuorumLost", "", Severity::kCritical);
  EXPECT_THAT(scene.step(), ElementsAre("slack firing new: QuorumLost/"));
  scene.advance(1min);
  scene.fire("HighLatency", "a");
  scene.fire("HighLatency", "b");
  EXPECT_THAT(scene.run(1min), IsEmpty());
  scene.resolve("QuorumLost", "");
  EXPECT_THAT(scene.run(1min), ElementsAre("slack resolved resolved: QuorumLost/-"));
  scene.resolve("HighLatency", "a");
  EXPECT_THAT(scene.run(10min), ElementsAre("slack firing new: HighLatency/b"));
  scene.resolve("HighLatency", "b");
  EXPECT_THAT(scene.run(1h), ElementsAre("slack resolved resolved: HighLatency/b-"));
}

TEST(IncidentMessages, LateHeartbeatsDoNotHideTheEndOfSlowReads) {
  RouterScene scene;
  scene.fire("HighLatency", "a");
  scene.run(1min);
  scene.fire("HeartbeatFailures", "b");
  EXPECT_THAT(scene.run(1min), IsEmpty());
  scene.resolve("HighLatency", "a");
  EXPECT_THAT(scene.run(1min), ElementsAre("slack resolved resolved: HighLatency/a-"));
  EXPECT_THAT(scene.run(10min), ElementsAre("slack firing new: HeartbeatFailures/b"));
}

TEST(IncidentMessages, TheEndOfTheMonitorsIsolationComesFirst) {
  RouterScene scene;
  scene.fire("MemberUnreachable", "a");
  scene.run(1min);
  scene.fire("MonitorIsolated", "", Severity::kCritical);
  scene.run(1min);
  scene.resolve("MemberUnreachable", "a");
  scene.resolve("MonitorIsolated", "");
  EXPECT_THAT(scene.run(1min), ElementsAre(StartsWith("slack resolved resolved: MonitorIsolated")));
}

TEST(IncidentMessages, AreNamedByTheirCause) {
  RouterScene scene;
  const auto first = scene.fire("HighLatency", "", Severity::kWarning);
  scene.step();
  scene.advance(1min);
  scene.fire("etcdHighFsyncDurations", "a", Severity::kCritical);
  EXPECT_THAT(scene.run(4h + 1min),
              ElementsAre("slack firing changed: etcdHighFsyncDurations/a HighLatency/",
                          "slack firing repeat: etcdHighFsyncDurations/a HighLatency/"));
  for (const auto& alert : scene.last.notifications.at(0).alerts) EXPECT_EQ(alert.incident, first);
}

TEST(IncidentMessages, ASecondEmergencyIsNeverSilent) {
  RouterScene scene;
  scene.fire("MemberUnreachable", "a", Severity::kCritical);
  scene.step();
  scene.run(1min);
  scene.fire("MemberUnreachable", "b", Severity::kCritical);
  EXPECT_THAT(scene.run(1min),
              ElementsAre("slack firing new: MemberUnreachable/b MemberUnreachable/a"));
  scene.fire("QuorumLost", "", Severity::kCritical);
  EXPECT_THAT(scene.run(1min), ElementsAre(StartsWith("slack firing changed: QuorumLost/ ")));
}

TEST(IncidentMessages, UpdateChannelsThatNotifyNoUser) {
  auto options = to_slack();
  options.channels["slack"].takes_updates = true;
  RouterScene scene(options);
  scene.fire("MemberUnreachable", "a");
  scene.step();
  scene.fire("AvailableNodes", "");
  EXPECT_THAT(scene.run(1min),
              ElementsAre("slack firing updated: MemberUnreachable/a AvailableNodes/"));
  scene.resolve("AvailableNodes", "");
  EXPECT_THAT(scene.run(1min),
              ElementsAre("slack firing updated: MemberUnreachable/a AvailableNodes/-"));
  scene.resolve("MemberUnreachable", "a");
  EXPECT_THAT(scene.run(1min), ElementsAre("slack resolved resolved: MemberUnreachable/a-"));
}

TEST(IncidentMessages, AnAcknowledgementCoversConsequences) {
  RouterScene scene;
  const auto id = scene.fire("MemberUnreachable", "a");
  scene.step();
  ASSERT_TRUE(scene.router.acknowledge({id, "ann", "", scene.now.wall, {}}, scene.now));
  EXPECT_THAT(scene.run(1min), ElementsAre("slack acknowledged changed: MemberUnreachable/a"));
  scene.fire("QuorumAtRisk", "");
  EXPECT_THAT(scene.run(24h), IsEmpty()) << "no reminders either";
  scene.fire("QuorumAtRisk", "", Severity::kCritical);
  EXPECT_THAT(scene.run(24h),
              ElementsAre("slack firing changed: QuorumAtRisk/ MemberUnreachable/a"));
  scene.fire("QuorumLost", "", Severity::kCritical);
  EXPECT_THAT(scene.run(1min), ElementsAre(StartsWith("slack firing changed: QuorumLost/ ")));
}

TEST(IncidentMessages, SeveralAcknowledgementsAreOneMessage) {
  RouterScene scene;
  std::vector<std::string> ids;
  for (const auto* member : {"a", "b", "c"}) ids.push_back(scene.fire("QuotaSteps", member));
  scene.step();
  std::vector<std::string> messages;
  for (const auto& id : ids) {
    ASSERT_TRUE(scene.router.acknowledge({id, "ann", "", scene.now.wall, {}}, scene.now));
    for (auto& line : scene.run(2s)) messages.push_back(line);
  }
  for (auto& line : scene.run(1h)) messages.push_back(line);
  EXPECT_THAT(messages,
              ElementsAre(testing::StartsWith("slack acknowledged changed: QuotaSteps/a")));
}

// Both channels receive all alerts.
RoutingOptions chat_beside_pager() {
  RoutingOptions options;
  options.root.channels = {"slack", "pagerduty"};
  options.channels["pagerduty"].keeps_incidents = true;
  return options;
}

TEST(IncidentMessages, ARiseToCriticalReachesChatAndPager) {
  RouterScene scene(chat_beside_pager());
  scene.fire("MemberUnreachable", "a");
  EXPECT_THAT(scene.step(), SizeIs(2));
  scene.advance(5min);
  scene.fire("QuorumAtRisk", "");
  EXPECT_THAT(scene.run(1min), IsEmpty());
  scene.fire("QuorumAtRisk", "", Severity::kCritical);
  EXPECT_THAT(scene.run(1min),
              UnorderedElementsAre("pagerduty firing changed: QuorumAtRisk/ MemberUnreachable/a",
                                   "slack firing changed: QuorumAtRisk/ MemberUnreachable/a"));
  EXPECT_THAT(scene.run(1h), IsEmpty());
}

TEST(IncidentMessages, AFullDatabaseIsSentAfterAWarningAboutItsGrowth) {
  RouterScene scene;
  scene.fire("PrefixGrowth", "/registry/events/");
  EXPECT_THAT(scene.step(), SizeIs(1));
  scene.advance(10min);
  scene.fire("QuotaSteps", "a", Severity::kCritical);
  EXPECT_THAT(scene.run(1min),
              ElementsAre(testing::StartsWith("slack firing changed: QuotaSteps/a")));
}

TEST(IncidentMessages, BecomeCriticalAgainAfterARecovery) {
  RouterScene scene;
  scene.fire("MemberUnreachable", "a");
  scene.fire("QuorumLost", "", Severity::kCritical);
  scene.step();
  scene.fire("etcdHighNumberOfFailedGRPCRequests", "b", Severity::kCritical);
  scene.run(10min);
  scene.resolve("QuorumLost", "");
  EXPECT_THAT(scene.run(1min), SizeIs(1));
  scene.resolve("etcdHighNumberOfFailedGRPCRequests", "b");
  scene.run(1h);
  scene.fire("QuorumAtRisk", "", Severity::kCritical);
  EXPECT_THAT(scene.run(1min),
              ElementsAre("slack firing changed: QuorumAtRisk/ MemberUnreachable/a"));
}

TEST(IncidentMessages, AMemberThatStopsWorkingIsAlwaysNews) {
  // What fires, and what has ended since, when the member fails.
  const struct {
    std::vector<std::string> rules;
    std::string ended;
  } table[] = {{{"HighLatency", "MonitorIsolated"}, "MonitorIsolated"},
               {{"HighLatency", "MonitorStalled"}, "MonitorStalled"},
               {{"QuorumAtRisk"}, ""},
               {{"AvailableNodes"}, ""}};
  for (const auto& [rules, ended] : table) {
    for (const std::string loss : {"MemberUnreachable", "MemberHung", "CrashLoop"}) {
      SCOPED_TRACE(loss + " after " + rules.back());
      RouterScene scene;
      for (const auto& rule : rules) {
        scene.fire(rule, "");
        scene.run(1min);
      }
      if (!ended.empty()) scene.resolve(ended, "");
      scene.run(2min);
      scene.fire(loss, "a");
      EXPECT_THAT(scene.run(1min), ElementsAre(testing::HasSubstr(": " + loss + "/a")));
    }
  }
}

TEST(IncidentMessages, AMemberThatIsKnownToBeLostIsNoNews) {
  RouterScene scene;
  scene.fire("MemberHung", "a");
  EXPECT_THAT(scene.run(1min), SizeIs(1));
  scene.fire("MemberUnreachable", "a");
  scene.resolve("MemberHung", "a");
  EXPECT_THAT(scene.run(1h), IsEmpty());
}

TEST(IncidentMessages, AnAlertThatJoinedSilentlyEndsSilently) {
  RouterScene scene;
  scene.fire("MemberHung", "a", Severity::kCritical);
  scene.step();
  scene.advance(1min);
  scene.fire("etcdGRPCRequestsSlow", "b");
  scene.fire("etcdGRPCRequestsSlow", "c");
  EXPECT_THAT(scene.run(10min), IsEmpty());
  scene.resolve("etcdGRPCRequestsSlow", "b");
  EXPECT_THAT(scene.run(10min), IsEmpty());
  // It lasts for long, but is not known to be a problem of its own.
  scene.resolve("MemberHung", "a");
  EXPECT_THAT(scene.run(1min), ElementsAre("slack resolved resolved: MemberHung/a-"));
  EXPECT_THAT(scene.run(2min), ElementsAre("slack firing new: etcdGRPCRequestsSlow/c"));
}

TEST(IncidentMessages, TheEndOfAProblemThatReturnedIsSentWhenItLasts) {
  RouterScene scene;
  scene.fire("MemberHung", "a");
  scene.step();
  scene.advance(10min);
  scene.resolve("MemberHung", "a");
  EXPECT_THAT(scene.run(1min), ElementsAre("slack resolved resolved: MemberHung/a-"));
  scene.fire("MemberHung", "a");
  EXPECT_THAT(scene.run(1min), ElementsAre("slack firing new: MemberHung/a"));
  scene.resolve("MemberHung", "a");
  EXPECT_THAT(scene.run(55s), IsEmpty());
  EXPECT_THAT(scene.run(10s), ElementsAre("slack resolved resolved: MemberHung/a-"));
}

TEST(IncidentMessages, AnAlertThatWasSilencedForLongHasNotReturned) {
  RouterScene scene;
  scene.fire("QuorumLost", "", Severity::kCritical);
  scene.fire("MemberUnreachable", "a");
  EXPECT_THAT(scene.step(), SizeIs(1));
  scene.advance(10min);
  ASSERT_TRUE(scene.silence("subject=a", 30min));
  scene.resolve("QuorumLost", "");
  EXPECT_THAT(scene.run(29min),
              ElementsAre("slack firing changed: QuorumLost/- MemberUnreachable/a"));
  EXPECT_THAT(scene.run(2min), IsEmpty()) << "the reader knows it";
  scene.resolve("MemberUnreachable", "a");
  EXPECT_THAT(scene.run(1min), ElementsAre("slack resolved resolved: MemberUnreachable/a-"));
}

// The chat receives warnings, the pager critical alerts.
RoutingOptions chat_and_pager() {
  RoutingOptions options;
  options.root.channels = {"slack"};
  options.root.routes = {{.name = "root/page",
                          .matchers = matching({"severity=critical"}),
                          .channels = {"pagerduty"}}};
  options.channels["pagerduty"].keeps_incidents = true;
  return options;
}

TEST(IncidentMessages, AHigherSeverityNotifiesOnlyTheChannelsThatItBringsTheIncidentTo) {
  RouterScene scene(chat_and_pager());
  const auto id = scene.fire("QuotaSteps", "a");
  scene.step();
  scene.advance(1min);
  scene.fire("QuotaSteps", "a", Severity::kCritical);
  EXPECT_THAT(scene.step(), ElementsAre("pagerduty firing new: QuotaSteps/a"));
  EXPECT_EQ(scene.last.notifications.at(0).alerts.at(0).incident, id);
  EXPECT_THAT(scene.run(5h), ElementsAre("pagerduty firing repeat: QuotaSteps/a"));
  scene.resolve("QuotaSteps", "a");
  EXPECT_THAT(scene.step(), UnorderedElementsAre("slack resolved resolved: QuotaSteps/a-",
                                                 "pagerduty resolved resolved: QuotaSteps/a-"));
}

TEST(IncidentMessages, AnAcknowledgedWarningDoesNotAcknowledgeItsPage) {
  RouterScene scene(chat_and_pager());
  const auto id = scene.fire("QuotaSteps", "a");
  scene.step();
  ASSERT_TRUE(scene.router.acknowledge({id, "ann", "", scene.now.wall, {}}, scene.now));
  scene.run(1min);
  scene.fire("QuotaSteps", "a", Severity::kCritical);
  EXPECT_THAT(scene.step(), ElementsAre("pagerduty firing new: QuotaSteps/a"));
}

TEST(IncidentMessages, TheEndSaysIfTheMemberHasLeft) {
  struct Row {
    std::string rule;
    std::string end;
  };
  for (const auto& [rule, end] :
       {Row{"MemberUnreachable", "infra1 is no longer a member of prod. This problem lasted 5 s."},
        Row{"AlarmNospace", "The cluster prod accepts writes again."}}) {
    RouterScene scene;
    auto alert = RouterScene::alert(rule, "infra1");
    auto labels = *alert.labels;
    labels["member_id"] = to_hex(MemberId{11});
    alert.labels = labels;
    alert.pending_since = scene.now.wall;
    scene.handle(model::AlertEvent::What::kFiring, alert);
    scene.step();
    scene.advance(5s);
    alert.state = model::AlertState::kResolved;
    alert.summary = "The cluster prod accepts writes again.";
    scene.handle(model::AlertEvent::What::kResolved, alert);
    const model::Event removal{.kind = model::EventKind::kMemberRemoved, .member = MemberId{11}};
    scene.books.step({}, scene.router, scene.now, {&removal, 1});
    scene.advance(1min);
    scene.step();
    ASSERT_EQ(scene.last.notifications.size(), 1U) << rule;
    EXPECT_EQ(scene.last.notifications[0].alerts.at(0).summary, end);
  }
}

TEST(IncidentMessages, DoNotRepeatTheTextOfAProblemThatIsNoLongerFound) {
  RoutingOptions options;
  options.root.channels = {"webhook"};
  options.root.group_by = {"cluster"};
  options.channels["webhook"].keeps_groups = true;
  RouterScene scene(options);
  auto cut = *scene.router.find_firing(scene.fire("Partition", ""));
  (void)scene.run(1min);
  cut.evidence = model::Evidence::kEnding;
  cut.summary = "The cluster is not accepting writes.";
  cut.next = model::Advice{.text = "Repair the network."};
  scene.update(cut);
  scene.fire("QuotaSteps");
  ASSERT_THAT(scene.step(),
              testing::ElementsAre(testing::EndsWith("QuotaSteps/infra1 Partition/")));
  const auto& listed = scene.last.notifications[0].alerts[1];
  EXPECT_EQ(listed.summary, "The network was partitioned.");
  EXPECT_EQ(listed.next.text, "");
}

TEST(IncidentMessages, AConsequenceFadesWithAnyDedupWindow) {
  for (const auto window : {0s, 30s, 300s}) {
    auto options = to_slack();
    options.dedup_window = window;
    RouterScene scene(options);
    scene.fire("AlarmNospace", "a", Severity::kCritical);
    scene.run(1min);
    scene.resolve("AlarmNospace", "a");
    EXPECT_THAT(scene.run(10s), SizeIs(1));
    scene.fire("etcdHighNumberOfFailedGRPCRequests", "a");
    EXPECT_THAT(scene.run(90s), IsEmpty()) << window.count();
    EXPECT_THAT(scene.run(1min), SizeIs(1)) << window.count();
  }
}

// Chats show an acknowledgement without a sound, and it says that somebody knows the problem.
TEST(IncidentMessages, ANewFactOfAnAcknowledgedIncidentIsNoAcknowledgement) {
  auto options = to_slack();
  options.root.routes = {
      {.name = "root/page", .matchers = matching({"severity=critical"}), .channels = {"pager"}}};
  RouterScene scene(options);
  const auto paged = scene.fire("etcdGRPCRequestsSlow", "a", Severity::kCritical);
  scene.run(1min);
  ASSERT_TRUE(
      scene.router.acknowledge({.alert_id = paged, .by = "ann", .at = scene.now.wall}, scene.now));
  scene.run(1min);
  scene.fire("HighLatency", "a");
  ASSERT_THAT(scene.step(), ElementsAre(testing::StartsWith("slack firing")));
  EXPECT_EQ(scene.last.notifications[0].reason, "ann is working on it");
}

// The second end waits until it lasts, so readers learn of the third outage only from the total.
TEST(IncidentMessages, TheEndOfARepeatedOutageHasTheTotal) {
  RouterScene scene;
  std::vector<std::string> ends;
  for (const auto pause : {40s, 20s, 70s}) {
    scene.fire("QuorumLost", "", Severity::kCritical);
    scene.run(35s);
    scene.resolve("QuorumLost", "");
    for (auto waited = 0s; waited < pause; ++waited, scene.advance(1s)) {
      if (!scene.step().empty()) ends.push_back(scene.last.notifications[0].alerts[0].summary);
    }
  }
  EXPECT_THAT(ends,
              ElementsAre(testing::Not(testing::HasSubstr("total")),
                          testing::EndsWith("The outages of this incident total 1 min 45 s.")));
}

TEST(IncidentMessages, WhatBeginsAfterTheEndOfACauseDoesNotFade) {
  RouterScene scene;
  scene.fire("etcdHighCommitDurations", "a");
  scene.run(10min);
  scene.resolve("etcdHighCommitDurations", "a");
  scene.run(30s);
  scene.fire("LeaderChanges", "");
  EXPECT_THAT(scene.step(), ElementsAre("slack firing new: LeaderChanges/"));
}

TEST(FullDatabase, IsOneIncidentThatPagesAgainWhenItGetsWorse) {
  auto options = chat_beside_pager();
  options.root.channels = {"pagerduty"};
  RouterScene scene(options);
  std::set<std::string> incidents;
  std::set<std::string> pages;
  for (const auto* const rule : {"CompactionStalled", "QuotaSteps", "AlarmNospace"}) {
    scene.fire(rule);
    ASSERT_EQ(scene.run(1min).size(), 1U) << rule;
    const auto& news = scene.last.notifications.at(0).alerts.front();
    EXPECT_EQ(news.rule, rule);
    incidents.insert(news.incident_id);
    pages.insert(news.page);
  }
  EXPECT_EQ(incidents.size(), 1U);
  EXPECT_EQ(pages.size(), 3U);
}

}  // namespace
}  // namespace etcdmon::alert
