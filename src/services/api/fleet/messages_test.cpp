#include "api/fleet/messages.hpp"

#include <tuple>

#include <gtest/gtest.h>

#include "api/testing/answer.hpp"

namespace etcdmon::api {
namespace {

using std::chrono::seconds;

TEST(FleetMessages, RequestKeepsAllButCredentials) {
  FleetMessage sent{.request =
                        test::request_to("POST", "/api/v1/silences?cluster=a%20b", "\x1f\n\xff{}")};
  sent.request.remote = "10.0.0.7:53214";
  sent.request.id = "5f";
  sent.request.loopback = true;
  sent.request.deadline = std::chrono::steady_clock::now() + seconds(30);
  sent.request.headers = {{"Host", "monitor"},
                          {"Authorization", "Bearer secret"},
                          {"Cookie", "etcd-monitor=secret"},
                          {"X-Api-Key", "secret"},
                          {"Origin", "http://monitor"}};
  sent.who = auth::Identity{.subject = "ann",
                            .roles = {"viewer", "prod"},
                            .how = auth::Proof::kPassword,
                            .expires = WallTime(seconds(1'800'000'000))};
  const auto text = to_text(sent);
  EXPECT_EQ(text.find("secret"), std::string::npos);

  const auto got = parse_fleet_message(text);
  ASSERT_TRUE(got) << got.error().message;
  EXPECT_EQ(got->who, sent.who);
  const auto& request = got->request;
  EXPECT_EQ(request.method, "POST");
  EXPECT_EQ(request.path, "/api/v1/silences");
  EXPECT_EQ(request.parameter("cluster"), "a b");
  EXPECT_EQ(request.body, sent.request.body);
  EXPECT_EQ(request.remote, "10.0.0.7:53214");
  EXPECT_TRUE(request.loopback);
  EXPECT_FALSE(request.tls);
  EXPECT_EQ(request.headers,
            (std::vector<net::HttpField>{{"Host", "monitor"}, {"Origin", "http://monitor"}}));
  EXPECT_LE(request.deadline, sent.request.deadline + seconds(1));
  EXPECT_GE(request.deadline, sent.request.deadline - seconds(1));
}

TEST(FleetMessages, OlderMonitorsDoNotTakeAVisitorForAnAdministrator) {
  FleetMessage sent{.request = test::request_to("POST", "/api/v1/silences")};
  sent.request.loopback = true;
  EXPECT_FALSE(parse_fleet_message(to_text(sent))->request.loopback);
}

TEST(FleetMessages, CarrySessions) {
  const auto who = auth::local_identity(auth::Proof::kLink);
  const SessionRequest sent{
      .action = SessionRequest::Action::kOpen, .digests = {"a", "b"}, .who = who, .proof = "p"};
  const auto got = parse_fleet_message(to_text(FleetMessage{.session = sent})).value().session;
  ASSERT_TRUE(got);
  EXPECT_EQ(std::tie(got->action, got->digests, got->who, got->proof),
            std::tie(sent.action, sent.digests, sent.who, sent.proof));
  const SessionReply answer{.who = who, .cookie_id = "1f", .unsaved = "full"};
  const auto reply = parse_session_reply(to_text(answer)).value();
  EXPECT_EQ(std::tie(reply.who, reply.cookie_id, reply.unsaved),
            std::tie(answer.who, answer.cookie_id, answer.unsaved));
  EXPECT_FALSE(parse_session_reply(to_text(net::Response()))) << "the reply of 0.10.0";
}

TEST(FleetMessages, AuditEntriesKeepTheirTimeAndClient) {
  const store::AuditEntry login{.at = WallTime(seconds(1'800'000'000)),
                                .who = "ann",
                                .how = "password",
                                .remote = "10.0.0.7:53214",
                                .what = "login",
                                .target = "/auth/login",
                                .status = 401,
                                .why = "bad_password"};
  const auto got = parse_fleet_message(to_text(FleetMessage{.audit = {login, login}}));
  ASSERT_TRUE(got) << got.error().message;
  EXPECT_EQ(got->audit, (std::vector{login, login}));
  EXPECT_TRUE(got->request.method.empty());
}

TEST(FleetMessages, ResponseKeepsStatusHeadersAndBytes) {
  net::Response sent;
  sent.status = 409;
  sent.content_type = "text/plain";
  sent.headers = {{"ETag", "\"5\""}, {"Content-Encoding", "gzip"}};
  sent.shared_body = std::make_shared<const std::string>("\x1f\x8b\n\0\xff", 5);
  const auto got = parse_fleet_response(to_text(sent));
  ASSERT_TRUE(got) << got.error().message;
  EXPECT_EQ(got->response.status, 409);
  EXPECT_EQ(got->response.content_type, "text/plain");
  EXPECT_EQ(got->response.headers, sent.headers);
  EXPECT_EQ(got->response.body, *sent.shared_body);
  EXPECT_FALSE(got->has_events);
}

TEST(FleetMessages, TextsOfAnotherVersionAreAnError) {
  for (const auto* text : {"", "{}", "[1]\n", "{\"method\":5}\nx", "\xff\xfe"}) {
    EXPECT_FALSE(parse_fleet_message(text)) << text;
    EXPECT_FALSE(parse_fleet_response(text)) << text;
  }
}

}  // namespace
}  // namespace etcdmon::api
