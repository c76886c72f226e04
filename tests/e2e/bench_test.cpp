// The benchmark from the command line and by HTTP, with each version of etcd.
#include <algorithm>
#include <csignal>
#include <map>
#include <memory>
#include <regex>
#include <sstream>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "kit/certificates.hpp"
#include "kit/command.hpp"
#include "kit/etcd_cluster.hpp"
#include "kit/monitor.hpp"
#include "kit/temp_dir.hpp"
#include "kit/versions.hpp"

namespace etcdmon {
namespace {

using namespace std::chrono_literals;
using kit::EtcdCluster;
using kit::Monitor;
using kit::TempDir;
using nlohmann::json;
using testing::AllOf;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::StartsWith;

constexpr const char* kPath = "/api/v1/performance/benchmark";
constexpr const char* kPrefix = "/etcd-monitor/bench/";

// All cases share one member of each version.
class Bench : public testing::TestWithParam<kit::EtcdVersion> {
 protected:
  static void TearDownTestSuite() { clusters().clear(); }

  EtcdCluster& cluster() {
    auto& made = clusters()[GetParam().version];
    if (!made)
      made =
          std::make_unique<EtcdCluster>(EtcdCluster::Options{.version = GetParam(), .members = 1});
    return *made;
  }
  std::vector<std::string> command(std::vector<std::string> arguments) {
    arguments.insert(arguments.begin(), kit::monitor_binary());
    arguments.push_back("--endpoints=" + cluster().endpoint(0));
    return arguments;
  }
  async::ProcessResult bench(std::vector<std::string> arguments) {
    arguments.insert(arguments.begin(), "bench");
    return kit::run_command(command(std::move(arguments)), {}, 60s);
  }
  std::string keys() { return cluster().etcdctl({"get", "--prefix", kPrefix, "--keys-only"}); }

