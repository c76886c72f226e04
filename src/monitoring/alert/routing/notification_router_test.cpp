#include <set>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/testing/router_scene.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using model::AlertEvent;
using model::AlertState;
using model::Severity;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::UnorderedElementsAre;

TEST(NotificationRouter, SendsOneMessageThenReminders) {
  RouterScene scene;
  scene.fire("SlowReads");
  EXPECT_THAT(scene.step(), ElementsAre("slack firing new: SlowReads/infra1"));
  EXPECT_THAT(scene.run(3h), IsEmpty());
  EXPECT_THAT(scene.run(2h), ElementsAre("slack firing repeat: SlowReads/infra1"));
  scene.resolve("SlowReads");
  EXPECT_THAT(scene.step(), ElementsAre("slack resolved resolved: SlowReads/infra1-"));
  EXPECT_THAT(scene.run(24h), IsEmpty());
  EXPECT_EQ(scene.router.next_due(), std::nullopt);
}

TEST(NotificationRouter, SendsNoRemindersOfInfoAlerts) {
  RouterScene scene;
  scene.fire("KnownBadVersion", "", Severity::kInfo);
  EXPECT_THAT(scene.step(), ElementsAre("slack firing new: KnownBadVersion/"));
  EXPECT_THAT(scene.run(24h), IsEmpty());
  scene.resolve("KnownBadVersion", "");
  EXPECT_THAT(scene.step(), ElementsAre("slack resolved resolved: KnownBadVersion/-"));
}

TEST(NotificationRouter, IgnoresPendingAlerts) {
  RouterScene scene;
  auto pending = RouterScene::alert("SlowReads", "infra1");
  pending.state = AlertState::kPending;
  scene.handle(AlertEvent::What::kPending, pending);
  EXPECT_THAT(scene.run(1h), IsEmpty());
}

TEST(NotificationRouter, GroupsAlertsIntoOneMessage) {
  RouterScene scene;
  scene.fire("SlowReads", "infra1");
  scene.fire("SlowReads", "infra2");
  scene.fire("DiskFull", "infra1");
  EXPECT_THAT(scene.step(),
              UnorderedElementsAre("slack firing new: DiskFull/infra1",
                                   "slack firing new: SlowReads/infra1 SlowReads/infra2"));
}

TEST(NotificationRouter, NewAlertsOfAGroupWaitForTheInterval) {
  RouterScene scene;
  scene.fire("SlowReads", "infra1");
  scene.step();
  scene.advance(1s);
  scene.fire("SlowReads", "infra2");
  EXPECT_THAT(scene.step(), IsEmpty());
  EXPECT_THAT(scene.run(29s), ElementsAre("slack firing new: SlowReads/infra2 SlowReads/infra1"));
  scene.advance(30s);
  scene.resolve("SlowReads", "infra1");
  EXPECT_THAT(scene.step(),
              ElementsAre("slack firing changed: SlowReads/infra1- SlowReads/infra2"));
}

TEST(NotificationRouter, AHigherSeveritySkipsTheInterval) {
  RouterScene scene;
  const auto id = scene.fire("SlowReads", "infra1");
  scene.step();
  ASSERT_TRUE(scene.router.acknowledge({id, "ann", "", scene.now.wall, {}}, scene.now));
  scene.step();
  scene.advance(1s);
  scene.fire("SlowReads", "infra1", Severity::kCritical);
  EXPECT_THAT(scene.step(), ElementsAre("slack firing changed: SlowReads/infra1"));
  EXPECT_TRUE(scene.last.notifications[0].got_worse);
}

TEST(NotificationRouter, SendsFlappingAlertsOnceInTheDedupWindow) {
  RouterScene scene;
  scene.fire("SlowReads");
  scene.step();
  scene.advance(1min);
  scene.resolve("SlowReads");
  EXPECT_THAT(scene.step(), ElementsAre("slack resolved resolved: SlowReads/infra1-"));
  for (int i = 0; i < 3; ++i) {
    scene.advance(40s);
    scene.fire("SlowReads");
    EXPECT_THAT(scene.step(), IsEmpty());
    scene.advance(20s);
    scene.resolve("SlowReads");
    EXPECT_THAT(scene.step(), IsEmpty());
  }
  scene.fire("SlowReads");
  EXPECT_THAT(scene.run(3min), ElementsAre("slack firing new: SlowReads/infra1"));
}

