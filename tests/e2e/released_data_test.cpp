// The data that every release stored: today's program reads all of it, from files, PostgreSQL and
// Redis.
#include <algorithm>
#include <chrono>
#include <filesystem>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/rfc3339.hpp"
#include "e2e/released.hpp"
#include "kit/closed_port.hpp"
#include "kit/etcd_cluster.hpp"
#include "kit/fake_http_server.hpp"
#include "kit/installed_etcd.hpp"
#include "kit/monitor.hpp"
#include "kit/postgres_server.hpp"
#include "kit/redis_server.hpp"
#include "kit/temp_dir.hpp"
#include "kit/wall_clock.hpp"

namespace etcdmon::released {
namespace {

using namespace std::chrono_literals;
using kit::Monitor;
using testing::IsEmpty;

// An answer of the API: the file that holds it, its path, and the members that need not be equal.
struct RecordedAnswer {
  std::string file;
  std::string path;
  std::set<std::string> ignored{};
};

std::string metrics_path(const nlohmann::json& answer) {
  return fmt::format("/api/v1/metrics/history?metric={}&from={}&to={}&step={}s",
                     answer["metric"].get<std::string>(), answer["from"].get<std::string>(),
                     answer["to"].get<std::string>(), answer["step_seconds"].dump());
}

std::string writes_path(const nlohmann::json& answer) {
  return fmt::format("/api/v1/writes?from={}&to={}", answer["from"].get<std::string>(),
                     answer["to"].get<std::string>());
}

std::string watching(const std::string& endpoint) {
  return "clusters: [{name: prod, endpoints: [\"" + endpoint + "\"]}]\n";
}

// The recorded incident ends within seconds if its rule is missing from the configuration.
constexpr const char* kLoginAndRule = R"(api: {auth: {enabled: true}}
alerts:
  rules: [{alert: Down, expr: "etcdmon_member_up == 0", for: 0s, labels: {severity: critical}}]
)";

// The pager of the recording, as one more key of `alerts`.
std::string pager_at(const std::string& url) {
  return "  pagerduty: {enabled: true, routing_key: key, url: \"" + url + "/v2/enqueue\"}\n";
}

// Every metric that the release stored, as `history export` printed them: one answer in each line.
nlohmann::json by_metric(const std::string& lines) {
  auto answers = nlohmann::json::object();
  std::istringstream in(lines);
  for (std::string line; std::getline(in, line);) {
    const auto answer = nlohmann::json::parse(line);
    answers[answer["metric"].get<std::string>()] = answer;
  }
  return answers;
}

// Members of an incident's page that follow from the running cluster, or from the present time.
const std::set<std::string> kOfTheCluster = {"charts", "alerts", "next"};

// Headlines are not stored: the program writes them for each request, in today's words.
nlohmann::json reworded(const nlohmann::json& recorded) {
  const std::map<std::string, std::string> today{
      {"Down fires.", "Down is firing."},
      {"Not all members work.", "Some members are down."},
      {"The members run a release with known faults.",
       "The members run a release with known bugs."}};
  auto answer = recorded;
  // Neither is the text of an event from the audit log. Its `detail` is.
  if (answer.contains("detail") && answer["detail"].contains("remote")) answer.erase("text");
  if (answer.is_structured()) {
    for (auto& part : answer) part = reworded(part);
  } else if (answer.is_string() && today.contains(answer.get<std::string>())) {
    answer = today.at(answer.get<std::string>());
  } else if (answer.is_string() &&
             answer.get<std::string>().ends_with(" may be delaying writes.")) {
    answer = "Writes may be slow.";  // today, it also names the member
  }
  return answer;
}

class ReleasedData : public ReleaseTest {
 protected:
  // The program runs at the time of the recording, so that nothing is too old to be kept or sent.
  static kit::Environment time_of(const std::string& store) {
    const auto answer = json(store + "/metrics-history.json");
    return kit::wall_clock_at(*parse_rfc3339(answer["to"].get<std::string>()));
  }
  Monitor start(const std::string& config, kit::Environment clock,
                std::vector<std::string> curl = {}) const {
    return Monitor({.flags = {"--config=" + dir_.write("config.yaml", config),
                              "--storage-directory=" + dir_.file("state")},
                    .environment = std::move(clock),
                    .curl = std::move(curl)});
  }
  void copy_state() const {
    std::filesystem::create_directory(dir_.file("state"));
    for (const auto* name : {"state.db", "history.db"})
      std::filesystem::copy(path(std::string("state/") + name), dir_.file("state"));
  }
  Monitor start_on_files(const std::string& more = {}, const std::string& endpoint = {}) const {
    copy_state();
    return start(
        watching(endpoint.empty() ? unreachable_.address() : endpoint) + kLoginAndRule + more,
        time_of("state"), {"-u", first_line("state/login.txt")});
  }
  // Its requests have the token that was recorded with the fleet.
  Monitor start_in_fleet(const kit::PostgresServer& database) const {
    const auto name =
        has("postgres/fleet-name.txt") ? ", name: " + first_line("postgres/fleet-name.txt") : "";
    return start(watching(unreachable_.address()) + "storage: {type: postgres, postgres: {url: \"" +
                     database.url() + "\"}}\nfleet: {enabled: true" + name + "}\n" + kLoginAndRule,
                 time_of("postgres"), {"--oauth2-bearer", first_line("postgres/token.txt")});
  }
  static void await_takeover(const Monitor& monitor) {
    monitor.until([](const nlohmann::json& page) { return page.contains("silences"); }, 30s,
                  "the take-over", "/api/v1/silences");
  }
  void copy_backups() const {
    std::filesystem::copy(path("backups"), dir_.file("backups"),
                          std::filesystem::copy_options::recursive);
  }
  // Runs a subcommand of `backup` on that copy.
  nlohmann::json backup(std::vector<std::string> words) const {
    words.insert(words.begin(), {kit::monitor_binary(), "backup"});
    words.insert(words.end(),
                 {"--cluster-name=prod", "-w=json", "--endpoints=" + unreachable_.address(),
                  "--backup-directory=" + dir_.file("backups")});
    return nlohmann::json::parse(kit::run_checked(std::move(words)));
  }
  static void expect_kept(const Monitor& monitor, const RecordedAnswer& answer) {
    EXPECT_THAT(lost_values(reworded(json(answer.file)), reworded(monitor.json(answer.path)),
                            answer.ignored),
                IsEmpty())
        << answer.path << " lacks what " << answer.file << " has";
  }

