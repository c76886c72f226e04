#include "notify/discord/discord.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/url.hpp"
#include "notify/detail/json_text.hpp"
#include "notify/editing_channel.hpp"
#include "notify/http_channel.hpp"
#include "notify/markup.hpp"
#include "notify/text.hpp"

namespace etcdmon::notify {

namespace {

using detail::Json;

// Discord takes 2 000 characters of content, ten embeds with 4 096 characters each, and 6 000 in
// all of them.
constexpr std::size_t kMaxContent = 2'000;
constexpr std::size_t kMaxEmbed = 4'000;
constexpr std::size_t kMaxEmbeds = 5'900;
constexpr std::size_t kMaxDiscordText = 4'500;   // before escaping
constexpr int kSuppressNotifications = 1 << 12;  // a flag of messages

std::string without_markdown(std::string_view text) {
  return without_formatting(text, "\\*~`|[]<>#", "\\");
}

constexpr Markup kDiscordMarkup{
    .text = &without_markdown,
    .bold = [](std::string_view text) { return fmt::format("**{}**", text); },
    .code = &fenced,
    .link =
        [](std::string_view name, std::string_view url) {
          return has_dotted_host(url) ? markdown_link(name, url) : plain_link(name, url);
        }};

// Discord shows it in the time zone of the reader.
std::string discord_time(WallTime time) {
  const auto seconds = std::chrono::floor<std::chrono::seconds>(time).time_since_epoch().count();
  return fmt::format("<t:{}:f>", seconds);
}

std::string embed_text(const MessagePart& part, std::size_t max_size) {
  auto shown = part;
  shown.rules = without_markdown(part.rules);
  auto small = small_print(shown, &discord_time);
  if (!small.empty()) small = "-# " + small;
  if (small.size() + 1 >= max_size) return {};
  const auto text = marked_text(part, kDiscordMarkup, max_size - small.size() - 1);
  return fmt::format("{}{}{}", text, text.empty() || small.empty() ? "" : "\n", small);
}

Json message_of(std::string text) {
  return Json{{"content", truncated(std::move(text), kMaxContent)},
              // Otherwise a mention in the name of a member would notify users.
              {"allowed_mentions", {{"parse", Json::array()}}}};
}

net::HttpRequest new_message(const Secret& url, const model::Notification& notification,
                             Json message) {
  if (is_silent(notification)) message["flags"] = kSuppressNotifications;
  return json_request(url, detail::text_of(message));
}

// Inserted before the query, which may name a thread.
Secret url_with(const Secret& url, std::string_view path, std::string_view parameter) {
  const std::string_view text = url.reveal();
  const auto query = text.find('?');
  auto changed = fmt::format("{}{}", text.substr(0, query), path);
  if (query != std::string_view::npos) changed += text.substr(query);
  if (!parameter.empty())
    changed += fmt::format("{}{}", query == std::string_view::npos ? '?' : '&', parameter);
  return Secret(std::move(changed));
}

std::string discord_id(std::string_view body) {
  const auto answer = Json::parse(body, nullptr, false);
  const bool has_id = answer.is_object() && answer.contains("id") && answer["id"].is_string();
  return has_id ? answer["id"].get<std::string>() : std::string();
}

}  // namespace

const config::Schema& DiscordOptions::schema() {
  static const auto kSchema = channel_schema<DiscordOptions>(
      "Send alerts to Discord.",
      {webhook_url_field<DiscordOptions>("URL of the webhook.", "DISCORD_WEBHOOK_URL")});
  return kSchema;
}

std::string discord_body(const model::Notification& notification, std::string_view external_url) {
  auto message = message_of(without_markdown(title(notification)));
  message["embeds"] = Json::array();
  std::size_t left = kMaxEmbeds;
  for (const auto& part : parts_of(notification, external_url, kMaxDiscordText)) {
    auto text = embed_text(part, std::min(kMaxEmbed, left));
    if (text.empty()) break;
    left -= text.size();
    const auto colour = std::stoi(std::string(html_colour(part.tone).substr(1)), nullptr, 16);
    message["embeds"].push_back(Json{{"description", std::move(text)}, {"color", colour}});
  }
  return detail::text_of(message);
}

Secret discord_url(const Secret& webhook_url) {
  auto url = webhook_url.reveal();
  const auto host = split_url(url).host;
  // A proxy may accept only the path that is configured.
  if (!host.ends_with("discord.com") && !host.ends_with("discordapp.com")) return webhook_url;
  for (const std::string_view old : {"/api/webhooks/", "/api/v6/webhooks/", "/api/v7/webhooks/"}) {
    if (const auto at = url.find(old); at != std::string::npos)
      url.replace(at, old.size(), "/api/v10/webhooks/");
  }
  return Secret(std::move(url));
}

std::unique_ptr<Channel> make_discord(const DiscordOptions& options,
                                      const ChannelDependencies& dependencies) {
  EditingChannel::Service service;
  const auto url = discord_url(options.webhook_url);
  // Without `wait`, the answer does not contain the message.
  const auto post_url = url_with(url, "", "wait=true");
  service.post = [post_url](const auto& notification, const auto& context) {
    return new_message(post_url, notification,
                       Json::parse(discord_body(notification, context.external_url)));
  };
  service.id_of = &discord_id;
  service.edit = [url](const auto& notification, const auto& context, const std::string& id) {
    auto request = json_request(url_with(url, "/messages/" + id, ""),
                                discord_body(notification, context.external_url));
    request.method = "PATCH";
    return request;
  };
  service.reply = [post_url](const auto& notification, const std::string& /*id*/) {
    return new_message(post_url, notification,
                       message_of(without_markdown(reply_text(notification))));
  };
  return std::make_unique<EditingChannel>(dependencies, std::move(service));
}

}  // namespace etcdmon::notify
