#include "api/alerts/alert_routes.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "api/testing/alert_service.hpp"
#include "api/testing/answer.hpp"

namespace etcdmon::api {
namespace {

net::Response ask_for_routes(const alert::RoutingOptions& options, const std::string& target) {
  return show_routes(test::request_to("GET", target), alert::NotificationRouter(options),
                     test::kNoon);
}

TEST(AlertRoutes, NameTheChannelsOfAnAlertAndOfAllRoutes) {
  alert::RoutingOptions options;
  options.root.channels = {"slack", "pagerduty"};
  options.root.routes = {
      {.name = "root/test", .matchers = {*promql::LabelMatcher::parse("cluster=test")}}};
  options.channels["pagerduty"].min_severity = model::Severity::kCritical;

  const auto alert =
      ask_for_routes(options, "/api/v1/alerts/routes?labels=cluster%3Dprod,severity%3Dwarning");
  EXPECT_EQ(nlohmann::json::parse(alert.body), nlohmann::json::parse(R"json({
    "channels": ["slack"],
    "routes": [{"route": "root", "matchers": [], "channels": ["slack"],
                "too_low_for": ["pagerduty"], "muted_by": [], "escalate_after_seconds": null,
                "escalate_to": []}],
    "silenced_by": []
  })json"));
  const auto all = nlohmann::json::parse(ask_for_routes(options, "/api/v1/alerts/routes").body);
  ASSERT_EQ(all["routes"].size(), 2U);
  EXPECT_EQ(all["routes"][1]["matchers"], nlohmann::json::array({"cluster=\"test\""}));
}

TEST(AlertRoutes, RejectConditionsInPlaceOfLabels) {
  const auto response = ask_for_routes({}, "/api/v1/alerts/routes?labels=cluster%3D~prod.*");
  EXPECT_EQ(response.status, 400);
  EXPECT_THAT(response.body, testing::HasSubstr("use cluster=VALUE"));
}

}  // namespace
}  // namespace etcdmon::api
