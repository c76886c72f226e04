#include "notify/email/email.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/testing/design_tokens.hpp"
#include "notify/email/mail_document.hpp"
#include "notify/email/mail_sender.hpp"
#include "notify/email/mailbox.hpp"
#include "notify/testing/samples.hpp"

namespace etcdmon::notify {
namespace {

using testing::HasSubstr;

TEST(Email, HeadersCannotBeInjectedAndLinesAreShort) {
  EmailOptions options;
  options.from = "etcd-monitor@example.com";
  options.to = {"a@example.com", "b@example.com"};
  for (auto& notification : test::all_kinds()) {
    notification.alerts.front().rule = "Rule\r\nBcc: x@y.z";
    const auto message = mail_message(options, notification, test::kExternalUrl, test::kNoon);
    EXPECT_THAT(message, HasSubstr("Date: Wed, 25 Nov 2026 12:00:00 +0000\r\n"));
    EXPECT_THAT(message, testing::Not(HasSubstr("\r\nBcc:")));
    for (std::size_t at = 0, end = 0; (end = message.find("\r\n", at)) != std::string::npos;
         at = end + 2) {
      EXPECT_LE(end - at, 998U);
    }
  }
}

TEST(Email, AnAccessTokenIsReadWithItsLifetimeOrTheIssuersReason) {
  const struct {
    int status;
    const char* body;
    int seconds;
    const char* error;
  } table[] = {
      {200, R"({"access_token": "t", "expires_in": 3599})", 3'599, ""},
      {200, R"({"access_token": "t", "expires_in": "3599"})", 3'599, ""},
      {200, R"({"access_token": "t", "expires_in": 1e300})", 86'400, ""},
      {200, R"({"access_token": "t"})", 0, ""},
      {200, R"({"access_token": 5})", 0, "(HTTP 200)"},
      {502, "<html>", 0, "(HTTP 502)"},
      {401, R"({"error": "invalid_client", "error_description": "It has expired.\r\nTrace: 1"})", 0,
       "(HTTP 401): invalid_client: It has expired."},
      {401, R"({"error": "invalid_client", "error_description": "s3%2Bcret is wrong"})", 0,
       "(HTTP 401): invalid_client"},
  };
  for (const auto& [status, body, seconds, error] : table) {
    const auto token = parse_access_token({.status = status, .body = body}, Secret("s3+cret"));
    ASSERT_EQ(token.has_value(), *error == '\0') << body;
    if (token) {
      EXPECT_EQ(token->lifetime, std::chrono::seconds(seconds)) << body;
    } else {
      EXPECT_THAT(token.error().message, testing::EndsWith(error));
    }
  }
}

TEST(Email, APasswordForExchangeOnlineGetsAWarning) {
  EmailOptions options;
  options.smtp_server = "SMTP.office365.com";
  EXPECT_EQ(email_warning(options), "");
  options.password = Secret("secret");
  EXPECT_THAT(email_warning(options), HasSubstr("use `oauth2`"));
}

TEST(Email, TheServerMayHaveAPort) {
  using enum net::SmtpSecurity;
  const struct {
    const char* text;
    const char* host;
    int port;
    net::SmtpSecurity security;
  } table[] = {{"mail", "mail", 587, kStartTls},     {"mail:25", "mail", 25, kStartTls},
               {"mail:465", "mail", 465, kImplicit}, {"fd00::25", "fd00::25", 587, kStartTls},
               {"[::1]", "::1", 587, kStartTls},     {"[::1]:25", "::1", 25, kStartTls}};
  EmailOptions options;
  options.from = "etcd-monitor@example.com";
  for (const auto& [text, host, port, security] : table) {
    options.smtp_server = text;
    const auto mail = mail_through(options);
    EXPECT_EQ(mail.server, host);
    EXPECT_EQ(mail.port, port) << text;
    EXPECT_EQ(mail.security, security) << text;
  }
  for (const auto* const text : {"mail:", "mail:0", "mail:smtp", "mail:70000", ":25", "[::1",
                                 "smtp://mail", "smtp://mail:25", "ann@mail"})
    EXPECT_FALSE(parse_mail_server(text, 587)) << text;
}

TEST(Email, TheHtmlHasTheColoursOfTheDashboard) {
  for (const auto& notification : test::all_kinds()) {
    const auto html = mail_html(notification, test::kExternalUrl);
    EXPECT_THAT(etcdmon::test::colours_without_token(html), testing::IsEmpty());
  }
}

TEST(Email, TheHtmlBeginsWithTheTitleOnTheColourOfTheSeverity) {
  auto notification = test::member_down();
  notification.alerts.front().next.text = "Start <s3>.";
  const auto html = mail_html(notification, test::kExternalUrl);
  EXPECT_THAT(html, HasSubstr("background:#b4200e"));
  EXPECT_THAT(html, HasSubstr(">CRITICAL: s3 of shop is down. "));
  EXPECT_THAT(html, HasSubstr("Start &lt;s3&gt;."));
  EXPECT_THAT(html, HasSubstr("href=\"https://mon.example.com/docs/runbooks/"));
  notification.alerts.front().runbook = "javascript://x";
  EXPECT_THAT(mail_html(notification, ""), testing::Not(HasSubstr("href")));
}

TEST(Mailbox, NamesAreSeparatedFromAddresses) {
  struct Row {
    std::string_view text;
    std::string_view header;  ///< empty: refused
  };
  for (const auto& [text, header] : {
           Row{"ann@example.com", "ann@example.com"},
           Row{" <ann@example.com> ", "ann@example.com"},
           Row{"Ops Team <ops@example.com>", R"("Ops Team" <ops@example.com>)"},
           Row{R"("Doe, \"Ann\"" <ann@example.com>)", R"("Doe, \"Ann\"" <ann@example.com>)"},
           Row{"Jürgen <j@example.com>", "=?UTF-8?B?SsO8cmdlbg==?= <j@example.com>"},
           Row{"Ann", ""},
           Row{"Ann <ann>", ""},
           Row{"Ann ann@example.com", ""},
           Row{"ann@example.com>", ""},
           Row{"Ann\nBcc: x@y.z <ann@example.com>", ""},
           Row{"a@example.com, b@example.com", ""},
       }) {
    const auto mailbox = parse_mailbox(text);
    EXPECT_EQ(mailbox ? to_header(*mailbox) : "", header) << text;
  }
}

TEST(Email, EachReplyIsDeliveredTemporaryOrPermanent) {
  struct Row {
    int code;
    ErrorCode error;
    Outcome::Kind expected;
  };
  for (const auto& [code, error, expected] : {
           Row{0, ErrorCode::kUnavailable, Outcome::Kind::kRetry},
           Row{421, ErrorCode::kUnavailable, Outcome::Kind::kRetry},
           Row{450, ErrorCode::kUnavailable, Outcome::Kind::kRetry},
           Row{530, ErrorCode::kUnavailable, Outcome::Kind::kRetry},
           Row{535, ErrorCode::kUnauthenticated, Outcome::Kind::kRetry},
           Row{550, ErrorCode::kUnavailable, Outcome::Kind::kRejected},
           Row{552, ErrorCode::kUnavailable, Outcome::Kind::kRejected},
           Row{554, ErrorCode::kUnavailable, Outcome::Kind::kRejected},
       }) {
    SCOPED_TRACE(code);
    EXPECT_EQ(outcome_of_mail({.code = code, .error = {error, "because"}}).kind, expected);
  }
  EXPECT_TRUE(outcome_of_mail({.code = 250, .ok = true}).delivered());
}

}  // namespace
}  // namespace etcdmon::notify
