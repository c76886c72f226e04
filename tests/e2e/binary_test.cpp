// The program: flags, exit codes, API and signals.
#include <algorithm>
#include <csignal>
#include <fcntl.h>
#include <filesystem>
#include <memory>
#include <string>
#include <sys/stat.h>
#include <thread>
#include <unistd.h>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "kit/command.hpp"
#include "kit/etcd_cluster.hpp"
#include "kit/monitor.hpp"
#include "kit/temp_dir.hpp"
#include "launcher/reserved_port.hpp"

namespace etcdmon {
namespace {

using namespace std::chrono_literals;
using kit::EtcdCluster;
using kit::Monitor;
using kit::TempDir;
using nlohmann::json;
using std::chrono::steady_clock;
using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

async::ProcessResult run_monitor(std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(), kit::monitor_binary());
  return kit::run_command(std::move(arguments));
}

std::string joined(const std::vector<std::string>& endpoints) {
  return fmt::format("--endpoints={}", fmt::join(endpoints, ","));
}

bool is_healthy(const json& status) {
  return status["healthy"] == true;
}

// --- flags and exit codes

TEST(Binary, PrintsItsVersionAndFlags) {
  for (const char* flag : {"--version", "version"}) {
    const auto version = run_monitor({flag});
    EXPECT_EQ(version.status.code, 0);
    EXPECT_THAT(version.out, testing::StartsWith("etcd-monitor 0."));
  }
  const auto help = run_monitor({"run", "--help"});
  EXPECT_EQ(help.status.code, 0);
  EXPECT_EQ(run_monitor({"-h"}).out, run_monitor({"--help"}).out);
  EXPECT_EQ(run_monitor({"help", "check"}).out, run_monitor({"check", "--help"}).out);
  for (const char* flag : {"--endpoints",
                           "--dial-timeout",
                           "--cert",
                           "--key",
                           "--cacert",
                           "--insecure-skip-tls-verify",
                           "--user",
                           "--password",
                           "--password-file",
                           "--health-check-interval",
                           "--metrics-interval",
                           "--pulse-interval",
                           "--max-latency-ms",
                           "--max-db-size-mb",
                           "--min-available-nodes",
                           "--max-leader-changes",
                           "--api-host",
                           "--api-port",
                           "--election-timeout",
                           "--write-probe",
                           "--config",
                           "--log-level",
                           "--log-format",
                           "--version",
                           "--help",
                           "--discovery-srv"})
    EXPECT_THAT(help.out, HasSubstr(flag));
  EXPECT_THAT(run_monitor({"help"}).out, AllOf(HasSubstr("check"), HasSubstr("demo")));
}

TEST(Binary, PrintsRunbooksWithoutAMonitor) {
  const auto pages = run_monitor({"rules", "show", "QuorumLost", "CertExpiry"});
  EXPECT_EQ(pages.status.code, 0) << pages.err;
  EXPECT_THAT(pages.out, AllOf(HasSubstr("# QuorumLost\n"), HasSubstr("# CertificateExpiry\n")));
  const auto unknown = run_monitor({"rules", "show", "QuorumLots"});
  EXPECT_EQ(unknown.status.code, 2);
  EXPECT_THAT(unknown.err, HasSubstr("did you mean QuorumLost?"));
}

TEST(Binary, SuggestsTheFlagOrCommandThatWasMeant) {
  const auto refused = run_monitor({"--endpoint=localhost:2379"});
  EXPECT_EQ(refused.status.code, 2);
  EXPECT_THAT(refused.err, AllOf(HasSubstr("--endpoint"), HasSubstr("did you mean"),
                                 HasSubstr("--endpoints"), HasSubstr("nothing was started")));
  const auto command = run_monitor({"chekc"});
  EXPECT_EQ(command.status.code, 2);
  EXPECT_THAT(command.err, HasSubstr("did you mean \"check\""));
}

TEST(Binary, ReportsAllErrorsAtOnce) {
  const TempDir dir;
  const auto file = dir.write("config.yaml",
                              "etcd:\n"
                              "  endpoint: [localhost:2379]\n"
                              "monitoring:\n"
                              "  pulse_interval: 3\n");
  const auto refused = run_monitor(
      {"--config=" + file, "--api-port=99999", "--log-level=loud", "--nonsense", "--user=:x"});
  EXPECT_EQ(refused.status.code, 2);
  for (const auto& part :
       {file + ":2", std::string("endpoints"), file + ":4", std::string("--api-port"),
        std::string("--log-level"), std::string("--nonsense")})
    EXPECT_THAT(refused.err, HasSubstr(part));
  EXPECT_THAT(refused.out, IsEmpty());
}

TEST(Binary, ChecksShowsAndDocumentsTheConfiguration) {
  const TempDir dir;
  const auto file = dir.write("config.yaml",
                              "etcd:\n  endpoints: [localhost:2379]\n  user: monitor\n"
                              "  password: hunter2\n");
  EXPECT_EQ(run_monitor({"config", "check", "--config=" + file}).status.code, 0);
  const auto shown = run_monitor({"config", "show", "--config=" + file, "--pulse-interval=2s"});
  EXPECT_EQ(shown.status.code, 0);
  EXPECT_THAT(shown.out, AllOf(HasSubstr("pulse_interval: 2s"), HasSubstr("localhost:2379"),
                               Not(HasSubstr("hunter2"))));
  EXPECT_THAT(run_monitor({"config", "docs"}).out, HasSubstr("max_leader_changes"));
  EXPECT_TRUE(json::accept(run_monitor({"config", "schema"}).out));
  const auto bad = dir.write("bad.yaml", "etdc: {}\n");
  const auto refused = run_monitor({"config", "check", "--config=" + bad});
  EXPECT_EQ(refused.status.code, 2);
  EXPECT_THAT(refused.err, AllOf(HasSubstr(bad + ":1"), HasSubstr("did you mean")));
}

TEST(Binary, CheckReturnsTheVerdictAsExitCode) {
  EtcdCluster cluster;
  const auto good = run_monitor({"check", "--all", "--endpoints=" + cluster.endpoint(0)});
  EXPECT_EQ(good.status.code, 0) << good.out << good.err;
  EXPECT_THAT(good.out, AllOf(HasSubstr("healthy"), HasSubstr("3 of 3 voting members"),
                              HasSubstr(": Healthy. Tolerates the loss of 1 member.\n")));
  const auto machine = run_monitor({"check", joined(cluster.endpoints()), "-w", "json"});
  EXPECT_EQ(machine.status.code, 0);
  const auto seen = json::parse(machine.out);
  EXPECT_EQ(seen["healthy"], true);
  EXPECT_EQ(seen["members"].size(), 3U);
  EXPECT_THAT(seen["verdicts"], IsEmpty());
  EXPECT_TRUE(seen["next"].is_null());

  const auto allowed = run_monitor({"check", "permissions", joined(cluster.endpoints())});
  EXPECT_EQ(allowed.status.code, 0) << allowed.out << allowed.err;
  EXPECT_THAT(allowed.out, AllOf(HasSubstr("KV.Range"), HasSubstr("allowed")));

  cluster.kill(2);
  const auto bad = run_monitor({"check", joined(cluster.endpoints()), "-w=json"});
  EXPECT_EQ(bad.status.code, 1) << bad.out << bad.err;
  const auto unhealthy = json::parse(bad.out);
  EXPECT_EQ(unhealthy["healthy"], false);
  EXPECT_EQ(unhealthy["headline"]["text"], "One more failure stops the cluster.");
  EXPECT_THAT(unhealthy["headline"]["impact"].get<std::string>(),
              HasSubstr("has been down since {since} or earlier."));
  EXPECT_THAT(unhealthy["verdicts"].dump(), HasSubstr("MemberUnreachable"));
  EXPECT_EQ(unhealthy["next"]["rule"], "MemberUnreachable");
  EXPECT_EQ(unhealthy["next"]["command"], "systemctl start etcd")
      << "it is unknown how etcd is run";
  const auto service =
      run_monitor({"check", joined(cluster.endpoints()), "--distribution=systemd"});
  EXPECT_THAT(service.out, HasSubstr("systemctl start etcd"));

  cluster.enable_auth("root-password", {{"guest", "g", ""}});
  const auto denied =
      run_monitor({"check", "permissions", "--endpoints=" + cluster.endpoint(0), "--user=guest:g"});
  EXPECT_EQ(denied.status.code, 1) << denied.out << denied.err;
  EXPECT_THAT(denied.out, AllOf(HasSubstr("DENIED"), HasSubstr("=root user grant-role guest")));
}

TEST(Binary, CheckEvaluatesTheRulesOfTheMonitor) {
  EtcdCluster cluster({.members = 1, .quota_bytes = 8U << 20U});
  const auto check = [&cluster](std::vector<std::string> flags) {
    flags.insert(flags.begin(), {"check", "--endpoints=" + cluster.endpoint(0)});
    return run_monitor(std::move(flags));
  };
  const auto size = [&cluster] {
    return json::parse(cluster.etcdctl({"endpoint", "status", "-w=json"}))[0]["Status"]["dbSize"];
  };
  EXPECT_EQ(check({"--fail-on=warning"}).status.code, 0);
  // Large values leave up to a quarter of the file free, and then the advice is to defragment.
  constexpr int kNearlyFull = 6'400'000;
  for (int i = 0; size() < kNearlyFull; cluster.etcdctl({"defrag"})) {
    while (size() < kNearlyFull)
      cluster.put(fmt::format("/big/{}", i++), std::string(100'000, 'x'));
  }
  const auto plain = check({"--max-db-size-mb=100", "--max-leader-changes=1"});
  EXPECT_EQ(plain.status.code, 2) << plain.out << plain.err;
  EXPECT_EQ(check({"--max-db-size-mb=100"}).status.code, 0);
  EXPECT_THAT(plain.out, AllOf(HasSubstr(": The database is nearly full."), HasSubstr("/big/"),
                               HasSubstr("Not checked: --max-leader-changes; ")));
  EXPECT_EQ(check({"--fail-on=warning"}).status.code, 1);
  const auto limited = check({"--max-db-size-mb=1", "-w=json"});
  EXPECT_EQ(limited.status.code, 1);
  EXPECT_EQ(json::parse(limited.out)["exceeded_limits"], json::array({"--max-db-size-mb"}));

  const TempDir dir;
  const auto config =
      dir.write("config.yaml",
                "alerts:\n  rules:\n"
                "  - {name: QuotaSteps, enabled: false}\n"
                "  - {name: DatabaseSize, enabled: false}\n"
                "  - {alert: HasKeys, expr: etcd_debugging_mvcc_keys_total > 1, for: 1s}\n");
  const auto alerts = json::parse(check({"--config=" + config, "-w=json"}).out)["alerts"];
  ASSERT_EQ(alerts.size(), 1U) << alerts;
  EXPECT_EQ(alerts[0]["rule"], "HasKeys");
}

TEST(Binary, CheckNamesAMemberThatHangs) {
  EtcdCluster cluster;
  cluster.stop(2);
  const auto hung = run_monitor({"check", joined(cluster.endpoints())});
  cluster.cont(2);
  EXPECT_EQ(hung.status.code, 1) << hung.out << hung.err;
  EXPECT_THAT(
      hung.out,
      ContainsRegex(cluster.member(2).name +
                    " accepts connections but has not responded for at least [0-9]+ s: its host is "
                    "up, but etcd may be hung\\."));
}

TEST(Binary, CheckPermissionsTestsBothUsers) {
  EtcdCluster cluster({.members = 1});
  cluster.enable_auth("root-password", {{"reader", "r", "read"}});
  const TempDir dir;
  const auto config_of = [&](const std::string& more) {
    return "--config=" + dir.write("config.yaml", fmt::format("etcd:\n  endpoints: ['{}']\n"
                                                              "  user: reader\n  password: r\n{}",
                                                              cluster.endpoint(0), more));
  };
  const auto one = run_monitor({"check", "permissions", config_of("")});
  EXPECT_EQ(one.status.code, 0) << "the hash check is optional\n" << one.out << one.err;
  EXPECT_THAT(one.out, AllOf(ContainsRegex("HashKV +denied"), HasSubstr("privileged: {user: ")));
  const auto none =
      run_monitor({"check", "permissions", config_of("monitoring:\n  hash_check_interval: 0s\n")});
  EXPECT_EQ(none.status.code, 0) << none.out << none.err;
  EXPECT_THAT(none.out, HasSubstr("sufficient for monitoring"));

  const auto privileged = config_of("  privileged: {user: root, password: root-password}\n");
  const auto both = run_monitor({"check", "permissions", privileged});
  EXPECT_EQ(both.status.code, 0) << both.out << both.err;
  EXPECT_THAT(both.out,
              AllOf(ContainsRegex("reader +root"), ContainsRegex("HashKV +denied +allowed"),
                    Not(HasSubstr("to allow"))));
  const auto machine =
      json::parse(run_monitor({"check", "permissions", privileged, "-w=json"}).out);
  EXPECT_EQ(machine["permissions"].size(), 12U);
  EXPECT_THAT(both.out + machine.dump(), Not(HasSubstr("root-password")));

  const auto wrong = config_of("  privileged: {user: root, password: wrong}\n");
  const auto refused = run_monitor({"check", "permissions", wrong});
  EXPECT_EQ(refused.status.code, 1) << refused.out << refused.err;
  EXPECT_THAT(refused.out, AllOf(HasSubstr("The password of root is wrong"),
                                 HasSubstr("`privileged.user`"), HasSubstr("user passwd root")));
}

TEST(Binary, CheckExplainsAnUnreachableEndpoint) {
  const auto port = launcher::ReservedPort::take("127.0.0.1");
  const auto endpoint = fmt::format("--endpoints=127.0.0.1:{}", port->number());
  const auto began = steady_clock::now();
  const auto unreachable = run_monitor({"check", endpoint});
  EXPECT_EQ(unreachable.status.code, 2) << unreachable.out << unreachable.err;
  EXPECT_THAT(unreachable.out, HasSubstr("nothing is listening at"));
  EXPECT_LT(steady_clock::now() - began, 6s);
  EXPECT_EQ(run_monitor({"check", "permissions", endpoint}).status.code, 2);
}

TEST(Binary, ExplainsAnAddressInUse) {
  const auto port = launcher::ReservedPort::take("127.0.0.1");
  kit::Program holder({"python3", "-c",
                       fmt::format("import socket, time; s = socket.socket(); "
                                   "s.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1); "
                                   "s.bind(('127.0.0.1', {})); s.listen(); print('holds', "
                                   "flush=True); time.sleep(60)",
                                   port->number())});
  ASSERT_TRUE(holder.await_text("holds")) << holder.err();
  const auto refused =
      run_monitor({"--api-host=127.0.0.1", fmt::format("--api-port={}", port->number()),
                   "--endpoints=127.0.0.1:1"});
  EXPECT_EQ(refused.status.code, 1);
  EXPECT_THAT(refused.err, AllOf(HasSubstr(fmt::format("127.0.0.1:{}", port->number())),
                                 HasSubstr("in use"), HasSubstr("--api-port")));
}

// --- the API

void expect_keys(const json& object, const std::vector<std::string>& keys) {
  for (const auto& key : keys) EXPECT_TRUE(object.contains(key)) << key << " in " << object.dump();
}

class Daemon : public testing::Test {
 protected:
  static void SetUpTestSuite() { cluster_ = std::make_unique<EtcdCluster>(); }
  static void TearDownTestSuite() { cluster_.reset(); }
  static std::string endpoints() { return joined(cluster_->endpoints()); }

  static std::unique_ptr<EtcdCluster> cluster_;  // NOLINT(readability-identifier-naming): a member
};
std::unique_ptr<EtcdCluster> Daemon::cluster_;

TEST_F(Daemon, AnswersHaveTheSpecifiedFields) {
  const Monitor monitor({.flags = {endpoints(), "--metrics-interval=1s"}});
  const auto status = monitor.until(is_healthy, 10s, "healthy");
  expect_keys(status,
              {"healthy", "leader_id", "member_count", "quorum_size", "has_leader",
               "leader_changes", "last_leader_change", "network_partition", "alarms", "last_check",
               "leader_id_hex", "failures_tolerated", "split_brain", "verdicts"});
  EXPECT_EQ(status["member_count"], 3);
  EXPECT_EQ(status["quorum_size"], 2);
  EXPECT_EQ(status["leader_id"].get<std::uint64_t>(), cluster_->id(cluster_->leader()).value);
  EXPECT_EQ(status["network_partition"], false);
  EXPECT_EQ(status["alarms"], json::array());

  const auto health = monitor.json("/health");
  expect_keys(health, {"status", "ready", "version", "uptime_seconds", "clusters"});
  EXPECT_EQ(kit::fetch(monitor.url("/health?ready")).status, 200);
  EXPECT_EQ(monitor.json("/api/v1/clusters")["clusters"].size(), 1U);

  const auto members = monitor.json("/api/v1/cluster/members")["members"];
  ASSERT_EQ(members.size(), 3U);
  for (const auto& member : members) {
    expect_keys(member, {"id", "id_hex", "name", "role", "version", "db_size", "db_size_in_use",
                         "raft_term", "raft_index", "lag", "reach", "certificates"});
    EXPECT_EQ(member["reach"], "reachable");
  }
  const auto leader = monitor.json("/api/v1/cluster/leader");
  expect_keys(leader, {"leader_id", "name", "term", "since", "changes", "history"});
  const auto peers = monitor.until([](const json& page) { return page["matrix"].size() == 3; }, 5s,
                                   "the matrix", "/api/v1/cluster/peers");
  EXPECT_EQ(peers["matrix"][0]["peers"].size(), 3U);

  // Rates need a second page of each member.
  const auto current =
      monitor.until([](const json& page) { return page["request_rate"].is_number(); }, 8s,
                    "a request rate", "/api/v1/metrics/current");
  expect_keys(current, {"timestamp", "request_rate", "read_latency_p50", "read_latency_p95",
                        "read_latency_p99", "write_latency_p50", "write_latency_p95",
                        "write_latency_p99", "db_size", "db_size_in_use"});
  EXPECT_GT(current["db_size"].get<std::uint64_t>(), 0U);
  const auto latency = monitor.json("/api/v1/metrics/latency");
  expect_keys(latency, {"read", "write", "members"});
}

TEST_F(Daemon, RefusesUnknownPathsMethodsAndClusters) {
  const Monitor monitor({.flags = {endpoints()}});
  const auto missing = kit::fetch(monitor.url("/api/v1/nothing"));
  EXPECT_EQ(missing.status, 404);
  EXPECT_THAT(missing.headers, HasSubstr("application/problem+json"));
  expect_keys(json::parse(missing.body), {"type", "title", "status"});
  const auto wrong = kit::fetch(monitor.url("/api/v1/cluster/status"), {"-X", "DELETE"});
  EXPECT_EQ(wrong.status, 405);
  EXPECT_THAT(wrong.headers, AllOf(HasSubstr("Allow: GET"), HasSubstr("problem+json")));
  EXPECT_EQ(json::parse(wrong.body)["status"], 405);
  const auto other = kit::fetch(monitor.url("/api/v1/cluster/status?cluster=other"));
  EXPECT_EQ(other.status, 404);
  EXPECT_THAT(other.body, HasSubstr("other"));
}

TEST_F(Daemon, PromtoolAcceptsItsMetrics) {
  if (!kit::has_program("promtool")) GTEST_SKIP() << "promtool is not installed";
  const Monitor monitor({.flags = {endpoints(), "--metrics-interval=1s"}});
  monitor.until(is_healthy, 10s, "healthy");
  const auto page = kit::fetch(monitor.url("/metrics"));
  EXPECT_EQ(page.status, 200);
  EXPECT_THAT(page.headers, HasSubstr("text/plain"));
  const auto checked = kit::run_command({"promtool", "check", "metrics"}, page.body);
  EXPECT_EQ(checked.status.code, 0) << checked.out << checked.err;
  EXPECT_THAT(checked.out + checked.err, IsEmpty()) << "also without hints";
}

TEST_F(Daemon, ReadsFileAndEnvironment) {
  const TempDir dir;
  const auto file =
      dir.write("config.yaml", fmt::format("etcd:\n  name: from-file\n  endpoints: [\"{}\"]\n"
                                           "monitoring:\n  pulse_interval: 500ms\n",
                                           cluster_->endpoint(0)));
  Monitor monitor(
      {.flags = {"--log-format=json"},
       .environment = {{"ETCD_MONITOR_CONFIG", file}, {"ETCD_MONITOR_LOG_LEVEL", "debug"}}});
  EXPECT_EQ(monitor.until(is_healthy, 10s, "healthy")["cluster"], "from-file");
  EXPECT_THAT(monitor.program().out(), Not(HasSubstr("critical")))
      << "members without a first answer are not unreachable";
}

TEST_F(Daemon, MonitorsTwoClusters) {
  const EtcdCluster other({.members = 1});
  const TempDir dir;
  const auto big = fmt::format("  - {{name: big, endpoints: ['{}']}}\n", cluster_->endpoint(0));
  const auto small = fmt::format("  - {{name: small, endpoints: ['{}']}}\n", other.endpoint(0));
  const auto file = dir.write("config.yaml", "clusters:\n" + big + small);
  Monitor monitor({.flags = {"--config=" + file}});
  const auto status = [](const char* name) {
    return std::string("/api/v1/cluster/status?cluster=") + name;
  };
  EXPECT_EQ(monitor.until(is_healthy, 10s, "big", status("big"))["member_count"], 3);
  EXPECT_EQ(monitor.until(is_healthy, 10s, "small", status("small"))["member_count"], 1);
  EXPECT_EQ(monitor.json("/api/v1/clusters")["clusters"].size(), 2U);
  const auto which = kit::fetch(monitor.url("/api/v1/cluster/status"));
  EXPECT_EQ(which.status, 400) << which.body;
  EXPECT_THAT(which.body, AllOf(HasSubstr("big"), HasSubstr("small")));

  // Another order and another interval restart the monitoring of both.
  dir.write("config.yaml", "clusters:\n" + small + big + "monitoring: {pulse_interval: 500ms}\n");
  monitor.program().signal(SIGHUP);
  ASSERT_TRUE(monitor.program().await_text("1s -> 500ms", 5s)) << monitor.with_output("no reload");
  EXPECT_EQ(monitor.until(is_healthy, 5s, "big again", status("big"))["member_count"], 3);
  EXPECT_EQ(monitor.until(is_healthy, 5s, "small again", status("small"))["member_count"], 1);
}

// --- signals

// Connects, and sends an incomplete request.
kit::Program stuck_client(const Monitor& monitor) {
  const auto port = monitor.url().substr(monitor.url().rfind(':') + 1);
  return kit::Program({"bash", "-c",
                       "exec 3<>/dev/tcp/127.0.0.1/" + port +
                           "; printf 'GET /health HTTP/1.1\\r\\nHost: x\\r\\n' >&3; echo sent; "
                           "sleep 60"});
}

TEST_F(Daemon, StopsInTimeWithAHungClientAndMember) {
  Monitor monitor({.flags = {endpoints()}});
  monitor.until(is_healthy, 10s, "healthy");
  const auto client = stuck_client(monitor);
  ASSERT_TRUE(client.await_text("sent"));
  const auto hung = cluster_->follower();
  cluster_->stop(hung);
  monitor.until([](const json& status) { return status["healthy"] == false; }, 10s, "hung");
  const auto began = steady_clock::now();
  const auto ended = monitor.program().terminate(6s);
  EXPECT_LT(steady_clock::now() - began, 5s);
  cluster_->cont(hung);
  ASSERT_TRUE(ended) << monitor.with_output("does not stop");
  EXPECT_EQ(ended->code, 0) << monitor.with_output("exited with an error");
}

TEST_F(Daemon, ExitsAtOnceAfterASecondSignal) {
  Monitor monitor({.flags = {endpoints()}});
  monitor.until(is_healthy, 10s, "healthy");
  const auto client = stuck_client(monitor);
  ASSERT_TRUE(client.await_text("sent"));
  monitor.program().signal(SIGTERM);
  ASSERT_TRUE(monitor.program().await_text("stopping", 2s));
  monitor.program().signal(SIGINT);
  const auto ended = monitor.program().wait(1s);
  ASSERT_TRUE(ended) << monitor.with_output("does not exit");
  // It may have stopped before the second signal.
  const bool interrupted = monitor.program().err().find("second signal") != std::string::npos;
  EXPECT_EQ(interrupted, ended->code != 0) << monitor.with_output("unexpected exit code");
}

// `timeout` sends SIGTERM twice.
TEST_F(Daemon, StopsCleanlyAfterADuplicateSigterm) {
  Monitor monitor({.flags = {endpoints()}});
  monitor.until(is_healthy, 10s, "healthy");
  // With pauses, since the kernel merges a signal with one that is still pending.
  for (int i = 0; i < 20 && !monitor.program().wait(0ms); ++i) {
    monitor.program().signal(SIGTERM);
    std::this_thread::sleep_for(200us);
  }
  const auto ended = monitor.program().wait(6s);
  ASSERT_TRUE(ended) << monitor.with_output("does not stop");
  EXPECT_TRUE(ended->ok()) << monitor.with_output("exited with an error");
}

// Starts the monitor with a pipe for `stream` that is full already.
kit::Program with_full_pipe(int stream, const std::string& config) {
  constexpr const char* kScript =
      "import fcntl, os, sys\n"
      "reader, writer = os.pipe()\n"
      "os.dup2(reader, 99)\n"
      "os.write(writer, b'x' * fcntl.fcntl(writer, fcntl.F_SETPIPE_SZ, 4096))\n"
      "os.dup2(writer, int(sys.argv[1]))\n"
      "os.execv(sys.argv[2], sys.argv[2:])\n";
  return kit::Program({"/usr/bin/python3", "-c", kScript, std::to_string(stream),
                       kit::monitor_binary(), "--config=" + config, "--endpoints=127.0.0.1:1",
                       "--api-host=127.0.0.1", "--api-port=0"});
}

TEST(Binary, WorksAndStopsWhileItsLogIsBlocked) {
  const TempDir dir;
  auto program = with_full_pipe(STDERR_FILENO, dir.write("config.yaml", "{}"));
  ASSERT_TRUE(program.await_text("API on http")) << program.err();
  const auto out = program.out();
  const auto begin = out.find("http://");
  const auto url = out.substr(begin, out.find(' ', begin) - begin) + "/metrics";
  const std::string none_dropped = "etcdmon_output_dropped_lines_total{stream=\"stderr\"} 0\n";
  ASSERT_THAT(kit::fetch(url).body, HasSubstr(none_dropped));
  // Each refused reload logs this key, until the queue is full.
  dir.write("config.yaml", "? " + std::string(300'000, 'k') + "\n: 1\n");
  const auto drops = [&] {
    program.signal(SIGHUP);
    const auto page = kit::fetch(url);
    EXPECT_EQ(page.status, 200);
    return page.body.find(none_dropped) == std::string::npos;
  };
  ASSERT_TRUE(kit::eventually(drops, 150s));
  const auto ended = program.terminate(5s);
  ASSERT_TRUE(ended) << "does not stop";
  EXPECT_EQ(ended->code, 0);
}

TEST(Binary, ReportsTheLinesThatABlockedConsoleHasLost) {
  const TempDir dir;
  // The warning about this channel is the last line of the start.
  const auto config = dir.write("config.yaml", "alerts: {webhook: {url: 'http://127.0.0.1:1'}}");
  auto program = with_full_pipe(STDOUT_FILENO, config);
  ASSERT_TRUE(program.await_text("configured but not enabled")) << program.err();
  const auto ended = program.terminate(5s);
  ASSERT_TRUE(ended) << "does not stop";
  EXPECT_EQ(ended->code, 0);
  EXPECT_THAT(program.err(), ContainsRegex("were dropped stream=stdout lines=[1-9]"));
}

TEST_F(Daemon, MonitorsAndStopsWhileAReloadHangs) {
  const TempDir dir;
  const auto file = dir.write("config.yaml",
                              fmt::format("etcd:\n  endpoints: [\"{}\"]\n", cluster_->endpoint(0)));
  Monitor monitor({.flags = {"--config=" + file}});
  monitor.until(is_healthy, 10s, "healthy");
  // Opening a FIFO blocks until there is a writer, like a file on a failed disk.
  std::filesystem::remove(file);
  ASSERT_EQ(::mkfifo(file.c_str(), 0600), 0);
  monitor.program().signal(SIGHUP);
  // Succeeds when the monitor has opened the file, and then waits for its text.
  int writer = -1;
  const auto is_reading = [&] {
    writer = ::open(file.c_str(), O_WRONLY | O_NONBLOCK | O_CLOEXEC);
    return writer >= 0;
  };
  ASSERT_TRUE(kit::eventually(is_reading, 5s)) << monitor.with_output("no reload");
  EXPECT_TRUE(is_healthy(monitor.json("/api/v1/cluster/status")));
  const auto ended = monitor.program().terminate(3s);
  ::close(writer);
  ASSERT_TRUE(ended) << monitor.with_output("does not stop");
  EXPECT_EQ(ended->code, 0) << monitor.with_output("exited with an error");
}

TEST_F(Daemon, AReloadAppliesAllChangesOrNone) {
  const TempDir dir;
  const auto write = [&](std::string_view level, std::string_view more) {
    return dir.write("config.yaml",
                     fmt::format("etcd:\n  endpoints: [\"{}\"]\nlogging:\n  level: {}\n{}",
                                 cluster_->endpoint(0), level, more));
  };
  const auto file = write("info", "");
  Monitor monitor({.flags = {"--config=" + file}});
  monitor.until(is_healthy, 10s, "healthy");
  auto& program = monitor.program();

  write("debug", "monitoring:\n  thresholds:\n    min_available_nodes: 3\n");
  program.signal(SIGHUP);
  ASSERT_TRUE(program.await_text("min_available_nodes: 2 -> 3", 5s)) << program.err();
  EXPECT_TRUE(program.await_text("info -> debug", 1s)) << program.err();

  write("debug", "monitoring:\n  thresholds:\n    min_available_nodes: many\n");
  program.signal(SIGHUP);
  ASSERT_TRUE(program.await_text("reload refused", 5s)) << program.err();
  EXPECT_TRUE(program.await_text("min_available_nodes", 1s));

  write("debug", "api:\n  limits:\n    max_connections: 7\n");
  program.signal(SIGHUP);
  ASSERT_TRUE(program.await_text("api.limits.max_connections", 5s)) << program.err();
  EXPECT_THAT(program.err(), HasSubstr("restart the monitor"));
  EXPECT_TRUE(is_healthy(monitor.json("/api/v1/cluster/status")))
      << "the old configuration remains";

  write("info", "monitoring:\n  pulse_interval: 2s\n");
  ASSERT_TRUE(program.await_text("found default: ", 10s)) << program.out();
  const auto output_before = program.out();
  program.signal(SIGHUP);
  ASSERT_TRUE(program.await_text("pulse_interval: 1s -> 2s", 5s)) << program.err();
  const auto unknown = [&] { return !is_healthy(monitor.json("/api/v1/cluster/status")); };
  EXPECT_FALSE(kit::eventually(unknown, 1500ms)) << "monitored without a gap";
  EXPECT_THAT(program.out().substr(output_before.size()), ContainsRegex("^[^\n]*loaded[^\n]*\n$"));
  const auto ended = program.terminate(5s);
  ASSERT_TRUE(ended);
  EXPECT_EQ(ended->code, 0);
}

}  // namespace
}  // namespace etcdmon
