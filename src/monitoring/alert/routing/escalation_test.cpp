// Acknowledgement and escalation.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/testing/router_scene.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using model::Severity;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::UnorderedElementsAre;

TEST(NotificationRouter, EscalatesWithoutAnAcknowledgement) {
  RouterScene scene(tree());
  scene.fire("QuorumLost", "", Severity::kCritical);
  scene.step();
  EXPECT_THAT(scene.run(16min), ElementsAre("email firing escalated: QuorumLost/"));
  scene.resolve("QuorumLost", "");
  EXPECT_THAT(scene.step(), UnorderedElementsAre("pagerduty resolved resolved: QuorumLost/-",
                                                 "email resolved resolved: QuorumLost/-",
                                                 "slack resolved resolved: QuorumLost/-",
                                                 "webhook resolved resolved: QuorumLost/-"));
}

TEST(NotificationRouter, AcknowledgedAlertsAreNeitherEscalatedNorRepeated) {
  RouterScene scene(tree());
  const auto id = scene.fire("QuorumLost", "", Severity::kCritical);
  scene.step();
  scene.advance(1min);
  ASSERT_TRUE(scene.router.acknowledge({id, "ann", "", scene.now.wall, {}}, scene.now));
  EXPECT_THAT(scene.run(6s), UnorderedElementsAre("pagerduty acknowledged changed: QuorumLost/",
                                                  "slack acknowledged changed: QuorumLost/",
                                                  "webhook acknowledged changed: QuorumLost/"));
  EXPECT_THAT(scene.run(24h), IsEmpty());
  EXPECT_EQ(scene.router.acknowledge({"0", "ann", "", scene.now.wall, {}}, scene.now).error().code,
            ErrorCode::kNotFound);
}

TEST(NotificationRouter, AnAcknowledgementExpires) {
  RouterScene scene(tree());
  const auto id = scene.fire("QuorumLost", "", Severity::kCritical);
  scene.step();
  ASSERT_TRUE(
      scene.router.acknowledge({id, "ann", "", scene.now.wall, scene.now.wall + 1h}, scene.now));
  (void)scene.run(6s);
  EXPECT_THAT(scene.run(59min), IsEmpty());
  EXPECT_THAT(scene.run(2min), ElementsAre("email firing escalated: QuorumLost/"));
}

TEST(NotificationRouter, AnEscalationIncludesPendingNews) {
  auto options = to_slack();
  options.root.escalate_after = 10min;
  options.root.escalate_to = {"email"};
  options.root.group_interval = 30min;
  RouterScene scene(options);
  scene.fire("SlowReads", "infra1", Severity::kCritical);
  scene.step();
  EXPECT_THAT(scene.run(9min), IsEmpty());
  scene.fire("SlowReads", "infra2");
  EXPECT_THAT(scene.run(2min),
              UnorderedElementsAre("slack firing escalated: SlowReads/infra2 SlowReads/infra1",
                                   "email firing escalated: SlowReads/infra1 SlowReads/infra2"));
}

TEST(NotificationRouter, EscalationCountsFromTheCriticalSeverity) {
  auto options = to_slack();
  options.root.escalate_after = 10min;
  options.root.escalate_to = {"email"};
  RouterScene scene(options);
  scene.fire("QuorumAtRisk", "");
  scene.step();
  EXPECT_THAT(scene.run(15min), IsEmpty());
  scene.fire("QuorumAtRisk", "", Severity::kCritical);
  EXPECT_THAT(scene.run(9min), ElementsAre("slack firing changed: QuorumAtRisk/"));
  EXPECT_THAT(scene.run(2min), ElementsAre("email firing escalated: QuorumAtRisk/"));
}

TEST(NotificationRouter, AnEarlyAcknowledgementIsPartOfTheFirstMessage) {
  auto options = to_slack();
  options.root.group_wait = 30s;
  RouterScene scene(options);
  const auto id = scene.fire("SlowReads");
  ASSERT_TRUE(scene.router.acknowledge({id, "ann", "", scene.now.wall, {}}, scene.now));
  EXPECT_THAT(scene.run(1min), ElementsAre("slack acknowledged new: SlowReads/infra1"));
  EXPECT_EQ(scene.last.notifications.at(0).alerts.at(0).acknowledged_by, "ann");
  EXPECT_THAT(scene.run(24h), IsEmpty());
}

