#include "notify/registry.hpp"

#include <algorithm>
#include <array>
#include <concepts>

#include "notify/secret_mask.hpp"

namespace etcdmon::notify {

namespace {

// Text as a template argument.
template <std::size_t N>
struct Text {
  char characters[N]{};
  consteval Text(const char (&text)[N]) { std::copy_n(text, N, characters); }  // NOLINT
};

template <class Options>
ChannelDependencies with_ca_file(ChannelDependencies dependencies, const Options& options) {
  if constexpr (std::derived_from<Options, HttpServiceOptions>)
    dependencies.ca_file = options.ca_file;
  return dependencies;
}

template <Text Name, Audience For, Text Doc, auto Member, auto Make>
constexpr ChannelType row() {
  return {Name.characters,
          For,
          [] { return config::Field(config::field(Name.characters, Member, Doc.characters)); },
          [](const ChannelOptions& options) -> const CommonOptions& { return options.*Member; },
          [](ChannelOptions& options) { (options.*Member).enabled = true; },
          [](const ChannelOptions& options) {
            auto enabled = options.*Member;
            enabled.enabled = true;
            return enabled.check();
          },
          [](const ChannelOptions& options) { return (options.*Member).warnings(); },
          [](const ChannelOptions& options) { return (options.*Member).takes_updates(); },
          [](const ChannelOptions& options) { return (options.*Member).pager(); },
          [](const ChannelOptions& options, const ChannelDependencies& dependencies) {
            const auto& own = options.*Member;
            return with_mask(Make(own, with_ca_file(dependencies, own)), SecretMask(own));
          }};
}

constexpr std::array kChannels = {
    row<"email", Audience::kPeople, "Alerts by email.", &ChannelOptions::email, &make_email>(),
    row<"slack", Audience::kPeople, "Alerts to Slack.", &ChannelOptions::slack, &make_slack>(),
    row<"pagerduty", Audience::kPager, "Alerts to PagerDuty.", &ChannelOptions::pagerduty,
        &make_pagerduty>(),
    row<"webhook", Audience::kProgram, "Alerts to any HTTP receiver.", &ChannelOptions::webhook,
        &make_webhook>(),
    row<"alertmanager", Audience::kProgram, "Alerts to Prometheus Alertmanager.",
        &ChannelOptions::alertmanager, &make_alertmanager>(),
    row<"teams", Audience::kPeople, "Alerts to Microsoft Teams.", &ChannelOptions::teams,
        &make_teams>(),
    row<"discord", Audience::kPeople, "Alerts to Discord.", &ChannelOptions::discord,
        &make_discord>(),
    row<"telegram", Audience::kPeople, "Alerts to Telegram.", &ChannelOptions::telegram,
        &make_telegram>(),
    row<"opsgenie", Audience::kPager, "Alerts to Opsgenie.", &ChannelOptions::opsgenie,
        &make_opsgenie>(),
    row<"mattermost", Audience::kPeople, "Alerts to Mattermost or Rocket.Chat.",
        &ChannelOptions::mattermost, &make_mattermost>(),
    row<"ntfy", Audience::kPeople, "Push notifications through ntfy.", &ChannelOptions::ntfy,
        &make_ntfy>(),
    row<"exec", Audience::kProgram, "Alerts to a program.", &ChannelOptions::exec, &make_exec>(),
};

}  // namespace

std::span<const ChannelType> registry() {
  return kChannels;
}

}  // namespace etcdmon::notify
