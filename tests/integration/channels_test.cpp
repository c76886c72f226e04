// The contract of all HTTP channels, tested with valid and invalid answers.
#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "kit/fake_http_server.hpp"
#include "kit/loop_test.hpp"
#include "kit/temp_dir.hpp"
#include "net/testing/tls_peer.hpp"
#include "notify/registry.hpp"
#include "notify/testing/samples.hpp"

namespace etcdmon::test {
namespace {

using namespace std::chrono_literals;
using kit::FakeHttpServer;
using nlohmann::json;
using notify::Outcome;
using testing::HasSubstr;
using testing::Not;
using Reply = FakeHttpServer::Reply;
using Kind = Outcome::Kind;

constexpr const char* kSecret = "s3cret-4711-abcdefghijkl";

struct ChannelCase {
  std::string name;
  /// Sets the options that are needed to send to `url`.
  std::function<void(notify::ChannelOptions&, const std::string& url)> point_at;
  Reply good = {};           ///< with which the service accepts a message
  std::string channel = {};  ///< empty: `name`

  std::string_view channel_name() const { return channel.empty() ? name : channel; }
};

void PrintTo(const ChannelCase& tested, std::ostream* out) {
  *out << tested.name;
}

Secret hook(const std::string& url) {
  return Secret(url + "/services/" + kSecret);
}

// Status of a success, where it is not 200.
const std::map<std::string_view, int> kAcceptedStatus = {
    {"teams", 202}, {"discord", 204}, {"opsgenie", 202}};

// For channels whose options say by their names what they need: "url", "webhook_url" and the like
// get the receiver's URL, secrets and other required options a secret.
void set_by_name(const notify::ChannelType& row, notify::ChannelOptions& options,
                 const std::string& url) {
  std::set<std::string> required;
  for (const auto& error : row.errors(options)) required.insert(error.key);
  const auto section = row.section();
  void* const owner = section.section(&options, 0);
  for (const auto& field : section.nested().fields()) {
    const bool is_url = field.name.ends_with("url");
    if (!is_url && !field.secret && !required.contains(field.name)) continue;
    const auto value = !is_url ? Secret(kSecret) : field.secret ? hook(url) : Secret(url);
    EXPECT_TRUE(field.store(owner, config::Node::text_of(value.reveal()))) << field.name;
  }
}

// Email and exec do not use HTTP and have their own tests. A new channel needs a case here only if
// set_by_name() is not enough.
std::vector<ChannelCase> cases() {
  std::vector<ChannelCase> all = {
      {"webhook",
       [](auto& options, const auto& url) {
         options.webhook.url = hook(url);
         options.webhook.headers = {Secret(std::string("X-Key: ") + kSecret)};
         options.webhook.username = "monitor";
         options.webhook.password = Secret(kSecret);
       }},
      {"slack", [](auto& options, const auto& url) { options.slack.webhook_url = hook(url); }},
      {"slack_bot",
       [](auto& options, const auto& url) {
         options.slack.bot_token = Secret(kSecret);
         options.slack.channel = "#etcd";
         options.slack.api_url = url;
       },
       {.body = R"({"ok": true, "channel": "C1", "ts": "1.2"})"},
       "slack"},
      {"pagerduty",
       [](auto& options, const auto& url) {
         options.pagerduty.url = url + "/v2/enqueue";
         options.pagerduty.routing_key = Secret(kSecret);
       },
       {.status = 202}},
      {"alertmanager",
       [](auto& options, const auto& url) {
         options.alertmanager.urls = {url};
         options.alertmanager.username = "monitor";
         options.alertmanager.password = Secret(kSecret);
       }},
  };
  for (const auto& row : notify::registry()) {
    const bool has_case = std::ranges::any_of(
        all, [&](const ChannelCase& one) { return one.channel_name() == row.name; });
    if (has_case || row.name == "email" || row.name == "exec") continue;
    auto& added = all.emplace_back(ChannelCase{.name = std::string(row.name)});
    added.point_at = [&row](auto& options, const auto& url) { set_by_name(row, options, url); };
    const auto status = kAcceptedStatus.find(row.name);
    if (status != kAcceptedStatus.end()) added.good.status = status->second;
  }
  return all;
}

class ChannelTest : public kit::LoopTest {
 protected:
  void make(const ChannelCase& tested, const std::string& url, const std::string& ca_file = {}) {
    notify::ChannelOptions options;
    tested.point_at(options, url);
    const auto row =
        std::ranges::find(notify::registry(), tested.channel_name(), &notify::ChannelType::name);
    ASSERT_NE(row, notify::registry().end()) << "no channel " << tested.channel_name();
    for (const auto& error : row->errors(options))
      ADD_FAILURE() << "the case of " << tested.name << " does not set " << error.key;
    options.webhook.tls.ca_file = ca_file;
    const auto section = row->section();
    for (const auto& field : section.nested().fields()) {
      if (field.name != "ca_file") continue;
      ASSERT_TRUE(field.store(section.section(&options, 0), config::Node::text_of(ca_file)));
    }
    channel_ = row->make(options, dependencies_);
  }
  void make(const std::string& name) {
    for (const auto& one : cases()) {
      if (one.name == name) make(one, receiver_.url());
    }
  }
  Outcome send(model::Notification notification, std::chrono::milliseconds timeout = 5s) {
    return run(channel_->send(std::move(notification), std::chrono::steady_clock::now() + timeout));
  }
  Outcome send_to(Reply reply, std::chrono::milliseconds timeout = 5s) {
    receiver_.set_default_reply(std::move(reply));
    return send(notify::test::firing(), timeout);
  }

