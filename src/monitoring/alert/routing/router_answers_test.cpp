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
