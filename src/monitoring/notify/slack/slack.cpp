#include "notify/slack/slack.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

#include "notify/detail/json_text.hpp"
#include "notify/editing_channel.hpp"
#include "notify/http_channel.hpp"
#include "notify/markup.hpp"
#include "notify/text.hpp"

namespace etcdmon::notify {

namespace {

using detail::Json;
using model::Notification;

constexpr std::chrono::seconds kMinSendInterval{1};
constexpr std::size_t kMaxSection = 3'000;
// Slack refuses blocks with about 13 200 characters in all.
constexpr std::size_t kMaxSlackAttachments = 12'000;
constexpr std::size_t kMaxSlackText = 5'000;  // before escaping

// The last two occur while a workspace moves into an organisation.
bool is_temporary(std::string_view error) {
  constexpr std::array<std::string_view, 8> kTemporaryErrors = {
      "ratelimited",         "rate_limited",    "internal_error",    "fatal_error",
      "service_unavailable", "request_timeout", "team_added_to_org", "org_login_required"};
  return std::ranges::find(kTemporaryErrors, error) != kTemporaryErrors.end();
}

std::string escaped(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if (c == '&')
      out += "&amp;";
    else if (c == '<')
      out += "&lt;";
    else if (c == '>')
      out += "&gt;";
    else
      out += c;
  }
  return out;
}

// Slack has no escapes for its markup. It ignores "*", "~" and "_" between spaces, also invisible
// ones. Backticks enclose commands, which would be copied with such spaces, so they become quotes.
std::string slack_text(std::string_view text) {
  constexpr std::string_view kInvisible = "\u200B";
  auto plain = without_formatting(text, "*~", kInvisible, kInvisible);
  std::ranges::replace(plain, '`', '\'');
  return escaped(plain);
}

// "parse" keeps URLs from becoming links. Services that imitate Slack's API show only this text,
// and look for mentions in it.
Json slack_message(std::string_view text) {
  return Json{{"text", slack_text(without_mentions(text))}, {"parse", "none"}};
}

constexpr Markup kSlackMarkup{
    .text = &slack_text,
    .bold = [](std::string_view text) { return fmt::format("*{}*", text); },
    .code = [](std::string_view command) { return fenced(escaped(command)); },
    .link = [](std::string_view name,
               std::string_view url) { return fmt::format("<{}|{}>", escaped(url), name); }};

// Slack shows it in the time zone of the reader.
std::string slack_time(WallTime time) {
  const auto seconds = std::chrono::floor<std::chrono::seconds>(time).time_since_epoch().count();
  return fmt::format("<!date^{}^{{date_short_pretty}} {{time}}|{}>", seconds, utc_text(time));
}

// Without "verbatim", Slack turns URLs, "#channel" and "@here" into links and mentions.
Json mrkdwn(std::string text) {
  return Json{{"type", "mrkdwn"}, {"text", std::move(text)}, {"verbatim", true}};
}

// An attachment has a coloured bar.
Json slack_attachment(const MessagePart& part) {
  Json blocks = Json::array();
  if (auto text = marked_text(part, kSlackMarkup, kMaxSection); !text.empty())
    blocks.push_back(Json{{"type", "section"}, {"text", mrkdwn(std::move(text))}});
  auto shown = part;
  shown.rules = kSlackMarkup.text(part.rules);
  if (auto text = small_print(shown, &slack_time); !text.empty())
    blocks.push_back(
        Json{{"type", "context"}, {"elements", Json::array({mrkdwn(std::move(text))})}});
  return Json{{"color", html_colour(part.tone)}, {"blocks", std::move(blocks)}};
}

Json message_of(const SlackOptions& options, const Notification& notification,
                std::string_view external_url) {
  // Shown above the attachments, and on the lock screens of phones.
  auto message = slack_message(title(notification));
  if (!options.channel.empty()) message["channel"] = options.channel;
  Json attachments = Json::array();
  std::size_t size = 0;
  for (const auto& part : parts_of(notification, external_url, kMaxSlackText)) {
    auto attachment = slack_attachment(part);
    size += detail::text_of(attachment).size();
    if (size > kMaxSlackAttachments) break;
    attachments.push_back(std::move(attachment));
  }
  message["attachments"] = std::move(attachments);
  return message;
}

// The id of a message is its channel and its time: "C024BE91L 1405894322.002768".
std::string slack_id(std::string_view body) {
  const auto answer = Json::parse(body, nullptr, false);
  if (!answer.is_object() || !answer.contains("channel") || !answer.contains("ts")) return {};
  return fmt::format("{} {}", answer.value("channel", ""), answer.value("ts", ""));
}

net::HttpRequest call(const SlackOptions& options, std::string_view method, const Json& message) {
  auto request =
      json_request(Secret(fmt::format("{}/{}", options.api_url, method)), detail::text_of(message));
  request.headers.emplace_back("Authorization", Secret("Bearer " + options.bot_token.reveal()));
  return request;
}

EditingChannel::Service bot_service(const SlackOptions& options) {
  EditingChannel::Service service;
  service.post = [options](const auto& notification, const auto& context) {
    return call(options, "chat.postMessage",
                message_of(options, notification, context.external_url));
  };
  service.id_of = &slack_id;
  service.edit = [options](const auto& notification, const auto& context, const std::string& id) {
    auto message = message_of(options, notification, context.external_url);
    message["channel"] = id.substr(0, id.find(' '));
    message["ts"] = id.substr(id.find(' ') + 1);
    return call(options, "chat.update", message);
  };
  service.reply = [options](const auto& notification, const std::string& id) {
    auto message = slack_message(reply_text(notification));
    message["channel"] = id.substr(0, id.find(' '));
    message["thread_ts"] = id.substr(id.find(' ') + 1);
    message["reply_broadcast"] = notification.status == model::NotificationStatus::kFiring;
    return call(options, "chat.postMessage", message);
  };
  service.outcome_of = &outcome_of_slack_reply;
  service.min_send_interval = kMinSendInterval;
  return service;
}

}  // namespace