// Each proposal has its own id, which the operator has to type.
TEST(NotificationRouter, SendsEachProposalOfARepair) {
  RouterScene scene;
  for (int proposal = 0; proposal < 3; ++proposal) {
    scene.fire("RepairProposed", "");
    EXPECT_THAT(scene.run(1min), ElementsAre(testing::HasSubstr("firing new: RepairProposed")));
    scene.resolve("RepairProposed", "");
    EXPECT_THAT(scene.run(5s), ElementsAre(testing::HasSubstr("resolved: RepairProposed")));
  }
}

TEST(NotificationRouter, AHigherSeveritySkipsTheDedupWindow) {
  RouterScene scene;
  scene.fire("DiskFull");
  scene.step();
  scene.advance(1min);
  scene.resolve("DiskFull");
  scene.step();
  scene.advance(1min);
  scene.fire("DiskFull", "infra1", Severity::kCritical);
  EXPECT_THAT(scene.step(), ElementsAre("slack firing new: DiskFull/infra1"));
}

TEST(NotificationRouter, WaitsForMoreAlertsBeforeTheFirstMessage) {
  auto options = to_slack();
  options.root.group_wait = 10s;
  RouterScene scene(options);
  scene.fire("SlowReads", "infra1");
  EXPECT_THAT(scene.run(5s), IsEmpty());
  scene.fire("SlowReads", "infra2");
  EXPECT_THAT(scene.run(6s), ElementsAre("slack firing new: SlowReads/infra1 SlowReads/infra2"));
}

TEST(NotificationRouter, ResolvedMessagesHaveTheHighestSeverityThatWasSent) {
  RouterScene scene;
  scene.fire("QuotaSteps", "", Severity::kCritical);
  scene.step();
  scene.fire("QuotaSteps", "");
  scene.resolve("QuotaSteps", "");
  scene.advance(6min);
  EXPECT_THAT(scene.step(), ElementsAre("slack resolved resolved: QuotaSteps/-"));
  EXPECT_EQ(scene.last.notifications.at(0).alerts.at(0).severity, Severity::kCritical);
}

TEST(NotificationRouter, SendsNothingForAlertsResolvedDuringTheGroupWait) {
  auto options = to_slack();
  options.root.group_wait = 10s;
  RouterScene scene(options);
  scene.fire("SlowReads");
  scene.run(5s);
  scene.resolve("SlowReads");
  EXPECT_THAT(scene.run(1h), IsEmpty());
  EXPECT_EQ(scene.router.next_due(), std::nullopt);
}

TEST(NotificationRouter, AllMessagesOfAGroupHaveOneDedupKey) {
  RouterScene scene;
  scene.fire("SlowReads");
  scene.step();
  const auto key = scene.last.notifications[0].dedup_key;
  scene.run(1min);
  scene.fire("SlowReads", "infra2");
  scene.step();
  EXPECT_EQ(scene.last.notifications[0].dedup_key, key);
  scene.run(1min);
  scene.resolve("SlowReads", "infra1");
  scene.resolve("SlowReads", "infra2");
  scene.step();
  EXPECT_EQ(scene.last.notifications[0].dedup_key, key);
}

TEST(NotificationRouter, UngroupedAlertsUseTheirIdAsDedupKey) {
  auto options = to_slack();
  options.root.group_by = {"..."};
  RouterScene scene(options);
  const auto id = scene.fire("SlowReads", "infra1");
  scene.fire("SlowReads", "infra2");
  EXPECT_EQ(scene.step().size(), 2U);
  EXPECT_TRUE(std::ranges::any_of(scene.last.notifications,
                                  [&](const auto& message) { return message.dedup_key == id; }));
}

