// Alert details for operators: delivery attempts, test messages, rules without data, age of
// backups.
#include <algorithm>
#include <chrono>
#include <filesystem>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "kit/command.hpp"
#include "kit/etcd_cluster.hpp"
#include "kit/fake_http_server.hpp"
#include "kit/monitor.hpp"
#include "kit/temp_dir.hpp"

namespace etcdmon {
namespace {

using namespace std::chrono_literals;
using kit::FakeHttpServer;
using kit::Monitor;
using nlohmann::json;
using testing::AllOf;
using testing::HasSubstr;

class AlertStories : public testing::Test {
 protected:
  std::string config(const std::string& more_channels = {}) {
    return dir_.write(
        "config.yaml",
        fmt::format(
            "clusters:\n  - name: prod\n    endpoints: [{}]\n    backup_directory: {}\n"
            "monitoring: {{metrics_interval: 1s, pulse_interval: {}}}\nstorage:\n  directory: {}\n"
            "alerts:\n  rules:\n"
            "    - {{name: DeadRule, for: 0s}}\n"
            "    - {{name: BackupAge, for: 0s}}\n"
            "    - {{alert: Misspelt, expr: etcd_server_has_leeder > 0}}\n"
            "    - {{alert: HasLeader, expr: etcd_server_has_leader > 0}}\n"
            "    - {{alert: Applies, expr: 'rate(etcd_server_proposals_applied_total[1m]) "
            ">= 0'}}\n"
            "  webhook:\n    enabled: true\n    url: {}\n"
            "    body: '{{\"text\": \"{{{{title}}}}\"}}'\n{}",
            cluster_.endpoint(0), dir_.file("backups"), pulse_, dir_.file("state"),
            receiver_.url() + hook_, more_channels));
  }
  // Waits until this rule fires for `subject`, and returns the alert.
  static json firing(const Monitor& monitor, const std::string& rule, const std::string& subject) {
    json found;
    monitor.until(
        [&](const json& answer) {
          for (const auto& alert : answer["alerts"]) {
            if (alert["rule"] == rule && alert["subject"] == subject && alert["state"] == "firing")
              found = alert;
          }
          return !found.is_null();
        },
        20s, rule, "/api/v1/alerts");
    return found;
  }

