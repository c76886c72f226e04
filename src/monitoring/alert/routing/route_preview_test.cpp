#include "alert/routing/route_preview.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::IsEmpty;

constexpr WallTime kMondayNoon{std::chrono::sys_days(std::chrono::year(2026) / 1 / 5) + 12h};

// Databases page their team; the rest goes to slack and mail, at night only to mail.
RoutingOptions example_routing() {
  RoutingOptions options;
  Route team{.name = "root/db-team",
             .matchers = {*promql::LabelMatcher::parse("alertname=~Quota.*")},
             .channels = {"pagerduty", "slack"},
             .escalate_after = 10min,
             .escalate_to = {"sms"}};
  Route night{.name = "root/night",
              .matchers = {*promql::LabelMatcher::parse("cluster=test")},
              .channels = {"slack"},
              .mute_times = {"noon"}};
  options.root = {
      .name = "root", .channels = {"slack", "email", "off"}, .routes = {std::move(team), night}};
  options.channels["pagerduty"].min_severity = model::Severity::kCritical;
  options.channels["off"].enabled = false;
  options.mute_times = {
      {.name = "noon", .intervals = {*TimeInterval::parse({.times = {"11:00-13:00"}})}}};
  return options;
}

TEST(RoutePreview, NamesTheChannelsOfAnAlert) {
  const auto options = example_routing();
  const auto warning =
      preview_routes(options, {{"alertname", "QuotaSteps"}, {"severity", "warning"}}, kMondayNoon);
  ASSERT_EQ(warning.size(), 1U);
  EXPECT_EQ(warning[0].route, "root/db-team");
  EXPECT_THAT(warning[0].channels, ElementsAre("slack"));
  EXPECT_THAT(warning[0].too_low_for, ElementsAre("pagerduty"));
  EXPECT_EQ(warning[0].escalate_after, std::nullopt);

  const auto critical =
      preview_routes(options, {{"alertname", "QuotaSteps"}, {"severity", "critical"}}, kMondayNoon);
  EXPECT_THAT(critical[0].channels, ElementsAre("pagerduty", "slack"));
  EXPECT_THAT(critical[0].escalate_to, ElementsAre("sms"));

  EXPECT_THAT(notified_by(preview_routes(options, {{"alertname", "NoLeader"}}, kMondayNoon)),
              ElementsAre("slack", "email"));
}

TEST(RoutePreview, AMutedRouteNotifiesNoChannel) {
  const auto routes = preview_routes(example_routing(), {{"cluster", "test"}}, kMondayNoon);
  ASSERT_EQ(routes.size(), 1U);
  EXPECT_THAT(routes[0].muted_by, ElementsAre("noon"));
  EXPECT_THAT(notified_by(routes), IsEmpty());
  EXPECT_THAT(
      notified_by(preview_routes(example_routing(), {{"cluster", "test"}}, kMondayNoon + 3h)),
      ElementsAre("slack"));
}

TEST(RoutePreview, ListsAllRoutes) {
  const auto routes = preview_routes(example_routing(), kMondayNoon);
  ASSERT_EQ(routes.size(), 3U);
  EXPECT_EQ(routes[0].route, "root");
  EXPECT_THAT(routes[1].matchers, ElementsAre("alertname=~\"Quota.*\""));
}

TEST(RoutePreview, MergesTheRoutesOfSeveralAlerts) {
  const auto options = example_routing();
  const auto warning =
      preview_routes(options, {{"alertname", "QuotaSteps"}, {"severity", "warning"}}, kMondayNoon);
  const auto critical = preview_routes(options, {{"alertname", "QuotaSteps"}}, kMondayNoon);
  const auto both = merge_routes(warning, critical);
  ASSERT_EQ(both.size(), 1U);
  EXPECT_THAT(both[0].channels, ElementsAre("slack", "pagerduty"));
  EXPECT_THAT(both[0].too_low_for, IsEmpty());
  EXPECT_EQ(both[0].escalate_after, 10min);
}

}  // namespace
}  // namespace etcdmon::alert
