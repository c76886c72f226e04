#include "notify/mattermost/mattermost.hpp"

#include <utility>

#include <fmt/format.h>

#include "notify/detail/json_text.hpp"
#include "notify/http_channel.hpp"
#include "notify/markup.hpp"
#include "notify/text.hpp"

namespace etcdmon::notify {

namespace {

using detail::Json;

// Servers before release 6.0 take attachments of 7 600 characters, as JSON, and split longer ones
// into several messages. Later ones take 760 000 (PostPropsMaxUserRunes in Mattermost's source).
constexpr std::size_t kMaxAttachments = 7'000;
constexpr std::size_t kMaxMattermostText = 5'000;  // before escaping

// Rocket.Chat knows no other escapes.
std::string mattermost_text(std::string_view text) {
  return without_formatting(without_mentions(text), "\\*~`#", "\\");
}

constexpr Markup kMattermostMarkup{
    .text = &mattermost_text,
    .bold = [](std::string_view text) { return fmt::format("**{}**", text); },
    .code = &fenced,
    .link = &markdown_link};

// Rocket.Chat shows no footers, so the small print is part of the text.
Json mattermost_attachment(const MessagePart& part) {
  auto text = marked_text(part, kMattermostMarkup, kMaxMattermostText);
  if (const auto small = small_print(part); !small.empty())
    text += (text.empty() ? "" : "\n\n") + mattermost_text(small);
  return Json{{"color", html_colour(part.tone)}, {"text", std::move(text)}};
}

}  // namespace

const config::Schema& MattermostOptions::schema() {
  using T = MattermostOptions;
  static const auto kSchema = channel_schema<T>(
      "Send alerts to Mattermost or Rocket.Chat.",
      {webhook_url_field<T>("URL of the incoming webhook.", "MATTERMOST_WEBHOOK_URL"),
       config::field("channel", &T::channel, "Channel to post to. Empty: the webhook's default."),
       config::field("username", &T::username,
                     "Name to show as the sender. Empty: the webhook's default.")});
  return kSchema;
}

std::string mattermost_body(const MattermostOptions& options,
                            const model::Notification& notification,
                            std::string_view external_url) {
  Json attachments = Json::array();
  std::size_t size = 0;
  for (const auto& part : parts_of(notification, external_url, kMaxMattermostText)) {
    auto attachment = mattermost_attachment(part);
    size += detail::text_of(attachment).size();
    if (size > kMaxAttachments) break;
    attachments.push_back(std::move(attachment));
  }
  Json message{{"text", mattermost_text(title(notification))},
               {"attachments", std::move(attachments)}};
  if (!options.channel.empty()) message["channel"] = options.channel;
  if (!options.username.empty()) message["username"] = options.username;
  return detail::text_of(message);
}

std::unique_ptr<Channel> make_mattermost(const MattermostOptions& options,
                                         const ChannelDependencies& dependencies) {
  return std::make_unique<HttpChannel>(
      dependencies,
      post_json(options.webhook_url, [options](const auto& notification, auto external_url) {
        return mattermost_body(options, notification, external_url);
      }));
}

}  // namespace etcdmon::notify
