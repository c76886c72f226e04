// notify/mattermost/mattermost.hpp: sends alerts to Mattermost or Rocket.Chat through an incoming
// webhook.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "notify/channel.hpp"
#include "notify/common_options.hpp"

namespace etcdmon::notify {

struct MattermostOptions : ChatWebhookOptions {
  std::string channel;
  std::string username;

  static const config::Schema& schema();
};

std::unique_ptr<Channel> make_mattermost(const MattermostOptions& options,
                                         const ChannelDependencies& dependencies);

/// The title, and an attachment for each incident.
std::string mattermost_body(const MattermostOptions& options,
                            const model::Notification& notification, std::string_view external_url);

}  // namespace etcdmon::notify
