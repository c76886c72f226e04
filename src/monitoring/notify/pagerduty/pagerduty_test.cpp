#include "notify/pagerduty/pagerduty.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "notify/testing/samples.hpp"

namespace etcdmon::notify {
namespace {

using nlohmann::json;

std::vector<json> events(const model::Notification& notification) {
  PagerDutyOptions options;
  options.routing_key = Secret("0123456789abcdef0123456789abcdef");
  std::vector<json> all;
  for (const auto& body : pagerduty_bodies(options, notification, "https://mon.example.com"))
    all.push_back(json::parse(body));
  return all;
}

TEST(PagerDuty, EventHasAllRequiredFields) {
  const auto all = events(test::firing());
  ASSERT_EQ(all.size(), 1U);
  const auto& event = all[0];
  EXPECT_EQ(event.at("routing_key"), "0123456789abcdef0123456789abcdef");
  EXPECT_EQ(event.at("event_action"), "trigger");
  EXPECT_EQ(event.at("dedup_key"), "00c0ffee00c0ffee");
  const auto& payload = event.at("payload");
  EXPECT_EQ(payload.at("summary"), "reads take 250 ms (prod-a/infra1)");
  EXPECT_EQ(payload.at("source"), "prod-a/infra1");
  EXPECT_EQ(payload.at("severity"), "critical");
  EXPECT_EQ(payload.at("timestamp"), "2026-11-25T11:55:00Z");
  EXPECT_EQ(event.at("client_url"), "https://mon.example.com/ui/alerts/00c0ffee00c0ffee");
  EXPECT_EQ(event.at("links").at(1).at("href"),
            "https://mon.example.com/docs/runbooks/HighLatency.md?cluster=prod-a");
}

TEST(PagerDuty, ActionDependsOnTheStateOfTheIncident) {
  EXPECT_EQ(events(test::resolved()).at(0).at("event_action"), "resolve");
  auto both = test::firing();
  both.alerts.push_back(test::alert("NoLeader"));
  both.alerts.back().id = "other";
  both.alerts.back().acknowledged_by = "ann";
  const auto all = events(both);
  ASSERT_EQ(all.size(), 3U) << "alerts of release 0.1.0 have an incident each";
  EXPECT_EQ(all[0].at("event_action"), "trigger");
  EXPECT_EQ(all[1].at("event_action"), "trigger") << "an acknowledgement needs an incident";
  EXPECT_EQ(all[2].at("event_action"), "acknowledge");
  EXPECT_EQ(all[1].at("dedup_key"), all[2].at("dedup_key"));
  both.kind = model::NotificationKind::kChanged;
  EXPECT_EQ(events(both).size(), 2U) << "the incident exists already";
  auto moved = test::resolved();
  moved.alerts.front().fires_elsewhere = true;
  EXPECT_TRUE(events(moved).empty()) << "this would close the incident of a firing alert";
}

TEST(PagerDuty, AnIncidentIsOneEventWithItsCauseAndTheNextStep) {
  const auto all = events(test::member_down());
  ASSERT_EQ(all.size(), 1U);
  EXPECT_EQ(all[0].at("dedup_key"), "id-MemberUnreachable");
  const auto& payload = all[0].at("payload");
  EXPECT_EQ(payload.at("summary"),
            "s3 of shop is down. The cluster still works, but stops if one more member fails.");
  EXPECT_EQ(payload.at("class"), "MemberUnreachable");
  EXPECT_EQ(payload.at("severity"), "critical") << "the highest of its alerts";
  const auto& details = payload.at("custom_details");
  EXPECT_EQ(details.at("Next step"), "Start s3, and do not restart anything else.");
  EXPECT_EQ(details.at("Command"), "Run on 10.20.3.14:\nsudo systemctl start etcd");
  EXPECT_EQ(details.at("Also"), "The writes of shop take 0.4 s.");
}

TEST(PagerDuty, AnIncidentIsResolvedWithItsLastAlert) {
  auto notification = test::member_down();
  notification.alerts[0].resolved = true;
  EXPECT_EQ(events(notification).at(0).at("event_action"), "trigger");
  for (auto& alert : notification.alerts) alert.resolved = true;
  ASSERT_EQ(events(notification).size(), 1U);
  EXPECT_EQ(events(notification).at(0).at("event_action"), "resolve");
  notification.alerts[2].fires_elsewhere = true;
  EXPECT_TRUE(events(notification).empty()) << "another group keeps the incident open";
}

// PagerDuty notifies no user of an incident that it knows.
TEST(PagerDuty, AnEmergencyIsAnIncidentOfItsOwn) {
  auto notification = test::member_down();
  auto emergency = notification.alerts[0];
  emergency.id = "id-QuorumLost";
  emergency.page = "id-MemberUnreachable-2";
  notification.alerts.insert(notification.alerts.begin(), emergency);
  auto all = events(notification);
  ASSERT_EQ(all.size(), 2U);
  EXPECT_EQ(all[0].at("dedup_key"), "id-MemberUnreachable-2");
  EXPECT_EQ(all[1].at("dedup_key"), "id-MemberUnreachable");
  notification.alerts[0].resolved = true;
  all = events(notification);
  EXPECT_EQ(all.at(0).at("event_action"), "resolve");
  EXPECT_EQ(all.at(1).at("event_action"), "trigger") << "the member is still down";
}

TEST(PagerDuty, NotesAreChangeEvents) {
  auto note = test::firing("member_added");
  note.kind = model::NotificationKind::kNote;
  const auto all = events(note);
  ASSERT_EQ(all.size(), 1U);
  EXPECT_EQ(all[0], json::parse(R"({
    "routing_key": "0123456789abcdef0123456789abcdef",
    "payload": {"summary": "prod-a: reads take 250 ms", "source": "prod-a/infra1",
                "timestamp": "2026-11-25T11:55:00Z",
                "custom_details": {"cluster": "prod-a", "kind": "member_added"}},
    "links": [{"href": "https://mon.example.com", "text": "etcd-monitor"}]})"));
}

TEST(PagerDuty, KeysOfRulesetsGetNoChangeEvents) {
  PagerDutyOptions options;
  options.routing_key = Secret("R123456789abcdef0123456789abcdef");
  auto note = test::firing("member_added");
  EXPECT_EQ(pagerduty_bodies(options, note, test::kExternalUrl).size(), 1U);
  note.kind = model::NotificationKind::kNote;
  EXPECT_TRUE(pagerduty_bodies(options, note, test::kExternalUrl).empty());
}

TEST(PagerDuty, AlertsOfRelease010KeepTheirKeysAndTestsAreResolved) {
  auto group = test::firing();
  group.alerts.push_back(test::alert("NoLeader"));
  group.alerts.back().id = "other";
  group.alerts.back().resolved = true;
  const auto all = events(group);
  ASSERT_EQ(all.size(), 2U);
  EXPECT_EQ(all[0].at("event_action"), "trigger");
  EXPECT_EQ(all[1].at("event_action"), "resolve");
  EXPECT_EQ(all[1].at("dedup_key"), "other");
  auto test_message = test::firing();
  test_message.kind = model::NotificationKind::kTest;
  EXPECT_EQ(events(test_message).at(1).at("event_action"), "resolve");
}

TEST(PagerDuty, StaysWithinItsLimits) {
  for (const auto& event : events(test::huge())) {
    EXPECT_LE(event.dump().size(), 512U << 10U);
    EXPECT_LE(event.at("payload").at("summary").get<std::string>().size(), 1'024U);
    EXPECT_LE(event.at("dedup_key").get<std::string>().size(), 255U);
  }
}

}  // namespace
}  // namespace etcdmon::notify