  FakeHttpServer receiver_;
  SystemClock clock_;
  net::OutboundTransport outbound_{executor()};
  net::HttpClient http_{outbound_};
  net::Mailer mail_{outbound_};
  notify::ChannelDependencies dependencies_{http_, mail_, executor(), clock_,
                                            "https://mon.example.com"};
  std::unique_ptr<notify::Channel> channel_;
};

class ChannelContract : public ChannelTest, public testing::WithParamInterface<ChannelCase> {
 protected:
  void point_at(const std::string& url) { make(GetParam(), url); }
};

INSTANTIATE_TEST_SUITE_P(Channels, ChannelContract, testing::ValuesIn(cases()),
                         [](const auto& tested) { return tested.param.name; });

TEST_F(ChannelTest, ARetryResumesWhereTheLastAttemptEnded) {
  make("pagerduty");
  const Reply good{.status = 202};
  receiver_.when("/v2/enqueue", {good, Reply{.status = 429}, good});
  auto notification = notify::test::firing();
  for (const auto* id : {"second", "third"}) {
    notification.alerts.push_back(notify::test::alert("NoLeader"));
    notification.alerts.back().id = id;
  }
  EXPECT_EQ(send(notification).kind, Kind::kRetry);
  EXPECT_TRUE(send(notification).delivered());
  std::vector<std::string> keys;
  for (const auto& request : receiver_.requests())
    keys.push_back(json::parse(request.body)["dedup_key"].get<std::string>());
  EXPECT_THAT(keys, testing::ElementsAre("00c0ffee00c0ffee", "second", "second", "third"));
}

struct EditingCase {
  const char* channel;
  Reply good;
  std::string post;
  std::string edit;
};

// Of one incident: new, updated, worse, acknowledged, resolved.
TEST_F(ChannelTest, ChatServicesWithEditsHaveOneMessageForEachIncident) {
  for (const auto& [channel, good, post, edit] : {
           EditingCase{"slack_bot",
                       {.body = R"({"ok": true, "channel": "C1", "ts": "1.2"})"},
                       "POST /chat.postMessage",
                       "POST /chat.update"},
           EditingCase{"discord",
                       {.body = R"({"id": "77"})"},
                       fmt::format("POST /services/{}?wait=true", kSecret),
                       fmt::format("PATCH /services/{}/messages/77", kSecret)},
           EditingCase{"telegram",
                       {.body = R"({"ok": true, "result": {"message_id": 77}})"},
                       fmt::format("POST /bot{}/sendMessage", kSecret),
                       fmt::format("POST /bot{}/editMessageText", kSecret)},
       }) {
    SCOPED_TRACE(channel);
    make(channel);
    receiver_.set_default_reply(good);
    auto seen = receiver_.requests().size();
    const auto calls = [&](const model::Notification& notification) {
      EXPECT_TRUE(send(notification).delivered());
      std::vector<std::string> all;
      const auto requests = receiver_.requests();
      for (; seen < requests.size(); ++seen)
        all.push_back(requests[seen].method + " " + requests[seen].target);
      return all;
    };
    auto message = notify::test::member_down();
    message.kind = model::NotificationKind::kUpdated;
    EXPECT_THAT(calls(message), testing::IsEmpty()) << "a new message would notify users";
    message.kind = model::NotificationKind::kNew;
    EXPECT_THAT(calls(message), testing::ElementsAre(post));
    message.kind = model::NotificationKind::kUpdated;
    EXPECT_THAT(calls(message), testing::ElementsAre(edit));
    message.kind = model::NotificationKind::kChanged;
    message.got_worse = true;
    message.alerts[0].severity = model::Severity::kCritical;
    EXPECT_THAT(calls(message), testing::ElementsAre(edit, post));
    EXPECT_THAT(receiver_.requests().back().body, HasSubstr("CRITICAL: s3 of shop is down."));
    message.kind = model::NotificationKind::kResolved;
    message.status = model::NotificationStatus::kResolved;
    for (auto& alert : message.alerts) alert.resolved = true;
    EXPECT_THAT(calls(message), testing::ElementsAre(edit, post));
    EXPECT_THAT(calls(notify::test::member_down()), testing::ElementsAre(post)) << "a new incident";
  }
}

TEST_F(ChannelTest, AMessageThatCannotBeEditedIsPostedAgain) {
  make("telegram");
  receiver_.set_default_reply({.body = R"({"ok": true, "result": {"message_id": 77}})"});
  auto message = notify::test::member_down();
  EXPECT_TRUE(send(message).delivered());
  receiver_.when(fmt::format("/bot{}/editMessageText", kSecret),
                 {Reply{.status = 400, .body = R"({"description": "message to edit not found"})"}});
  message.kind = model::NotificationKind::kRepeat;
  EXPECT_TRUE(send(message).delivered());
  EXPECT_THAT(receiver_.requests().back().body, HasSubstr("Reminder (5 min)"));
}

TEST_F(ChannelTest, AProgramReadsAlertsFromItsInputAndReturnsAnExitCode) {
  struct Row {
    const char* script;
    Kind want;
    const char* why;
    std::chrono::milliseconds timeout = 5s;
  };
  const kit::TempDir dir;
  for (const auto& row : {
           Row{"cat > \"$0\"", Kind::kDelivered, ""},
           Row{"echo NO PRINTER | tr A-Z a-z >&2; exit 1", Kind::kRetry, "exit code 1: no printer"},
           Row{"echo \"cannot open $0\" >&2; exit 1", Kind::kRetry, "<secret>"},
           Row{"exit 65", Kind::kRejected, "65"},
           Row{"sleep 60", Kind::kRetry, "", 300ms},
       }) {
    SCOPED_TRACE(row.script);
    const auto run_it = [&](notify::ChannelOptions& options, const std::string& /*url*/) {
      options.exec.command = {Secret("/bin/sh"), Secret("-c"), Secret(row.script),
                              Secret(dir.file("alerts.json"))};
    };
    make({.name = "exec", .point_at = run_it}, {});
    const auto outcome = send(notify::test::firing(), row.timeout);
    EXPECT_EQ(outcome.kind, row.want);
    EXPECT_THAT(outcome.why, HasSubstr(row.why));
  }
  EXPECT_EQ(json::parse(dir.read("alerts.json"))["alerts"][0]["rule"], "HighLatency");
}

TEST(Channels, EachOneHasAContractTestOrItsOwn) {
  std::set<std::string_view> tested = {"email", "exec"};
  const auto all = cases();
  for (const auto& one : all) tested.insert(one.channel_name());
  for (const auto& row : notify::registry()) EXPECT_TRUE(tested.contains(row.name)) << row.name;
}

TEST_P(ChannelContract, ASuccessIsDelivered) {
  point_at(receiver_.url());
  const auto outcome = send_to(GetParam().good);
  EXPECT_EQ(outcome.kind, Kind::kDelivered) << outcome.why;
  EXPECT_EQ(outcome.status, GetParam().good.status);
  const auto requests = receiver_.requests();
  ASSERT_EQ(requests.size(), 1U);
  EXPECT_EQ(requests[0].method, "POST");
  EXPECT_EQ(requests[0].header("content-type"), "application/json");
  EXPECT_FALSE(json::parse(requests[0].body).empty());
}

TEST_P(ChannelContract, EveryErrorStatusIsRetriedOrRejected) {
  point_at(receiver_.url());
  for (const int status :
       {300, 301, 302, 303, 307, 308, 400, 401, 402, 403, 404, 405, 406, 407, 408, 409, 410, 411,
        412, 413, 414, 415, 422, 425, 426, 429, 431, 451, 500, 501, 502, 503, 504, 507, 599}) {
    SCOPED_TRACE(status);
    const auto outcome = send_to({.status = status, .body = "because"});
    const bool again = status == 408 || status == 425 || status == 429 || status >= 500;
    EXPECT_EQ(outcome.kind, again ? Kind::kRetry : Kind::kRejected);
    EXPECT_EQ(outcome.status, status);
    EXPECT_THAT(outcome.why, HasSubstr(std::to_string(status)));
  }
}

TEST_P(ChannelContract, ItObservesRetryAfter) {
  point_at(receiver_.url());
  const auto outcome = send_to({.status = 429, .headers = {{"Retry-After", "7"}}});
  EXPECT_EQ(outcome.kind, Kind::kRetry);
  EXPECT_EQ(outcome.retry_after, 7s);
}

TEST_P(ChannelContract, ARedirectIsNotFollowed) {
  point_at(receiver_.url());
  const auto outcome =
      send_to({.status = 302, .headers = {{"Location", receiver_.url() + "/elsewhere"}}});
  EXPECT_EQ(outcome.kind, Kind::kRejected);
  EXPECT_TRUE(receiver_.requests("/elsewhere").empty());
}

TEST_P(ChannelContract, MissingAnswersAreRetried) {
  for (const auto& [what, reply] : {
           std::pair<std::string, Reply>{"nothing", {.delay = 1h}},
           {"a slow body", {.body = std::string(500, 'x'), .piece = 1, .pause = 50ms}},
       }) {
    SCOPED_TRACE(what);
    point_at(receiver_.url());
    const auto begun = std::chrono::steady_clock::now();
    const auto outcome = send_to(reply, 400ms);
    EXPECT_EQ(outcome.kind, Kind::kRetry);
    EXPECT_LT(std::chrono::steady_clock::now() - begun, 3s);
  }
}

TEST_P(ChannelContract, InvalidAnswersAreRetried) {
  for (const auto& [what, reply] : {
           std::pair<std::string, Reply>{"garbage", {.raw = "\x16\x03\x01 this is no HTTP\r\n"}},
           {"a reset",
            {.body = std::string(500, 'x'),
             .after = FakeHttpServer::After::kReset,
             .cut_after = 10}},
           {"nothing at all", {.after = FakeHttpServer::After::kClose, .raw = ""}},
       }) {
    SCOPED_TRACE(what);
    point_at(receiver_.url());
    const auto outcome = send_to(reply);
    EXPECT_EQ(outcome.kind, Kind::kRetry) << outcome.why;
    EXPECT_FALSE(outcome.why.empty());
  }
}

TEST_P(ChannelContract, ARefusedConnectionIsRetried) {
  std::string gone;
  {
    const FakeHttpServer closed;
    gone = closed.url();
  }
  point_at(gone);
  const auto outcome = send(notify::test::firing());
  EXPECT_EQ(outcome.kind, Kind::kRetry);
  EXPECT_THAT(outcome.why, HasSubstr("connection refused"));
  EXPECT_THAT(outcome.why, Not(HasSubstr(kSecret)));
}

TEST_P(ChannelContract, ACertificateOfAnUnknownAuthorityIsRefused) {
  const net::test::Authority authority("other authority");
  const net::test::TlsPeer peer({.identity = authority.issue()});
  point_at("https://127.0.0.1:" + std::to_string(peer.port()));
  const auto outcome = send(notify::test::firing());
  EXPECT_EQ(outcome.kind, Kind::kRetry);
  EXPECT_THAT(outcome.why, HasSubstr("certificate"));
  EXPECT_THAT(outcome.why, Not(HasSubstr(kSecret)));
}

TEST_P(ChannelContract, TheAuthorityInCaFileIsTrusted) {
  const net::test::Authority authority("private authority");
  const net::test::TempFolder folder;
  const net::test::TlsPeer peer({.identity = authority.issue()});
  make(GetParam(), "https://127.0.0.1:" + std::to_string(peer.port()),
       folder.write("ca.pem", authority.pem()));
  // The peer does not speak HTTP, so the attempt fails after the handshake.
  EXPECT_THAT(send(notify::test::firing()).why, Not(HasSubstr("certificate")));
  EXPECT_GE(peer.handshakes(), 1);
}

TEST_P(ChannelContract, NoErrorContainsASecret) {
  point_at(receiver_.url());
  for (const int status : {302, 400, 401, 429, 500}) {
    SCOPED_TRACE(status);
    const auto outcome = send_to({.status = status, .body = std::string("you sent ") + kSecret});
    EXPECT_THAT(outcome.why, Not(HasSubstr(kSecret)));
    EXPECT_THAT(outcome.why, Not(HasSubstr("s3cret")));
  }
}

TEST_P(ChannelContract, HugeNotificationsStayWithinLimits) {
  point_at(receiver_.url());
  for (const auto& notification : {notify::test::huge(), notify::test::resolved()}) {
    receiver_.set_default_reply(GetParam().good);
    EXPECT_TRUE(send(notification, 20s).delivered());
  }
  for (const auto& request : receiver_.requests()) {
    EXPECT_FALSE(json::parse(request.body).is_discarded());
    EXPECT_LT(request.body.size(), 4U << 20U);
  }
}

}  // namespace
}  // namespace etcdmon::test