TEST(NotificationRouter, ListsTheIncidentsThatChannelsShow) {
  RouterScene scene;
  scene.fire("SlowReads");
  EXPECT_THAT(scene.router.open_incidents(scene.now.wall), IsEmpty());
  scene.step();
  const auto open = scene.router.open_incidents(scene.now.wall);
  ASSERT_EQ(open.size(), 1U);
  EXPECT_EQ(open[0].dedup_key, scene.last.notifications[0].dedup_key);
  scene.resolve("SlowReads");
  scene.run(1min);
  EXPECT_THAT(scene.router.open_incidents(scene.now.wall), IsEmpty());
}

TEST(NotificationRouter, FollowsTheTreeOfRoutes) {
  RouterScene scene(tree());
  scene.fire("SlowReads", "infra1");
  EXPECT_THAT(scene.step(), ElementsAre("slack firing new: SlowReads/infra1",
                                        "webhook firing new: SlowReads/infra1"));
  scene.fire("QuorumLost", "", Severity::kCritical);
  EXPECT_THAT(scene.step(), UnorderedElementsAre("pagerduty firing new: QuorumLost/",
                                                 "slack firing new: QuorumLost/",
                                                 "webhook firing new: QuorumLost/"));
}

TEST(NotificationRouter, ChannelsOfAnEarlierRouteReceiveTheEnd) {
  RouterScene scene(tree());
  scene.fire("SlowReads", "infra1", Severity::kCritical);
  scene.step();
  scene.advance(1min);
  scene.fire("SlowReads", "infra1", Severity::kWarning);
  EXPECT_THAT(scene.step(), IsEmpty());
  scene.advance(1min);
  scene.resolve("SlowReads");
  EXPECT_THAT(scene.step(), UnorderedElementsAre("slack resolved resolved: SlowReads/infra1-",
                                                 "webhook resolved resolved: SlowReads/infra1-",
                                                 "pagerduty resolved resolved: SlowReads/infra1-"));
}

// Critical alerts go to pagerduty only, all others also to slack.
RoutingOptions pages_and_chat() {
  RoutingOptions options;
  options.root.channels = {"pagerduty", "slack"};
  options.root.routes = {{.name = "root/page",
                          .matchers = matching({"severity=critical"}),
                          .channels = {"pagerduty"}}};
  return options;
}

TEST(NotificationRouter, AChannelOfBothRoutesIsNotifiedOnce) {
  auto options = pages_and_chat();
  options.root.routes[0].group_wait = 30s;
  RouterScene scene(options);
  scene.fire("DiskFull");
  EXPECT_THAT(scene.step(), testing::SizeIs(2));
  scene.advance(1min);
  scene.fire("DiskFull", "infra1", Severity::kCritical);
  EXPECT_THAT(scene.step(), ElementsAre("pagerduty firing changed: DiskFull/infra1"));
  scene.advance(1min);
  scene.fire("DiskFull");
  EXPECT_THAT(scene.step(), IsEmpty());
  scene.advance(1min);
  scene.resolve("DiskFull");
  EXPECT_THAT(scene.step(), UnorderedElementsAre("pagerduty resolved resolved: DiskFull/infra1-",
                                                 "slack resolved resolved: DiskFull/infra1-"));
}

TEST(NotificationRouter, AProgramReceivesTheEndOfEachKey) {
  RoutingOptions options;
  options.root.channels = {"webhook"};
  options.root.routes = {
      {.name = "root/page", .matchers = matching({"severity=critical"}), .channels = {"webhook"}}};
  options.channels["webhook"].keeps_groups = true;
  RouterScene scene(options);
  std::set<std::string> open;
  const auto step = [&] {
    (void)scene.run(1min);
    (void)scene.step();
  };
  scene.fire("DiskFull");
  step();
  scene.fire("DiskFull", "infra1", Severity::kCritical);
  step();
  for (const auto& incident : scene.router.open_incidents(scene.now.wall))
    open.insert(incident.dedup_key);
  EXPECT_EQ(open.size(), 2U);
  scene.resolve("DiskFull");
  EXPECT_THAT(scene.run(1min), testing::Each("webhook resolved resolved: DiskFull/infra1-"));
  EXPECT_THAT(scene.router.open_incidents(scene.now.wall), IsEmpty());
}