  static bool has(const std::string& file) { return std::filesystem::exists(path(file)); }
  static RecordedAnswer incident_in(const std::string& file) {
    return {file, "/api/v1/incidents/" + json(file)["id"].get<std::string>(), kOfTheCluster};
  }
  // `problem` describes the running cluster. The mean of the bytes changes in its last digit when
  // it is read back, also with the release itself; `bytes_over_time` is exact.
  static RecordedAnswer writes_in(const std::string& file) {
    return {file, writes_path(json(file)), {"problem", "bytes_per_second"}};
  }
  static std::string first_line(const std::string& file) {
    const auto all = text(file);
    return all.substr(0, all.find('\n'));
  }
  static void expect_every_metric(const Monitor& monitor, const std::string& token) {
    auto recorded = by_metric(text("state/metrics.jsonl"));
    const auto any = recorded.front();
    std::vector<std::string> command = {kit::monitor_binary(),
                                        "history",
                                        "export",
                                        "--server=" + monitor.url(),
                                        "--token=" + token,
                                        "--cluster=" + any["cluster"].get<std::string>(),
                                        "--from=" + any["from"].get<std::string>(),
                                        "--to=" + any["to"].get<std::string>(),
                                        "--step=" + any["step_seconds"].dump() + "s",
                                        "-w",
                                        "json"};
    for (const auto& [metric, answer] : recorded.items()) command.push_back(metric);
    // This monitor adds the state of its own cluster to the newest period.
    for (auto& series : recorded["up"]["series"])
      series["points"].erase(series["points"].size() - 1);
    EXPECT_THAT(lost_values(recorded, by_metric(kit::run_checked(std::move(command)))), IsEmpty());
  }