 private:
  static std::map<std::string, std::unique_ptr<EtcdCluster>>& clusters() {
    static std::map<std::string, std::unique_ptr<EtcdCluster>> all;
    return all;
  }
};

TEST_P(Bench, PrintsTheSpecifiedResults) {
  const auto run = kit::run_command(
      command({"--run-benchmark", "--benchmark-type=mixed", "--benchmark-ops=2000"}), {}, 60s);
  EXPECT_EQ(run.status.code, 0) << run.out << run.err;
  const std::regex block(
      "=== Benchmark Results ===\n"
      "Type:             mixed\n"
      "Duration:         [0-9.]+s\n"
      "Total Operations: 2000\n"
      "Successful:       2000\n"
      "Failed:           0\n"
      "Throughput:       [0-9]+\\.[0-9]{2} ops/sec[^\n]*\n"
      "\n"
      "Latency:\n"
      "  Average:        [0-9]+\\.[0-9]{2} ms\n"
      "  P50:            [0-9]+\\.[0-9]{2} ms\n"
      "  P95:            [0-9]+\\.[0-9]{2} ms\n"
      "  P99:            [0-9]+\\.[0-9]{2} ms\n"
      "  Min:            [0-9]+\\.[0-9]{2} ms\n"
      "  Max:            [0-9]+\\.[0-9]{2} ms\n"
      "  P99\\.9:          [0-9]+\\.[0-9]{2} ms\n(.|\n)*");
  EXPECT_TRUE(std::regex_match(run.out, block)) << run.out;
  EXPECT_THAT(run.out,
              AllOf(HasSubstr("\n  read "), HasSubstr("\n  write "), HasSubstr("Targets:")));
  EXPECT_THAT(run.err, IsEmpty());
  EXPECT_THAT(keys(), IsEmpty());
}

TEST_P(Bench, WritesEveryOutputFormat) {
  const TempDir dir;
  const auto page = dir.file("run.html");
  const auto saved = dir.file("run.json");
  const auto written =
      bench({"write", "--ops=500", "-w", "json", "--html=" + page, "--save=" + saved});
  ASSERT_EQ(written.status.code, 0) << written.err;
  const auto document = json::parse(written.out);
  EXPECT_EQ(document["type"], "write");
  EXPECT_EQ(document["successful"], 500);
  EXPECT_EQ(document["keys_removed"], 500);
  EXPECT_EQ(document["place"]["versions"][0], GetParam().version);
  EXPECT_THAT(dir.read("run.html"), AllOf(StartsWith("<!doctype html>"), HasSubstr("<svg")));
  EXPECT_EQ(json::parse(dir.read("run.json")), document);

  EXPECT_THAT(bench({"read", "--ops=300", "-w=csv"}).out, StartsWith("row,name,at_seconds"));
  EXPECT_THAT(bench({"read", "--ops=300", "--format", "etcd"}).out,
              AllOf(StartsWith("\nSummary:\n  Total:\t"), HasSubstr("99.9% in ")));

  const auto compared = kit::run_command({kit::monitor_binary(), "bench", "compare", saved, saved});
  EXPECT_EQ(compared.status.code, 3) << compared.out << "half a second is too short to compare";
  EXPECT_THAT(compared.out, HasSubstr("Verdict: cannot say"));
  EXPECT_EQ(bench({"write", "--ops=500", "--baseline=" + saved}).status.code, 3);
}

TEST_P(Bench, KeysOfOtherProgramsAreNotDeleted) {
  cluster().put("/mine/precious", "value");
  const auto refused = bench({"write", "--ops=10", "--prefix=/mine/", "--clear-prefix", "--force"});
  EXPECT_EQ(refused.status.code, 3);
  EXPECT_THAT(refused.err, AllOf(HasSubstr("/mine/precious"), HasSubstr("--prefix")));
  EXPECT_EQ(cluster().get("/mine/precious"), "value");
}

TEST_P(Bench, KeysOfAnEarlierRunAreDeletedOnRequestOnly) {
  const auto left = bench({"write", "--ops=20", "--clean-up=false"});
  EXPECT_EQ(left.status.code, 0) << left.err;
  EXPECT_THAT(keys(), Not(IsEmpty()));
  const auto refused = bench({"write", "--ops=20"});
  EXPECT_EQ(refused.status.code, 3);
  EXPECT_THAT(refused.err, AllOf(HasSubstr("left behind"), HasSubstr("--clear-prefix")));
  const auto cleared = bench({"write", "--ops=20", "--clear-prefix", "--compact"});
  EXPECT_EQ(cleared.status.code, 0) << cleared.err;
  EXPECT_THAT(cleared.out, HasSubstr("compacted to revision"));
  EXPECT_THAT(keys(), IsEmpty());
}

TEST_P(Bench, AConfiguredTargetDecidesTheExitCode) {
  EXPECT_EQ(bench({"write", "--ops=100", "--clients=1"}).status.code, 0);
  const auto missed = bench({"write", "--ops=100", "--clients=1", "--slo-write-rate=10000000"});
  EXPECT_EQ(missed.status.code, 1) << missed.out;
  EXPECT_THAT(missed.out, HasSubstr("missed      write rate >= 10000000 ops/sec"));
  const auto unjudged = bench({"write", "--ops=20", "--rate=100", "--slo-write-rate=1000"});
  EXPECT_EQ(unjudged.status.code, 3) << unjudged.out;
  EXPECT_EQ(bench({"write", "--ops=20", "--slo-read-rate=1"}).status.code, 3);
  const auto preset = bench({"--preset=s", "--duration=1s"});
  EXPECT_THAT(preset.status.code, testing::AnyOf(0, 1)) << preset.err;
  EXPECT_THAT(preset.out, AllOf(HasSubstr("Check perf s:"), HasSubstr("the slowest took")));
}

TEST_P(Bench, AbortLimitsApplyWhileKeysArePrepared) {
  const auto ended = bench({"read", "--key-space=3000000", "--clients=1000", "--abort-p99=1ms"});
  EXPECT_EQ(ended.status.code, 4) << ended.err;
  EXPECT_THAT(ended.err, HasSubstr("preparing keys: P99 was above 1ms for three seconds"));
  EXPECT_THAT(keys(), IsEmpty());
}

TEST_P(Bench, CtrlCPrintsPartialResultsAndCleansUp) {
  kit::Program running(command({"bench", "write", "--duration=60s", "--progress=json"}));
  ASSERT_TRUE(running.await_text("\"phase\":\"measuring\"")) << running.err();
  running.signal(SIGINT);
  const auto ended = running.wait();
  ASSERT_TRUE(ended) << running.err();
  EXPECT_EQ(ended->code, 130);
  EXPECT_THAT(running.out(),
              AllOf(StartsWith("=== Benchmark Results ==="), HasSubstr("stopped early")));
  EXPECT_THAT(keys(), IsEmpty());
}

TEST_P(Bench, AClosedTerminalLeavesNoKeys) {
  kit::Program running(command({"bench", "write", "--duration=60s", "--progress=json"}));
  ASSERT_TRUE(kit::eventually([&] { return keys().size() > 1'000; }, 30s)) << running.err();
  running.signal(SIGHUP);
  running.signal(SIGHUP);
  ASSERT_TRUE(running.wait()) << running.err();
  EXPECT_THAT(keys(), IsEmpty());
}

// A busy machine only makes a run take longer.
TEST_P(Bench, PreparationAndCleanupObeyTheRate) {
  const struct {
    std::vector<std::string> arguments;
    std::chrono::milliseconds at_least;
  } table[] = {{{"read", "--ops=1", "--key-space=300", "--rate=100"}, 5s},
               {{"lease-grant", "--ops=300", "--rate=100"}, 5'500ms}};
  for (const auto& [arguments, at_least] : table) {
    const auto began = std::chrono::steady_clock::now();
    const auto run = bench(arguments);
    EXPECT_GE(std::chrono::steady_clock::now() - began, at_least) << arguments.front();
    EXPECT_EQ(run.status.code, 0) << run.err;
    EXPECT_THAT(keys(), IsEmpty());
  }
}

TEST_P(Bench, CtrlCInTheFirstStepOfASearchPrintsIt) {
  // At this rate, the number of the first second starts with 1.
  kit::Program running(command({"bench", "write", "--search", "--search-from=15", "--search-max=30",
                                "--search-step=60s", "--progress=json"}));
  ASSERT_TRUE(running.await_text("\"successful\":1")) << running.err();
  running.signal(SIGINT);
  const auto ended = running.wait();
  ASSERT_TRUE(ended) << running.err();
  EXPECT_EQ(ended->code, 130);
  EXPECT_THAT(running.out(), Not(HasSubstr("Successful:       0\n"))) << running.out();
}

// All of them find the prefix empty at first.
TEST_P(Bench, OnlyOneOfSeveralSimultaneousRunsStarts) {
  std::vector<std::unique_ptr<kit::Program>> all;
  for (int i = 0; i < 4; ++i) {
    all.push_back(std::make_unique<kit::Program>(
        command({"bench", "write", "--rate=100", "--duration=60s", "--progress=json"})));
  }
  const auto left = [&all] {
    return std::ranges::count_if(all, [](const auto& program) { return !program->wait(20ms); });
  };
  EXPECT_TRUE(kit::eventually([&] { return left() <= 1; }, 30s));
  EXPECT_EQ(left(), 1);
  for (const auto& program : all) {
    if (!program->wait(20ms)) program->signal(SIGINT);
    const auto ended = program->wait();
    ASSERT_TRUE(ended) << program->err();
    EXPECT_THAT(ended->code, testing::AnyOf(3, 130)) << program->err();
  }
  EXPECT_THAT(keys(), IsEmpty());
}

TEST_P(Bench, CtrlCStopsInTimeWhenAllMembersHang) {
  kit::Program running(command({"bench", "write", "--duration=60s", "--progress=json"}));
  ASSERT_TRUE(running.await_text("\"phase\":\"measuring\"")) << running.err();
  cluster().stop(0);
  running.signal(SIGINT);
  const auto ended = running.wait(3s);
  cluster().cont(0);
  ASSERT_TRUE(ended) << running.err();
  EXPECT_EQ(ended->code, 130);
  EXPECT_THAT(running.err(), HasSubstr("no member is responding, so the keys under"));
  cluster().etcdctl({"del", "--prefix", kPrefix});
}

TEST_P(Bench, RunsByHttp) {
  const Monitor monitor({.flags = {"--endpoints=" + cluster().endpoint(0)}});
  const auto post = [&monitor](const std::string& body, const std::string& header = "A: b") {
    return kit::fetch(monitor.url(kPath), {"-X", "POST", "-d", body, "-H", header, "-H",
                                           "Content-Type: application/json"});
  };
  EXPECT_EQ(post("{}", "Origin: https://elsewhere").status, 403);
  const auto wrong = post(R"({"clinets": 1, "ops": -1})");
  EXPECT_EQ(wrong.status, 400);
  EXPECT_EQ(json::parse(wrong.body)["errors"].size(), 2U) << wrong.body;

  const auto started = post(R"({"type": "write", "ops": 300})");
  ASSERT_EQ(started.status, 202) << started.body;
  EXPECT_THAT(started.headers, HasSubstr(std::string("Location: ") + kPath + "/1"));
  const auto one = [&monitor](const char* id) {
    return monitor.json(std::string(kPath) + "/" + id);
  };
  EXPECT_TRUE(kit::eventually([&] { return one("1")["state"] != "running"; }, 30s));
  const auto done = one("1");
  EXPECT_EQ(done["state"], "finished") << done.dump(1);
  EXPECT_EQ(done["result"]["successful"], 300);
  EXPECT_EQ(done["exit_code"], 0);

  ASSERT_EQ(post(R"({"type": "write", "duration": "60s"})").status, 202);
  EXPECT_TRUE(kit::eventually([&] { return one("2")["progress"]["phase"] == "measuring"; }, 30s));
  EXPECT_EQ(post("{}").status, 409);
  EXPECT_EQ(kit::fetch(monitor.url(std::string(kPath) + "/2"), {"-X", "DELETE"}).status, 202);
  EXPECT_TRUE(kit::eventually([&] { return one("2")["state"] == "cancelled"; }, 30s));
  EXPECT_EQ(one("2")["result"]["end"], "stopped");
  EXPECT_THAT(keys(), IsEmpty());
}

TEST_P(Bench, StopsAndCleansUpWhenTheMonitorIsKilled) {
  Monitor monitor({.flags = {"--endpoints=" + cluster().endpoint(0)}});
  ASSERT_EQ(kit::fetch(monitor.url(kPath), {"-X", "POST", "-H", "Content-Type: application/json",
                                            "-d", R"({"type": "write", "duration": "60s"})"})
                .status,
            202);
  EXPECT_TRUE(kit::eventually([&] { return !keys().empty(); }, 30s));
  monitor.program().signal(SIGKILL);
  EXPECT_TRUE(kit::eventually([&] { return keys().empty(); }, 20s)) << keys();
}

TEST_P(Bench, ARunThatTheMonitorsEndInterruptsLeavesNoKeysAndKeepsItsId) {
  const TempDir dir;
  dir.write("config.yaml", fmt::format("clusters: [{{name: prod, endpoints: [\"{}\"]}}]\n"
                                       "storage: {{directory: \"{}\"}}\n",
                                       cluster().endpoint(0), dir.file("state")));
  const Monitor::Options options{.flags = {"--config=" + dir.file("config.yaml")}};
  int id = 0;
  for (const int signal : {SIGTERM, SIGKILL, SIGTERM}) {
    Monitor monitor(options);
    const auto started =
        kit::fetch(monitor.url(kPath), {"-X", "POST", "-H", "Content-Type: application/json", "-d",
                                        R"({"type": "write", "duration": "60s", "rate": 100})"});
    EXPECT_EQ(json::parse(started.body)["id"], std::to_string(++id));
    ASSERT_TRUE(kit::eventually([&] { return std::ranges::count(keys(), '\n') > 500; }, 30s));
    EXPECT_EQ(monitor.json(std::string(kPath) + "/1")["state"], id == 1 ? "running" : "cancelled");
    monitor.program().signal(signal);
    ASSERT_TRUE(monitor.program().wait());
    ASSERT_TRUE(kit::eventually([&] { return keys().empty(); }, 30s)) << keys();
  }
}

TEST_P(Bench, ScheduledRunsAreListedAfterARestart) {
  const TempDir dir;
  dir.write("config.yaml", fmt::format("clusters: [{{name: prod, endpoints: [\"{}\"]}}]\n"
                                       "benchmark: {{interval: 24h, duration: 30s}}\n"
                                       "storage: {{directory: \"{}\"}}\n",
                                       cluster().endpoint(0), dir.file("state")));
  const Monitor::Options options{.flags = {"--config=" + dir.file("config.yaml")}};
  const auto newest = [](const Monitor& monitor) {
    const auto all = monitor.json(kPath)["benchmarks"];
    return all.empty() ? json::object() : all.back();
  };
  {
    Monitor monitor(options);
    ASSERT_TRUE(kit::eventually([&] { return newest(monitor)["scheduled"] == true; }, 20s));
    EXPECT_EQ(newest(monitor)["type"], "mixed");
    EXPECT_EQ(newest(monitor)["settings"]["rate"], "200");
    kit::fetch(monitor.url(std::string(kPath) + "/1"), {"-X", "DELETE"});
    ASSERT_TRUE(kit::eventually([&] { return newest(monitor)["state"] == "cancelled"; }, 20s));
    ASSERT_TRUE(monitor.program().terminate());
  }
  const Monitor monitor(options);
  ASSERT_TRUE(kit::eventually([&] { return !newest(monitor).empty(); }, 10s));
  EXPECT_EQ(newest(monitor)["id"], "1");
  EXPECT_EQ(newest(monitor)["state"], "cancelled");
  EXPECT_THAT(cluster().etcdctl({"get", "--prefix", "/etcd-monitor/", "--keys-only"}), IsEmpty());
}

ETCDMON_NEWEST_AND_NIGHTLY(Bench);

TEST(BenchStops, BelowFourFifthsOfTheQuotaWithLargeValues) {
  constexpr std::uint64_t kQuota = 32U << 20U;
  EtcdCluster cluster({.members = 1, .quota_bytes = kQuota});
  const auto run = kit::run_command(
      {kit::monitor_binary(), "bench", "write", "--value-size=1MiB", "--clients=100",
       "--duration=20s", "--force", "--endpoints=" + cluster.endpoint(0)},
      {}, 60s);
  EXPECT_EQ(run.status.code, 4) << run.out << run.err;
  EXPECT_THAT(run.out + run.err, HasSubstr("close to its quota"));
  const auto status = json::parse(cluster.etcdctl({"endpoint", "status", "-w=json"}))[0]["Status"];
  EXPECT_LE(status["dbSize"].get<std::uint64_t>(), kQuota * 4 / 5);
  EXPECT_THAT(cluster.etcdctl({"alarm", "list"}), IsEmpty());
}

TEST(BenchStops, EarlyIfItCannotReadTheQuota) {
  // With this flag, the client port does not serve /metrics.
  EtcdCluster cluster({.members = 1,
                       .flags = {{"listen-client-http-urls", "http://127.0.0.1:0"}},
                       .quota_bytes = 128U << 20U});
  const auto run =
      kit::run_command({kit::monitor_binary(), "bench", "write", "--value-size=100KiB",
                        "--duration=20s", "--force", "--endpoints=" + cluster.endpoint(0)},
                       {}, 60s);
  EXPECT_EQ(run.status.code, 4) << run.out << run.err;
  EXPECT_THAT(run.out + run.err, HasSubstr("the quota is unknown: the database uses"));
  const auto status = json::parse(cluster.etcdctl({"endpoint", "status", "-w=json"}))[0]["Status"];
  EXPECT_LE(status["dbSize"].get<std::uint64_t>(), 17U << 20U);
}

TEST(BenchRefuses, AllWrongFlagsAtOnce) {
  const auto refused = kit::run_command({kit::monitor_binary(), "bench", "wirte", "--clinets=4",
                                         "--ops=x", "--preset=xxl", "-w", "xml", "--margin=7"});
  EXPECT_EQ(refused.status.code, 2);
  for (const auto* part : {"did you mean write?", "did you mean --clients?", "--ops", "--preset",
                           "simple, json, csv or etcd", "--margin"})
    EXPECT_THAT(refused.err, HasSubstr(part));
  const auto rules = kit::run_command({kit::monitor_binary(), "bench", "--ramp-to=5"});
  EXPECT_EQ(rules.status.code, 2) << rules.err;
  EXPECT_EQ(
      kit::run_command({kit::monitor_binary(), "bench", "compare", "/nowhere.json"}).status.code,
      2);
  EXPECT_THAT(kit::run_command({kit::monitor_binary(), "bench", "--help-all"}).out,
              AllOf(HasSubstr("Exit code"), HasSubstr("--abort-p99"), HasSubstr("compare")));
}

TEST(BenchRefuses, AnUnhealthyCluster) {
  EtcdCluster cluster;
  cluster.kill(2);
  const auto run = [&](std::vector<std::string> more) {
    std::vector<std::string> argv{
        kit::monitor_binary(), "bench", "read", "--ops=200",
        fmt::format("--endpoints={},{}", cluster.endpoint(0), cluster.endpoint(1))};
    argv.insert(argv.end(), more.begin(), more.end());
    return kit::run_command(std::move(argv), {}, 60s);
  };
  const auto refused = run({});
  EXPECT_EQ(refused.status.code, 3);
  EXPECT_THAT(refused.err, AllOf(HasSubstr("MemberUnreachable"), HasSubstr("--force")));
  const auto forced = run({"--force"});
  EXPECT_EQ(forced.status.code, 0) << forced.err;
  EXPECT_THAT(forced.err, HasSubstr("warning: MemberUnreachable"));
  cluster.kill(1);
  const auto hopeless = run({"--force"});
  EXPECT_EQ(hopeless.status.code, 3);
  EXPECT_THAT(hopeless.err, HasSubstr("quorum"));
}

// Operations hang until there is a new leader; no answer reports that the old one has failed.
TEST(BenchEnds, WhenTheLeaderFails) {
  EtcdCluster cluster;
  kit::Program running({kit::monitor_binary(), "bench", "write", "--duration=60s",
                        "--progress=json",
                        fmt::format("--endpoints={},{},{}", cluster.endpoint(0),
                                    cluster.endpoint(1), cluster.endpoint(2))});
  ASSERT_TRUE(running.await_text("\"phase\":\"measuring\"")) << running.err();
  cluster.kill(cluster.leader());
  const auto ended = running.wait(15s);
  ASSERT_TRUE(ended) << running.err();
  EXPECT_EQ(ended->code, 4) << running.out() << running.err();
  EXPECT_THAT(running.out(), AllOf(HasSubstr("aborted: the leader changed"),
                                   HasSubstr("the leader changed "), HasSubstr("into the run")));
}

// The member executes its pending writes when it resumes, after the keys were deleted.
TEST(BenchEnds, LaterRunsReportKeysOfAHungMember) {
  EtcdCluster cluster;
  const auto follower = (cluster.leader() + 1) % 3;
  // The member that hangs is the first endpoint.
  const auto endpoints =
      fmt::format("--endpoints={},{},{}", cluster.endpoint(follower),
                  cluster.endpoint((follower + 1) % 3), cluster.endpoint((follower + 2) % 3));
  const std::vector<std::string> write{kit::monitor_binary(), "bench", "write", endpoints};
  const auto with = [&write](std::vector<std::string> more) {
    more.insert(more.begin(), write.begin(), write.end());
    return more;
  };
  kit::Program running(
      with({"--duration=2s", "--timeout=500ms", "--dial-timeout=1s", "--progress=json"}));
  ASSERT_TRUE(running.await_text("\"phase\":\"measuring\"")) << running.err();
  cluster.stop(follower);
  const auto ended = running.wait(15s);
  cluster.cont(follower);
  ASSERT_TRUE(ended) << running.err();
  EXPECT_EQ(ended->code, 0) << running.err();
  EXPECT_THAT(running.err(), HasSubstr("may still apply writes from this run"));

  const auto refused = kit::run_command(with({"--ops=20"}), {}, 60s);
  EXPECT_EQ(refused.status.code, 3);
  EXPECT_THAT(refused.err, HasSubstr("left behind"));
  const auto cleared = kit::run_command(with({"--ops=20", "--clear-prefix"}), {}, 60s);
  EXPECT_EQ(cleared.status.code, 0) << cleared.err;
  EXPECT_THAT(cluster.etcdctl({"get", "--prefix", kPrefix, "--keys-only"}), IsEmpty());
}

// With this dial timeout, the run cannot end if any of its steps connects to the frozen member.
TEST(BenchStarts, WithoutAFrozenEndpoint) {
  EtcdCluster cluster;
  const auto frozen = cluster.follower();
  const auto second = cluster.endpoint((frozen + 1) % 3);
  const auto third = cluster.endpoint((frozen + 2) % 3);
  cluster.stop(frozen);
  const auto run = kit::run_command(
      {kit::monitor_binary(), "bench", "write", "--ops=20", "--force", "--dial-timeout=5m", "-w",
       "json", fmt::format("--endpoints={},{},{}", cluster.endpoint(frozen), second, third)},
      {}, 60s);
  cluster.cont(frozen);
  ASSERT_EQ(run.status.code, 0) << run.err;
  const auto result = json::parse(run.out);
  EXPECT_EQ(result["successful"], 20);
  EXPECT_EQ(result["endpoints"], json::array({second, third}));
  EXPECT_THAT(result["notes"].dump(), HasSubstr(cluster.endpoint(frozen) + " was left out"));
  EXPECT_THAT(cluster.etcdctl({"get", "--prefix", kPrefix, "--keys-only"}), IsEmpty());
}

// All users of a machine can read the command lines of processes, and root their environment.
TEST(BenchChild, GetsSecretsByPipe) {
  const TempDir dir;
  kit::CertificateAuthority authority(dir.path());
  EtcdCluster cluster(
      {.members = 1, .tls = authority.etcd_tls(kit::CertificateAuthority::ClientAuth::kNo)});
  cluster.enable_auth("root-password", {{"bench", "hunter2", "readwrite"}});
  const Monitor monitor({.flags = {"--endpoints=" + cluster.endpoint(0),
                                   "--cacert=" + authority.ca(), "--user=bench:hunter2"}});
  ASSERT_EQ(kit::fetch(monitor.url(kPath), {"-X", "POST", "-H", "Content-Type: application/json",
                                            "-d", R"({"type": "write", "duration": "2s"})"})
                .status,
            202);
  const auto one = std::string(kPath) + "/1";
  const auto children = kit::run_checked({"ps", "-o", "args", "e", "-A"});
  std::istringstream lines(children);
  std::string line;
  bool seen = false;
  while (std::getline(lines, line)) {
    if (line.find("--config=/dev/stdin") == std::string::npos) continue;
    seen = true;
    EXPECT_THAT(line, Not(HasSubstr("hunter2")));
  }
  EXPECT_TRUE(seen) << children;
  EXPECT_TRUE(kit::eventually([&] { return monitor.json(one)["state"] != "running"; }, 30s));
  const auto done = monitor.json(one);
  EXPECT_EQ(done["state"], "finished") << done.dump(1);
  EXPECT_GT(done["result"]["successful"], 0);
}

}  // namespace
}  // namespace etcdmon
