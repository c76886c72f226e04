// The API server with other programs as clients: curl, promtool, Prometheus, and faulty ones.
#include <arpa/inet.h>
#include <filesystem>
#include <memory>
#include <netinet/in.h>
#include <string>
#include <sys/resource.h>
#include <sys/socket.h>
#include <thread>
#include <unistd.h>
#include <vector>

#include <dirent.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "api/http/cors_and_compression.hpp"
#include "api/push/formats.hpp"
#include "api/rest/rest_api.hpp"
#include "api/testing/views.hpp"
#include "async/task_scope.hpp"
#include "kit/command.hpp"
#include "kit/loop_thread.hpp"
#include "kit/program.hpp"
#include "kit/run.hpp"
#include "kit/sanitizer.hpp"
#include "kit/temp_dir.hpp"
#include "net/http_server.hpp"

namespace etcdmon::api {
namespace {

using namespace std::chrono_literals;
using testing::AllOf;
using testing::AnyOf;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::StartsWith;

model::ClusterView full_view(std::string name) {
  auto view = test::example_view();
  view.cluster = std::move(name);
  for (auto& member : view.members) {
    for (const auto& doc : model::metric_definitions()) member.values.set(doc.metric, 0.25);
  }
  model::Verdict verdict;
  verdict.check = model::Check::kMemberUnreachable;
  verdict.subject = "in \"quotes\"\n";
  model::Verdict without_subject;
  without_subject.check = model::Check::kNoLeader;
  view.assessment.verdicts = {verdict, without_subject};
  view.observation.members[0].status->errors = {"memberID:17 alarm:NOSPACE "};
  view.observation.members[1].certificates = {{.where = "client url",
                                               .subject = "CN=infra3",
                                               .issuer = "CN=ca",
                                               .not_before = {},
                                               .not_after = test::now().wall}};
  return view;
}

// A socket of a client that does not use HTTP as intended.
class RawClient {
 public:
  RawClient() : socket_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {}
  ~RawClient() { ::close(socket_); }
  RawClient(const RawClient&) = delete;
  RawClient& operator=(const RawClient&) = delete;

  bool connect(std::uint16_t port) const {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(port);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    return ::connect(socket_, reinterpret_cast<const sockaddr*>(&address), sizeof(address)) == 0;
  }
  void send(std::string_view text) const { EXPECT_TRUE(try_send(text)); }
  bool try_send(std::string_view text) const {
    return ::send(socket_, text.data(), text.size(), MSG_NOSIGNAL) ==
           static_cast<ssize_t>(text.size());
  }
  // Reads until the server closes the connection, or sends nothing for `limit`.
  std::string receive(std::chrono::seconds limit = 10s) const {
    const timeval time{.tv_sec = limit.count(), .tv_usec = 0};
    ::setsockopt(socket_, SOL_SOCKET, SO_RCVTIMEO, &time, sizeof(time));
    std::string received;
    char buffer[4096];
    for (;;) {
      const auto count = ::recv(socket_, buffer, sizeof(buffer), 0);
      if (count <= 0) return received;
      received.append(buffer, static_cast<std::size_t>(count));
    }
  }

 private:
  int socket_;
};

std::size_t open_descriptors() {
  std::size_t count = 0;
  DIR* directory = ::opendir("/proc/self/fd");
  while (::readdir(directory) != nullptr) ++count;
  ::closedir(directory);
  return count;
}

class ApiServer : public testing::Test {
 protected:
  void start(net::HttpServerOptions options = {}) {
    options.host = "127.0.0.1";
    options.port = 0;
    const auto handler = [this](const net::Request& request) { return front_.handle(request); };
    loop_.call([&] {
      auto server = net::HttpServer::listen(loop_.executor(), options, handler, {});
      if (!server) throw std::runtime_error(server.error().message);
      (*server)->start();
      server_ = *std::move(server);
    });
  }

