// notify/telegram/telegram.hpp: sends alerts to a Telegram chat as a bot.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/secret.hpp"
#include "notify/channel.hpp"
#include "notify/common_options.hpp"

namespace etcdmon::notify {

struct TelegramOptions : HttpServiceOptions {
  Secret bot_token;
  std::string chat_id;
  std::string api_url = "https://api.telegram.org";

  static const config::Schema& schema();
  std::vector<config::ValidationError> check() const;
  bool takes_updates() const { return true; }
};

std::unique_ptr<Channel> make_telegram(const TelegramOptions& options,
                                       const ChannelDependencies& dependencies);

/// Text with HTML markup.
std::string telegram_body(const TelegramOptions& options, const model::Notification& notification,
                          std::string_view external_url);

/// Telegram answers in the body, not in a header, how long to wait. When a group becomes a
/// supergroup, it gets a new number: `chat_id` is set to it, and the message is tried again.
Outcome outcome_of_telegram_reply(const net::HttpReply& reply, WallTime now, std::string& chat_id);

}  // namespace etcdmon::notify
