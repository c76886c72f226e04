// Sends email to real SMTP servers with STARTTLS and logins.
#include "notify/email/email.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "kit/command.hpp"
#include "kit/loop_test.hpp"
#include "kit/manual_clock.hpp"
#include "kit/python_peer.hpp"
#include "net/testing/tls_peer.hpp"
#include "notify/email/mail_document.hpp"
#include "notify/email/mail_sender.hpp"
#include "notify/testing/samples.hpp"
#include "os/machine.hpp"

namespace etcdmon::test {
namespace {

using namespace std::chrono_literals;
using nlohmann::json;
using notify::Outcome;
using testing::HasSubstr;
using testing::Not;
using Kind = Outcome::Kind;

constexpr const char* kPassword = "s3cret-4711-abcdefghijkl";

class EmailTest : public kit::LoopTest {
 protected:
  EmailTest() : server_(loop_, "smtp_server.py", files()) {
    options_.smtp_server = "127.0.0.1";
    options_.ca_file = folder_.path("ca.pem");
    options_.from = "etcd-monitor@example.com";
    options_.to = {"ops-team@example.com", "sre-team@example.com"};
    options_.username = "monitor";
    options_.password = Secret(kPassword);
    use("starttls");
  }

  std::vector<std::string> files() {
    const net::test::Authority authority("mail");
    const auto identity = authority.issue();
    folder_.write("ca.pem", authority.pem());
    return {folder_.write("cert.pem", identity.cert_pem),
            folder_.write("key.pem", identity.key_pem), kPassword};
  }
  void use(const std::string& server) { options_.smtp_port = server_.port(server); }
  void use_oauth2() {
    use("oauth2");
    options_.password = {};
    options_.oauth2 = {.token_url = "https://127.0.0.1:" + std::to_string(server_.port("issuer")),
                       .client_id = "app",
                       .client_secret = Secret(kPassword),
                       .scope = "https://mail/.default",
                       .ca_file = options_.ca_file};
  }
  Outcome send(const model::Notification& notification = notify::test::firing(),
               std::chrono::milliseconds timeout = 10s) {
    const auto channel = notify::make_email(options_, dependencies_);
    return run(channel->send(notification, std::chrono::steady_clock::now() + timeout));
  }
  json received() {
    const auto line = run(server_.process().read_line(async::Subprocess::Output::kOut));
    return json::parse(line->value());
  }
  void expect_refused(Kind kind, int code, const std::string& why) {
    const auto outcome = send();
    EXPECT_EQ(outcome.kind, kind) << outcome.why;
    if (code != 0) {
      EXPECT_EQ(outcome.status, code);
    }
    EXPECT_THAT(outcome.why, HasSubstr(why));
    EXPECT_THAT(outcome.why, Not(HasSubstr("s3cret")));
  }