TEST(NotificationRouter, EachAlertNamesWhoAcknowledgedIt) {
  RoutingOptions options = to_slack();
  options.root.group_by = {"cluster"};
  RouterScene scene(options);
  const auto id = scene.fire("SlowReads");
  scene.fire("NoLeader");
  scene.step();
  scene.advance(1min);
  ASSERT_TRUE(scene.router.acknowledge({id, "ann", "", scene.now.wall, {}}, scene.now));
  EXPECT_THAT(scene.run(6s), testing::SizeIs(1));
  for (const auto& alert : scene.last.notifications.at(0).alerts)
    EXPECT_EQ(alert.acknowledged_by, alert.id == id ? "ann" : "");
}

// Members are defragmented one at a time, so their alerts end one at a time.
TEST(NotificationRouter, AnAcknowledgementLastsAsLongAsItsProblem) {
  for (const bool is_resolved : {true, false}) {
    RouterScene scene(tree());
    const auto id = scene.fire("QuotaSteps", "a", Severity::kCritical);
    scene.fire("QuotaSteps", "b", Severity::kCritical);
    scene.step();
    ASSERT_TRUE(scene.router.acknowledge({id, "ann", "", scene.now.wall, {}}, scene.now));
    (void)scene.run(20min);
    auto hidden = *scene.router.find_firing(id);
    hidden.evidence = model::Evidence::kHidden;
    scene.update(hidden);
    if (is_resolved) scene.resolve("QuotaSteps", "a");
    EXPECT_THAT(scene.run(24h), IsEmpty()) << is_resolved;
  }
}

TEST(NotificationRouter, AnAcknowledgementDoesNotPassToAnotherProblem) {
  RouterScene scene(tree());
  const auto id = scene.fire("QuorumLost", "", Severity::kCritical);
  scene.fire("MemberUnreachable", "a");
  scene.step();
  ASSERT_TRUE(scene.router.acknowledge({id, "ann", "", scene.now.wall, {}}, scene.now));
  scene.resolve("QuorumLost", "");
  EXPECT_THAT(scene.router.acknowledgements(), IsEmpty());
}

TEST(NotificationRouter, ShowsAnAlertAsAcknowledgedExactlyIfItsRemindersHaveStopped) {
  const struct {
    const char* acknowledged;
    const char* later;
    bool is_covered;
  } rows[] = {{"QuorumLost", "MemberUnreachable", true},
              {"QuorumLost", "BackupAge", false},
              {"MemberUnreachable", "QuorumLost", false},
              {"AlarmNospace", "QuorumLost", false}};
  for (const auto& row : rows) {
    SCOPED_TRACE(fmt::format("{}, then {}", row.acknowledged, row.later));
    RouterScene scene;
    const auto first = scene.fire(row.acknowledged, "a", Severity::kCritical);
    scene.step();
    ASSERT_TRUE(scene.router.acknowledge({first, "ann", "", scene.now.wall, {}}, scene.now));
    (void)scene.run(1min);
    const auto later = scene.fire(row.later, "a", Severity::kCritical);
    (void)scene.run(1min);
    EXPECT_NE(scene.router.acknowledgement_for(first, scene.now.wall), nullptr);
    EXPECT_EQ(scene.router.acknowledgement_for(later, scene.now.wall) != nullptr, row.is_covered);
    EXPECT_NE(scene.router.next_messages(later, scene.now).reminder.has_value(), row.is_covered);
  }
}

TEST(NotificationRouter, SavesAnAcknowledgementThatIsPassedOn) {
  RouterScene scene;
  const auto first = scene.fire("QuotaSteps", "a");
  const auto second = scene.fire("QuotaSteps", "b");
  ASSERT_TRUE(scene.router.acknowledge({first, "ann", "", scene.now.wall, {}}, scene.now));
  scene.step();
  scene.resolve("QuotaSteps", "a");
  scene.step();
  EXPECT_FALSE(scene.last.acknowledgements.at(first));
  EXPECT_EQ(scene.last.acknowledgements.at(second).value().by, "ann");
}

}  // namespace
}  // namespace etcdmon::alert
