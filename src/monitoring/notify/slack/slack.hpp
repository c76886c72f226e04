// notify/slack/slack.hpp: sends alerts to Slack, as Block Kit messages.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/secret.hpp"
#include "notify/channel.hpp"
#include "notify/common_options.hpp"

namespace etcdmon::notify {

struct SlackOptions : HttpServiceOptions {
  Secret webhook_url;
  Secret bot_token;
  std::string channel;
  std::string api_url = "https://slack.com/api";

  static const config::Schema& schema();
  std::vector<config::ValidationError> check() const;
  std::vector<config::ValidationError> warnings() const;
  bool takes_updates() const { return !bot_token.empty(); }
};

/// With a webhook, each notification is a new message. With a bot token, there is one message for
/// each group, which is edited; news is also posted in its thread.
std::unique_ptr<Channel> make_slack(const SlackOptions& options,
                                    const ChannelDependencies& dependencies);

/// The title, and an attachment for each incident.
std::string slack_body(const SlackOptions& options, const model::Notification& notification,
                       std::string_view external_url);

/// The web API answers 200 also when it refuses a message; the error is in the body.
Outcome outcome_of_slack_reply(const net::HttpReply& reply, WallTime now);
/// A webhook answers with a status and the error as text.
Outcome outcome_of_slack_webhook(const net::HttpReply& reply, WallTime now);

}  // namespace etcdmon::notify