  net::test::TempFolder folder_;
  PythonPeer server_;
  notify::EmailOptions options_;
  SystemClock clock_;
  net::OutboundTransport outbound_{executor()};
  net::HttpClient http_{outbound_};
  net::Mailer mail_{outbound_};
  notify::ChannelDependencies dependencies_{http_, mail_, executor(), clock_,
                                            "https://mon.example.com"};
};

// Parses a message with Python's mail parser.
json read_mail(const std::string& data) {
  return json::parse(kit::run_checked({"/usr/bin/python3", "-c", R"(
import email, email.policy, json, sys
m = email.message_from_string(sys.stdin.read(), policy=email.policy.default)
print(json.dumps({"subject": m["subject"], "to": m["to"], "from": m["from"], "id": m["message-id"],
    "references": m["references"], "date": str(m["date"].datetime), "defects": [str(d) for d in m.defects],
    "text": m.get_body(("plain",)).get_content(), "html": m.get_body(("html",)).get_content()}))
)"},
                                      data));
}

TEST_F(EmailTest, ItIsSentWithStartTlsAndALogin) {
  for (const auto auth :
       {notify::EmailAuth::kAuto, notify::EmailAuth::kPlain, notify::EmailAuth::kLogin}) {
    options_.auth = auth;
    const auto outcome = send();
    ASSERT_TRUE(outcome.delivered()) << outcome.why;
    const auto mail = received();
    EXPECT_EQ(mail["user"], "monitor");
    EXPECT_EQ(mail["tls"], true);
    EXPECT_EQ(mail["hello"], os::full_host_name());
    EXPECT_EQ(mail["from"], "etcd-monitor@example.com");
    EXPECT_EQ(mail["to"], (json{"ops-team@example.com", "sre-team@example.com"}));
  }
}

TEST_F(EmailTest, ItIsSentWithImplicitTls) {
  use("implicit");
  options_.tls = notify::EmailTls::kImplicit;
  const auto outcome = send();
  ASSERT_TRUE(outcome.delivered()) << outcome.why;
  EXPECT_EQ(received()["user"], "monitor");
}

TEST_F(EmailTest, TextAndHtmlHaveTheAlertAndAGroupIsOneThread) {
  auto first = notify::test::firing();
  first.alerts.front().summary = "<b>ärger</b> & more";
  first.alerts.front().rule = "Überlast";
  ASSERT_TRUE(send(first).delivered());
  const auto firing = read_mail(received()["data"]);
  EXPECT_EQ(firing["defects"], json::array());
  EXPECT_EQ(firing["subject"], "CRITICAL: <b>ärger</b> & more (prod-a/infra1)");
  EXPECT_THAT(firing["text"].get<std::string>(), HasSubstr("<b>ärger</b> & more"));
  EXPECT_THAT(firing["text"].get<std::string>(), HasSubstr("Überlast · prod-a/infra1"));
  EXPECT_THAT(firing["html"].get<std::string>(), HasSubstr("&lt;b&gt;ärger&lt;/b&gt; &amp; more"));
  ASSERT_TRUE(send(notify::test::resolved()).delivered());
  const auto resolved = read_mail(received()["data"]);
  EXPECT_EQ(firing["references"], resolved["references"]);
  EXPECT_NE(firing["id"], resolved["id"]);
}

TEST_F(EmailTest, AServerWithoutTlsIsUsedOnlyIfAllowed) {
  use("bare");
  expect_refused(
      Kind::kRetry, 0,
      "does not offer STARTTLS; to send without encryption, set the channel's `tls: none`");
  options_.tls = notify::EmailTls::kNone;
  options_.username.clear();
  EXPECT_TRUE(send().delivered());
  EXPECT_EQ(received()["server"], "bare");
}

TEST_F(EmailTest, ACertificateOfAnUnknownAuthorityIsRefused) {
  const net::test::Authority other("other authority");
  options_.ca_file = folder_.write("other.pem", other.pem());
  expect_refused(Kind::kRetry, 0, "certificate");
  expect_refused(Kind::kRetry, 0, "set the channel's `ca_file`");
}

TEST_F(EmailTest, TheWrongKindOfTlsNamesTheSetting) {
  options_.tls = notify::EmailTls::kImplicit;
  expect_refused(Kind::kRetry, 0, "set the channel's `tls: starttls`");
  options_.tls = notify::EmailTls::kNone;
  options_.username.clear();
  expect_refused(Kind::kRetry, 530, "set the channel's `tls: starttls`");
}

TEST_F(EmailTest, AWrongPasswordIsRetried) {
  options_.password = Secret("s3cret-wrong");
  expect_refused(Kind::kRetry, 535, "login refused: 535 5.7.8 Authentication credentials invalid");
}

TEST_F(EmailTest, AServerThatRefusesAllPasswordsIsQuoted) {
  use("oauth2");
  expect_refused(Kind::kRetry, 550, "login refused: 550 5.7.30 Basic authentication is not supp");
}

TEST_F(EmailTest, ARefusalThatQuotesTheLoginIsNotShown) {
  options_.username = "echo";
  expect_refused(Kind::kRetry, 535, "login refused (the server said 535)");
}

TEST_F(EmailTest, AnAccessTokenIsUsedUntilItExpiresOrIsRefused) {
  use_oauth2();
  kit::ManualClock clock;
  notify::MailSender sender(options_.oauth2, http_, mail_, clock);
  const auto token_of_mail = [&](const char* from) {
    options_.from = from;
    const auto mail = notify::to_mail(options_, options_.to, {.id = "1"}, clock_.now().wall);
    const auto reply = run(sender.send(mail, std::chrono::steady_clock::now() + 10s));
    return reply.ok ? received()["token"].dump() : reply.error.message;
  };
  EXPECT_EQ(token_of_mail("a@example.com"), "1");
  clock.advance(50min);
  EXPECT_EQ(token_of_mail("a@example.com"), "1");
  clock.advance(5min);
  EXPECT_EQ(token_of_mail("revoke@example.com"), "2");
  // A connection that is logged in would not show the token again.
  options_.smtp_server = "localhost";
  EXPECT_THAT(token_of_mail("a@example.com"), HasSubstr("login refused: 535"));
  EXPECT_EQ(token_of_mail("a@example.com"), "3");
}

TEST_F(EmailTest, WhatIsWrongWithOAuth2IsNamed) {
  use_oauth2();
  EXPECT_TRUE(send().delivered());
  options_.username = "other";
  expect_refused(Kind::kRetry, 535,
                 "login refused: 535 5.7.3 Authentication unsuccessful. 5.7.3 Ask your admin");
  options_.username = "challenged";
  expect_refused(Kind::kRetry, 334, R"(login refused: {"status":"401"})");
  use("starttls");
  expect_refused(Kind::kRetry, 0, "the server does not offer the authentication mechanism XOAUTH2");
  options_.oauth2.client_secret = Secret("s3cret-wrong");
  expect_refused(Kind::kRetry, 0, "(HTTP 401): invalid_client: Invalid client secret provided.");
}

TEST_F(EmailTest, TemporaryRefusalsAreRetriedAndPermanentOnesAreNot) {
  options_.to = {"later@example.com"};
  expect_refused(Kind::kRetry, 451, "451");
  options_.to = {"unknown@example.com"};
  expect_refused(Kind::kRejected, 550, "550");
  options_.to = {"ops-team@example.com"};
  options_.from = "spam@example.com";
  expect_refused(Kind::kRejected, 554, "554");
}

TEST_F(EmailTest, EachRefusedRecipientIsReportedAndOnlyTemporaryRefusalsAreRetried) {
  options_.to = {"unknown@example.com", "ops-team@example.com", "later@example.com"};
  auto notification = notify::test::firing();
  const auto attempt = [&] {
    // A restart of the monitor keeps only what the notification contains.
    const auto channel = notify::make_email(options_, dependencies_);
    auto outcome = run(channel->send(notification, std::chrono::steady_clock::now() + 10s));
    notification.undelivered = outcome.undelivered;
    return outcome;
  };
  const auto first = attempt();
  EXPECT_EQ(first.kind, Kind::kRetry);
  EXPECT_THAT(first.why, HasSubstr("later@example.com: "));
  EXPECT_THAT(first.why, Not(HasSubstr("ops-team@example.com")));
  EXPECT_EQ(received()["to"], json{"ops-team@example.com"});
  const auto second = attempt();
  EXPECT_EQ(second.kind, Kind::kRetry) << second.why;
  EXPECT_THAT(second.why, testing::AllOf(HasSubstr("later@example.com: "), HasSubstr("451"),
                                         HasSubstr("unknown@example.com: ")));
  EXPECT_THAT(second.undelivered,
              testing::ElementsAre(testing::Pair("later@example.com", ""),
                                   testing::Pair("unknown@example.com", HasSubstr("550"))));
}

TEST_F(EmailTest, AnUnknownRecipientDoesNotAffectTheOthers) {
  options_.to = {"unknown@example.com", "ops-team@example.com"};
  const auto outcome = send();
  EXPECT_EQ(outcome.kind, Kind::kRejected);
  EXPECT_THAT(outcome.why, testing::AllOf(HasSubstr("unknown@example.com: "), HasSubstr("550"),
                                          Not(HasSubstr("ops-team"))));
  EXPECT_THAT(outcome.refused, testing::ElementsAre("unknown@example.com"));
  EXPECT_EQ(received()["to"], json{"ops-team@example.com"});
}

TEST_F(EmailTest, AddressesMayHaveNames) {
  options_.from = "Überwachung <etcd-monitor@example.com>";
  options_.to = {"\"Team, Ops\" <ops-team@example.com>", "sre-team@example.com"};
  ASSERT_TRUE(send().delivered());
  const auto mail = received();
  EXPECT_EQ(mail["to"], (json{"ops-team@example.com", "sre-team@example.com"}));
  const auto read = read_mail(mail["data"]);
  EXPECT_EQ(read["defects"], json::array());
  EXPECT_EQ(read["from"], "Überwachung <etcd-monitor@example.com>");
  EXPECT_EQ(read["to"], "\"Team, Ops\" <ops-team@example.com>, sre-team@example.com");
}

TEST_F(EmailTest, AServerThatDoesNotAnswerCausesATimeout) {
  use("silent");
  const auto begun = std::chrono::steady_clock::now();
  EXPECT_EQ(send(notify::test::firing(), 400ms).kind, Kind::kRetry);
  EXPECT_LT(std::chrono::steady_clock::now() - begun, 3s);
}

TEST_F(EmailTest, AnAddressCannotInjectHeadersOrCommands) {
  for (const auto* address :
       {"a@b.c\r\nBcc: x@y.z", "a b@c", "a@b.c,d@e.f", "ann", "Ann\r\nBcc: x@y.z <a@b.c>"}) {
    const auto& fields = notify::EmailOptions::schema().fields();
    const auto from = std::ranges::find(fields, "from", &config::Field::name);
    ASSERT_NE(from, fields.end());
    notify::EmailOptions options;
    EXPECT_FALSE(from->store(&options, config::Node::text_of(address))) << address;
  }
}

}  // namespace
}  // namespace etcdmon::test