  kit::TempDir dir_;
  std::string hook_ = "/hook";
  std::string pulse_ = "1s";
  FakeHttpServer receiver_;
  kit::EtcdCluster cluster_{{.members = 1}};
};

TEST_F(AlertStories, EachDeliveryAttemptIsListed) {
  receiver_.when("/hook", {FakeHttpServer::Reply{.status = 503}, FakeHttpServer::Reply{}});
  Monitor monitor({.flags = {"--config=" + config()}});
  const auto dead = firing(monitor, "DeadRule", "Misspelt");
  EXPECT_THAT(dead["summary"].get<std::string>(), HasSubstr("etcd_server_has_leeder"));
  const std::string id = firing(monitor, "HasLeader", "m1")["id"];
  const auto story = monitor.until(
      [](const json& page) {
        return !page["deliveries"].empty() && page["deliveries"][0]["result"] == "delivered";
      },
      20s, "delivered", "/api/v1/alerts/" + id);
  EXPECT_EQ(story["transitions"].back()["what"], "firing");
  const auto all = monitor.json("/api/v1/alerts/deliveries")["deliveries"];
  EXPECT_EQ(all.back()["status"], 503) << all.dump(1);
  EXPECT_EQ(all.back()["result"], "retry");
  EXPECT_THAT(receiver_.requests("/hook").front().body,
              testing::MatchesRegex(R"(\{"text": ".*prod.*"\})"));
  const auto shown =
      kit::run_checked({kit::monitor_binary(), "alerts", "show", id, "--server=" + monitor.url()});
  EXPECT_THAT(shown, AllOf(HasSubstr("warning HasLeader on prod"), HasSubstr("-> webhook")));
}

TEST_F(AlertStories, ATestMessageReportsEachStep) {
  receiver_.when("/hook", FakeHttpServer::Reply{.status = 404, .body = "no such channel"});
  const auto tried = kit::run_command(
      {kit::monitor_binary(), "alerts", "test", "webhook", "--config=" + config()});
  EXPECT_EQ(tried.status.code, 1);
  EXPECT_THAT(tried.out, AllOf(HasSubstr("connect   ok"), HasSubstr("HTTP 404"),
                               HasSubstr("not delivered: HTTP 404: no such channel")));
  Monitor monitor({.flags = {"--config=" + config()}});
  const auto answer = json::parse(kit::run_checked(
      {"curl", "-sS", "-d", R"({"channel": "webhook"})", monitor.url("/api/v1/alerts/test")}));
  EXPECT_EQ(answer["steps"].back()["step"], "answer") << answer.dump(1);
  EXPECT_EQ(answer["delivered"], false);
}

TEST_F(AlertStories, TheNewestValidSnapshotIsTheLastBackup) {
  const auto folder = dir_.file("backups");
  std::filesystem::create_directories(folder);
  cluster_.put("key", "value");
  cluster_.etcdctl_at(0, {"snapshot", "save", folder + "/good.db"});
  dir_.write("backups/bad.db", "half a snapshot");
  const auto now = std::filesystem::file_time_type::clock::now();
  std::filesystem::last_write_time(folder + "/good.db", now - 2h);
  std::filesystem::last_write_time(folder + "/bad.db", now - 1h);
  const auto backup = [](const Monitor& monitor, const std::string& source) {
    return monitor.until(
        [&](const json& status) {
          return status["backup"]["source"].dump().find(source) != std::string::npos;
        },
        10s, source)["backup"];
  };
  {
    Monitor monitor({.flags = {"--config=" + config()}});
    const auto found = backup(monitor, "good.db");
    EXPECT_EQ(found["state"], "known");
    EXPECT_THAT(found["trouble"].get<std::string>(), HasSubstr("bad.db"));
    const auto rules = kit::run_checked(
        {kit::monitor_binary(), "rules", "list", "--server=" + monitor.url(), "-w", "json"});
    EXPECT_THAT(rules, HasSubstr("BackupAge"));
    kit::run_checked({"curl", "-sSf", "-X", "POST", monitor.url("/api/v1/cluster/backup")});
    backup(monitor, "reported");
    ASSERT_TRUE(monitor.program().terminate());
  }
  Monitor again({.flags = {"--config=" + config()}});
  backup(again, "reported");
}

TEST_F(AlertStories, AFolderWithoutAValidSnapshotIsNoBackup) {
  std::filesystem::create_directories(dir_.file("backups"));
  dir_.write("backups/bad.db", "half a snapshot");
  const auto now = std::filesystem::file_time_type::clock::now();
  std::filesystem::last_write_time(dir_.file("backups/bad.db"), now - 40h);
  Monitor monitor({.flags = {"--config=" + config()}});
  EXPECT_EQ(firing(monitor, "BackupAge", "")["summary"],
            "There has been no valid backup of prod for 40 h.");
}

TEST_F(AlertStories, AFileThatCannotBeReadMayBeABackup) {
  std::filesystem::create_directories(dir_.file("backups"));
  dir_.write("backups/etcd.db.age", "age-encryption.org/v1");
  const auto now = std::filesystem::file_time_type::clock::now();
  std::filesystem::last_write_time(dir_.file("backups/etcd.db.age"), now - 40h);
  Monitor monitor({.flags = {"--config=" + config()}});
  EXPECT_EQ(firing(monitor, "BackupAge", "")["summary"],
            "No valid backup of prod from the last 40 h was found.");
}

TEST_F(AlertStories, AcknowledgementsAndSilencesSurviveARestart) {
  std::string id;
  {
    Monitor monitor({.flags = {"--config=" + config()}});
    id = firing(monitor, "HasLeader", "m1")["id"];
    const auto server = "--server=" + monitor.url();
    kit::run_checked({kit::monitor_binary(), "alerts", "ack", id, "--by=ann", server});
    kit::run_checked(
        {kit::monitor_binary(), "alerts", "silence", "add", "rule=Misspelt", "--for=1h", server});
    ASSERT_TRUE(monitor.program().terminate());
  }
  Monitor again({.flags = {"--config=" + config()}});
  const auto acknowledged = again.json("/api/v1/alerts/acks")["acknowledgements"];
  ASSERT_EQ(acknowledged.size(), 1U);
  EXPECT_EQ(acknowledged[0]["alert_id"], id);
  EXPECT_EQ(acknowledged[0]["by"], "ann");
  EXPECT_EQ(again.json("/api/v1/silences")["silences"][0]["state"], "active");
}

TEST_F(AlertStories, AReloadChangesChannelsAndRoutes) {
  Monitor monitor({.flags = {"--config=" + config()}});
  const auto received = [&](const char* path) {
    return kit::eventually([&] { return !receiver_.requests(path).empty(); }, 10s);
  };
  const std::string id = firing(monitor, "HasLeader", "m1")["id"];
  ASSERT_TRUE(received("/hook")) << monitor.with_output("no notification");
  hook_ = "/moved";
  config("  routing: {routes: [{name: page, channels: [pager]}]}\n");
  monitor.program().signal(SIGHUP);
  ASSERT_TRUE(monitor.program().await_text("there is no channel", 5s))
      << monitor.with_output("the invalid route was accepted");
  config("  routing: {repeat_interval: 1h}\n");
  monitor.program().signal(SIGHUP);
  ASSERT_TRUE(monitor.program().await_text("4h -> 1h", 5s)) << monitor.with_output("not reloaded");
  kit::run_checked({kit::monitor_binary(), "alerts", "ack", id, "--server=" + monitor.url()});
  // The end of the refused reload goes there too.
  const auto is_acknowledged = [&] {
    return std::ranges::any_of(receiver_.requests("/moved"), [](const auto& request) {
      return request.body.find("Acknowledged") != std::string::npos;
    });
  };
  EXPECT_TRUE(kit::eventually(is_acknowledged, 10s))
      << monitor.with_output("the acknowledgement was not sent");
}

// A rate is unknown until two pages were read.
TEST_F(AlertStories, AFiringAlertDoesNotResolveWhenItsClusterIsReloaded) {
  Monitor monitor({.flags = {"--config=" + config()}});
  const std::string id = firing(monitor, "Applies", "m1")["id"];
  pulse_ = "500ms";
  config();
  monitor.program().signal(SIGHUP);
  ASSERT_TRUE(monitor.program().await_text("1s -> 500ms", 5s))
      << monitor.with_output("not reloaded");
  const auto has_value = [](const json& answer) {
    return std::ranges::any_of(answer["rules"], [](const json& rule) {
      return rule["name"] == "Applies" && !rule["value"].is_null();
    });
  };
  monitor.until(has_value, 20s, "the rate", "/api/v1/rules");
  const auto story = monitor.json("/api/v1/alerts/" + id);
  EXPECT_EQ(story["transitions"].size(), 1U) << story.dump(1);
}

TEST_F(AlertStories, ASilenceIsSentToPagerdutyAsAChange) {
  const auto pagerduty =
      fmt::format("  pagerduty: {{enabled: true, routing_key: \"{}\", url: \"{}/v2/enqueue\"}}\n",
                  std::string(32, '0'), receiver_.url());
  Monitor monitor({.flags = {"--config=" + config(pagerduty)}});
  kit::run_checked({kit::monitor_binary(), "alerts", "silence", "add", "cluster=prod", "--for=1h",
                    "--comment=new disks", "--server=" + monitor.url()});
  const auto changes = [&] { return receiver_.requests("/v2/change/enqueue"); };
  ASSERT_TRUE(kit::eventually([&] { return !changes().empty(); }, 10s))
      << monitor.with_output("no change event");
  EXPECT_THAT(changes().front().body,
              AllOf(HasSubstr("prod: maintenance until"), HasSubstr("new disks")));
}

}  // namespace
}  // namespace etcdmon
