// Named channels in the configuration.
#include <array>
#include <map>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "app/load_settings.hpp"
#include "app/settings_check.hpp"
#include "config/describe.hpp"

namespace etcdmon::app {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

// Every file but the configuration has a secret URL.
Loaded load_channels(const std::string& yaml, config::Environment environment = {}) {
  const auto read = [&yaml](const std::string& path) -> Result<std::string> {
    return path == "c.yaml" ? yaml : "https://chat.example.com/s3cret\n";
  };
  return load_settings({{"--config=c.yaml"}, std::move(environment), read});
}

const std::string kTwoTeams = R"(
clusters: [{name: shop, endpoints: [a:1]}, {name: search, endpoints: [b:1]}]
alerts:
  slack: {enabled: true, webhook_url: https://chat.example.com/ops}
  channels:
    - {name: shop-chat, type: slack, webhook_url_file: url}
    - {name: shop-pager, type: pagerduty, routing_key: s3cret, min_severity: critical}
    - {name: off, type: ntfy, enabled: false}
)";

Loaded load_secret_file(std::string_view option, const std::string& content) {
  const auto read = [&](const std::string& path) -> Result<std::string> {
    return path == "c.yaml" ? fmt::format("alerts: {{{}_file: secret}}}}", option) : content;
  };
  return load_settings({{"--config=c.yaml"}, {}, read});
}

constexpr std::array kTokenOptions{
    "pagerduty: {routing_key", "opsgenie: {api_key", "telegram: {bot_token",
    "slack: {bot_token",       "ntfy: {topic",       "ntfy: {token"};

TEST(ChannelSecrets, AreTheSameHoweverTheirFileWasSaved) {
  std::map<std::string, std::string> values{{"slack: {webhook_url", "https://chat/a?b=c"},
                                            {"heartbeat: {url", "https://ping/a"}};
  for (const auto* const option : kTokenOptions) values[option] = "12:a-b_c=";
  for (const auto& [option, value] : values) {
    const auto clean = load_secret_file(option, value);
    for (const auto* const form :
         {"{}\n\n", "\r\n{}\r\n\r\n", " {}\t\n", "\"{}\"\n", "\xEF\xBB\xBF'{}' \r\n"}) {
      const auto loaded = load_secret_file(option, fmt::format(fmt::runtime(form), value));
      EXPECT_EQ(to_string(loaded.issues), "") << option << form;
      EXPECT_THAT(config::diff(clean.settings, loaded.settings), IsEmpty()) << option << form;
    }
  }
}

TEST(ChannelSecrets, ATokenThatCannotBeRightIsRefused) {
  for (const auto* const option : kTokenOptions) {
    for (const auto& [content, why] : {std::pair("# prod\ns3cret\n", "several lines"),
                                       {"key: s3cret", "spaces or quotes"},
                                       {"\"s3cret", "spaces or quotes"},
                                       {"\"\"\n", "spaces or quotes"},
                                       {"s3cret\xC2\xA0", "non-ASCII"},
                                       {"KEY=s3cret", "NAME=VALUE"},
                                       {"https://events/s3cret", "not be a URL"},
                                       {" \n\n", "is empty"}}) {
      EXPECT_THAT(to_string(load_secret_file(option, content).issues),
                  testing::AllOf(HasSubstr(why), Not(HasSubstr("s3cret"))))
          << option;
    }
  }
}

TEST(NamedChannels, WithoutRoutesEachGetsEverythingLikeASection) {
  const auto loaded = load_channels(kTwoTeams);
  ASSERT_EQ(to_string(loaded.issues), "");
  const auto routing = loaded.settings.alerts.routes().value();
  EXPECT_THAT(routing.root.channels, ElementsAre("shop-chat", "shop-pager", "slack"));
  EXPECT_EQ(routing.filter_of("shop-chat").min_severity, model::Severity::kWarning);
  EXPECT_TRUE(routing.filter_of("shop-chat").has_digest);
  EXPECT_EQ(routing.filter_of("shop-pager").min_severity, model::Severity::kCritical);
  EXPECT_TRUE(routing.filter_of("shop-pager").keeps_incidents);
  EXPECT_THAT(unused_channel_warnings(loaded.settings), IsEmpty());
}

TEST(ClusterLabels, AreKnownToRoutesAndChecked) {
  const std::pair<const char*, const char*> table[] = {{"team: shop", ""},
                                                       {"team: shop, severity: x", "monitor sets"},
                                                       {"team: shop, a-b: x", "not a valid label"},
                                                       {"team: ''", "needs a value"}};
  for (const auto& [labels, error] : table) {
    const auto loaded =
        load_channels(fmt::format("clusters: [{{name: a, endpoints: [a:1], labels: {{{}}}}}]\n"
                                  "alerts: {{routing: {{routes: [{{match: [team=shop]}}]}}}}",
                                  labels));
    EXPECT_THAT(to_string(loaded.issues), HasSubstr(error));
    EXPECT_EQ(loaded.issues.empty(), *error == '\0') << labels;
    EXPECT_THAT(unmet_routes(loaded.settings), IsEmpty());
    EXPECT_TRUE(loaded.settings.alerts.routes().value().labels_of("a").contains("team"));
  }
}

TEST(NamedChannels, SecretsComeFromFilesAndAreRedacted) {
  const auto loaded =
      load_channels(kTwoTeams, {{"ETCD_MONITOR_SLACK_WEBHOOK_URL", "https://chat.example.com/e"}});
  const auto& alerts = loaded.settings.alerts;
  EXPECT_EQ(alerts.find_channel("shop-chat").value().options->slack.webhook_url.reveal(),
            "https://chat.example.com/s3cret");
  EXPECT_EQ(alerts.slack.webhook_url.reveal(), "https://chat.example.com/e");
  EXPECT_THAT(loaded.files, testing::Contains("url"));
  EXPECT_THAT(to_yaml(config::dump(loaded.settings)), Not(HasSubstr("s3cret")));
  const auto again = load_channels(to_yaml(config::dump(loaded.settings, config::Secrets::kShown)));
  ASSERT_EQ(to_string(again.issues), "");
  EXPECT_THAT(config::diff(loaded.settings, again.settings), IsEmpty());
}

TEST(NamedChannels, ArgumentsBodiesAndLoginsOfUrlsAreNeverPrinted) {
  for (const auto* channel :
       {"exec: {{enabled: true, command: [page, --token={}]}}",
        "channels: [{{name: a, type: exec, command: [page, {}]}}]",
        "alertmanager: {{enabled: true, urls: ['http://a:9093/@', 'http://ann:{}@b:9093/']}}",
        "webhook: {{enabled: true, url: 'http://a/', body: '{{\"token\": \"{}\"}}'}}"}) {
    const auto with = [channel](std::string_view token) {
      return load_channels("alerts:\n  " + fmt::format(fmt::runtime(channel), token));
    };
    const auto loaded = with("s3cret");
    ASSERT_EQ(to_string(loaded.issues), "") << channel;
    const auto reloaded = config::diff(loaded.settings, with("s3cret2").settings).at(0);
    for (const auto& text :
         {to_yaml(config::dump(loaded.settings)),
          to_yaml(config::dump_non_default(loaded.settings)), reloaded.before, reloaded.after}) {
      EXPECT_THAT(text, Not(HasSubstr("s3cret"))) << channel;
    }
  }
}

TEST(NamedChannels, EachTakesEveryOptionOfItsType) {
  const auto sections = config::dump(AlertSettings{});
  for (const auto& type : notify::registry()) {
    const auto loaded = load_channels(
        fmt::format("alerts: {{channels: [{{name: a, type: {}, enabled: false}}]}}", type.name));
    auto entry = config::dump(loaded.settings.alerts).find("channels")->children.at(0).children;
    entry.erase(entry.begin(), entry.begin() + 2);
    EXPECT_TRUE(entry == sections.find(type.name)->children) << type.name;
  }
}

TEST(NamedChannels, AReloadAppliesEveryChange) {
  const auto with = [](std::string_view entry) {
    return load_channels(fmt::format("alerts: {{channels: [{{{}}}]}}", entry)).settings;
  };
  const auto before = with("name: a, type: ntfy, topic: t");
  for (const auto& [entry, path] : std::map<std::string, std::string>{
           {"name: a, type: ntfy, topic: u", "alerts.channels[a].topic"},
           {"name: a, type: exec, command: [x]", "alerts.channels[a].type"},
           {"name: b, type: ntfy, topic: t", "alerts.channels[a]"}}) {
    const auto change = config::diff(before, with(entry)).at(0);
    EXPECT_EQ(change.path, path);
    EXPECT_TRUE(change.live) << path;
  }
}

TEST(NamedChannels, ErrorsHaveTheLine) {
  for (const auto& [entry, error] : std::map<std::string, std::string>{
           {"{name: a}", "c.yaml:4: alerts.channels[0].type: is required; use one of email"},
           {"{type: ntfy, topic: t}", "c.yaml:4: alerts.channels[0]: needs `name` and `type`"},
           {"{name: none, type: ntfy, topic: t}", "c.yaml:4: alerts.channels[0].name: \"none\""},
           {"{name: a, type: ntfy}", "c.yaml:4: alerts.channels[0].topic: is required"},
           {"{name: a, type: ntfy, routing_key: k}",
            "c.yaml:4: alerts.channels[0].routing_key: unknown key"},
           {"{name: ntfy, type: ntfy, topic: t}",
            "c.yaml:4: alerts.channels[0].name: \"ntfy\" is also the name of alerts.ntfy"},
           {"{name: slack, type: slack, webhook_url_file: url}", ""}}) {
    const auto issues = to_string(
        load_channels("alerts:\n  ntfy: {enabled: true, topic: t}\n  channels:\n    - " + entry)
            .issues);
    EXPECT_THAT(issues, testing::StartsWith(error));
    EXPECT_EQ(issues.empty(), error.empty()) << issues;
  }
}

TEST(NamedChannels, TheirNumberIsLimited) {
  notify::ChannelList list;
  list.channels.resize(notify::kMostNamedChannels);
  EXPECT_THAT(list.check_channels(), IsEmpty());
  list.channels.emplace_back();
  EXPECT_EQ(list.check_channels().at(0).message, "at most 5000 channels are allowed, not 5001");
}

TEST(NamedChannels, OneThatNoRouteCanReachGetsAWarning) {
  const std::map<std::string, bool> is_reached{
      {"", false},
      {"{match: [cluster=shop], channels: [shop-pager]}", true},
      {"{match: [cluster=shpo], channels: [shop-pager]}", false},
      {"{match: [cluster=etcd-monitor], channels: [shop-pager]}", true},
      {"{match: [severity=critical], escalate_after: 5m, escalate_to: [shop-pager]}", true},
      {"{match: [cluster=shop]}, {match: [cluster=shop], channels: [shop-pager]}", false},
      {"{match: [cluster=shop], continue: true}, {match: [cluster=shop], channels: [shop-pager]}",
       true},
      {"{match: [cluster=shop], routes: [{match: [rule=NoLeader], channels: [shop-pager]}]}", true},
      {"{channels: [shop-pager], routes: [{channels: [shop-chat]}]}", false}};
  for (const auto& [routes, expected] : is_reached) {
    const auto loaded = load_channels(
        fmt::format("{}  routing: {{channels: [shop-chat], routes: [{}]}}", kTwoTeams, routes));
    ASSERT_EQ(to_string(loaded.issues), "") << routes;
    const auto warnings = unused_channel_warnings(loaded.settings);
    ASSERT_EQ(warnings.size(), expected ? 0U : 1U) << routes;
    for (const auto& warning : warnings)
      EXPECT_THAT(warning,
                  HasSubstr("alerts.channels[1]: no route can reach the channel shop-pager"));
  }
}

}  // namespace
}  // namespace etcdmon::app
