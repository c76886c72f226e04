// The outbox in a real Redis: the common contract, logins, and outages.
#include "store/redis_outbox.hpp"

#include "integration/outbox_fixture.hpp"
#include "kit/command.hpp"
#include "kit/redis_server.hpp"
#include "kit/temp_dir.hpp"
#include "net/testing/tls_peer.hpp"

namespace etcdmon::test {
namespace {

using testing::HasSubstr;
using testing::Not;

// Starts at once. With `tls`, it accepts TLS only.
class RedisServer : public kit::RedisServer {
 public:
  explicit RedisServer(bool tls = false) : RedisServer(tls, kit::TempDir()) {}

  net::Endpoint endpoint(bool tls = false) const {
    return {.tls = tls, .host = "127.0.0.1", .port = port()};
  }

  std::string ca_file;

 private:
  RedisServer(bool tls, kit::TempDir files)
      : kit::RedisServer(tls, tls ? certificates(files) : std::vector<std::string>{}),
        files_(std::move(files)) {
    if (tls) ca_file = files_.file("ca.pem");
    start();
  }

  static std::vector<std::string> certificates(const kit::TempDir& files) {
    const net::test::Authority authority("redis");
    const auto identity = authority.issue();
    return {"--tls-cert-file",    files.write("cert.pem", identity.cert_pem),
            "--tls-key-file",     files.write("key.pem", identity.key_pem),
            "--tls-ca-cert-file", files.write("ca.pem", authority.pem()),
            "--tls-auth-clients", "no"};
  }

  kit::TempDir files_;
};

RedisServer& shared_server() {
  static RedisServer server;
  return server;
}

std::string fresh_prefix() {
  static int count = 0;
  return "test" + std::to_string(++count);
}

class RedisBackend final : public OutboxBackend {
 public:
  RedisBackend(Loop& loop, const std::string& prefix)
      : loop_(loop),
        resolver_(loop.get_executor()),
        outbox_(resolver_, {.endpoint = shared_server().endpoint(), .prefix = prefix}) {}
  store::Outbox& outbox() override { return outbox_; }
  void pass(std::chrono::milliseconds time) override { kit::run(loop_, async::sleep_for(time)); }

 private:
  Loop& loop_;
  net::Resolver resolver_;
  store::RedisOutbox outbox_;
};

INSTANTIATE_TEST_SUITE_P(Redis, OutboxContract,
                         testing::Values(NamedBackend{"Streams",
                                                      [](Loop& loop) {
                                                        return std::make_unique<RedisBackend>(
                                                            loop, fresh_prefix());
                                                      }}),
                         [](const auto& tested) { return tested.param.name; });

class RedisTest : public kit::LoopTest {
 protected:
  store::RedisOutbox make(store::RedisOutboxOptions options) {
    return store::RedisOutbox(resolver_, std::move(options));
  }
  net::Resolver resolver_{executor()};
};

TEST_F(RedisTest, AnotherWorkerClaimsTheEntriesOfAFailedOne) {
  const auto prefix = fresh_prefix();
  auto first = make({.endpoint = shared_server().endpoint(), .prefix = prefix, .consumer = "a"});
  auto second = make({.endpoint = shared_server().endpoint(), .prefix = prefix, .consumer = "b"});
  ASSERT_TRUE(run(first.push({note("slack", "k")})));
  ASSERT_EQ(run(first.claim("slack", 1, 100ms))->leases.size(), 1U);
  EXPECT_TRUE(run(second.claim("slack", 1, 60s))->leases.empty());
  kit::run(loop_, async::sleep_for(150ms));
  const auto claimed = run(second.claim("slack", 1, 60s));
  ASSERT_EQ(claimed->leases.size(), 1U);
  EXPECT_TRUE(run(second.settle(claimed->leases[0].id, {.kind = Settlement::Kind::kDelivered})));
  EXPECT_EQ(shared_server().cli({"XLEN", "{" + prefix + "}:q:slack:stream"}), "0\n");
}

// Two monitors that see the same cluster.
class TwoMonitors : public RedisTest {
 protected:
  store::RedisOutboxOptions options(const std::string& name) const {
    return {.endpoint = shared_server().endpoint(),
            .prefix = prefix_,
            .consumer = name,
            .monitor = name,
            .monitor_expires_after = 300ms};
  }
  void push(store::RedisOutbox& outbox, model::Notification notification) {
    ASSERT_TRUE(run(outbox.push({std::move(notification)})));
  }
  // `acknowledged_for`: on this monitor.
  bool report(store::RedisOutbox& outbox,
              std::optional<std::chrono::milliseconds> acknowledged_for = {}) {
    return run(outbox.report_firing({{"k", {"slack"}, acknowledged_for}})).has_value();
  }
  static model::Notification reminder(std::chrono::milliseconds interval) {
    auto notification = note("slack", "k", model::NotificationKind::kRepeat);
    notification.repeat_interval = interval;
    return notification;
  }
  // Settles all waiting notifications as delivered, and returns their statuses.
  std::vector<std::string> sent() {
    std::vector<std::string> statuses;
    const auto claimed = run(a_.claim("slack", 10, 60s));
    for (const auto& lease : claimed->leases) {
      statuses.emplace_back(name_of(lease.notification.status));
      EXPECT_TRUE(run(a_.settle(lease.id, {.kind = Settlement::Kind::kDelivered})));
    }
    return statuses;
  }

