#include "notify/telegram/telegram.hpp"

#include <cstdint>
#include <optional>

#include <fmt/format.h>

#include "base/html_text.hpp"
#include "notify/detail/json_text.hpp"
#include "notify/editing_channel.hpp"
#include "notify/http_channel.hpp"
#include "notify/markup.hpp"
#include "notify/text.hpp"

namespace etcdmon::notify {

namespace {

using detail::Json;

// Telegram takes 4 096 characters after it has read the markup. The title has up to 1 000.
constexpr std::size_t kMaxTelegramText = 2'000;
constexpr std::size_t kAnySize = 100'000;

constexpr Markup kTelegramMarkup{
    .text = [](std::string_view text) { return html_escaped(without_mentions(text)); },
    .bold = [](std::string_view text) { return fmt::format("<b>{}</b>", text); },
    .code = [](std::string_view text) { return fmt::format("<pre>{}</pre>", html_escaped(text)); },
    .link =
        [](std::string_view name, std::string_view url) {
          if (!has_dotted_host(url)) return plain_link(name, html_escaped(url));
          return fmt::format("<a href=\"{}\">{}</a>", html_escaped(url), name);
        }};

Json message_of(const TelegramOptions& options, const model::Notification& notification,
                std::string text) {
  return Json{{"chat_id", options.chat_id},
              {"text", std::move(text)},
              {"parse_mode", "HTML"},
              {"disable_notification", is_silent(notification)},
              {"link_preview_options", {{"is_disabled", true}}}};
}

std::optional<std::int64_t> integer_in(const Json& object, const char* name) {
  if (!object.is_object() || !object.contains(name)) return std::nullopt;
  const auto& value = object[name];
  return value.is_number_integer() ? std::optional(value.get<std::int64_t>()) : std::nullopt;
}

std::string telegram_id(std::string_view body) {
  const auto answer = Json::parse(body, nullptr, false);
  if (!answer.is_object() || !answer.contains("result")) return {};
  const auto id = integer_in(answer["result"], "message_id");
  return id ? fmt::format("{}", *id) : std::string();
}

// Telegram refuses an edit that changes nothing.
bool is_unchanged(const Json& answer) {
  const auto description = answer.find("description");
  return description != answer.end() && description->is_string() &&
         description->get_ref<const std::string&>().find("message is not modified") !=
             std::string::npos;
}

}  // namespace

const config::Schema& TelegramOptions::schema() {
  using T = TelegramOptions;
  using config::field;
  static const auto kSchema = channel_schema<T>(
      "Send alerts to Telegram.",
      {field("bot_token", &T::bot_token, "Token of the bot.")
           .rule(token_error)
           .env_named("TELEGRAM_BOT_TOKEN"),
       field("chat_id", &T::chat_id, "ID of the chat, or @name of a public channel."),
       field("api_url", &T::api_url, "URL of Telegram's API, or of your own Bot API server.")});
  return kSchema;
}

std::vector<config::ValidationError> TelegramOptions::check() const {
  return check_required(enabled, {{"bot_token", bot_token.empty()}, {"chat_id", chat_id.empty()}});
}

std::string telegram_body(const TelegramOptions& options, const model::Notification& notification,
                          std::string_view external_url) {
  auto text = kTelegramMarkup.bold(kTelegramMarkup.text(title(notification)));
  for (const auto& part : parts_of(notification, external_url, kMaxTelegramText)) {
    for (const auto& paragraph :
         {marked_text(part, kTelegramMarkup, kAnySize), kTelegramMarkup.text(small_print(part))}) {
      if (!paragraph.empty()) text += "\n\n" + paragraph;
    }
  }
  return detail::text_of(message_of(options, notification, std::move(text)));
}

Outcome outcome_of_telegram_reply(const net::HttpReply& reply, WallTime now, std::string& chat_id) {
  auto outcome = outcome_of_reply(reply, now);
  if (outcome.delivered()) return outcome;
  const auto answer = Json::parse(reply.body, nullptr, false);
  if (!answer.is_object()) return outcome;
  if (is_unchanged(answer)) return {.status = outcome.status};
  if (!answer.contains("parameters")) return outcome;
  const auto& parameters = answer["parameters"];
  if (const auto seconds = integer_in(parameters, "retry_after"); seconds && *seconds >= 0) {
    outcome.retry_after = outcome.retry_after.value_or(std::chrono::seconds(*seconds));
  } else if (const auto moved_to = integer_in(parameters, "migrate_to_chat_id")) {
    chat_id = fmt::format("{}", *moved_to);
    outcome.kind = Outcome::Kind::kRetry;
    outcome.why = fmt::format(
        "the group became a supergroup with a different ID: set the channel's chat_id to {}",
        chat_id);
  }
  return outcome;
}

std::unique_ptr<Channel> make_telegram(const TelegramOptions& options,
                                       const ChannelDependencies& dependencies) {
  const auto current = std::make_shared<TelegramOptions>(options);
  const auto request = [current](std::string_view method, std::string body) {
    return json_request(
        Secret(fmt::format("{}/bot{}/{}", current->api_url, current->bot_token.reveal(), method)),
        std::move(body));
  };
  EditingChannel::Service service;
  service.post = [current, request](const auto& notification, const auto& context) {
    return request("sendMessage", telegram_body(*current, notification, context.external_url));
  };
  service.id_of = &telegram_id;
  service.edit = [current, request](const auto& notification, const auto& context,
                                    const std::string& id) {
    auto message = Json::parse(telegram_body(*current, notification, context.external_url));
    message["message_id"] = std::stoll(id);
    return request("editMessageText", detail::text_of(message));
  };
  service.reply = [current, request](const auto& notification, const std::string& id) {
    auto message =
        message_of(*current, notification, kTelegramMarkup.text(reply_text(notification)));
    message["reply_parameters"] = {{"message_id", std::stoll(id)},
                                   {"allow_sending_without_reply", true}};
    return request("sendMessage", detail::text_of(message));
  };
  service.outcome_of = [current](const net::HttpReply& reply, WallTime now) {
    return outcome_of_telegram_reply(reply, now, current->chat_id);
  };
  return std::make_unique<EditingChannel>(dependencies, std::move(service));
}

}  // namespace etcdmon::notify