TEST(NotificationRouter, ListsTheAlertsThatAChannelShowsAsFiring) {
  RouterScene scene(tree());
  const auto known = [&](const char* channel) {
    std::vector<std::string> rules;
    for (const auto& alert : scene.router.firing_on(channel)) rules.push_back(alert.rule);
    return rules;
  };
  scene.fire("QuorumLost", "", Severity::kCritical);
  scene.fire("HighLatency");
  EXPECT_THAT(known("slack"), IsEmpty());
  scene.step();
  EXPECT_THAT(known("slack"), UnorderedElementsAre("HighLatency", "QuorumLost"));
  EXPECT_THAT(known("email"), IsEmpty());
  scene.run(16min);
  EXPECT_THAT(known("email"), ElementsAre("QuorumLost")) << "escalated";
  scene.resolve("QuorumLost", "");
  scene.step();
  EXPECT_THAT(known("slack"), IsEmpty()) << "a milder aftereffect that may end soon";
  scene.run(6min);
  EXPECT_THAT(known("slack"), ElementsAre("HighLatency"));
}

TEST(NotificationRouter, SendsSilencedAlertsWhenTheSilenceEnds) {
  RouterScene scene;
  const auto made = scene.silence("subject=infra1", 1h);
  ASSERT_TRUE(made);
  const auto id = scene.fire("SlowReads", "infra1");
  scene.fire("SlowReads", "infra2");
  EXPECT_THAT(scene.step(), ElementsAre("slack firing new: SlowReads/infra2"));
  EXPECT_EQ(scene.router.muted_by(id, scene.now.wall), "silence " + made->id);
  EXPECT_THAT(scene.run(59min), IsEmpty());
  EXPECT_THAT(scene.run(2min), ElementsAre("slack firing new: SlowReads/infra1 SlowReads/infra2"));
}

TEST(NotificationRouter, AChangedSilenceKeepsItsId) {
  RouterScene scene;
  auto silence = scene.silence("subject=infra1", 1h).value();
  const auto id = silence.id;
  scene.fire("SlowReads", "infra1");
  scene.fire("SlowReads", "infra2");
  EXPECT_THAT(scene.step(), ElementsAre("slack firing new: SlowReads/infra2"));
  scene.advance(1min);
  silence.matchers = matching({"subject=infra2"});
  EXPECT_EQ(scene.router.add_silence(silence, scene.now).value().id, id);
  EXPECT_EQ(scene.router.silences().size(), 1U);
  EXPECT_THAT(scene.step(), ElementsAre("slack firing new: SlowReads/infra1"));
}

TEST(NotificationRouter, ReportsTheChannelsOfAnAlertAndAllThatMutesIt) {
  auto options = tree();
  options.mute_times = {{"night", {TimeInterval::parse({.times = {"08:53-09:00"}}).value()}}};
  options.root.routes.back().mute_times = {"night"};
  options.channels["webhook"].min_severity = Severity::kCritical;
  RouterScene scene(options);  // 08:53:20
  const auto lost = scene.fire("QuorumLost", "", Severity::kCritical);
  const auto slow = scene.fire("HighLatency");
  const auto first = scene.silence("cluster=prod", 1h).value().id;
  const auto second = scene.silence("subject=~infra.*", 1h).value().id;
  scene.silence("subject=infra2", 1h).value();

  const auto routing = scene.router.routing_of(slow, scene.now.wall);
  EXPECT_THAT(routing.silenced_by, UnorderedElementsAre(first, second));
  EXPECT_THAT(routing.inhibited_by, ElementsAre(lost));
  ASSERT_EQ(routing.targets.size(), 1U) << "the webhook receives critical alerts only";
  EXPECT_EQ(routing.targets[0].channel, "slack");
  EXPECT_EQ(routing.targets[0].group,
            (promql::Labels{{"alertname", "QuorumLost"}, {"cluster", "prod"}}))
      << "it belongs to the incident";
  EXPECT_THAT(routing.targets[0].muted_by, ElementsAre("night"));

  std::vector<std::string> channels;
  for (const auto& target : scene.router.routing_of(lost, scene.now.wall).targets)
    channels.push_back(target.channel);
  EXPECT_THAT(channels, UnorderedElementsAre("pagerduty", "slack", "webhook"));
  scene.resolve("HighLatency");
  EXPECT_THAT(scene.router.routing_of(slow, scene.now.wall).targets, IsEmpty());
}

