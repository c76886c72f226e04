#include "alert/routing/settings.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/routing/known_alerts.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

const std::map<std::string, ChannelFilter> kChannels{
    {"email", {.enabled = false}}, {"pagerduty", {}}, {"slack", {}}};
const std::vector<std::string> kEnabled{"pagerduty", "slack"};

TEST(RoutingOptions, TheDefaultIsEveryEnabledChannel) {
  const auto options = routing_options({}, kChannels);
  ASSERT_TRUE(options);
  EXPECT_EQ(options->root.channels, kEnabled);
  EXPECT_THAT(options->root.routes, IsEmpty());
  EXPECT_EQ(options->inhibit.size(), default_inhibit_rules().size());
}

TEST(RoutingOptions, ARouteInheritsWhatItDoesNotSet) {
  RoutingSettings settings;
  settings.group_interval = 1min;
  settings.routes.resize(2);
  settings.routes[0].name = "page";
  settings.routes[0].match = {"severity=critical"};
  settings.routes[0].channels = {"pagerduty"};
  settings.routes[0].escalate_after = 15min;
  settings.routes[0].escalate_to = {"slack"};
  settings.routes[0].routes.resize(1);
  settings.routes[0].routes[0].match = {"cluster=test"};
  settings.routes[0].routes[0].channels = {"none"};
  const auto options = routing_options(settings, kChannels);
  ASSERT_TRUE(options) << options.error().message;
  const auto& page = options->root.routes.at(0);
  EXPECT_EQ(page.name, "root/page");
  EXPECT_THAT(page.channels, ElementsAre("pagerduty"));
  EXPECT_EQ(page.group_interval, 1min);
  EXPECT_EQ(page.routes.at(0).name, "root/page/1");
  EXPECT_THAT(page.routes.at(0).channels, IsEmpty());
  EXPECT_EQ(page.routes.at(0).escalate_after, Duration(15min));
  EXPECT_EQ(options->root.routes.at(1).name, "root/2");
  EXPECT_EQ(options->root.routes.at(1).channels, kEnabled);
}

TEST(KnownAlerts, MatchersThatNoAlertMeetsAreNamed) {
  KnownAlerts known{.clusters = {"prod"},
                    .rules = {"CrashLoop", "MemberHung"},
                    .severities = {"info", "warning", "critical"}};
  RoutingOptions options;
  options.inhibit.clear();
  const auto unmet = [&](const char* matchers) {
    options.root.routes = {
        {.name = "root/a", .matchers = promql::parse_matcher_list(matchers).value()}};
    return unmet_matchers(options, known);
  };
  for (const auto* fine : {"severity=critical", "severity!=crit", "severity=~crit.*",
                           "cluster=prod", "cluster=~test.*", "rule=~Member.*", "rule=~.*"})
    EXPECT_THAT(unmet(fine), IsEmpty()) << fine;
  EXPECT_THAT(unmet("severity=Critical"),
              ElementsAre("route root/a: severity=\"Critical\" matches no "
                          "alert; did you mean critical?"));
  EXPECT_THAT(unmet("severity=crit"),
              ElementsAre(HasSubstr("valid values are info, warning, critical")));
  EXPECT_THAT(unmet("cluster=prd,rule=MemberCrashLoop"),
              ElementsAre(HasSubstr("did you mean prod?"), HasSubstr("did you mean CrashLoop?")));
  known.severities.clear();
  EXPECT_THAT(unmet("severity=page"), IsEmpty()) << "a rule may compute it";
}

TEST(RoutingOptions, RefusesUnknownNames) {
  const auto refused = [](const RoutingSettings& settings) {
    const auto options = routing_options(settings, kChannels);
    return options ? std::string("accepted") : options.error().message;
  };
  RoutingSettings channel;
  channel.routes.resize(1);
  channel.routes[0].channels = {"slakc"};
  EXPECT_THAT(refused(channel), HasSubstr("route root/1: there is no channel \"slakc\""));
  RoutingSettings time;
  time.routes.resize(1);
  time.routes[0].mute_times = {"night"};
  EXPECT_THAT(refused(time), HasSubstr("route root/1: mute_times has no \"night\""));
  RoutingSettings twice;
  twice.routes.resize(2);
  for (auto& route : twice.routes) route.name = "same";
  EXPECT_THAT(refused(twice), HasSubstr("two routes have the name root/same"));
}

}  // namespace
}  // namespace etcdmon::alert