const config::Schema& SlackOptions::schema() {
  using T = SlackOptions;
  using config::field;
  static const auto kSchema = channel_schema<T>(
      "Send alerts to Slack.",
      {webhook_url_field<T>("URL of the incoming webhook.", "SLACK_WEBHOOK_URL"),
       field("bot_token", &T::bot_token,
             "Token of a bot (scope chat:write), instead of a webhook: messages are updated when "
             "their alerts change.")
           .rule(token_error)
           .env_named("SLACK_BOT_TOKEN"),
       field("channel", &T::channel,
             "Channel to post to; required with `bot_token`. Webhooks of Slack apps ignore it and "
             "post to their own channel."),
       field("api_url", &T::api_url, "URL of Slack's web API.")});
  return kSchema;
}

std::vector<config::ValidationError> SlackOptions::check() const {
  auto errors = check_required(enabled, {{"webhook_url", webhook_url.empty() && bot_token.empty()},
                                         {"channel", !bot_token.empty() && channel.empty()}});
  if (!webhook_url.empty() && !bot_token.empty())
    errors.push_back({"bot_token", "cannot be combined with `webhook_url`"});
  return errors;
}

std::vector<config::ValidationError> SlackOptions::warnings() const {
  if (webhook_url.empty() || channel.empty()) return {};
  return {{"channel",
           "webhooks of Slack apps ignore it and post to their own channel; to choose the channel "
           "here, use `bot_token` instead of `webhook_url`"}};
}

std::string slack_body(const SlackOptions& options, const Notification& notification,
                       std::string_view external_url) {
  return detail::text_of(message_of(options, notification, external_url));
}

Outcome outcome_of_slack_reply(const net::HttpReply& reply, WallTime now) {
  auto outcome = outcome_of_reply(reply, now);
  if (!outcome.delivered()) return outcome;
  const auto answer = Json::parse(reply.body, nullptr, false);
  if (!answer.is_object()) {
    outcome.kind = Outcome::Kind::kRetry;
    outcome.why = "the response is not from Slack";
    return outcome;
  }
  if (answer.value("ok", false)) return outcome;
  const auto error = answer.value("error", std::string("no reason given"));
  outcome.kind = is_temporary(error) ? Outcome::Kind::kRetry : Outcome::Kind::kRejected;
  outcome.why = fmt::format("Slack says {}", error);
  return outcome;
}

Outcome outcome_of_slack_webhook(const net::HttpReply& reply, WallTime now) {
  auto outcome = outcome_of_reply(reply, now);
  if (!outcome.delivered() && is_temporary(one_line(reply.body)))
    outcome.kind = Outcome::Kind::kRetry;
  return outcome;
}

std::unique_ptr<Channel> make_slack(const SlackOptions& options,
                                    const ChannelDependencies& dependencies) {
  if (!options.bot_token.empty())
    return std::make_unique<EditingChannel>(dependencies, bot_service(options));
  auto http =
      post_json(options.webhook_url, [options](const auto& notification, auto external_url) {
        return slack_body(options, notification, external_url);
      });
  http.outcome_of = &outcome_of_slack_webhook;
  http.min_send_interval = kMinSendInterval;
  return std::make_unique<HttpChannel>(dependencies, std::move(http));
}

}  // namespace etcdmon::notify