TEST(NotificationRouter, AnExpiredSilenceEndsAtOnce) {
  RouterScene scene;
  const auto made = scene.silence("cluster=prod", 1h);
  scene.fire("SlowReads");
  EXPECT_THAT(scene.step(), IsEmpty());
  ASSERT_TRUE(scene.router.expire_silence(made->id, scene.now));
  EXPECT_THAT(scene.step(), ElementsAre("slack firing new: SlowReads/infra1"));
  EXPECT_EQ(scene.router.expire_silence("x", scene.now).error().code, ErrorCode::kNotFound);
}

TEST(NotificationRouter, SendsResolvedMessagesDuringASilence) {
  RouterScene scene;
  scene.fire("SlowReads", "infra1");
  scene.fire("SlowReads", "infra2");
  scene.step();
  scene.advance(1min);
  ASSERT_TRUE(scene.silence("subject=infra1", 1h));
  for (const auto* subject : {"infra2", "infra1"}) {
    scene.resolve("SlowReads", subject);
    EXPECT_THAT(scene.run(1min),
                ElementsAre(fmt::format("slack resolved resolved: SlowReads/{}-", subject)));
  }
}

TEST(NotificationRouter, AnEscalationEndsWithItsIncidentDespiteASilencedAlert) {
  auto options = to_slack();
  options.root.escalate_after = 10min;
  options.root.escalate_to = {"email"};
  RouterScene scene(options);
  scene.fire("SlowReads", "infra1", Severity::kCritical);
  scene.fire("SlowReads", "infra2");
  scene.step();
  EXPECT_THAT(scene.run(11min),
              ElementsAre("email firing escalated: SlowReads/infra1 SlowReads/infra2"));
  ASSERT_TRUE(scene.silence("subject=infra1", 2h));
  scene.resolve("SlowReads", "infra2");
  EXPECT_THAT(scene.run(6min), UnorderedElementsAre("slack resolved resolved: SlowReads/infra2-",
                                                    "email resolved resolved: SlowReads/infra2-"));
  scene.fire("SlowReads", "infra3");
  EXPECT_THAT(scene.run(6min), ElementsAre("slack firing new: SlowReads/infra3"));
  scene.resolve("SlowReads", "infra3");
  EXPECT_THAT(scene.run(6min), ElementsAre("slack resolved resolved: SlowReads/infra3-"));
  scene.resolve("SlowReads", "infra1");
  EXPECT_THAT(scene.run(6min), UnorderedElementsAre("slack resolved resolved: SlowReads/infra1-",
                                                    "email resolved resolved: SlowReads/infra1-"));
}

TEST(NotificationRouter, FlappingAlertsDoNotDelayAlertsThatWereSilenced) {
  RouterScene scene;
  scene.fire("SlowReads", "infra1");
  scene.fire("SlowReads", "infra2");
  scene.step();
  ASSERT_TRUE(scene.silence("subject=infra1", 10min));
  scene.advance(1min);
  scene.resolve("SlowReads", "infra2");
  EXPECT_THAT(scene.run(6min), ElementsAre("slack resolved resolved: SlowReads/infra2-"));
  scene.fire("SlowReads", "infra2");
  EXPECT_THAT(scene.run(2min), ElementsAre("slack firing new: SlowReads/infra2"));
  scene.resolve("SlowReads", "infra2");
  EXPECT_THAT(scene.run(1min + 30s), ElementsAre("slack resolved resolved: SlowReads/infra2-",
                                                 "slack firing new: SlowReads/infra1"));
}

