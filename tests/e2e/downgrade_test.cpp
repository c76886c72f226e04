// A downgrade: the program of an earlier release reads all that today's program has stored.
#include <algorithm>
#include <chrono>
#include <filesystem>
#include <map>
#include <regex>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/clock.hpp"
#include "base/rfc3339.hpp"
#include "base/testing/folders.hpp"
#include "e2e/released.hpp"
#include "kit/command.hpp"
#include "kit/etcd_cluster.hpp"
#include "kit/fake_http_server.hpp"
#include "kit/monitor.hpp"
#include "kit/postgres_server.hpp"
#include "kit/redis_server.hpp"
#include "kit/temp_dir.hpp"

namespace etcdmon::released {
namespace {

using namespace std::chrono_literals;
using kit::FakeHttpServer;
using testing::IsEmpty;

// The paths of answers that list records, with the members of these that may change.
using Answers = std::map<std::string, std::set<std::string>>;

const std::string kAlerts = "/api/v1/alerts";
// The first three are updated with each evaluation, the last one with each delivery.
const std::set<std::string> kUpdated = {"summary", "detail", "value", "notified"};

// The records of today's answer that the release does not show, or shows with other values. Its
// records may have fewer members.
Differences unread_records(const nlohmann::json& today, const nlohmann::json& release,
                           std::set<std::string> ignored) {
  ignored.insert("headline");  // it is not stored, and each release has its own wording
  Differences unread;
  for (const auto& [name, records] : today.items()) {
    if (!records.is_array()) continue;
    for (const auto& record : records) {
      // Pending alerts begin later, since the time without a monitor does not count.
      if (record.value("state", "") == "pending") continue;
      const bool is_read = std::ranges::any_of(release.at(name), [&](const nlohmann::json& other) {
        return lost_values(other, record, ignored).empty();
      });
      if (!is_read) unread.push_back(fmt::format("{}: {}", name, record.dump()));
    }
  }
  return unread;
}

// Releases up to 0.11.0 show the details of an audit entry as a second line of its `what`.
nlohmann::json without_audit_details(const nlohmann::json& answer) {
  const std::regex details(R"re(\\n\{\\".*?\\"\})re");
  return nlohmann::json::parse(std::regex_replace(answer.dump(), details, ""));
}

class NightlyDowngrade : public ReleaseTest {
 protected:
  void SetUp() override {
    if (!std::filesystem::exists(released_program_))
      GTEST_SKIP() << released_program_ << " does not exist: run scripts/fetch/get-released.sh "
                   << GetParam();
    webhook_.when("/hook", FakeHttpServer::Reply{.status = 503});
  }
  // An alert fires as long as the cluster runs. `more` is added to the configuration.
  void configure(const std::string& more) {
    dir_.write("config.yaml",
               fmt::format("clusters: [{{name: prod, endpoints: [\"{}\"]}}]\n"
                           "monitoring: {{metrics_interval: 1s}}\nstorage:\n  directory: {}\n{}"
                           "alerts:\n  webhook: {{enabled: true, url: \"{}/hook\"}}\n"
                           "  rules: [{{alert: Up, expr: etcdmon_member_up == 1, for: 0s, "
                           "labels: {{severity: critical}}}}]\n",
                           cluster_.endpoint(0), dir_.file("state"), more, webhook_.url()));
  }
  kit::Monitor start(std::string program) const {
    return kit::Monitor({.flags = {"--config=" + dir_.file("config.yaml")},
                         .curl = user_,
                         .program = std::move(program)});
  }
  // Runs a command of today's program on the monitor's own machine.
  std::string run(std::vector<std::string> words, std::string input = {}) const {
    words.insert(words.begin(), kit::monitor_binary());
    words.push_back("--config=" + dir_.file("config.yaml"));
    return kit::run_checked(std::move(words), std::move(input));
  }
  // The id of the alert, once the webhook has refused its notification.
  std::string await_alert(const kit::Monitor& monitor) const {
    const auto answer = monitor.until(
        [](const nlohmann::json& page) {
          return !page["alerts"].empty() && page["alerts"][0]["state"] == "firing";
        },
        20s, "the alert", kAlerts);
    EXPECT_TRUE(webhook_.await_requests(1)) << monitor.with_output("no notification");
    return answer["alerts"][0]["id"];
  }
  // The number of requests that report the alert as new.
  long reports() const {
    const auto requests = webhook_.requests("/hook");
    return std::ranges::count_if(requests, [](const FakeHttpServer::Request& request) {
      return nlohmann::json::parse(request.body)["why"] == "new";
    });
  }
  // The first values of a metric, which do not change any more.
  static std::string metrics_path(const kit::Monitor& today) {
    const auto until = SystemClock{}.now().wall;
    const auto path =
        fmt::format("/api/v1/metrics/history?metric=db_size_bytes&from={}&to={}&step=1s",
                    to_rfc3339(until - 1min), to_rfc3339(until));
    today.until([](const nlohmann::json& answer) { return !answer["series"].empty(); }, 10s,
                "values", path);
    std::this_thread::sleep_for(1s);
    return path;
  }
  // Stops today's program, and reads its data with that of the release.
  void expect_all_read(kit::Monitor& today, const Answers& answers) {
    const auto metrics = metrics_path(today);
    const auto values = today.json(metrics);
    std::map<std::string, nlohmann::json> stored;
    for (const auto& [path, ignored] : answers) stored[path] = today.json(path);
    ASSERT_TRUE(today.program().terminate()) << today.with_output("does not stop");
    webhook_.when("/hook", FakeHttpServer::Reply{});
    const auto refused = reports();
    const auto release = start(released_program_);
    for (const auto& [path, ignored] : answers) {
      const auto read = without_audit_details(release.json(path));
      EXPECT_THAT(unread_records(stored[path], read, ignored), IsEmpty()) << path;
    }
    EXPECT_THAT(lost_values(values, release.json(metrics)), IsEmpty());
    EXPECT_EQ(kit::fetch(release.url("/api/v1/clusters"), token_).status, 200);
    EXPECT_TRUE(kit::eventually([&] { return reports() > refused; }, 20s))
        << release.with_output("the queued notification was not sent");
    EXPECT_FALSE(kit::eventually([&] { return reports() > refused + 1; }, 1s)) << "sent twice";
  }

