#include "notify/slack/slack.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "notify/testing/samples.hpp"

namespace etcdmon::notify {
namespace {

using nlohmann::json;
using testing::HasSubstr;

json message(const model::Notification& notification) {
  SlackOptions options;
  options.channel = "#etcd";
  return json::parse(slack_body(options, notification, "https://mon.example.com"));
}

// In bytes, which are never fewer than the characters that Slack counts.
void expect_within_limits(const json& message) {
  EXPECT_LE(message.at("text").get<std::string>().size(), 4'000U);
  EXPECT_LE(message.at("attachments").dump().size(), 13'000U);
  for (const auto& attachment : message.at("attachments")) {
    for (const auto& block : attachment.at("blocks")) {
      const bool is_section = block.at("type") == "section";
      const auto& text = is_section ? block.at("text") : block.at("elements").at(0);
      EXPECT_GE(text.at("text").get<std::string>().size(), 1U) << "Slack refuses an empty text";
      EXPECT_LE(text.at("text").get<std::string>().size(), 3'000U);
    }
  }
}

TEST(Slack, TheTextIsTheTitleAndTheAttachmentSaysWhatToDo) {
  const auto firing = message(test::member_down());
  EXPECT_EQ(firing.at("text"),
            "CRITICAL: s3 of shop is down. The cluster still works, but stops if one more member "
            "fails.");
  EXPECT_EQ(firing.at("channel"), "#etcd");
  ASSERT_EQ(firing.at("attachments").size(), 1U) << "one for each incident";
  const auto& attachment = firing.at("attachments").at(0);
  EXPECT_EQ(attachment.at("color"), "#b4200e");
  EXPECT_THAT(
      attachment.at("blocks").at(0).at("text").at("text").get<std::string>(),
      testing::StartsWith("Start s3, and do not restart anything else.\nRun on 10.20.3.14:\n"
                          "```\nsudo systemctl start etcd\n```\nThis changes s3 only.\n"
                          "<https://mon.example.com/ui/alerts/id-MemberUnreachable|"
                          "Dashboard> · <https://mon.example.com/docs/runbooks/"));
  EXPECT_THAT(firing.dump(), HasSubstr("MemberUnreachable, QuorumAtRisk and HighLatency"));
  expect_within_limits(firing);
  EXPECT_EQ(message(test::resolved()).at("attachments").at(0).at("color"), "#13733a");
}

TEST(Slack, StaysWithinItsLimits) {
  auto long_texts = test::huge();
  long_texts.alerts.resize(1);
  long_texts.alerts.front().summary = std::string(50'000, '&');
  long_texts.alerts.front().detail = std::string(50'000, '<');
  long_texts.alerts.front().subject = std::string(5'000, 's');
  for (const auto& notification : {test::huge(), long_texts, test::resolved()})
    expect_within_limits(message(notification));
  EXPECT_THAT(message(test::huge()).dump(), HasSubstr("more"));
}

TEST(Slack, EscapesMarkup) {
  auto notification = test::firing();
  notification.alerts.front().summary = "a < b & <!channel> @here";
  EXPECT_THAT(message(notification).dump(),
              HasSubstr("a &lt; b &amp; &lt;\u200B!channel&gt; @\u200Bhere"));
}

TEST(Slack, NamesFormatNothing) {
  const std::pair<const char*, const char*> table[] = {
      {"*bold*", "\u200B*\u200Bbold\u200B*\u200B"},
      {"`code`", "'code'"},
      {"```block```", "'''block'''"},
      {"~struck~", "\u200B~\u200Bstruck\u200B~\u200B"},
      {"_italic_", "\u200B_\u200Bitalic\u200B_\u200B"},
      {"wal_fsync_p99", "wal_fsync_p99"}};
  for (const auto& [name, shown] : table) {
    auto notification = test::firing();
    notification.alerts.front().summary = notification.alerts.front().next.text = name;
    const auto body = message(notification);
    EXPECT_THAT(body.at("text").get<std::string>(), HasSubstr(shown));
    EXPECT_THAT(body.at("attachments").dump(), HasSubstr(shown));
  }
}

TEST(Slack, DoesNotLookForMentionsAndLinks) {
  auto notification = test::firing();
  notification.alerts.front().next.text = "Ask @here or <!channel>, see <http://x|y>.";
  const auto body = message(notification);
  EXPECT_EQ(body.at("parse"), "none");
  EXPECT_FALSE(body.contains("link_names"));
  const auto& blocks = body.at("attachments").at(0).at("blocks");
  EXPECT_THAT(blocks.at(0).at("text").at("text").get<std::string>(),
              HasSubstr("Ask @here or &lt;!channel&gt;, see &lt;http://x|y&gt;."));
  EXPECT_EQ(blocks.at(0).at("text").at("verbatim"), true);
  EXPECT_EQ(blocks.at(1).at("elements").at(0).at("verbatim"), true);
}

TEST(Slack, CommandsHaveNoInvisibleCharacters) {
  auto notification = test::firing();
  auto& alert = notification.alerts.front();
  alert.next.text = "Use `etcd-monitor member replace etcd_3`, or set `node_exporter_url`.";
  alert.next.command = "rm ~/_old/* @a";
  alert.detail = "`kubectl delete pod <name>` fails.";
  const auto body = message(notification).dump();
  EXPECT_THAT(body,
              HasSubstr("Use 'etcd-monitor member replace etcd_3', or set 'node_exporter_url'."));
  EXPECT_THAT(body, HasSubstr("```\\nrm ~/_old/* @a\\n```"));
  EXPECT_THAT(body, testing::Not(HasSubstr("\u200B")));
}

TEST(Slack, ErrorsInABodyWithStatus200AreFound) {
  struct Row {
    std::string_view body;
    Outcome::Kind expected;
  };
  for (const auto& [body, expected] : {
           Row{R"({"ok": true})", Outcome::Kind::kDelivered},
           Row{R"({"ok": false, "error": "channel_not_found"})", Outcome::Kind::kRejected},
           Row{R"({"ok": false, "error": "invalid_auth"})", Outcome::Kind::kRejected},
           Row{R"({"ok": false, "error": "ratelimited"})", Outcome::Kind::kRetry},
           Row{R"({"ok": false, "error": "internal_error"})", Outcome::Kind::kRetry},
           Row{R"({"ok": false, "error": "team_added_to_org"})", Outcome::Kind::kRetry},
           Row{R"({"ok": false, "error": "org_login_required"})", Outcome::Kind::kRetry},
           Row{R"({"ok": false})", Outcome::Kind::kRejected},
           Row{"<html>", Outcome::Kind::kRetry},
       }) {
    SCOPED_TRACE(body);
    EXPECT_EQ(outcome_of_slack_reply({.status = 200, .body = std::string(body)}, test::kNoon).kind,
              expected);
  }
}

TEST(Slack, TemporaryErrorsOfWebhooksAreRetried) {
  const auto kind = [](int status, std::string body) {
    return outcome_of_slack_webhook({.status = status, .body = std::move(body)}, test::kNoon).kind;
  };
  EXPECT_EQ(kind(200, "ok"), Outcome::Kind::kDelivered);
  EXPECT_EQ(kind(403, "team_added_to_org\n"), Outcome::Kind::kRetry);
  EXPECT_EQ(kind(404, "no_team"), Outcome::Kind::kRejected);
}

TEST(Slack, WarnsAboutAChannelThatAWebhookIgnores) {
  SlackOptions options;
  options.channel = "#etcd";
  EXPECT_TRUE(options.warnings().empty());
  options.webhook_url = Secret("https://hooks.slack.com/x");
  ASSERT_EQ(options.warnings().size(), 1U);
  EXPECT_EQ(options.warnings().front().key, "channel");
}

TEST(Slack, NeedsAWebhookOrATokenWithAChannel) {
  SlackOptions options;
  options.enabled = true;
  EXPECT_EQ(options.check().at(0).key, "webhook_url");
  options.bot_token = Secret("xoxb-1");
  EXPECT_EQ(options.check().at(0).key, "channel");
  options.channel = "#etcd";
  EXPECT_TRUE(options.check().empty());
  options.webhook_url = Secret("https://hooks.slack.com/x");
  EXPECT_EQ(options.check().at(0).key, "bot_token");
}

}  // namespace
}  // namespace etcdmon::notify
