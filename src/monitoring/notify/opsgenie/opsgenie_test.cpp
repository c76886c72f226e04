#include "notify/opsgenie/opsgenie.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "base/testing/patterns.hpp"
#include "notify/testing/samples.hpp"

namespace etcdmon::notify {
namespace {

using nlohmann::json;

TEST(Opsgenie, StaysWithinItsLimits) {
  for (const auto& notification : test::all_kinds()) {
    for (const auto& incident : incidents_of(notification)) {
      const auto body = json::parse(opsgenie_body(incident, test::kExternalUrl));
      EXPECT_LE(body.at("message").get<std::string>().size(), 130U);
      EXPECT_LE(body.at("description").get<std::string>().size(), 15'000U);
      EXPECT_LE(body.at("alias").get<std::string>().size(), 512U);
      EXPECT_EQ(body.at("alias"), incident.key + "-P1");
      EXPECT_EQ(body.at("priority"), "P1");
      EXPECT_LE(body.at("details").dump().size(), 8'000U);
    }
  }
}

// "POST alerts", "close id-P3".
std::vector<std::string> calls(const model::Notification& notification) {
  std::vector<std::string> all;
  for (const auto& request : opsgenie_requests(OpsgenieOptions{}, notification, "")) {
    auto path = request.url.reveal().substr(request.url.reveal().find("/v2/alerts") + 10);
    path = path.substr(0, path.find('?'));
    all.push_back(path.empty() ? "open " + json::parse(request.body).at("alias").get<std::string>()
                               : path.substr(path.rfind('/') + 1) + " " +
                                     path.substr(1, path.rfind('/') - 1));
  }
  return all;
}

TEST(Opsgenie, AnIncidentIsOneAlertForEachPriority) {
  auto notification = test::member_down();
  EXPECT_THAT(calls(notification), testing::ElementsAre("open id-MemberUnreachable-P1"));
  notification.kind = model::NotificationKind::kChanged;
  notification.got_worse = true;
  EXPECT_THAT(calls(notification),
              testing::ElementsAre("open id-MemberUnreachable-P1", "close id-MemberUnreachable-P5",
                                   "close id-MemberUnreachable-P3"));
  notification.got_worse = false;
  for (auto& alert : notification.alerts) alert.acknowledged_by = "ann";
  EXPECT_THAT(calls(notification), testing::ElementsAre("acknowledge id-MemberUnreachable-P1"));
  for (auto& alert : notification.alerts) alert.resolved = true;
  EXPECT_THAT(calls(notification),
              testing::ElementsAre("close id-MemberUnreachable-P5", "close id-MemberUnreachable-P3",
                                   "close id-MemberUnreachable-P1"));
}

TEST(Opsgenie, NamesAndCommentsAreNoHtml) {
  auto notification = test::firing();
  auto& alert = notification.alerts.front();
  alert.summary = "<img src=x>";
  alert.detail = "<b>detail</b>";
  alert.next.text = "<a href=x>step</a>";
  const auto body = opsgenie_body(incidents_of(notification).front(), test::kExternalUrl);
  EXPECT_THAT(body, testing::Not(contains_pattern("<[a-z]")));
}

TEST(Opsgenie, ACommandIsUnchangedOrMissing) {
  for (const auto& [command, is_shown] :
       {std::pair("systemctl start etcd@m1", true), std::pair("systemctl start '<b>'", false)}) {
    auto notification = test::firing();
    notification.alerts.front().next.command = command;
    const auto body = opsgenie_body(incidents_of(notification).front(), test::kExternalUrl);
    EXPECT_EQ(body.find("systemctl start") != std::string::npos, is_shown) << body;
    EXPECT_THAT(body, testing::Not(testing::HasSubstr("\u200B")));
  }
}

TEST(Opsgenie, WarnsThatTheServiceEndsUnlessItsSuccessorIsUsed) {
  OpsgenieOptions options;
  ASSERT_EQ(options.warnings().size(), 1U);
  EXPECT_THAT(options.warnings().front().message, testing::HasSubstr("2027-04-05"));
  options.api_url = "https://api.atlassian.com/jsm/ops/integration";
  EXPECT_TRUE(options.warnings().empty());
}

}  // namespace
}  // namespace etcdmon::notify
