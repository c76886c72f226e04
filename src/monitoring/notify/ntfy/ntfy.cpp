#include "notify/ntfy/ntfy.hpp"

#include <fmt/format.h>

#include "base/url.hpp"
#include "notify/detail/json_text.hpp"
#include "notify/http_channel.hpp"
#include "notify/markup.hpp"
#include "notify/text.hpp"

namespace etcdmon::notify {

namespace {

using detail::Json;

constexpr std::size_t kMaxNtfyTitle = 50;    // phones show one line
constexpr std::size_t kMaxNtfyText = 4'000;  // ntfy turns more than 4 096 bytes into a file

int ntfy_priority(const model::Notification& notification) {
  if (is_silent(notification)) return 2;
  if (notification.status == model::NotificationStatus::kResolved) return 3;
  switch (severity_of(notification)) {
    case model::Severity::kInfo:
      return 3;
    case model::Severity::kWarning:
      return 4;
    case model::Severity::kCritical:
      return 5;
  }
  return 5;
}

// ntfy shows these names as pictures.
std::string_view ntfy_tag(const model::Notification& notification) {
  if (notification.status == model::NotificationStatus::kResolved) return "white_check_mark";
  switch (severity_of(notification)) {
    case model::Severity::kInfo:
      return "information_source";
    case model::Severity::kWarning:
      return "warning";
    case model::Severity::kCritical:
      return "rotating_light";
  }
  return "rotating_light";
}

}  // namespace

const config::Schema& NtfyOptions::schema() {
  using T = NtfyOptions;
  using config::field;
  static const auto kSchema = channel_schema<T>(
      "Send alerts to phones through ntfy.",
      {field("url", &T::url, "URL of the server."),
       field("topic", &T::topic,
             "Topic to publish to. Keep it secret: anyone who knows it can read the messages.")
           .rule(token_error),
       field("token", &T::token, "Access token, if the server needs one.")
           .rule(token_error)
           .env_named("NTFY_TOKEN")});
  return kSchema;
}

std::vector<config::ValidationError> NtfyOptions::check() const {
  return check_required(enabled, {{"topic", topic.empty()}});
}

std::vector<config::ValidationError> NtfyOptions::warnings() const {
  if (split_url(url).path.size() <= 1) return {};
  return {{"url",
           "ntfy accepts these messages only at the root of the server: remove the path, and put "
           "the topic in `topic`"}};
}

std::string ntfy_body(const NtfyOptions& options, const model::Notification& notification,
                      std::string_view external_url) {
  const auto [head, rest] = split_sentences(title(notification), kMaxNtfyTitle);
  auto parts = parts_of(notification, external_url, kMaxNtfyText);
  const auto links = parts.empty() ? std::vector<Link>() : links_of(parts.front());
  // They are buttons, because URLs would fill the screen of a phone.
  for (auto& part : parts) {
    part.dashboard.clear();
    if (is_url(part.runbook)) part.runbook.clear();
  }
  const auto body = plain_text(parts);
  const auto text = fmt::format("{}{}{}", rest, rest.empty() || body.empty() ? "" : "\n\n", body);
  Json message{{"topic", options.topic.reveal()},
               {"title", head},
               {"message", truncated(text, kMaxNtfyText)},
               {"priority", ntfy_priority(notification)},
               {"tags", Json::array({ntfy_tag(notification)})}};
  for (const auto& [name, url] : links)
    message["actions"].push_back(Json{{"action", "view"}, {"label", name}, {"url", url}});
  if (!links.empty()) message["click"] = links.front().url;
  return detail::text_of(message);
}

std::unique_ptr<Channel> make_ntfy(const NtfyOptions& options,
                                   const ChannelDependencies& dependencies) {
  auto http =
      post_json(Secret(options.url), [options](const auto& notification, auto external_url) {
        return ntfy_body(options, notification, external_url);
      });
  if (!options.token.empty())
    http.headers.emplace_back("Authorization", Secret("Bearer " + options.token.reveal()));
  return std::make_unique<HttpChannel>(dependencies, std::move(http));
}

}  // namespace etcdmon::notify