  kit::TempDir dir_;
  kit::ClosedPort unreachable_;
};

constexpr const char* kDeletions = "/api/v1/kv/deletions";

// The name of a member comes from its cluster, which is not there.
const std::set<std::string> kNamesOfMembers = {"member"};

TEST_P(ReleasedData, FilesKeepEveryRecord) {
  // The pages of a pager that is no longer configured would be closed.
  const auto monitor =
      start_on_files(has("state/sent.jsonl") ? pager_at("http://" + unreachable_.address()) : "");
  // These come first: after ten seconds, the unreachable cluster changes the incidents.
  if (has("state/incident.json")) expect_kept(monitor, incident_in("state/incident.json"));
  if (GetParam() != "0.1.0")
    expect_kept(monitor, {"state/incidents.json", "/api/v1/incidents", {"headline"}});
  std::vector<RecordedAnswer> answers = {
      // The texts and value of an alert are stored when its state changes, not with each
      // evaluation; alerts-history.json has them. A headline, a next step, the folding, the
      // rank and the end of a problem describe the running cluster.
      {"state/alerts.json",
       "/api/v1/alerts",
       {"view_version", "timestamp", "summary", "detail", "value", "text", "headline", "next",
        "folded_into", "related", "rank", "problem_ended_at"}},
      {"state/alerts-history.json", "/api/v1/alerts/history"},
      {"state/alerts-acks.json", "/api/v1/alerts/acks"},
      {"state/alerts-deliveries.json", "/api/v1/alerts/deliveries"},
      {"state/silences.json", "/api/v1/silences"},
      {"state/audit.json", "/api/v1/audit"},
      {"state/events.json", "/api/v1/events", kNamesOfMembers},
      {"state/metrics-history.json", metrics_path(json("state/metrics-history.json"))},
  };
  if (has("state/writes.json")) answers.push_back(writes_in("state/writes.json"));
  for (const auto& answer : answers) expect_kept(monitor, answer);

  expect_every_metric(monitor, first_line("state/token.txt"));
}

TEST_P(ReleasedData, PostgresqlKeepsEveryRecord) {
  kit::PostgresServer database;
  database.start();
  database.load(kit::run_checked({"zcat", path("postgres/etcd_monitor.sql.gz").string()}));
  const auto monitor =
      start(watching(unreachable_.address()) + "storage: {type: postgres, postgres: {url: \"" +
                database.url() + "\"}}\n",
            time_of("postgres"));
  monitor.until([](const nlohmann::json& status) { return !status["version"].is_null(); }, 10s,
                "a connection to PostgreSQL", "/api/v1/history");
  expect_kept(monitor, {"postgres/events.json", "/api/v1/events", kNamesOfMembers});
  expect_kept(monitor, {"postgres/metrics-history.json",
                        metrics_path(json("postgres/metrics-history.json"))});
}

INSTANTIATE_TEST_SUITE_P(Releases, ReleasedData, testing::ValuesIn(versions()), VersionName());

// From release 0.10.0 on: what the channels had received when the monitor was stopped.
using ReleasedPages = ReleasedData;

TEST_P(ReleasedPages, AreResolvedUnderTheirKeysAndNotRepeated) {
  std::set<std::string> open;
  std::istringstream sent(text("state/sent.jsonl"));
  for (std::string line; std::getline(sent, line);) {
    const auto event = nlohmann::json::parse(line)["body"];
    const auto action = event.value("event_action", "");
    if (action == "trigger") open.insert(event["dedup_key"].get<std::string>());
    if (action == "resolve") open.erase(event["dedup_key"].get<std::string>());
  }
  ASSERT_EQ(open.size(), 2U);

  kit::FakeHttpServer pager;
  pager.when("/v2/enqueue", kit::FakeHttpServer::Reply{.status = 202});
  const auto keys_with = [&](const char* action) {
    std::set<std::string> keys;
    for (const auto& request : pager.requests("/v2/enqueue")) {
      const auto event = nlohmann::json::parse(request.body);
      const auto key = event["dedup_key"].get<std::string>();
      if (event["event_action"] == action && open.contains(key)) keys.insert(key);
    }
    return keys;
  };
  const kit::EtcdCluster cluster({.members = 3});
  const auto monitor = start_on_files(pager_at(pager.url()), cluster.endpoint(0));
  EXPECT_TRUE(kit::eventually([&] { return keys_with("resolve") == open; }, 150s))
      << monitor.with_output("a page is still open");
  EXPECT_THAT(keys_with("trigger"), IsEmpty());
}

INSTANTIATE_TEST_SUITE_P(Releases, ReleasedPages,
                         testing::ValuesIn(versions_with("state/sent.jsonl")), VersionName());

using ReleasedQueue = ReleasedData;

// Alert names of the messages that a webhook received.
std::multiset<std::string> received_by(const kit::FakeHttpServer& webhook) {
  std::multiset<std::string> rules;
  for (const auto& request : webhook.requests("/hook")) {
    const auto message = nlohmann::json::parse(request.body);
    for (const auto& alert : message.at("alerts"))
      rules.insert(alert.at("rule").get<std::string>());
  }
  return rules;
}

TEST_P(ReleasedQueue, RedisKeepsNotificationsAndSendsEachOnce) {
  std::filesystem::copy(path("redis/queue.rdb"), dir_.path());
  const auto clock = time_of("postgres");
  kit::RedisServer redis(
      false, {"--dir", dir_.path().string(), "--dbfilename", "queue.rdb", "--appendonly", "no"});
  redis.start();
  auto expected = json("redis/queued-rules.json").get<std::multiset<std::string>>();
  kit::FakeHttpServer webhook;
  webhook.when("/hook", kit::FakeHttpServer::Reply{});
  const kit::EtcdCluster cluster({.members = 1});
  const auto config = watching(cluster.endpoint(0)) + "queue: {type: redis, redis: {url: \"" +
                      redis.url() + "\"}}\nalerts:\n  webhook: {enabled: true, url: \"" +
                      webhook.url() +
                      "/hook\"}\n  rules:\n    - {alert: Later, expr: etcdmon_member_up == 1, "
                      "for: 0s, labels: {severity: critical}}\n";
  expected.insert("Later");
  const auto received = [&] { return received_by(webhook); };
  const auto monitor = start(config, clock);
  EXPECT_TRUE(kit::eventually([&] { return received() == expected; }))
      << monitor.with_output("received: " + fmt::to_string(fmt::join(received(), ", ")));

  // Another monitor on the same queue finds the same alert, and must not send it again.
  const kit::TempDir other;
  const Monitor second({.flags = {"--config=" + dir_.file("config.yaml"),
                                  "--storage-directory=" + other.path().string()},
                        .environment = clock});
  second.until([](const nlohmann::json& answer) { return !answer["alerts"].empty(); }, 10s,
               "the alert", "/api/v1/alerts");
  EXPECT_FALSE(kit::eventually([&] { return received() != expected; }, 1s))
      << "received: " << fmt::to_string(fmt::join(received(), ", "));
}

INSTANTIATE_TEST_SUITE_P(Releases, ReleasedQueue, testing::ValuesIn(versions_with("redis")),
                         VersionName());

// What is recorded from release 0.3.0 on.
using ReleasedFleetAndBackups = ReleasedData;

TEST_P(ReleasedFleetAndBackups, ANewMonitorContinuesFromTheTablesOfAPair) {
  kit::PostgresServer database;
  database.start();
  database.load(kit::run_checked({"zcat", path("postgres/etcd_monitor.sql.gz").string()}));
  const auto monitor = start_in_fleet(database);
  await_takeover(monitor);
  expect_kept(monitor, {"postgres/silences.json", "/api/v1/silences"});
  expect_kept(monitor, incident_in("postgres/incident.json"));
  // The token may not read the names of keys.
  const auto expect_kept_for_admin = [&monitor](const RecordedAnswer& answer) {
    const auto page = kit::fetch(monitor.url(answer.path), {"-u", first_line("state/login.txt")});
    EXPECT_THAT(lost_values(json(answer.file), nlohmann::json::parse(page.body), answer.ignored),
                IsEmpty());
  };
  if (has("postgres/writes.json")) {
    auto writes = writes_in("postgres/writes.json");
    writes.ignored.insert("shows_keys");  // it depends on the role
    expect_kept_for_admin(writes);
  }
  if (!has("postgres/deletions.json")) return;
  // The backups of the fleet were not recorded.
  expect_kept_for_admin({"postgres/deletions.json",
                         kDeletions,
                         {"backup", "in_change_log", "recovery", "command", "search_command"}});
}

TEST_P(ReleasedFleetAndBackups, ABackupIsListedVerifiedAndPlanned) {
  copy_backups();
  const auto recorded = json("state/backups.json")["backups"];
  // A file that was copied since its verification counts as not verified.
  EXPECT_THAT(lost_values(recorded, backup({"list"})["backups"], {"verification"}), IsEmpty());
  for (const auto& each : recorded) {
    std::vector<std::string> verify{"verify", each["name"].get<std::string>()};
    for (const auto& version : kit::installed_etcd())
      verify.push_back("--backup-etcd-dir=" +
                       std::filesystem::path(version.etcd).parent_path().string());
    EXPECT_EQ(backup(std::move(verify))["verification"]["state"], "restored");
  }
  // A backup that a deletion has caused lacks the deleted keys, so a plan passes over it.
  const auto& planned = recorded[recorded[0].contains("reason") ? 1 : 0];
  EXPECT_THAT(lost_values(planned, backup({"restore-plan"})["backup"], {"at", "restore_seconds"}),
              IsEmpty());
}

INSTANTIATE_TEST_SUITE_P(Releases, ReleasedFleetAndBackups,
                         testing::ValuesIn(versions_with("backups")), VersionName());

// From release 0.7.0 on: the files of the fleet's active monitor, after PostgreSQL has lost
// everything.
class ReleasedLedger : public ReleasedData {
 protected:
  void SetUp() override {
    database_.start();
    std::filesystem::copy(path("postgres/state"), dir_.file("state"));
  }
  // The token, the user, the silence, and the incident's acknowledgement and note.
  static void expect_what_people_changed(const Monitor& monitor) {
    await_takeover(monitor);
    expect_kept(monitor, {"postgres/silences.json", "/api/v1/silences"});
    EXPECT_EQ(
        kit::fetch(monitor.url("/api/v1/audit"), {"-u", first_line("state/login.txt")}).status,
        200);

    const auto recorded = json("postgres/incident.json");
    auto by_people = nlohmann::json::array();
    for (const auto& entry : recorded.at("timeline")) {
      if (!entry.at("by").is_null()) by_people.push_back(entry);
    }
    ASSERT_EQ(by_people.size(), 2U);
    const auto today = monitor.json(incident_in("postgres/incident.json").path);
    EXPECT_THAT(lost_values(recorded.at("acknowledgement"), today.at("acknowledgement")),
                IsEmpty());
    EXPECT_THAT(lost_values(by_people, today.at("timeline")), IsEmpty());
  }

