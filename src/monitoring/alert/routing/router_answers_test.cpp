// What the router says about the notifications of an alert.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/testing/router_scene.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using model::Severity;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::Pair;

TEST(NotificationRouter, ReportsTheNotifiedChannels) {
  auto options = tree();
  options.channels["webhook"].min_severity = Severity::kCritical;
  RouterScene scene(options);
  const auto slow = scene.fire("HighLatency");
  EXPECT_THAT(scene.router.notified(slow), IsEmpty()) << "no message was sent yet";
  const auto sent_at = scene.now.wall;
  scene.step();
  scene.advance(1min);
  EXPECT_THAT(scene.router.notified(slow), ElementsAre(Pair("slack", sent_at)));
  scene.resolve("HighLatency");
  EXPECT_THAT(scene.router.notified(slow), IsEmpty());
}

TEST(NotificationRouter, AnOutageThatReturnsIsNeitherNotifiedNorAcknowledged) {
  RouterScene scene;
  const auto outage = scene.fire("QuorumLost", "", Severity::kCritical);
  scene.run(1min);
  ASSERT_TRUE(scene.router.acknowledge({outage, "ann", "", scene.now.wall, {}}, scene.now));
  scene.run(10s);
  auto alert = *scene.router.find_firing(outage);
  alert.evidence = model::Evidence::kEnding;
  alert.cleared_at = scene.now.wall;
  scene.update(alert);
  scene.advance(1s);
  scene.fire("MemberUnreachable");
  EXPECT_THAT(scene.run(30s), ElementsAre("slack firing new: MemberUnreachable/infra1"));
  EXPECT_EQ(scene.last.notifications.at(0).impact, model::Impact::kNone);
  alert.evidence = model::Evidence::kFound;
  alert.cleared_at.reset();
  alert.returned_at = scene.now.wall;
  scene.update(alert);
  EXPECT_THAT(scene.router.notified(outage), IsEmpty());
  EXPECT_EQ(scene.router.acknowledgement_for(outage, scene.now.wall), nullptr);
  EXPECT_THAT(scene.step(), testing::SizeIs(1));
  EXPECT_THAT(scene.router.notified(outage), ElementsAre(Pair("slack", scene.now.wall)));
}

TEST(NotificationRouter, PredictsTheNextReminderAndEscalation) {
  RouterScene scene(tree());
  const auto critical = scene.fire("QuorumLost", "", Severity::kCritical);
  const auto start = scene.now.wall;
  scene.step();
  scene.advance(1min);
  const auto next = [&](const std::string& id) {
    return scene.router.next_messages(id, scene.now);
  };
  EXPECT_EQ(next(critical).escalation, start + 15min);
  EXPECT_EQ(next(critical).reminder, start + 4h);
  EXPECT_THAT(scene.run(14min), ElementsAre("email firing escalated: QuorumLost/"));
  EXPECT_EQ(next(critical).escalation, std::nullopt);
  EXPECT_EQ(next(critical).reminder, start + 4h);
  const auto silence = scene.silence("cluster=prod", 1h).value().id;
  EXPECT_EQ(next(critical).reminder, std::nullopt) << "it is muted";
  ASSERT_TRUE(scene.router.expire_silence(silence, scene.now));
  EXPECT_EQ(next(critical).reminder, start + 4h);
  ASSERT_TRUE(scene.router.acknowledge({critical, "ann", "", scene.now.wall, {}}, scene.now));
  EXPECT_EQ(next(critical).reminder, std::nullopt) << "it is acknowledged";
  EXPECT_EQ(next("0").reminder, std::nullopt);
}

}  // namespace
}  // namespace etcdmon::alert
