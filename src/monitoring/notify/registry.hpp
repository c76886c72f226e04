// notify/registry.hpp: the types of channel.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "notify/alertmanager/alertmanager.hpp"
#include "notify/channel.hpp"
#include "notify/common_options.hpp"
#include "notify/discord/discord.hpp"
#include "notify/email/email.hpp"
#include "notify/exec/exec.hpp"
#include "notify/mattermost/mattermost.hpp"
#include "notify/ntfy/ntfy.hpp"
#include "notify/opsgenie/opsgenie.hpp"
#include "notify/pagerduty/pagerduty.hpp"
#include "notify/slack/slack.hpp"
#include "notify/teams/teams.hpp"
#include "notify/telegram/telegram.hpp"
#include "notify/webhook/webhook.hpp"

namespace etcdmon::notify {

/// The options of each type of channel. A ChannelType reads only its own.
struct ChannelOptions {
  EmailOptions email;
  SlackOptions slack;
  PagerDutyOptions pagerduty;
  WebhookOptions webhook;
  AlertmanagerOptions alertmanager;
  TeamsOptions teams;
  DiscordOptions discord;
  TelegramOptions telegram;
  OpsgenieOptions opsgenie;
  MattermostOptions mattermost;
  NtfyOptions ntfy;
  ExecOptions exec;
};

/// Who reads the messages of a channel. Only people receive a daily digest of info alerts.
enum class Audience : std::uint8_t {
  kPeople,
  kPager,    ///< wakes people up, and keeps one incident for each NotifiedAlert::incident
  kProgram,  ///< needs the end of each Notification::dedup_key
};

struct ChannelType {
  std::string_view name;  ///< also the key of its section, and the name of its folder
  Audience audience;
  config::Field (*section)();  ///< a field of ChannelOptions
  const CommonOptions& (*common)(const ChannelOptions&);
  void (*enable)(ChannelOptions&);
  /// Errors in its options, as if it were enabled.
  std::vector<config::ValidationError> (*errors)(const ChannelOptions&);
  std::vector<config::ValidationError> (*warnings)(const ChannelOptions&);
  /// Shows kUpdated notifications without notifying any user. Other channels do not receive them.
  bool (*takes_updates)(const ChannelOptions&);
  PagerIdentity (*pager)(const ChannelOptions&);
  std::unique_ptr<Channel> (*make)(const ChannelOptions&, const ChannelDependencies&);
};

std::span<const ChannelType> registry();

}  // namespace etcdmon::notify
