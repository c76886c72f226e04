#include "alert/routing/route_filter.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/routing/route_preview.hpp"
#include "alert/testing/router_scene.hpp"

namespace etcdmon::alert {
namespace {

TEST(RouteFilter, ARouteThatNamesDeletedNamespacesSendsThemButDoesNotPage) {
  const struct {
    const char* matcher;
    bool is_sent;
  } rows[] = {
      {"rule=NamespaceDeleted", true},
      {"alertname=~KeysDeleted|NamespaceDeleted", true},
      {"cluster=prod", false},
      {"severity=info", false},
      {"rule=~.*", false},
      {"rule!=NamespaceDeleted", false},
  };
  for (const auto& row : rows) {
    for (const bool has_child : {false, true}) {
      SCOPED_TRACE(fmt::format("{} {}", row.matcher, has_child));
      auto options = to_slack();
      options.channels["slack"] = {.min_severity = model::Severity::kWarning};
      options.channels["pager"] = {.min_severity = model::Severity::kWarning,
                                   .keeps_incidents = true};
      Route route{
          .name = "root/1", .matchers = matching({row.matcher}), .channels = {"slack", "pager"}};
      if (has_child) route.routes = {{.name = "root/1/1", .channels = route.channels}};
      options.root.routes = {route};
      RouterScene scene(options);
      const auto id = scene.fire("NamespaceDeleted", "shop", model::Severity::kInfo);
      std::vector<std::string> channels;
      scene.step();
      for (const auto& message : scene.last.notifications) channels.push_back(message.channel);
      EXPECT_EQ(channels, std::vector<std::string>(row.is_sent ? 1 : 0, "slack"));
      const auto& labels = *scene.router.find_firing(id)->labels;
      EXPECT_EQ(notified_by(preview_routes(options, labels, scene.now.wall)), channels);
      EXPECT_EQ(filter_on(options.root, "slack", options).min_severity, model::Severity::kWarning);
    }
  }
}

}  // namespace
}  // namespace etcdmon::alert
