#include "alert/routing/pages.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/testing/router_scene.hpp"

namespace etcdmon::alert {
namespace {

using model::Severity;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

RoutingOptions to_one_pager(const std::string& destination = "old") {
  RoutingOptions options;
  options.root.channels = {"pager"};
  options.channels["pager"] = {.keeps_incidents = true, .destination = destination};
  return options;
}

// "trigger KEY at old", for the messages that are due. `id` is shown as KEY.
std::set<std::string> page_events(RouterScene& scene, const std::string& id) {
  scene.step();
  std::set<std::string> events;
  for (const auto& message : scene.last.notifications) {
    for (const auto& alert : message.alerts) {
      if (alert.fires_elsewhere) continue;
      auto key = model::page_key(alert);
      if (key.starts_with(id)) key.replace(0, id.size(), "KEY");
      events.insert(fmt::format("{} {} at {}", alert.resolved ? "resolve" : "trigger", key,
                                message.destination));
    }
  }
  return events;
}

TEST(OpenPages, AWorseProblemRingsOnceOnAnyRoutes) {
  auto each_alone = to_one_pager();
  each_alone.root.group_by = {"..."};
  auto twice = to_one_pager();
  twice.root.routes = {{.name = "root/a", .channels = {"pager"}, .continue_matching = true},
                       {.name = "root/b", .channels = {"pager"}}};
  for (const auto& options : {to_one_pager(), each_alone, twice}) {
    RouterScene scene(options);
    const auto id = scene.fire("QuotaSteps", "a");
    scene.fire("QuotaSteps", "b");
    EXPECT_THAT(page_events(scene, id), ElementsAre("trigger KEY at old"));
    scene.run(1min);
    for (const auto* member : {"a", "b"}) scene.fire("QuotaSteps", member, Severity::kCritical);
    EXPECT_THAT(page_events(scene, id), ElementsAre("resolve KEY at old", "trigger KEY-3 at old"));
    scene.run(1min);
    for (const auto* member : {"a", "b"}) scene.resolve("QuotaSteps", member);
    EXPECT_THAT(page_events(scene, id), ElementsAre("resolve KEY-3 at old"));
  }
}

TEST(OpenPages, ANewDestinationIsTriggeredAndTheOldOneResolved) {
  RouterScene scene(to_one_pager());
  const auto id = scene.fire("QuorumLost", "", Severity::kCritical);
  scene.step();
  scene.router.reload(to_one_pager("new"), scene.now);
  EXPECT_THAT(page_events(scene, id), ElementsAre("resolve KEY at old", "trigger KEY at new"));
  EXPECT_THAT(scene.run(1min), IsEmpty());
  scene.resolve("QuorumLost", "");
  EXPECT_THAT(page_events(scene, id), ElementsAre("resolve KEY at new"));
}

TEST(OpenPages, AnAcknowledgementDoesNotCoverALaterOutage) {
  RouterScene scene(to_one_pager());
  const auto full = scene.fire("AlarmNospace", "a", Severity::kCritical);
  scene.step();
  ASSERT_TRUE(scene.router.acknowledge({full, "ann", "", scene.now.wall, {}}, scene.now));
  scene.run(1min);
  const auto lost = scene.fire("QuorumLost", "", Severity::kCritical);
  EXPECT_THAT(page_events(scene, full), testing::Contains("trigger KEY-3 at old"));
  EXPECT_TRUE(scene.router.next_messages(lost, scene.now).reminder);
}

TEST(OpenPages, AnUndeliveredProblemIsSentAgainWhenTheChannelWorks) {
  const struct {
    const char* name;
    bool ends;
    bool is_replayed;
    std::size_t events;
  } table[] = {{"it lasts", false, false, 1},
               {"an operator has sent the same message again", false, true, 0},
               {"it has ended", true, false, 0}};
  for (const auto& row : table) {
    RouterScene scene(to_one_pager());
    const auto id = scene.fire("QuorumLost", "", Severity::kCritical);
    scene.step();
    const auto rejected = scene.last.notifications.at(0);
    scene.router.note_undelivered(rejected);
    if (row.ends) scene.resolve("QuorumLost", "");
    EXPECT_THAT(scene.run(10min), SizeIs(row.ends ? 1 : 0)) << row.name;
    scene.router.note_delivered(
        row.is_replayed ? rejected : model::Notification{.channel = "pager"}, scene.now);
    const auto events = page_events(scene, id);
    EXPECT_EQ(events.size(), row.events) << row.name;
    EXPECT_THAT(events, testing::Each("trigger KEY at old")) << row.name;
    EXPECT_THAT(scene.run(1h), IsEmpty()) << row.name;
  }
}

TEST(ClusterLabels, RouteAndSilenceAFiringAlertWithoutChangingItInAlertmanager) {
  RoutingOptions options;
  options.channels["alertmanager"] = {.takes_updates = true, .keeps_groups = true};
  options.root.channels = {"alertmanager"};
  RouterScene scene(options);
  const auto id = scene.fire("QuorumLost", "", Severity::kCritical);
  scene.step();
  const auto first = scene.last.notifications.at(0).alerts.at(0).labels;
  options.cluster_labels["prod"] = {{"team", "shop"}};
  options.root.routes = {{.name = "root/shop",
                          .matchers = matching({"team=shop"}),
                          .channels = {"alertmanager", "slack"}}};
  scene.router.reload(options, scene.now);
  scene.step();
  for (const auto& message : scene.last.notifications)
    EXPECT_EQ(message.alerts.at(0).labels == first, message.channel == "alertmanager");
  ASSERT_THAT(scene.router.firing_on("slack"), SizeIs(1));
  EXPECT_EQ(scene.router.firing_on("slack")[0].labels.at("team"), "shop");
  for (const auto& alert : scene.router.firing_on("alertmanager")) EXPECT_EQ(alert.labels, first);
  ASSERT_TRUE(scene.silence("team=shop", 1h));
  EXPECT_THAT(scene.router.muted_by(id, scene.now.wall), testing::StartsWith("silence"));
}

}  // namespace
}  // namespace etcdmon::alert
