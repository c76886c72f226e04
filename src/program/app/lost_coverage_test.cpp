#include "app/lost_coverage.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "app/load_settings.hpp"

namespace etcdmon::app {
namespace {

Settings settings_in(const std::string& text) {
  const auto read = [&text](const std::string& /*path*/) -> Result<std::string> { return text; };
  auto loaded = load_settings({.arguments = {"--config=a"}, .environment = {}, .read_file = read});
  EXPECT_EQ(config::to_string(loaded.issues), "");
  return std::move(loaded.settings);
}

TEST(LostCoverage, IsSentToTheChannelsThatHadTheCriticalAlerts) {
  const std::string one = "clusters:\n- {name: a, endpoints: [a:1]}\n";
  const std::string two = one + "- {name: b, endpoints: [b:1], labels: {team: shop}}\n";
  const auto alerts = [](const std::string& routing) {
    return "alerts:\n  channels:\n  - {name: ops, type: webhook, url: 'http://a/'}\n"
           "  - {name: shop, type: webhook, url: 'http://b/'}\n  routing: " +
           routing + "\n";
  };
  const auto by_team =
      alerts("{channels: [ops], routes: [{match: [team=shop], channels: [shop]}]}");
  const auto only_ops = alerts("{channels: [ops]}");
  struct Row {
    std::string before;
    std::string after;
    std::vector<std::string> sent;
  };
  const Row table[] = {
      {two + by_team, two + by_team, {}},
      {two + by_team, two + only_ops, {}},
      {one + only_ops, two + only_ops, {}},
      {two, one, {}},
      {two + by_team, one + only_ops, {"shop warning: The monitor no longer watches b."}},
      {two + by_team,
       two,
       {"ops critical: Critical alerts of a no longer reach any channel.",
        "shop critical: Critical alerts of b no longer reach any channel."}},
      {two + only_ops,
       one,
       {"ops critical: Critical alerts of a no longer reach any channel. The monitor no longer "
        "watches b."}}};
  for (const auto& [before, after, expected] : table) {
    std::vector<std::string> sent;
    for (const auto& notice : coverage_notices(settings_in(before), settings_in(after), {})) {
      const auto& shown = notice.message.alerts.front();
      sent.push_back(notice.message.channel + " " + shown.labels.at("severity") + ": " +
                     shown.summary);
    }
    EXPECT_EQ(sent, expected) << before << "->\n" << after;
  }
}

}  // namespace
}  // namespace etcdmon::app
