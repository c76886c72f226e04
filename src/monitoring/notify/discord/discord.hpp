// notify/discord/discord.hpp: sends alerts to a Discord channel through its webhook.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "notify/channel.hpp"
#include "notify/common_options.hpp"

namespace etcdmon::notify {

struct DiscordOptions : ChatWebhookOptions {
  static const config::Schema& schema();
  bool takes_updates() const { return true; }
};

std::unique_ptr<Channel> make_discord(const DiscordOptions& options,
                                      const ChannelDependencies& dependencies);

/// The URL with version 10 of the API. The URLs that Discord shows have no version, which means
/// version 6, and there Retry-After is in milliseconds. URLs of other hosts stay as they are.
Secret discord_url(const Secret& webhook_url);

/// The title, and an embed for each incident.
std::string discord_body(const model::Notification& notification, std::string_view external_url);

}  // namespace etcdmon::notify