  const std::string released_program_ =
      testing_folders::source() + "/.deps/etcd-monitor-" + GetParam();
  kit::TempDir dir_;
  kit::EtcdCluster cluster_{{.members = 1}};
  FakeHttpServer webhook_;
  // Arguments of curl for a user and for a token; empty without authentication.
  std::vector<std::string> user_;
  std::vector<std::string> token_;
};

TEST_P(NightlyDowngrade, TheReleaseReadsFiles) {
  configure("api: {host: 127.0.0.1, auth: {enabled: true}}\n");
  run({"user", "add", "ann", "--role=admin"}, "correct horse battery\n");
  auto token = run({"token", "create", "ci", "--role=admin"});
  token.erase(token.find('\n'));
  token_ = {"-H", "Authorization: Bearer " + token};
  user_ = {"-u", "ann:correct horse battery"};
  auto today = start(kit::monitor_binary());
  const auto alert = await_alert(today);
  const auto change = [&](std::vector<std::string> words) {
    words.insert(words.begin(), {kit::monitor_binary(), "alerts"});
    words.insert(words.end(), {"--server=" + today.url(), "--token=" + token});
    kit::run_checked(std::move(words));
  };
  change({"silence", "add", "rule=Other", "--for=1h"});
  change({"ack", alert, "--comment=on it"});
  expect_all_read(today, {{kAlerts, kUpdated},
                          {"/api/v1/alerts/history", {}},
                          {"/api/v1/alerts/acks", {}},
                          {"/api/v1/alerts/deliveries", {}},
                          {"/api/v1/incidents", {}},
                          {"/api/v1/silences", {}},
                          {"/api/v1/audit", {}},
                          {"/api/v1/events", {}}});
}

TEST_P(NightlyDowngrade, TheReleaseReadsPostgresqlAndRedis) {
  kit::PostgresServer database;
  database.start();
  kit::RedisServer redis;
  redis.start();
  configure(
      fmt::format("  type: postgres\n  postgres: {{url: \"{}\"}}\n"
                  "queue: {{type: redis, redis: {{url: \"{}\"}}}}\n",
                  database.url(), redis.url()));
  auto today = start(kit::monitor_binary());
  await_alert(today);
  today.until([](const nlohmann::json& events) { return !events["events"].empty(); }, 20s,
              "an event", "/api/v1/events");
  expect_all_read(today, {{kAlerts, kUpdated}, {"/api/v1/events", {}}});
}

// The releases whose program scripts/fetch/get-released.sh can build.
INSTANTIATE_TEST_SUITE_P(Releases, NightlyDowngrade, testing::ValuesIn(versions_with("commit.txt")),
                         VersionName());

using NightlyDowngradeAfterDeletion = NightlyDowngrade;

TEST_P(NightlyDowngradeAfterDeletion, TheReleaseListsAndUndoesIt) {
  const std::string deletions = "/api/v1/kv/deletions";
  const auto has_backup = [](const nlohmann::json& page) {
    return !page["deletions"].empty() && !page["deletions"][0]["backup"].is_null();
  };
  std::string puts;
  for (int i = 0; i < 100; ++i) puts += fmt::format("put /shop/{0} value{0}\n", i);
  cluster_.etcdctl({"txn"}, "\n" + puts + "\n\n");
  const auto keys = cluster_.etcdctl({"get", "--prefix", "/shop/"});
  configure(fmt::format("backup: {{directory: {}, interval: 0s}}\n", dir_.file("backups")));
  auto today = start(kit::monitor_binary());
  metrics_path(today);  // the monitor has seen the keys
  cluster_.etcdctl({"del", "--prefix", "/shop/"});
  const auto listed = today.until(has_backup, 60s, "the backup of the deletion", deletions);
  ASSERT_TRUE(today.program().terminate()) << today.with_output("does not stop");

  const auto ctl = [this](const std::string& program, std::vector<std::string> words) {
    words.insert(words.begin(), {program, "ctl", "--endpoints=" + cluster_.endpoint(0)});
    kit::run_checked(std::move(words));
  };
  ctl(kit::monitor_binary(), {"deletions", "--snapshot-dir=" + dir_.file("saved")});
  // An earlier release would take saved values for a whole snapshot, so it must not find them
  // itself.
  const auto saved_history =
      "--file=" + std::filesystem::directory_iterator(dir_.file("saved"))->path().string();
  const auto release = start(released_program_);
  EXPECT_THAT(unread_records(listed, release.until(has_backup, 20s, "the deletion", deletions),
                             {"recovery", "command"}),
              IsEmpty());

  const auto backup =
      dir_.file("backups/prod/" + listed["deletions"][0]["backup"].get<std::string>());
  for (const auto& source : {saved_history, "--file=" + backup}) {
    // Afterwards, etcd itself no longer has the values.
    const auto put = nlohmann::json::parse(cluster_.etcdctl({"put", "other", "1", "-w=json"}));
    cluster_.etcdctl({"compact", "--physical", put["header"]["revision"].dump()});
    ctl(released_program_, {"undelete", "--prefix", "/shop/", "--yes", source});
    EXPECT_EQ(cluster_.etcdctl({"get", "--prefix", "/shop/"}), keys) << source;
    cluster_.etcdctl({"del", "--prefix", "/shop/"});
  }
}

INSTANTIATE_TEST_SUITE_P(Releases, NightlyDowngradeAfterDeletion,
                         testing::ValuesIn(versions_with("saved-history")), VersionName());

using NightlyDowngradeWithChangeLog = NightlyDowngrade;

TEST_P(NightlyDowngradeWithChangeLog, TheReleaseExtractsEachRevision) {
  const std::string backups = "/api/v1/backups";
  configure(fmt::format("backup: {{directory: {}}}\n", dir_.file("backups")));
  auto today = start(kit::monitor_binary());
  today.until(
      [](const nlohmann::json& page) {
        return !page["backups"].empty() && page["changes"]["state"] == "capturing";
      },
      60s, "a backup and the capture", backups);
  std::map<int, std::string> values;
  for (const auto* value : {"one", "two", "three"}) {
    const auto put = nlohmann::json::parse(cluster_.etcdctl({"put", "key", value, "-w=json"}));
    values[put["header"]["revision"].get<int>()] = value;
  }
  today.until(
      [&](const nlohmann::json& page) {
        return page["changes"]["stored_revision"] == values.rbegin()->first;
      },
      90s, "the stored changes", backups);
  ASSERT_TRUE(today.program().terminate()) << today.with_output("does not stop");

  for (const auto& [revision, value] : values) {
    const auto file = "--file=" + dir_.file(value + ".db");
    kit::run_checked({released_program_, "backup", "extract", fmt::format("--rev={}", revision),
                      file, "--config=" + dir_.file("config.yaml")});
    EXPECT_EQ(
        kit::run_checked({released_program_, "ctl", "get", "key", "--print-value-only", file}),
        value + "\n");
  }
}

INSTANTIATE_TEST_SUITE_P(Releases, NightlyDowngradeWithChangeLog,
                         testing::ValuesIn(versions_with("state/changes.json")), VersionName());

}  // namespace
}  // namespace etcdmon::released