TEST(NotificationRouter, ListsASilenceForADayAfterItsEnd) {
  RouterScene scene;
  ASSERT_TRUE(scene.silence("cluster=prod", 1h));
  scene.advance(25h);
  (void)scene.step();
  EXPECT_THAT(scene.router.silences(), testing::SizeIs(1));
  scene.advance(1s);
  (void)scene.step();
  EXPECT_THAT(scene.router.silences(), IsEmpty());
}

TEST(NotificationRouter, ListsOpenIncidents) {
  RouterScene scene;
  const auto id = scene.fire("infra1");
  (void)scene.step();
  const auto open = scene.router.open_incidents(scene.now.wall);
  ASSERT_THAT(open, testing::SizeIs(1));
  EXPECT_FALSE(open[0].acknowledged);
  EXPECT_FALSE(open[0].channels.empty());
  const auto until = scene.now.wall + 1h;
  ASSERT_TRUE(scene.router.acknowledge(
      {.alert_id = id, .by = "a", .comment = {}, .at = scene.now.wall, .until = until}, scene.now));
  EXPECT_TRUE(scene.router.open_incidents(scene.now.wall).at(0).acknowledged);
  EXPECT_EQ(scene.router.open_incidents(scene.now.wall).at(0).acknowledged_until, until);
  EXPECT_FALSE(scene.router.open_incidents(until).at(0).acknowledged);
}

TEST(NotificationRouter, RefusesInvalidSilences) {
  RouterScene scene;
  const auto refused = [&](std::vector<promql::LabelMatcher> matchers, Duration from,
                           Duration until) {
    Silence silence;
    silence.matchers = std::move(matchers);
    silence.starts_at = scene.now.wall + from;
    silence.ends_at = scene.now.wall + until;
    return scene.router.add_silence(std::move(silence), scene.now).error().code;
  };
  EXPECT_EQ(refused({}, 0s, 1h), ErrorCode::kInvalidArgument);
  EXPECT_EQ(refused(matching({"a=b"}), 0s, 0s), ErrorCode::kInvalidArgument);
  EXPECT_EQ(refused(matching({"a=b"}), -2h, -1h), ErrorCode::kInvalidArgument);
}

RoutingOptions each_alert_alone() {
  auto options = to_slack();
  options.root.group_by = {"..."};
  return options;
}

TEST(NotificationRouter, ALostQuorumMutesItsConsequences) {
  RouterScene scene(each_alert_alone());
  scene.fire("QuorumLost", "", Severity::kCritical);
  const auto id = scene.fire("NoLeader", "", Severity::kCritical);
  scene.fire("DatabaseSize", "infra1");
  EXPECT_THAT(scene.step(), UnorderedElementsAre("slack firing new: QuorumLost/",
                                                 "slack firing new: DatabaseSize/infra1"));
  EXPECT_THAT(scene.router.muted_by(id, scene.now.wall), testing::StartsWith("inhibited by "));
  scene.advance(1min);
  scene.resolve("QuorumLost", "");
  EXPECT_THAT(scene.step(), UnorderedElementsAre("slack resolved resolved: QuorumLost/-",
                                                 "slack firing new: NoLeader/"));
}

TEST(NotificationRouter, ABusyBackendMutesAlertsOfItsMemberOnly) {
  RouterScene scene(each_alert_alone());
  scene.fire("BackendBusy", "infra1");
  scene.fire("HighLatency", "infra1");
  scene.fire("HighLatency", "infra2");
  EXPECT_THAT(scene.step(), UnorderedElementsAre("slack firing new: BackendBusy/infra1",
                                                 "slack firing new: HighLatency/infra2"));
}

