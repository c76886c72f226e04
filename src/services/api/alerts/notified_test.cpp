#include "api/alerts/notified.hpp"

#include <functional>

#include <gtest/gtest.h>

#include "api/testing/alert_service.hpp"

namespace etcdmon::api {
namespace {

using namespace std::chrono_literals;

// An alert that begins while MemberUnreachable is firing.
struct NotifiedScene {
  alert::RoutingOptions routing = alert::to_slack();
  std::vector<notify::ChannelHealth> channels{{.channel = "slack"}};
  std::string silence{};
  std::string outcome = "delivered";
  model::Alert fired = alert::RouterScene::alert("FsyncSlow", "m1");
  model::ClusterView view{};

  std::string why_nobody() {
    test::FakeAlertService service(routing);
    service.health = channels;
    if (!silence.empty()) service.silence(silence);
    const auto now = test::FixedClock().now();
    fired.pending_since = now.wall;
    if (fired.state == model::AlertState::kFiring)
      service.handle({model::AlertEvent::What::kFiring, fired, now.wall}, now);
    service.deliver(now, outcome);
    service.deliver({now.steady + 1min, now.wall + 1min}, outcome);
    return Notified(service, now.wall + 1min).why_nobody(fired, &view);
  }
};

void make_pending_lead(NotifiedScene& scene) {
  scene.fired.state = model::AlertState::kPending;
  scene.view.conclusion.lead = model::lead_of(scene.fired);
}

TEST(Notified, SaysWhyNobodyWas) {
  const std::pair<std::function<void(NotifiedScene&)>, std::string> table[] = {
      {[](NotifiedScene& s) { s.silence = "cluster=prod"; }, ": it is muted by silence 5f."},
      {[](NotifiedScene& s) { s.routing.root.channels.clear(); }, ": its route has no channel."},
      {[](NotifiedScene& s) {
         s.routing.channels["slack"].min_severity = model::Severity::kCritical;
       },
       ": it is below the min_severity of slack."},
      {[](NotifiedScene& s) {
         s.routing.mute_times = {{.name = "always", .intervals = {alert::TimeInterval()}}};
         s.routing.root.mute_times = {"always"};
       },
       ": its route is muted now (always)."},
      {[](NotifiedScene& s) {
         s.routing.inhibit = {{alert::matching({"rule=MemberUnreachable"}),
                               alert::matching({"rule=FsyncSlow"}),
                               {"cluster"}}};
       },
       ": MemberUnreachable inhibits it."},
      {[](NotifiedScene& s) {
         s.outcome = "retry";
         s.channels[0].failing_since = test::kNoon;
       },
       ": delivery to slack is failing."},
      // The channel has accepted a test message since.
      {[](NotifiedScene& s) { s.outcome = "rejected"; }, ": delivery to slack failed."},
      {[](NotifiedScene& s) { s.routing.root.group_wait = 1h; }, " yet."},
      {make_pending_lead, " yet: it is pending."},
      {[](NotifiedScene& s) {
         make_pending_lead(s);
         s.silence = "subject=m1";
       },
       ": it is muted by silence 5f."}};
  for (const auto& [prepare, end] : table) {
    NotifiedScene scene;
    prepare(scene);
    EXPECT_EQ(scene.why_nobody(), "Nobody was notified of FsyncSlow on m1" + end);
  }
  NotifiedScene without_channels{.routing = {}, .channels = {}};
  EXPECT_EQ(without_channels.why_nobody(), "Nobody was notified: no channels configured.");
}

TEST(Notified, SaysNothingOfAlertsThatWereSentOrDoNotLeadAProblem) {
  EXPECT_EQ(NotifiedScene().why_nobody(), "");
  NotifiedScene failing_later{.channels = {{.channel = "slack", .failing_since = test::kNoon}}};
  EXPECT_EQ(failing_later.why_nobody(), "");
  const auto with_entry = [](const model::AlertEntry& entry) {
    return [entry](NotifiedScene& s) {
      s.view.conclusion.alerts = model::AlertEntries{{s.fired.id, entry}};
    };
  };
  const std::function<void(NotifiedScene&)> table[] = {
      [](NotifiedScene& s) { s.fired.severity = model::Severity::kInfo; },
      [](NotifiedScene& s) { s.fired.state = model::AlertState::kPending; },
      with_entry({.leader = "0a"}), with_entry({.problem_ended_at = test::kNoon})};
  for (const auto& prepare : table) {
    NotifiedScene scene{.silence = "cluster=prod"};
    prepare(scene);
    EXPECT_EQ(scene.why_nobody(), "");
  }
}

}  // namespace
}  // namespace etcdmon::api
