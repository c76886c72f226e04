#include "notify/sending/monitor_alerts.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/rules/about_monitor.hpp"
#include "alert/words/command/own_command.hpp"
#include "notify/registry.hpp"

namespace etcdmon::notify {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::UnorderedElementsAre;
using Texts = std::vector<std::string>;

class TestClock final : public Clock {
 public:
  Now now() const override { return now_; }
  void pass(Duration time) {
    now_.steady += time;
    now_.wall += time;
  }

 private:
  Now now_{SteadyTime(1h), WallTime(std::chrono::sys_days(std::chrono::year(2026) / 12 / 1))};
};

alert::Route route_to(Texts channels, const std::string& matcher) {
  return {.name = "root/1",
          .matchers = promql::parse_matchers({matcher}).value(),
          .channels = std::move(channels)};
}

// The alerts about a monitor that uses `channels`, also after restarts.
class MonitorAlertsTest : public testing::Test {
 protected:
  void start(const Texts& channels, std::vector<alert::Route> routes = {}) {
    alert::RoutingOptions routing;
    routing.root.routes = std::move(routes);
    routing.root.channels = {channels.front()};
    health_.clear();
    for (const auto& row : registry()) {
      const bool enabled = std::ranges::count(channels, row.name) > 0;
      routing.channels[std::string(row.name)] = {
          .enabled = enabled,
          .keeps_groups = row.audience == Audience::kProgram,
          .keeps_incidents = row.audience == Audience::kPager};
      if (enabled) health_.push_back({.channel = std::string(row.name)});
    }
    notifier_.emplace([this](store::Change change) { save(std::move(change)); }, clock_, routing);
    alerts_.emplace(*notifier_, clock_, nullptr, invocations_);
    const auto saved = AlertNotifier::Saved::read(*store_).value();
    for (const auto& broken : alerts_->restore(saved))
      std::ranges::replace_if(
          health_, [&](const auto& health) { return health.channel == broken.channel; }, broken);
    static_cast<void>(notifier_->load_alerts(saved, "prod"));
    ASSERT_TRUE(notifier_->restore(saved, clock_.now().wall));
  }
  void save(store::Change change) {
    for (const auto& message : std::exchange(change.notifications, {})) {
      sent_.push_back(message.channel + ": " + message.alerts.front().summary);
      severities_.insert(message.alerts.front().severity);
      all_.push_back(message);
    }
    ASSERT_TRUE(store_->save(change));
  }
  void fail(const std::string& channel, bool broken = true) {
    auto& health = *std::ranges::find(health_, channel, &ChannelHealth::channel);
    if (!health.failing_since) health.failing_since = clock_.now().wall;
    health.last_failed = clock_.now().wall;
    health.last_error = "HTTP 500";
    health.broken = broken;
  }
  void recover(const std::string& channel) {
    auto& health = *std::ranges::find(health_, channel, &ChannelHealth::channel);
    health.failing_since.reset();
    health.broken = false;
  }
  void lose_disk(model::Severity severity = model::Severity::kWarning) {
    alerts_->set_findings(alert::kStateNotSaved,
                          {{.subject = "state.db", .severity = severity, .summary = "No disk."}});
  }
  // The messages since the last call.
  Texts messages(Duration after = {}) {
    clock_.pass(after);
    alerts_->set_channels(health_);
    notifier_->route();
    return std::exchange(sent_, {});
  }
  void store_as_released(const std::string& name, const std::string& channels) {
    save({.put = {{store::Kind::kMonitor, "told/" + name, "2026-11-30T23:00:00Z " + channels}}});
  }

