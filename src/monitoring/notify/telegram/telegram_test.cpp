#include "notify/telegram/telegram.hpp"

#include <regex>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "base/testing/patterns.hpp"
#include "notify/testing/samples.hpp"

namespace etcdmon::notify {
namespace {

using nlohmann::json;

// As Telegram counts it.
std::string without_markup(const std::string& html) {
  auto text = std::regex_replace(html, std::regex("<[^>]*>"), "");
  return std::regex_replace(text, std::regex("&[a-z]+;"), "&");
}

TEST(Telegram, StaysWithinItsLimitsAndWaitsAsLongAsAsked) {
  TelegramOptions options;
  options.chat_id = "-100";
  for (const auto& notification : test::all_kinds()) {
    const auto body = json::parse(telegram_body(options, notification, test::kExternalUrl));
    EXPECT_EQ(body.at("chat_id"), "-100");
    EXPECT_LE(without_markup(body.at("text")).size(), 4'096U);
  }
  const auto outcome = outcome_of_telegram_reply(
      {.status = 429, .body = R"({"ok": false, "parameters": {"retry_after": 31}})"}, test::kNoon,
      options.chat_id);
  EXPECT_EQ(outcome.kind, Outcome::Kind::kRetry);
  EXPECT_EQ(outcome.retry_after, std::chrono::seconds(31));
  for (const auto* body : {"[]", R"({"parameters": 3})", R"({"parameters": {"retry_after": "x"}})"})
    EXPECT_FALSE(
        outcome_of_telegram_reply({.status = 429, .body = body}, test::kNoon, options.chat_id)
            .retry_after);
}

TEST(Telegram, ALinkToAHostWithoutADotIsShownAsText) {
  const auto text_with = [](std::string_view external_url) {
    const auto body = json::parse(telegram_body({}, test::firing(), external_url));
    return without_markup(body.at("text"));
  };
  EXPECT_THAT(text_with("http://monitor:8080"), testing::HasSubstr(": http://monitor:8080/"));
  EXPECT_THAT(text_with("http://monitor.example.com"),
              testing::Not(testing::HasSubstr("monitor.example.com")));
}

TEST(Telegram, AnEditThatChangesNothingIsDelivered) {
  std::string chat_id = "-52";
  const auto outcome =
      outcome_of_telegram_reply({.status = 400, .body = R"({"ok": false, "error_code": 400,
                   "description": "Bad Request: message is not modified: specified new message"})"},
                                test::kNoon, chat_id);
  EXPECT_TRUE(outcome.delivered());
}

TEST(Telegram, FollowsAGroupThatBecomesASupergroup) {
  std::string chat_id = "-52";
  const auto outcome =
      outcome_of_telegram_reply({.status = 400, .body = R"({"ok": false, "error_code": 400,
                   "description": "Bad Request: group chat was upgraded to a supergroup chat",
                   "parameters": {"migrate_to_chat_id": -1001234567890123}})"},
                                test::kNoon, chat_id);
  EXPECT_EQ(outcome.kind, Outcome::Kind::kRetry);
  EXPECT_EQ(chat_id, "-1001234567890123");
  EXPECT_THAT(outcome.why, testing::HasSubstr("chat_id to -1001234567890123"));
}

TEST(Telegram, NamesAndCommentsNotifyNoUsers) {
  auto notification = test::firing();
  notification.alerts.front().subject = "@all";
  notification.alerts.front().acknowledged_by = "@channel";
  notification.alerts.front().next.text = "Ask <b>@here</b>.";
  const auto body = telegram_body(TelegramOptions{}, notification, test::kExternalUrl);
  EXPECT_THAT(body, testing::HasSubstr("by @\u200Bchannel"));
  EXPECT_THAT(body, testing::HasSubstr("Ask &lt;"));
  EXPECT_THAT(body, testing::Not(contains_pattern("@(channel|all|here)")));
}

}  // namespace
}  // namespace etcdmon::notify