  kit::PostgresServer database_;
};

TEST_P(ReleasedLedger, AMonitorContinuesFromItsOwnFiles) {
  const auto monitor = start_in_fleet(database_);
  expect_what_people_changed(monitor);
  // The events of the timeline and of its facts were in PostgreSQL.
  auto incident = incident_in("postgres/incident.json");
  incident.ignored.insert({"timeline", "facts"});
  expect_kept(monitor, incident);
}

// state.db has a copy of each entry, so only this test fails if the ledger is not read.
TEST_P(ReleasedLedger, TheLedgerAloneHasWhatPeopleChanged) {
  ASSERT_TRUE(std::filesystem::remove(dir_.file("state/state.db")));
  expect_what_people_changed(start_in_fleet(database_));
}

INSTANTIATE_TEST_SUITE_P(Releases, ReleasedLedger,
                         testing::ValuesIn(versions_with("postgres/state")), VersionName());

// From release 0.5.0 on: 100 keys under /shop/ were deleted.
using ReleasedDeletion = ReleasedData;

TEST_P(ReleasedDeletion, IsListedWithWhatSavesItsValues) {
  copy_backups();
  const auto monitor = start_on_files("backup: {directory: " + dir_.file("backups") + "}\n");
  monitor.until(
      [](const nlohmann::json& page) {
        const auto& listed = page["deletions"];
        return !listed.empty() &&
               (!listed[0]["backup"].is_null() || listed[0]["in_change_log"] == true);
      },
      20s, "the backup or change log of the deletion", kDeletions);
  // These are written for each request, and the commands have the path of the configuration.
  expect_kept(monitor,
              {"state/deletions.json", kDeletions, {"recovery", "command", "search_command"}});
}

TEST_P(ReleasedDeletion, ItsBackupAndTheSavedHistoryRestoreTheKeys) {
  const auto deletion = json("state/deletions.json")["deletions"][0];
  std::vector files{std::filesystem::directory_iterator(path("saved-history"))->path()};
  // A deletion that is in the change log does not cause a backup.
  if (deletion["backup"].is_null()) {
    copy_backups();
    files.emplace_back(dir_.file("backups/extracted.db"));
    backup({"extract", fmt::format("--rev={}", deletion["revision"].get<int>() - 1),
            "--file=" + files.back().string()});
  } else {
    files.push_back(path("backups/prod/" + deletion["backup"].get<std::string>() + ".gz"));
  }
  std::set<std::string> restored;
  for (const auto& file : files) {
    kit::EtcdCluster cluster({.members = 1});
    std::filesystem::copy(file, dir_.path());
    kit::run_checked({kit::monitor_binary(), "ctl", "--endpoints=" + cluster.endpoint(0),
                      "undelete", "--prefix", "/shop/", "--yes",
                      "--file=" + dir_.file(file.filename().string())});
    const auto keys = cluster.etcdctl({"get", "--prefix", "/shop/"});
    EXPECT_EQ(std::ranges::count(keys, '\n'), 200) << file;
    restored.insert(keys);
  }
  EXPECT_EQ(restored.size(), 1U) << "the files give different values";
}

INSTANTIATE_TEST_SUITE_P(Releases, ReleasedDeletion,
                         testing::ValuesIn(versions_with("saved-history")), VersionName());

// From release 0.6.0 on.
using ReleasedChangeLog = ReleasedData;

TEST_P(ReleasedChangeLog, CoversTheSameRevisions) {
  copy_backups();
  const auto recorded = json("state/backups.json")["changes"];
  const auto listed = backup({"list"})["changes"];
  for (const auto* name : {"covered", "segments", "bytes"})
    EXPECT_THAT(lost_values(recorded.at(name), listed.at(name), {"proof_detail"}), IsEmpty())
        << name;
  EXPECT_THAT(listed.at("gaps"), IsEmpty());
}

TEST_P(ReleasedChangeLog, GivesTheValueOfEachRevision) {
  copy_backups();
  const auto changes = json("state/changes.json");
  ASSERT_FALSE(changes.empty());
  for (const auto& change : changes) {
    const auto revision = change["revision"].dump();
    const auto file = "--file=" + dir_.file(revision + ".db");
    backup({"extract", "--rev=" + revision, file});
    EXPECT_EQ(kit::run_checked({kit::monitor_binary(), "ctl", "get",
                                change["key"].get<std::string>(), "--print-value-only", file}),
              change["value"].get<std::string>() + "\n")
        << "revision " << revision;
  }
}

INSTANTIATE_TEST_SUITE_P(Releases, ReleasedChangeLog,
                         testing::ValuesIn(versions_with("state/changes.json")), VersionName());

using ReleasedLogin = ReleasedData;

TEST_P(ReleasedLogin, ACommandUsesTheSavedServerAndToken) {
  const auto monitor = start_on_files();
  auto login = json("state/login.json");
  login.at("server") = monitor.url();
  const auto silences =
      kit::run_checked({"env", "ETCD_MONITOR_LOGIN_FILE=" + dir_.write("login.json", login.dump()),
                        kit::monitor_binary(), "alerts", "silence", "list", "-w=json"});
  EXPECT_THAT(lost_values(json("state/silences.json"), nlohmann::json::parse(silences)), IsEmpty());
}

INSTANTIATE_TEST_SUITE_P(Releases, ReleasedLogin,
                         testing::ValuesIn(versions_with("state/login.json")), VersionName());

// From release 0.11.0 on.
using ReleasedSession = ReleasedData;

TEST_P(ReleasedSession, ABrowserStaysLoggedIn) {
  // It was opened with the default access settings, and ends if these change.
  copy_state();
  auto environment = time_of("state");
  environment.emplace_back("ETCD_MONITOR_API_ANONYMOUS_ROLE", "");
  const auto monitor = start(watching(unreachable_.address()), std::move(environment));
  const auto cookie = first_line("state/session.txt");
  const auto status_with = [&monitor](const std::string& sent) {
    return kit::fetch(monitor.url("/api/v1/audit"), {"--cookie", sent}).status;
  };
  EXPECT_EQ(status_with(cookie), 200);
  EXPECT_THAT(status_with(cookie + "x"), testing::AnyOf(401, 403));
}

INSTANTIATE_TEST_SUITE_P(Releases, ReleasedSession,
                         testing::ValuesIn(versions_with("state/session.txt")), VersionName());

}  // namespace
}  // namespace etcdmon::released