TEST(NotificationRouter, SendsMutedAlertsWhenTheMuteTimeEnds) {
  auto options = to_slack();
  options.mute_times = {{"night", {TimeInterval::parse({.times = {"08:53-09:00"}}).value()}}};
  options.root.mute_times = {"night"};
  RouterScene scene(options);  // 08:53:20
  const auto id = scene.fire("SlowReads");
  EXPECT_THAT(scene.run(6min), IsEmpty());
  EXPECT_EQ(scene.router.muted_by(id, scene.now.wall), "mute time night");
  EXPECT_THAT(scene.run(1min), ElementsAre("slack firing new: SlowReads/infra1"));
}

TEST(NotificationRouter, ARestartNeitherRepeatsNorLosesMessages) {
  RouterScene before;
  before.fire("SlowReads", "infra1");
  before.fire("DiskFull", "infra1");
  before.step();
  before.advance(1min);

  RouterScene after;
  after.now = before.now;
  NotifiedProblems saved;
  for (const auto& [id, problem] : before.last.problems) {
    saved.emplace(id, problem.value());
    after.books.problems.restore(*problem->record);
  }
  after.router.restore({.problems = std::move(saved)}, after.now);
  after.fire("SlowReads", "infra1");
  EXPECT_THAT(after.step(), ElementsAre("slack resolved resolved: DiskFull/infra1-"));
  EXPECT_EQ(after.last.notifications.at(0).alerts.at(0).summary,
            "The alert DiskFull of prod has not been evaluated since the monitor restarted.");
  EXPECT_THAT(after.run(5h), ElementsAre("slack firing repeat: SlowReads/infra1"));
}

TEST(NotificationRouter, ARenamedRouteRepeatsNoMessages) {
  RouterScene scene(pages_and_chat());
  scene.fire("SlowReads", "infra1", Severity::kCritical);
  scene.step();
  auto options = pages_and_chat();
  options.root.routes[0].name = "root/renamed";
  scene.router.reload(std::move(options), scene.now);
  EXPECT_THAT(scene.run(1h), IsEmpty());
  scene.resolve("SlowReads");
  EXPECT_THAT(scene.run(1h), ElementsAre("pagerduty resolved resolved: SlowReads/infra1-"));
}

TEST(NotificationRouter, AReloadRepeatsNoMessages) {
  RouterScene scene;
  scene.fire("SlowReads");
  scene.step();
  auto options = to_slack();
  options.root.repeat_interval = 1h;
  scene.router.reload(std::move(options), scene.now);
  EXPECT_THAT(scene.step(), IsEmpty());
  EXPECT_THAT(scene.run(61min), ElementsAre("slack firing repeat: SlowReads/infra1"));
}

TEST(NotificationRouter, ANewChannelIsNotifiedOfAlertsThatFire) {
  RouterScene scene{RoutingOptions{}};
  scene.fire("SlowReads");
  EXPECT_THAT(scene.run(1h), IsEmpty());
  scene.router.reload(to_slack(), scene.now);
  EXPECT_THAT(scene.step(), ElementsAre("slack firing new: SlowReads/infra1"));
  scene.router.reload(to_slack(), scene.now);
  EXPECT_THAT(scene.run(1h), IsEmpty());
}

TEST(NotificationRouter, AReloadKeepsResolvedMessagesForTheOldChannels) {
  RouterScene scene(pages_and_chat());
  scene.fire("NoLeader", "", Severity::kCritical);
  EXPECT_THAT(scene.step(), ElementsAre("pagerduty firing new: NoLeader/"));
  // Another route has the old name now.
  auto options = pages_and_chat();
  auto& routes = options.root.routes;
  routes[0].name = "root/other";
  routes[0].channels = {"opsgenie"};
  routes.insert(
      routes.begin(),
      {.name = "root/page", .matchers = matching({"subject=infra9"}), .channels = {"email"}});
  scene.router.reload(std::move(options), scene.now);
  EXPECT_THAT(scene.run(1min), ElementsAre("opsgenie firing new: NoLeader/"));
  scene.resolve("NoLeader", "");
  EXPECT_THAT(scene.run(1min), UnorderedElementsAre("opsgenie resolved resolved: NoLeader/-",
                                                    "pagerduty resolved resolved: NoLeader/-"));
}

}  // namespace
}  // namespace etcdmon::alert
