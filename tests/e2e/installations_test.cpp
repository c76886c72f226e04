// Clusters as people have them: with one endpoint, with changing configurations, with other
// clients.
#include <csignal>
#include <functional>
#include <stdexcept>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "kit/command.hpp"
#include "kit/etcd_cluster.hpp"
#include "kit/monitor.hpp"
#include "kit/temp_dir.hpp"

namespace etcdmon {
namespace {

using namespace std::chrono_literals;
using kit::EtcdCluster;
using kit::Monitor;
using kit::TempDir;
using nlohmann::json;
using testing::HasSubstr;

bool is_well(const json& status) {
  return status["healthy"] == true;
}

auto mentions(std::string text) {
  return [text = std::move(text)](const json& page) {
    return page.dump().find(text) != std::string::npos;
  };
}

TEST(Installations, AReloadAddsAndRemovesClusters) {
  const EtcdCluster cluster;
  const EtcdCluster other({.members = 1});
  const TempDir dir;
  const auto big = fmt::format("  - {{name: big, endpoints: ['{}']}}\n", cluster.endpoint(0));
  const auto small = fmt::format("  - {{name: small, endpoints: ['{}']}}\n", other.endpoint(0));
  const auto write = [&dir](const std::string& clusters) {
    return dir.write("config.yaml",
                     fmt::format("clusters:\n{}backup: {{directory: '{}/backups'}}\nalerts:\n"
                                 "  rules: [{{alert: Always, expr: up == 1, for: 0s}}]\n",
                                 clusters, dir.path().string()));
  };
  Monitor monitor({.flags = {"--config=" + write(big)}});
  const auto reload = [&](const std::string& clusters, std::size_t count) {
    write(clusters);
    monitor.program().signal(SIGHUP);
    const auto has_all = [count](const json& page) { return page["clusters"].size() == count; };
    monitor.until(has_all, 10s, "the reload", "/api/v1/clusters");
  };
  const auto has_backup = [](const json& page) { return !page["backups"].empty(); };
  monitor.until(is_well, 10s, "big");
  // The second round finds what the first one has saved.
  for (int round = 0; round < 2; ++round) {
    reload(small + big, 2);
    monitor.until(is_well, 10s, "small", "/api/v1/cluster/status?cluster=small");
    monitor.until(has_backup, 30s, "a backup", "/api/v1/backups?cluster=small");
    for (const std::string page : {"objectives", "anomalies", "repairs"})
      EXPECT_EQ(kit::fetch(monitor.url("/api/v1/" + page + "?cluster=small")).status, 200) << page;
    const auto fires = [](const json& page) {
      return page.dump().find("Always") != std::string::npos;
    };
    monitor.until(fires, 30s, "an alert", "/api/v1/alerts?cluster=small&state=firing");

    reload(big, 1);
    EXPECT_EQ(kit::fetch(monitor.url("/api/v1/cluster/status?cluster=small")).status, 404);
    ASSERT_TRUE(monitor.program().await_text("small was removed from the configuration", 5s));
    const auto has_no_metrics = [&monitor] {
      return kit::fetch(monitor.url("/metrics")).body.find("\"small\"") == std::string::npos;
    };
    EXPECT_TRUE(kit::eventually(has_no_metrics, 5s));
    EXPECT_TRUE(is_well(monitor.json("/api/v1/cluster/status")));
  }
}

TEST(Installations, OneEndpointIsEnoughWhileItIsDown) {
  EtcdCluster cluster({.members = 4});
  const TempDir dir;
  const auto write = [&](std::size_t member) {
    return dir.write("config.yaml",
                     fmt::format("etcd: {{endpoints: ['{0}'], distribution: kubeadm}}\n"
                                 "storage: {{directory: '{1}'}}\n"
                                 "backup: {{directory: '{1}/backups', interval: 0s}}\n",
                                 cluster.endpoint(member), dir.path().string()));
  };
  const auto config = "--config=" + write(0);
  const auto run = [&config](std::vector<std::string> words) {
    words.insert(words.begin(), kit::monitor_binary());
    words.push_back(config);
    return kit::run_command(std::move(words));
  };
  {
    Monitor first({.flags = {config}});
    first.until(is_well, 15s, "healthy");
    EXPECT_THAT(kit::fetch(first.url("/docs/runbooks/QuorumLost.md")).body,
                HasSubstr("systemctl start kubelet"));
    first.program().signal(SIGTERM);
    ASSERT_TRUE(first.program().wait(10s));
  }
  const auto removed = cluster.member(3).name;
  cluster.move_leader(1);
  cluster.remove(3);
  cluster.kill(0);

  EXPECT_THAT(run({"check", "--all"}).out, HasSubstr("2 of 3 voting members available"));
  const auto backup = run({"backup", "now", "--no-verify"});
  EXPECT_EQ(backup.status.code, 0) << backup.err;
  const auto replace = run({"member", "replace", cluster.member(0).name, "--dry-run"});
  EXPECT_EQ(replace.status.code, 0) << replace.out << replace.err;

  Monitor again({.flags = {config}});
  again.until(mentions("One more failure"), 20s, "the two others");
  again.until(mentions(removed + " was removed"), 20s, "the change", "/api/v1/events");
  write(1);
  again.program().signal(SIGHUP);
  const auto has_new_endpoint = [&cluster](const json& status) {
    return status["endpoints"].size() == 1 && status["endpoints"][0]["url"] == cluster.endpoint(1);
  };
  again.until(has_new_endpoint, 15s, "the new endpoint");
}

TEST(Installations, DifferentJwtKeysAreReportedUntilTheyAreEqual) {
  const TempDir dir;
  const auto key = (dir.path() / "jwt.key").string();
  const auto make_key = [&key] {
    kit::run_checked(
        {"openssl", "ecparam", "-name", "prime256v1", "-genkey", "-noout", "-out", key});
  };
  make_key();
  EtcdCluster cluster({.flags = {{"auth-token", "jwt,sign-method=ES256,ttl=10s,priv-key=" + key}}});
  cluster.enable_auth("root-password");
  const auto config =
      dir.write("config.yaml",
                fmt::format("etcd: {{endpoints: ['{}'], user: root, password: root-password}}\n"
                            "monitoring: {{health_check_interval: 5s}}\n",
                            cluster.endpoint(0)));
  Monitor monitor({.flags = {"--config=" + config}});
  monitor.until(is_well, 15s, "healthy");
  const auto is_reported = mentions("TokenKeysDiffer");
  make_key();
  cluster.restart(2);
  monitor.until(is_reported, 60s, "the different keys");
  cluster.restart(0);
  cluster.restart(1);
  monitor.until(std::not_fn(is_reported), 60s, "the end");
}

TEST(Installations, CheckSaysThatTheGatewayIsOff) {
  for (const bool is_on : {true, false}) {
    const EtcdCluster cluster(
        {.members = 1, .flags = {{"enable-grpc-gateway", is_on ? "true" : "false"}}});
    const auto check =
        kit::run_command({kit::monitor_binary(), "check", "--endpoints=" + cluster.endpoint(0)});
    EXPECT_EQ(check.status.code, 0);
    EXPECT_EQ(check.out.find("GatewayOff") == std::string::npos, is_on) << check.out;
  }
}

TEST(Installations, AFullDatabaseNamesTheKeyThatWasRewritten) {
  EtcdCluster cluster({.members = 1, .quota_bytes = 4 << 20});
  const std::string value(500'000, 'x');
  const auto is_full = [&] {
    try {
      cluster.etcdctl({"put", "/app/status"}, value);
      return false;
    } catch (const std::runtime_error&) {
      return true;
    }
  };
  ASSERT_TRUE(kit::eventually(is_full, 30s));
  const auto check =
      kit::run_command({kit::monitor_binary(), "check", "--endpoints=" + cluster.endpoint(0)});
  EXPECT_THAT(check.out, HasSubstr("Nearly all of the recently written data went to /app/"));
  EXPECT_THAT(check.out, HasSubstr("--auto-compaction-retention"));
}

}  // namespace
}  // namespace etcdmon