  const std::string disk_id_ = alert::fingerprint("", "StateNotSaved", "state.db");
  TestClock clock_;
  std::shared_ptr<alert::Invocations> invocations_ = std::make_shared<alert::Invocations>();
  std::unique_ptr<store::StateStore> store_ = store::StateStore::open({.path = ":memory:"}).value();
  std::vector<ChannelHealth> health_;
  std::optional<AlertNotifier> notifier_;
  std::optional<MonitorAlerts> alerts_;
  Texts sent_;
  std::vector<model::Notification> all_;
  std::set<model::Severity> severities_;
};

TEST_F(MonitorAlertsTest, ABrokenChannelIsOneMessageAndItsRecoveryAnother) {
  start({"slack", "email"});
  EXPECT_THAT(messages(), IsEmpty());
  fail("slack", false);
  EXPECT_THAT(messages(10min), IsEmpty());
  fail("slack");
  EXPECT_THAT(messages(), ElementsAre("email: Alerts have not reached slack for 10 min."));
  EXPECT_THAT(messages(2h), IsEmpty());
  start({"slack", "email"});
  EXPECT_THAT(messages(), IsEmpty()) << "a restart is no news";
  EXPECT_THAT(messages(1h), IsEmpty());
  recover("slack");
  EXPECT_THAT(messages(1s), ElementsAre("email: Notifications to slack are no longer failing. They "
                                        "failed for 3 h 10 min."));
  EXPECT_THAT(store_->load(store::Kind::kAlert).value(), IsEmpty());
  EXPECT_THAT(messages(1h), IsEmpty());
}

TEST_F(MonitorAlertsTest, OneRefusedRecipientIsReportedToTheOthers) {
  start({"email"});
  fail("email");
  health_.front().refused = {"ann@example.com"};
  EXPECT_THAT(messages(20min), ElementsAre("email: The mail server refuses ann@example.com. The "
                                           "other recipients still receive alerts."));
  start({"email"});
  EXPECT_THAT(messages(1h), IsEmpty());
  EXPECT_THAT(alerts_->active()->front()->summary, HasSubstr("refuses ann@example.com. The"));
}

TEST_F(MonitorAlertsTest, TheTestOfAChannelUsesTheMonitorsFile) {
  invocations_->config_file = "/srv/my monitor.yaml";
  start({"slack", "email"});
  fail("slack");
  messages();
  ASSERT_EQ(alerts_->active()->size(), 1U);
  EXPECT_EQ(alerts_->active()->front()->next->command,
            "etcd-monitor alerts test slack --config='/srv/my monitor.yaml'");
}

TEST_F(MonitorAlertsTest, ABrokenChatNotifiesNoPager) {
  start({"email", "opsgenie", "pagerduty", "slack"});
  fail("slack");
  EXPECT_THAT(messages(), ElementsAre("email: Alerts are not reaching slack."));
  EXPECT_THAT(severities_, ElementsAre(model::Severity::kWarning));
  fail("email", false);
  EXPECT_THAT(messages(1s), IsEmpty()) << "one failed attempt of the receiver";
  recover("email");
  recover("slack");
  messages(2min);
  fail("pagerduty");
  EXPECT_THAT(messages(), ElementsAre("email: Alerts are not reaching pagerduty.",
                                      "opsgenie: Alerts are not reaching pagerduty.",
                                      "slack: Alerts are not reaching pagerduty."));
  EXPECT_THAT(severities_, testing::Contains(model::Severity::kCritical));
}

TEST_F(MonitorAlertsTest, ABrokenChannelIsReportedThroughOthers) {
  struct Row {
    const char* name;
    Texts channels;
    std::vector<alert::Route> routes;
    Texts receivers;
  };
  const Texts all{"slack", "email", "teams", "pagerduty"};
  for (const auto& row : std::vector<Row>{
           {"only a pager is left", {"pagerduty", "slack"}, {}, {"pagerduty"}},
           {"no route matches", all, {route_to({"teams"}, "rule=Other")}, {"email", "teams"}},
           {"its route", all, {route_to({"slack", "teams"}, "rule=ChannelBroken")}, {"teams"}},
           {"routed to itself", all, {route_to({"slack"}, "severity=warning")}, {"email", "teams"}},
           {"routed to none", all, {route_to({}, "rule=ChannelBroken")}, {}}}) {
    SCOPED_TRACE(row.name);
    store_ = store::StateStore::open({.path = ":memory:"}).value();
    start(row.channels, row.routes);
    fail("slack");
    Texts expected;
    for (const auto& name : row.receivers)
      expected.push_back(name + ": Alerts are not reaching slack.");
    EXPECT_EQ(messages(), expected);
  }
}

// After an outage of the network, all channels recover within seconds.
TEST_F(MonitorAlertsTest, AnOutageOfAllChannelsIsNotReported) {
  start({"email", "pagerduty", "slack"});
  for (int minute = 0; minute < 20; ++minute) {
    for (const auto* channel : {"email", "pagerduty", "slack"}) fail(channel, minute >= 10);
    EXPECT_THAT(messages(1min), IsEmpty());
  }
  EXPECT_THAT(*alerts_->active(), testing::SizeIs(3));
  fail("slack");
  recover("slack");
  EXPECT_THAT(messages(20s), IsEmpty());
  recover("email");
  EXPECT_THAT(messages(2min),
              UnorderedElementsAre(HasSubstr("email: Alerts have not reached pag"),
                                   HasSubstr("slack: Alerts have not reached pag")));
}

TEST_F(MonitorAlertsTest, AChannelThatIsRemovedIsNotBrokenAnyMore) {
  start({"email", "slack"});
  fail("slack");
  messages();
  start({"email"});
  EXPECT_THAT(messages(1min),
              ElementsAre(HasSubstr("email: Notifications to slack are no longer")));
}

TEST_F(MonitorAlertsTest, OtherAlertsAreResolvedAfterARestartUnlessTheyAreReportedAgain) {
  start({"email"});
  lose_disk();
  EXPECT_THAT(messages(), ElementsAre("email: No disk."));
  start({"email"});
  EXPECT_THAT(messages(1min), IsEmpty());
  lose_disk();
  EXPECT_THAT(messages(1h), IsEmpty()) << "it continues";
  start({"email"});
  EXPECT_THAT(messages(1min), IsEmpty());
  EXPECT_THAT(messages(5min), ElementsAre(HasSubstr("can save its state again")));
}

TEST_F(MonitorAlertsTest, TheRulesOnTheFleetWait) {
  start({"email"});
  for (const auto& [rule, wait] :
       {std::pair(alert::kStandbyMissing, 5min), std::pair(alert::kFleetConfigDiffers, 10min),
        std::pair(alert::kFleetClockDiffers, 1min)}) {
    alerts_->set_findings(rule, {{.subject = "fleet", .summary = "Wrong."}});
    EXPECT_THAT(messages(wait - 1s), IsEmpty()) << rule;
    EXPECT_THAT(messages(1s), ElementsAre("email: Wrong.")) << rule;
    EXPECT_EQ(all_.back().alerts.front().next.command, "etcd-monitor fleet status");
    alerts_->set_findings(rule, {});
    EXPECT_THAT(messages(1s), ElementsAre(HasSubstr("no longer"))) << rule;
  }
}

TEST_F(MonitorAlertsTest, AnAlertCanBeSilenced) {
  start({"email"});
  const auto now = clock_.now().wall;
  ASSERT_TRUE(
      notifier_->add_silence({.matchers = promql::parse_matchers({"rule=StateNotSaved"}).value(),
                              .starts_at = now,
                              .ends_at = now + 1h,
                              .created_by = "ann"}));
  lose_disk();
  EXPECT_THAT(messages(59min), IsEmpty());
  EXPECT_THAT(messages(2min), ElementsAre("email: No disk."));
}

TEST_F(MonitorAlertsTest, AnAlertEscalatesUnlessItIsAcknowledged) {
  auto route = route_to({"slack"}, "cluster=etcd-monitor");
  route.escalate_after = 10min;
  route.escalate_to = {"pagerduty"};
  for (const bool acknowledged : {false, true}) {
    store_ = store::StateStore::open({.path = ":memory:"}).value();
    start({"email", "pagerduty", "slack"}, {route});
    lose_disk(model::Severity::kCritical);
    EXPECT_THAT(messages(), ElementsAre("slack: No disk."));
    if (acknowledged) {
      ASSERT_TRUE(
          notifier_->acknowledge({.alert_id = disk_id_, .by = "ann", .at = clock_.now().wall}));
    }
    EXPECT_EQ(std::ranges::count(messages(11min), "pagerduty: No disk."), acknowledged ? 0 : 1);
  }
}

TEST_F(MonitorAlertsTest, AnUpgradeRepeatsNothingAndResolvesWhatWasSent) {
  const Texts channels{"email", "pagerduty", "webhook"};
  for (const auto& routes :
       std::vector<std::vector<alert::Route>>{{},
                                              {route_to({"email"}, "severity=warning")},
                                              {route_to(channels, "severity=warning")}}) {
    SCOPED_TRACE(routes.empty() ? 0 : routes.front().channels.size());
    store_ = store::StateStore::open({.path = ":memory:"}).value();
    store_as_released("StateNotSaved/state.db", "email pagerduty webhook");
    for (int starts = 0; starts < 2; ++starts) {
      start(channels, routes);
      EXPECT_THAT(messages(1min), IsEmpty());
      lose_disk();
      EXPECT_THAT(messages(10min), IsEmpty());
    }
    EXPECT_THAT(store_->load(store::Kind::kMonitor).value(), IsEmpty());
    all_.clear();
    clock_.pass(1s);
    alerts_->set_findings(alert::kStateNotSaved, {});
    messages(1min);
    std::set<std::string> closed;
    for (const auto& message : all_) {
      const auto& alert = message.alerts.front();
      EXPECT_EQ(message.status, model::NotificationStatus::kResolved);
      const auto& key = message.channel == "webhook" ? message.dedup_key : model::page_key(alert);
      if (key == disk_id_) closed.insert(message.channel);
    }
    EXPECT_THAT(closed, testing::ElementsAreArray(channels));
  }
}

TEST_F(MonitorAlertsTest, AnUpgradeGivesARepairAlertToItsCluster) {
  store_as_released("RepairFailed/prod", "pagerduty");
  store_as_released("RepairFailed/removed", "pagerduty");
  start({"pagerduty", "slack"});
  messages(1min);
  ASSERT_THAT(all_, testing::SizeIs(1));
  EXPECT_EQ(all_[0].status, model::NotificationStatus::kResolved);
  EXPECT_EQ(all_[0].alerts[0].incident, alert::fingerprint("", "RepairFailed", "removed"));
  const auto state =
      notifier_->load_alerts(AlertNotifier::Saved::read(*store_).value(), "prod").alerts;
  EXPECT_THAT(state, ElementsAre(testing::Key(alert::fingerprint("", "RepairFailed", "prod"))));
}

// Release 0.1.0 saved the time only, and sent all of them as critical.
TEST_F(MonitorAlertsTest, WhatRelease010SentIsResolved) {
  store_as_released("ChannelBroken/slack", "");
  start({"email", "pagerduty", "slack"});
  EXPECT_THAT(messages(), IsEmpty());
  recover("slack");
  EXPECT_THAT(messages(1min), UnorderedElementsAre(HasSubstr("email: Notifications to slack"),
                                                   HasSubstr("pagerduty: Notifications to slack")));
  EXPECT_THAT(severities_, ElementsAre(model::Severity::kCritical));
}

}  // namespace
}  // namespace etcdmon::notify
