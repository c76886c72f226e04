#include "notify/notified_incident.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "notify/testing/samples.hpp"

namespace etcdmon::notify {
namespace {

using testing::ElementsAre;

std::vector<std::string> keys(const model::Notification& notification) {
  std::vector<std::string> all;
  for (const auto& incident : incidents_of(notification)) all.push_back(incident.key);
  return all;
}

TEST(NotifiedIncident, AlertsWithOneKeyAreOneIncident) {
  auto notification = test::member_down();
  EXPECT_THAT(keys(notification), ElementsAre("id-MemberUnreachable"));
  const auto incident = incidents_of(notification).front();
  EXPECT_EQ(incident.alerts.size(), 3U);
  EXPECT_EQ(incident.cause().rule, "MemberUnreachable");
  EXPECT_EQ(incident.severity(), model::Severity::kCritical) << "of a consequence";
  notification.alerts.back().incident = "other";
  EXPECT_THAT(keys(notification), ElementsAre("id-MemberUnreachable", "other"));
}

TEST(NotifiedIncident, AlertsOfRelease010AreAnIncidentEach) {
  auto notification = test::member_down();
  for (auto& alert : notification.alerts) alert.incident.clear();
  EXPECT_THAT(keys(notification),
              ElementsAre("id-MemberUnreachable", "id-QuorumAtRisk", "id-HighLatency"));
}

TEST(NotifiedIncident, IsAcknowledgedOnceAllThatFireAre) {
  auto notification = test::member_down();
  auto& alerts = notification.alerts;
  alerts[0].acknowledged_by = alerts[1].acknowledged_by = "ann";
  EXPECT_TRUE(incidents_of(notification).front().acknowledged_by().empty());
  alerts[2].acknowledged_by = "bob";
  EXPECT_THAT(incidents_of(notification).front().acknowledged_by(), ElementsAre("ann", "bob"));
  alerts[2].acknowledged_by.clear();
  alerts[2].resolved = true;
  EXPECT_THAT(incidents_of(notification).front().acknowledged_by(), ElementsAre("ann"));
}

TEST(NotifiedIncident, IsNamedByTheFirstAlertThatFires) {
  auto notification = test::member_down();
  notification.alerts[0].resolved = true;
  EXPECT_EQ(incidents_of(notification).front().cause().rule, "QuorumAtRisk");
  EXPECT_FALSE(incidents_of(notification).front().resolved());
  for (auto& alert : notification.alerts) alert.resolved = true;
  EXPECT_EQ(incidents_of(notification).front().cause().rule, "MemberUnreachable");
  EXPECT_TRUE(incidents_of(notification).front().resolved());
}

TEST(NotifiedIncident, UpdatesShowOpenIncidentsFirst) {
  auto notification = test::member_down();
  notification.alerts.back().incident = "other";
  notification.alerts[0].resolved = notification.alerts[1].resolved = true;
  EXPECT_THAT(keys(notification), ElementsAre("id-MemberUnreachable", "other"));
  notification.kind = model::NotificationKind::kUpdated;
  EXPECT_THAT(keys(notification), ElementsAre("other", "id-MemberUnreachable"));
}

}  // namespace
}  // namespace etcdmon::notify