  void TearDown() override {
    if (!server_) return;
    loop_.run(stopped());
    loop_.call([this] { server_.reset(); });
  }

  Task<bool> stopped() {
    co_await server_->stop(std::chrono::steady_clock::now() + 3s);
    co_return true;
  }

  std::string url(const std::string& target) const {
    return "http://" + server_->address() + target;
  }
  net::HttpServerCounts counts() {
    return loop_.call([this] { return server_->counts(); });
  }

  kit::LoopThread loop_;
  test::FakeViews source_;
  metrics::Registry registry_;
  RestApi api_{source_,
               {.registry = &registry_, .http_counts = [this] { return server_->counts(); }}};
  CorsAndCompression front_{{},
                            [this](const net::Request& request) { return api_.handle(request); }};
  std::unique_ptr<net::HttpServer> server_;
};

TEST_F(ApiServer, CurlGetsTheSpecifiedAnswers) {
  source_.set("prod", test::shared(full_view("prod")));
  start();
  const auto status = kit::fetch(url("/api/v1/cluster/status"));
  EXPECT_EQ(status.status, 200) << status.error;
  EXPECT_THAT(status.body, StartsWith(R"({"healthy":true,"leader_id":10276657743932975437,)"));
  EXPECT_THAT(status.headers, HasSubstr("Content-Type: application/json"));
  EXPECT_THAT(kit::fetch(url("/api/v1/metrics/current")).body,
              HasSubstr(R"("read_latency_p50":2.5,"read_latency_p95":8.2)"));
  EXPECT_EQ(kit::fetch(url("/api/v1/metrics/latency")).status, 200);
  EXPECT_EQ(kit::fetch(url("/health")).status, 200);
}

TEST_F(ApiServer, AnswersHeadConditionalAndInvalidRequests) {
  source_.set("prod", test::shared(full_view("prod")));
  start();
  const auto status = url("/api/v1/cluster/status");
  const auto head = kit::fetch(status, {"--head"});
  EXPECT_EQ(head.status, 200);
  const auto etag_at = head.headers.find("ETag: ") + 6;
  const auto etag = head.headers.substr(etag_at, head.headers.find('\r', etag_at) - etag_at);
  const auto same = kit::fetch(status, {"-H", "If-None-Match: " + etag});
  EXPECT_EQ(same.status, 304);
  EXPECT_THAT(same.body, IsEmpty());

  EXPECT_EQ(kit::fetch(status, {"--http1.0"}).status, 200);
  const auto posted = kit::fetch(status, {"--data", "x"});
  EXPECT_EQ(posted.status, 405);
  EXPECT_THAT(posted.headers, AllOf(HasSubstr("Allow: GET, HEAD"),
                                    HasSubstr("Content-Type: application/problem+json")));
  EXPECT_EQ(kit::fetch(status, {"--request", "OPTIONS"}).status, 405);
  EXPECT_EQ(kit::fetch(url("/nothing")).status, 404);
  EXPECT_EQ(kit::fetch(status + "?cluster=dev").status, 404);
  // curl sends Expect: 100-continue and gets the refusal before it sends the body.
  const auto large = std::filesystem::read_symlink("/proc/self/exe");
  ASSERT_GT(std::filesystem::file_size(large), 2U << 20U);
  EXPECT_EQ(kit::fetch(status, {"--data-binary", "@" + large.string()}).status, 413);
  EXPECT_EQ(kit::fetch(status, {"--header", "X-Long: " + std::string(70'000, 'x')}).status, 431);
}

TEST_F(ApiServer, PromtoolAcceptsTheMetrics) {
  if (!kit::has_program("promtool")) GTEST_SKIP() << "skipped: promtool is not installed";
  source_.set("prod", test::shared(full_view("prod")));
  source_.set("test", test::shared(full_view("test")));
  source_.set("new", nullptr);
  registry_.counter("etcdmon_rounds_total", "Rounds.").add();
  registry_.histogram("etcdmon_round_seconds", "Time of a round.", {0.1, 1}).observe(0.3);
  start();
  const auto page = kit::fetch(url("/metrics"));
  EXPECT_EQ(page.status, 200);
  EXPECT_THAT(page.headers, HasSubstr("Content-Type: text/plain; version=0.0.4; charset=utf-8"));
  const auto checked = kit::run_command({"promtool", "check", "metrics"}, page.body);
  EXPECT_EQ(checked.out + checked.err, "");
}

// A real Prometheus, which scrapes the API and accepts remote writes.
class Prometheus {
 public:
  explicit Prometheus(const std::string& target)
      : program_({"prometheus", "--config.file=" + dir_.write("prometheus.yml", config(target)),
                  "--storage.tsdb.path=" + dir_.file("data"), "--web.listen-address=127.0.0.1:0",
                  "--web.enable-remote-write-receiver"}) {
    const std::string before = "\"Listening on\" address=";
    if (!program_.await_text(before)) throw std::runtime_error(program_.err());
    const auto log = program_.err();
    const auto begin = log.find(before) + before.size();
    url_ = "http://" + log.substr(begin, log.find('\n', begin) - begin);
  }

  std::string url(const std::string& path) const { return url_ + path; }
  /// The first value of a query's result. Empty: there is none.
  std::string value(const std::string& query) const {
    const auto answer = kit::fetch(url("/api/v1/query"), {"--data-urlencode", "query=" + query});
    const auto page = nlohmann::json::parse(answer.body, nullptr, false);
    if (!page.is_object() || page["data"]["result"].empty()) return {};
    return page["data"]["result"][0]["value"][1];
  }

 private:
  static std::string config(const std::string& target) {
    return "global: {scrape_interval: 1s}\n"
           "scrape_configs:\n- job_name: read\n  static_configs: [{targets: ['" +
           target + "']}]\n";
  }

  kit::TempDir dir_;
  kit::Program program_;
  std::string url_;
};

Task<bool> closed(async::TaskScope& scope) {
  co_await scope.close();
  co_return true;
}

TEST_F(ApiServer, PrometheusScrapesTheSameSeriesThatArePushed) {
  if (!kit::has_program("prometheus")) GTEST_SKIP() << "skipped: prometheus is not installed";
  source_.set("prod", test::shared(full_view("prod")));
  start();
  std::optional<Prometheus> prometheus(server_->address());
  net::OutboundTransport outbound(loop_.executor());
  net::HttpClient http(outbound);
  async::TaskScope scope(loop_.executor(), {});
  PushOptions options;
  options.url = Secret(prometheus->url("/api/v1/write"));
  options.instance = "pushed";
  options.interval = 1s;
  std::optional<Push> push;
  loop_.call([&] {
    auto write = [this](ExpositionWriter& out) { return api_.write_series(out); };
    push.emplace(options, remote_write_format(), Push::Parts{write, http, registry_, {}});
    return scope.spawn("push", push->run());
  });

  EXPECT_TRUE(kit::eventually([&] {
    const auto all = prometheus->value(R"(count({job="read", __name__=~"etcdmon_.*"}))");
    return !all.empty() &&
           all == prometheus->value(R"(count({instance="pushed", __name__=~"etcdmon_.*"}))");
  })) << prometheus->value(R"(count({job="read"}))")
      << " and " << prometheus->value(R"(count({instance="pushed"}))");
  for (const auto* labels : {R"({job="read"})", R"({instance="pushed"})"}) {
    EXPECT_EQ(prometheus->value(std::string("etcdmon_cluster_db_size_bytes") + labels),
              "104857600");
  }
  const auto pushed =
      kit::fetch(prometheus->url("/api/v1/series"),
                 {"-G", "--data-urlencode", R"(match[]=etcdmon_verdict{instance="pushed"})"});
  EXPECT_THAT(pushed.body, AllOf(HasSubstr("subject"), Not(HasSubstr(R"(:"")"))));
  loop_.run(closed(scope));
  prometheus.reset();  // the push is no longer observed
}

TEST_F(ApiServer, FailedLoginsDoNotDelayOtherUsers) {
  source_.set("prod", test::shared(full_view("prod")));
  net::HttpServerOptions options;
  options.header_timeout = 500ms;
  options.sweep_interval = 20ms;
  start(options);
  // Each client sends a request in small pieces, and never completes it.
  std::vector<std::unique_ptr<RawClient>> clients;
  for (int i = 0; i < 200; ++i) {
    clients.push_back(std::make_unique<RawClient>());
    ASSERT_TRUE(clients.back()->connect(server_->port()));
    clients.back()->send("POST / HTTP/1.1\r\n");
  }
  ASSERT_TRUE(kit::eventually([this] { return counts().connections == 200; }));
  const auto began = std::chrono::steady_clock::now();
  while (counts().connections_open > 0 && std::chrono::steady_clock::now() < began + 10s) {
    for (const auto& client : clients) client->try_send("X: y\r\n");
    const auto requested = std::chrono::steady_clock::now();
    ASSERT_EQ(kit::fetch(url("/health")).status, 200);
    ASSERT_LT(std::chrono::steady_clock::now() - requested, 2s);
  }
  EXPECT_EQ(counts().connections_open, 0U);
  EXPECT_EQ(counts().timeouts, 200U);
}

TEST_F(ApiServer, RefusesAmbiguousRequests) {
  source_.set("prod", test::shared(full_view("prod")));
  start();
  const std::string post = "POST / HTTP/1.1\r\nHost: a\r\n";
  for (const auto& request : {
           std::string("GET / HTTP/1.1\r\n\r\n"),
           std::string("GET / HTTP/1.1\r\nHost: a\r\nHost: b\r\n\r\n"),
           std::string("GET / HTTP/1.1\nHost: a\n\n"),
           std::string("GET /%zz HTTP/1.1\r\nHost: a\r\n\r\n"),
           std::string("\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03\r\n\r\n", 15),
           post + "Content-Length: 3\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
           post + "Content-Length: 3\r\nContent-Length: 4\r\n\r\nabcd",
           post + "Transfer-Encoding: gzip, chunked\r\n\r\n0\r\n\r\n",
           post + "Transfer-Encoding: chunked\r\n\r\nfffffffffffffffff\r\n",
       }) {
    const RawClient client;
    ASSERT_TRUE(client.connect(server_->port()));
    client.send(request);
    EXPECT_THAT(client.receive(), AnyOf(StartsWith("HTTP/1.1 400 "), StartsWith("HTTP/1.1 413 "),
                                        StartsWith("HTTP/1.1 501 "), StartsWith("HTTP/1.1 505 ")))
        << request;
  }
}

TEST_F(ApiServer, SilentClientsAreDisconnected) {
  source_.set("prod", test::shared(full_view("prod")));
  net::HttpServerOptions options;
  options.max_connections = 30;
  options.header_timeout = 1s;
  options.sweep_interval = 20ms;
  start(options);
  const auto before = open_descriptors();
  {
    std::vector<std::unique_ptr<RawClient>> clients;
    for (int i = 0; i < 60; ++i) {
      clients.push_back(std::make_unique<RawClient>());
      ASSERT_TRUE(clients.back()->connect(server_->port()));
      if (i % 2 == 0) clients.back()->send("GET / HTTP/1.1\r\n");
    }
    ASSERT_TRUE(kit::eventually([this] { return counts().connections == 60; }));
    EXPECT_EQ(counts().connections_refused, 30U);
    EXPECT_EQ(kit::fetch(url("/health")).status, 503);
    EXPECT_TRUE(kit::eventually([this] { return counts().connections_open == 0; }));
    EXPECT_EQ(kit::fetch(url("/health")).status, 200);
    EXPECT_THAT(clients[0]->receive(), StartsWith("HTTP/1.1 408 "));
    EXPECT_THAT(clients[1]->receive(), IsEmpty());
    EXPECT_THAT(clients[59]->receive(), StartsWith("HTTP/1.1 503 "));
  }
  EXPECT_TRUE(kit::eventually([&] { return open_descriptors() <= before; }));
}

TEST_F(ApiServer, SlowClientsAreDisconnectedForNewOnes) {
  source_.set("prod", test::shared(full_view("prod")));
  net::HttpServerOptions options;
  options.max_connections = 40;
  options.evictable_after = 100ms;
  start(options);
  // None of them ends within several seconds.
  const std::string table[] = {
      "", "GET / HTTP/1.1\r\nX: ", "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\nx",
      "GET /health HTTP/1.1\r\nHost: a\r\n\r\n"};
  std::vector<std::unique_ptr<RawClient>> clients;
  for (int i = 0; i < 40; ++i) {
    clients.push_back(std::make_unique<RawClient>());
    ASSERT_TRUE(clients.back()->connect(server_->port()));
    clients.back()->send(table[i % 4]);
  }
  ASSERT_TRUE(kit::eventually([this] { return counts().connections == 40; }));
  std::this_thread::sleep_for(options.evictable_after);
  for (int i = 0; i < 20; ++i) EXPECT_EQ(kit::fetch(url("/health")).status, 200);
  EXPECT_EQ(counts().connections_refused, 0U);
}

TEST_F(ApiServer, RecoversWhenNoDescriptorWasLeft) {
  if (kit::kAddressSanitizer)
    GTEST_SKIP()
        << "UBSan makes a pipe to look at an object, and fails where no descriptor is left";
  source_.set("prod", test::shared(full_view("prod")));
  start();
  const std::vector<RawClient> clients(8);
  rlimit usual{};
  ASSERT_EQ(::getrlimit(RLIMIT_NOFILE, &usual), 0);
  // A new descriptor gets the lowest free number, which the limit applies to.
  const int next = ::dup(0);
  ::close(next);
  const rlimit tight{.rlim_cur = static_cast<rlim_t>(next), .rlim_max = usual.rlim_max};
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &tight), 0);
  for (const auto& client : clients) {
    EXPECT_TRUE(client.connect(server_->port())) << "the kernel accepts";
    client.send("GET /health HTTP/1.0\r\n\r\n");
  }
  const bool ran_out = kit::eventually([this] { return counts().accept_failures >= 3; });
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &usual), 0);
  EXPECT_TRUE(ran_out);
  for (const auto& client : clients) EXPECT_THAT(client.receive(), StartsWith("HTTP/1.1 200 OK"));
  EXPECT_LT(counts().accept_failures, 50U) << "it waits between attempts";
}

TEST_F(ApiServer, AThousandConnectionsLeakNothing) {
  source_.set("prod", test::shared(full_view("prod")));
  start();
  const auto before = open_descriptors();
  for (int i = 0; i < 1000; ++i) {
    const RawClient client;
    ASSERT_TRUE(client.connect(server_->port()));
    // A third reads the answer, a third only sends the request, a third only connects.
    if (i % 3 != 0) client.send("GET /api/v1/cluster/members HTTP/1.0\r\n\r\n");
    if (i % 3 == 1) {
      ASSERT_THAT(client.receive(), StartsWith("HTTP/1.1 200 OK"));
    }
  }
  EXPECT_TRUE(kit::eventually([this] { return counts().connections == 1000; }));
  EXPECT_TRUE(kit::eventually([this] { return counts().connections_open == 0; }));
  EXPECT_TRUE(kit::eventually([&] { return open_descriptors() <= before; }));
}

}  // namespace
}  // namespace etcdmon::api