  std::string prefix_ = fresh_prefix();
  store::RedisOutbox a_{resolver_, options("a")};
  store::RedisOutbox b_{resolver_, options("b")};
};

TEST_F(TwoMonitors, SendEachNotificationOnceAndResolvedWhenNeitherSeesTheAlert) {
  push(a_, note("slack", "k"));
  push(b_, note("slack", "k"));
  EXPECT_THAT(sent(), testing::ElementsAre("firing"));
  push(b_, note("slack", "k", model::NotificationKind::kRepeat, 5));
  EXPECT_THAT(sent(), testing::IsEmpty()) << "notified a moment ago";
  push(a_, note("slack", "k", model::NotificationKind::kResolved));
  EXPECT_THAT(sent(), testing::IsEmpty()) << "the other one still sees it";
  push(b_, note("slack", "k", model::NotificationKind::kResolved));
  EXPECT_THAT(sent(), testing::ElementsAre("resolved"));
  push(a_, note("slack", "k"));
  EXPECT_THAT(sent(), testing::ElementsAre("firing")) << "it fires again";
}

TEST_F(TwoMonitors, AHigherSeverityReplacesTheWaitingNotification) {
  push(a_, note("slack", "k"));
  auto worse = note("slack", "k", model::NotificationKind::kChanged);
  worse.alerts.front().severity = model::Severity::kCritical;
  push(b_, worse);
  push(a_, worse);
  EXPECT_THAT(sent(), testing::ElementsAre("firing"));
}

TEST_F(TwoMonitors, EachResolvedAlertOfAGroupIsSentOnce) {
  push(a_, note("slack", "k"));
  EXPECT_THAT(sent(), testing::ElementsAre("firing"));
  auto resolved = note("slack", "k", model::NotificationKind::kResolved);
  for (const auto* id : {"one", "two"}) {
    resolved.alerts.front().id = id;
    push(a_, resolved);
    push(b_, resolved);
    EXPECT_THAT(sent(), testing::ElementsAre("resolved")) << id;
  }
}

TEST_F(TwoMonitors, AcknowledgedAlertsAreNotRepeatedByEither) {
  push(a_, note("slack", "k"));
  push(b_, note("slack", "k"));
  EXPECT_THAT(sent(), testing::ElementsAre("firing"));
  auto acknowledged = note("slack", "k", model::NotificationKind::kChanged);
  acknowledged.status = model::NotificationStatus::kAcknowledged;
  push(a_, acknowledged);
  EXPECT_THAT(sent(), testing::ElementsAre("acknowledged"));
  ASSERT_TRUE(report(a_, 0ms));
  push(b_, note("slack", "k", model::NotificationKind::kRepeat));
  push(b_, note("slack", "k", model::NotificationKind::kEscalated));
  EXPECT_THAT(sent(), testing::IsEmpty()) << "the acknowledging user gets no message of it";
}

TEST_F(TwoMonitors, AnAcknowledgementOutlivesItsMonitorWhileAnotherOneSeesTheAlert) {
  push(a_, note("slack", "k"));
  ASSERT_TRUE(report(a_, 0ms));
  EXPECT_THAT(sent(), testing::ElementsAre("firing"));
  for (int i = 0; i < 5; ++i) {
    kit::run(loop_, async::sleep_for(100ms));
    ASSERT_TRUE(report(b_));
  }
  push(b_, reminder(100ms));
  EXPECT_THAT(sent(), testing::IsEmpty());
  kit::run(loop_, async::sleep_for(400ms));
  push(b_, reminder(100ms));
  EXPECT_THAT(sent(), testing::ElementsAre("firing")) << "no monitor has seen the alert meanwhile";
}

TEST_F(TwoMonitors, AnAcknowledgementEndsInTimeThoughItsMonitorHasStopped) {
  push(a_, note("slack", "k"));
  ASSERT_TRUE(report(a_, 250ms));
  EXPECT_THAT(sent(), testing::ElementsAre("firing"));
  for (int i = 0; i < 4; ++i) {
    kit::run(loop_, async::sleep_for(100ms));
    ASSERT_TRUE(report(b_));
  }
  push(b_, reminder(100ms));
  EXPECT_THAT(sent(), testing::ElementsAre("firing"));
}

TEST_F(TwoMonitors, ReadTheAcknowledgementsOfEachOther) {
  using store::SharedAcknowledgement;
  const auto bodies = [this](std::int64_t known, std::vector<SharedAcknowledgement> own = {}) {
    const auto shared = run(b_.share_acknowledgements(std::move(own), known));
    EXPECT_TRUE(shared) << shared.error().message;
    std::vector<std::string> found;
    for (const auto& each : shared->all) found.push_back(each.alert_id + " " + each.body);
    return found;
  };
  const WallTime noon(std::chrono::hours(500'000));
  const auto first = run(a_.share_acknowledgements(
      {{.alert_id = "0a", .at = noon, .body = "ann"}, {.alert_id = "0b", .at = noon, .body = "x"}},
      -1));
  ASSERT_TRUE(first) << first.error().message;
  ASSERT_EQ(first->all.size(), 2U);
  EXPECT_EQ(first->all[0].at, noon);
  EXPECT_THAT(bodies(-1), testing::UnorderedElementsAre("0a ann", "0b x"));
  EXPECT_THAT(bodies(first->version), testing::IsEmpty()) << "it has read them";
  EXPECT_THAT(bodies(first->version, {{.alert_id = "0b"}}), testing::ElementsAre("0a ann"));
  EXPECT_THAT(bodies(-1, {{.alert_id = "0a", .at = noon - 1s, .body = "older"}}),
              testing::ElementsAre("0a ann"));
  EXPECT_THAT(bodies(-1, {{.alert_id = "0a", .at = noon + 1s, .body = "bob"}}),
              testing::ElementsAre("0a bob"));
  kit::run(loop_, async::sleep_for(350ms));
  EXPECT_THAT(bodies(-1), testing::IsEmpty()) << "no monitor reports it any more";
}

TEST_F(TwoMonitors, AreNotNotifiedAgainAfterRedisHasLostItsData) {
  push(a_, note("slack", "k"));
  EXPECT_THAT(sent(), testing::ElementsAre("firing"));
  shared_server().cli({"FLUSHALL"});
  ASSERT_TRUE(report(a_, 0ms));
  ASSERT_TRUE(report(b_));
  push(b_, reminder(100ms));
  EXPECT_THAT(sent(), testing::IsEmpty()) << "it is still acknowledged";
  push(a_, note("slack", "k", model::NotificationKind::kResolved));
  EXPECT_THAT(sent(), testing::IsEmpty()) << "the other one still sees it";
  push(b_, note("slack", "k", model::NotificationKind::kResolved));
  EXPECT_THAT(sent(), testing::ElementsAre("resolved"));
}

TEST_F(TwoMonitors, SendOnlyWhatNeitherHasReported) {
  using enum model::Severity;
  struct Row {
    const char* name;
    std::vector<std::pair<std::string, model::Severity>> alerts;
    bool is_sent;
  };
  const Row rows[] = {
      {"the first alerts", {{"x", kWarning}, {"y", kWarning}}, true},
      {"in another order", {{"y", kWarning}, {"x", kWarning}}, false},
      {"one of them", {{"y", kWarning}}, false},
      {"one more", {{"x", kWarning}, {"z", kWarning}}, true},
      {"all of them", {{"z", kWarning}, {"y", kWarning}, {"x", kWarning}}, false},
      {"a higher severity", {{"x", kCritical}, {"y", kWarning}}, true},
      {"seen by the other one before it rose", {{"x", kWarning}, {"y", kWarning}}, false},
  };
  bool by_first = true;
  for (const auto& row : rows) {
    auto message = note("slack", "k", model::NotificationKind::kChanged);
    message.alerts.clear();
    for (const auto& [id, severity] : row.alerts) {
      auto& alert = message.alerts.emplace_back();
      alert.id = id;
      alert.severity = severity;
    }
    push(by_first ? a_ : b_, message);
    by_first = !by_first;
    EXPECT_EQ(sent().size(), row.is_sent ? 1U : 0U) << row.name;
  }
}

TEST_F(TwoMonitors, SendOneReminderInEachInterval) {
  push(a_, note("slack", "k"));
  EXPECT_THAT(sent(), testing::ElementsAre("firing"));
  kit::run(loop_, async::sleep_for(250ms));
  push(b_, reminder(500ms));
  EXPECT_THAT(sent(), testing::IsEmpty()) << "the other one has sent its message a moment ago";
  kit::run(loop_, async::sleep_for(250ms));
  push(a_, reminder(500ms));
  EXPECT_THAT(sent(), testing::ElementsAre("firing"));
  kit::run(loop_, async::sleep_for(250ms));
  push(b_, reminder(500ms));
  EXPECT_THAT(sent(), testing::IsEmpty());
}

TEST_F(TwoMonitors, EscalateAnIncidentOnce) {
  push(a_, note("slack", "k"));
  push(a_, note("slack", "k", model::NotificationKind::kEscalated));
  EXPECT_EQ(sent().size(), 1U);
  push(b_, note("slack", "k", model::NotificationKind::kEscalated));
  EXPECT_THAT(sent(), testing::IsEmpty());
}

TEST_F(TwoMonitors, AStoppedMonitorDoesNotBlockTheResolvedMessage) {
  push(a_, note("slack", "k"));
  push(b_, note("slack", "k"));
  EXPECT_THAT(sent(), testing::ElementsAre("firing"));
  push(a_, note("slack", "k", model::NotificationKind::kResolved));
  EXPECT_THAT(sent(), testing::IsEmpty());
  ASSERT_TRUE(report(b_));
  kit::run(loop_, async::sleep_for(200ms));
  EXPECT_THAT(sent(), testing::IsEmpty()) << "the other monitor still reports it";
  kit::run(loop_, async::sleep_for(200ms));
  EXPECT_THAT(sent(), testing::ElementsAre("resolved"));
  push(b_, note("slack", "k", model::NotificationKind::kResolved));
  EXPECT_THAT(sent(), testing::IsEmpty()) << "the other monitor was only unavailable";
}

TEST_F(RedisTest, ConnectsAgainWhenTheServerHasBecomeAReplica) {
  RedisServer server;
  const auto connections = [&server] {
    const auto stats = server.cli({"INFO", "stats"});
    const std::string name = "total_connections_received:";
    return std::stoi(stats.substr(stats.find(name) + name.size()));
  };
  auto outbox = make({.endpoint = server.endpoint()});
  ASSERT_TRUE(run(outbox.push({note("slack", "a")})));
  server.cli({"REPLICAOF", "127.0.0.1", std::to_string(shared_server().port())});
  const int before = connections();
  const auto refused = run(outbox.push({note("slack", "b")}));
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::kUnavailable);
  // One connection is that of connections().
  EXPECT_GT(connections(), before + 1) << "the name may lead to the new primary server";
  server.cli({"REPLICAOF", "NO", "ONE"});
  EXPECT_TRUE(run(outbox.push({note("slack", "b")})));
}

TEST_F(RedisTest, FollowsTheRedirectionsOfACluster) {
  const auto asked_bus = launcher::ReservedPort::take("127.0.0.1").value();
  const auto owner_bus = launcher::ReservedPort::take("127.0.0.1").value();
  const auto in_cluster = [](const launcher::ReservedPort& bus) {
    return std::vector<std::string>{"--cluster-enabled", "yes", "--cluster-port",
                                    std::to_string(bus.number())};
  };
  kit::RedisServer asked(false, in_cluster(asked_bus));
  kit::RedisServer owner(false, in_cluster(owner_bus));
  for (auto* const server : {&asked, &owner}) server->start();
  owner.cli({"CLUSTER", "ADDSLOTSRANGE", "0", "16383"});
  asked.cli({"CLUSTER", "MEET", "127.0.0.1", std::to_string(owner.port()),
             std::to_string(owner_bus.number())});
  const auto is_ready = [](const kit::RedisServer& server) {
    return server.cli({"CLUSTER", "INFO"}).starts_with("cluster_state:ok");
  };
  ASSERT_TRUE(kit::eventually([&] { return is_ready(asked) && is_ready(owner); }, 20s));
  auto outbox =
      make({.endpoint = {.tls = false, .host = "127.0.0.1", .port = asked.port()}, .monitor = "a"});
  const auto pushed = run(outbox.push({note("slack", "a")}));
  ASSERT_TRUE(pushed) << pushed.error().message;
  EXPECT_EQ(run(outbox.claim("slack", 10, 60s))->leases.size(), 1U);
  EXPECT_EQ(owner.cli({"XLEN", "{etcdmon}:q:slack:stream"}), "1\n");
}

TEST_F(RedisTest, PushedNotificationsSurviveAKillOfRedis) {
  RedisServer server;
  auto outbox = make({.endpoint = server.endpoint()});
  ASSERT_TRUE(run(outbox.push({note("slack", "k")})));
  server.kill();
  const auto unavailable = run(outbox.push({note("slack", "l")}));
  ASSERT_FALSE(unavailable);
  EXPECT_TRUE(is_retryable(unavailable.error().code)) << unavailable.error().message;
  server.start();
  EXPECT_EQ(run(outbox.claim("slack", 10, 1s))->leases.size(), 1U);
}

TEST_F(RedisTest, LogsInAsAnAclUserWithTls) {
  RedisServer server(true);
  auto tls = net::TlsContext::client({.ca_file = server.ca_file});
  ASSERT_TRUE(tls);
  auto without_certificate = make({.endpoint = server.endpoint(true), .tls = *tls});
  ASSERT_TRUE(run(without_certificate.push({note("slack", "k")})));
  kit::run_checked({"redis-cli", "--tls", "--cacert", server.ca_file, "-p",
                    std::to_string(server.endpoint().port), "ACL", "SETUSER", "monitor", "on",
                    ">s3cret-4711", "~{etcdmon}:*", "+@all", "-@dangerous"});
  auto user = make({.endpoint = server.endpoint(true),
                    .tls = *tls,
                    .user = "monitor",
                    .password = Secret("s3cret-4711")});
  EXPECT_EQ(run(user.claim("slack", 10, 1s))->leases.size(), 1U);
  auto wrong = make({.endpoint = server.endpoint(true),
                     .tls = *tls,
                     .user = "monitor",
                     .password = Secret("s3cret-wrong")});
  const auto refused = run(wrong.claim("slack", 10, 1s));
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::kUnauthenticated);
  EXPECT_THAT(refused.error().message, Not(HasSubstr("s3cret")));
}

TEST_F(RedisTest, AServerThatIsNotRedisIsARetryableError) {
  const net::test::Authority authority("x");
  const net::test::TlsPeer peer({.identity = authority.issue()});
  auto outbox = make({.endpoint = {.host = "127.0.0.1", .port = peer.port()}});
  const auto refused = run(outbox.push({note("slack", "k")}));
  ASSERT_FALSE(refused);
  EXPECT_TRUE(is_retryable(refused.error().code)) << refused.error().message;
}

}  // namespace
}  // namespace etcdmon::test
