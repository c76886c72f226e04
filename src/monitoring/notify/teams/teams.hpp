// notify/teams/teams.hpp: sends alerts to Microsoft Teams, as an Adaptive Card for the webhook of a
// workflow.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "notify/channel.hpp"
#include "notify/common_options.hpp"

namespace etcdmon::notify {

struct TeamsOptions : ChatWebhookOptions {
  static const config::Schema& schema();
};

std::unique_ptr<Channel> make_teams(const TeamsOptions& options,
                                    const ChannelDependencies& dependencies);

/// The title on the colour of the severity, then the parts.
std::string teams_body(const model::Notification& notification, std::string_view external_url);

}  // namespace etcdmon::notify
