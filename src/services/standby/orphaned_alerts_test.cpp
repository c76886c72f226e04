#include "standby/orphaned_alerts.hpp"

#include <functional>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/testing/router_scene.hpp"
#include "notify/sending/notified_records.hpp"

namespace etcdmon::standby {
namespace {

using alert::RouterScene;
using namespace std::chrono_literals;

// A monitor that has reported a lost member, and has then become a standby.
store::UnsharedDeliveries sent_while_cut_off() {
  RouterScene scene;
  scene.fire("MemberUnreachable");
  store::UnsharedDeliveries sent;
  for (; sent.keys.empty(); scene.advance(1s)) {
    scene.step();
    for (const auto& each : scene.last.notifications)
      sent.keys.emplace(each.channel, each.dedup_key);
  }
  for (const auto& [id, problem] : scene.last.problems)
    sent.notified.push_back(notify::record_of(problem.value()));
  return sent;
}

std::vector<model::Notification> orphans_after_a_minute(const store::UnsharedDeliveries& sent) {
  RouterScene later;
  later.advance(1min);
  return orphans_of(sent, alert::to_slack(), later.now);
}

TEST(OrphanedAlerts, GetAResolvedNotificationWithTheSameKey) {
  auto sent = sent_while_cut_off();
  const auto orphans = orphans_after_a_minute(sent);
  ASSERT_EQ(orphans.size(), 1U);
  EXPECT_EQ(RouterScene::text(orphans[0]), "slack resolved resolved: MemberUnreachable/infra1-");
  EXPECT_EQ(orphans[0].dedup_key, sent.keys.begin()->second);
  EXPECT_EQ(orphans_after_a_minute({.keys = sent.keys, .queued = orphans}), orphans);
  sent.keys = {{"slack", "another key"}};
  EXPECT_THAT(orphans_after_a_minute(sent), testing::IsEmpty()) << "the fleet knows this alert";
}

TEST(OrphanedAlerts, AreResolvedOnlyWhenTheProblemIsOver) {
  struct Case {
    const char* name;
    std::function<void(RouterScene&)> at_the_active_monitor;
    bool is_active;
    OrphanAction expected;
  };
  const Case table[] = {
      {"Unknown", [](RouterScene&) {}, false, OrphanAction::kSend},
      {"Pending", [](RouterScene&) {}, true, OrphanAction::kWait},
      {"SentToo", [](RouterScene& s) { s.fire("MemberUnreachable"); }, true, OrphanAction::kDrop},
      {"Silenced",
       [](RouterScene& s) {
         ASSERT_TRUE(s.silence("cluster=prod", 1h));
         s.fire("MemberUnreachable");
       },
       true, OrphanAction::kWait},
  };
  const auto orphan = orphans_after_a_minute(sent_while_cut_off()).at(0);
  for (const auto& c : table) {
    RouterScene scene;
    c.at_the_active_monitor(scene);
    scene.run(5min);
    std::set<std::string> active;
    if (c.is_active) active.insert(orphan.alerts.at(0).id);
    EXPECT_THAT(decide_about_orphans({{1, orphan}}, scene.router, active, scene.now.wall),
                testing::ElementsAre(c.expected))
        << c.name;
  }
}

}  // namespace
}  // namespace etcdmon::standby
