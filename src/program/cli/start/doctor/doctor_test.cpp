#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/start/doctor/judge_monitor.hpp"
#include "cli/start/doctor/judge_work.hpp"

namespace etcdmon::cli::doctor {
namespace {

using namespace std::chrono_literals;
using enum Outcome;
using enum SystemdUnit::State;

struct Expected {
  Outcome outcome;
  const char* says;  // in the summary or the fix
  bool is_pending = false;
};

void expect_finding(const Finding& finding, const Expected& expected) {
  SCOPED_TRACE(expected.says);
  EXPECT_EQ(finding.outcome, expected.outcome);
  EXPECT_EQ(finding.is_pending, expected.is_pending);
  EXPECT_THAT(finding.summary + " " + finding.fix, testing::HasSubstr(expected.says));
}

// `changes` is a JSON merge patch.
template <class Answer>
Answer answer_with(const char* usual, const char* changes = "{}") {
  auto document = nlohmann::json::parse(usual);
  document.merge_patch(nlohmann::json::parse(changes));
  return openapi::read<Answer>(std::move(document));
}

constexpr const char* kUsualHealth = R"({"status": "ok", "version": "0.8.0", "ready": true})";
constexpr const char* kUsualSetup = R"({"file": "/run/credentials/etcd-monitor.service/config.yaml",
  "pid": 7, "uses_proxy": false, "backups": "scheduled", "verifies_backups": true})";

Expectation service_in(std::optional<SystemdUnit> unit) {
  return {.url = "http://127.0.0.1:8080",
          .version = "0.8.0",
          .file = std::string(app::kServiceConfigFile),
          .digests = {{"", "whole"}, {"alerts", "a"}, {"password", "p", true}},
          .unit = std::move(unit)};
}

TEST(Doctor, NamesWhyTheServiceDoesNotAnswer) {
  const Contact refused{.error = Error{ErrorCode::kUnavailable, "refused", Cause::kRefused}};
  const Contact garbage{.error = Error{ErrorCode::kUnavailable, "not HTTP", Cause::kProtocol}};
  const SystemdUnit failing{.state = kFailing, .last_error = "slak: unknown key"};
  const auto release = [](const char* changes) {
    return Contact{.health = answer_with<openapi::Health>(kUsualHealth, changes), .status = 200};
  };
  const struct {
    std::optional<SystemdUnit> unit;
    Contact contact;
    Expected expected;
  } table[] = {
      {failing, refused, {kFailed, "The service has failed: slak: unknown key."}},
      {SystemdUnit{.state = kFailing, .last_error = "cannot read /root/key: Permission denied"},
       refused,
       {kFailed, "service apply"}},
      {SystemdUnit{}, refused, {kFailed, "service apply"}},
      {SystemdUnit{.state = kRunning, .running_for = 1s}, refused, {kFailed, "is running", true}},
      {SystemdUnit{.state = kRunning, .running_for = 1h}, refused, {kFailed, "changed `api`"}},
      {{}, refused, {kFailed, "No monitor answers", true}},
      {failing, {.status = 404}, {kFailed, "Another program holds"}},
      {failing, garbage, {kFailed, "another program listens"}},
      {{}, {.has_other_scheme = true}, {kFailed, "answers only with TLS"}},
      {{}, release(R"({"version": "0.7.0"})"), {kFailed, "An older release answers"}},
      {{}, release(R"({"status": "standby", "ready": false})"), {kFailed, "fleet", true}},
  };
  for (const auto& row : table)
    expect_finding(judge_contact(service_in(row.unit), row.contact).value(), row.expected);
  EXPECT_FALSE(judge_contact(service_in({}), release(R"({"version": "0.10.0"})")));
}

TEST(Doctor, ComparesTheConfiguration) {
  const SystemdUnit running{.state = kRunning, .is_enabled = true, .pid = 7};
  const struct {
    std::optional<SystemdUnit> unit;
    const char* setup;
    Expected expected;
  } table[] = {
      {running, "{}", {kOk, "runs /etc/etcd-monitor/config.yaml"}},
      {SystemdUnit{}, "{}", {kOk, "runs /etc/etcd-monitor/config.yaml"}},
      {running, R"({"different": ["whole", "a", "p"]})", {kFailed, "differs in `alerts`."}},
      {running, R"({"different": ["p"]})", {kFailed, "differs in `password`"}},
      {running, R"({"different": ["whole"]})", {kFailed, "older configuration"}},
      {{}, R"({"different": ["whole"], "file": "/a.yaml"})", {kFailed, "process 7, with /a.yaml"}},
      // Started by hand with the service's file.
      {SystemdUnit{.state = kFailing}, "{}", {kFailed, "Another monitor holds"}},
      {SystemdUnit{.state = kRunning, .pid = 7}, "{}", {kFailed, "after a reboot"}},
  };
  const auto health = answer_with<openapi::Health>(kUsualHealth);
  for (const auto& row : table) {
    const auto setup = answer_with<openapi::Setup>(kUsualSetup, row.setup);
    expect_finding(judge_configuration(service_in(row.unit), health, setup), row.expected);
  }
  auto unread = service_in(running);
  unread.digests.clear();
  expect_finding(judge_configuration(unread, health, answer_with<openapi::Setup>(kUsualSetup)),
                 {kUnknown, "cannot read"});
  expect_finding(judge_configuration(unread, health, Error{ErrorCode::kPermissionDenied, "401"}),
                 {kUnknown, "token create"});
  const Error refused{ErrorCode::kPermissionDenied, "this needs a credential: sudo etcd-monitor",
                      Cause::kNone, ErrorReason::kNeedsCredential};
  expect_finding(judge_configuration(unread, health, refused), {kUnknown, "This needs a cred"});
}

TEST(Doctor, ReadsTheStateOfTheUnit) {
  const SteadyTime now(10s);
  EXPECT_FALSE(parse_unit("", now));
  EXPECT_FALSE(parse_unit("LoadState=not-found\nActiveState=inactive\n", now));
  const auto unit = [now](const std::string& more) {
    return parse_unit("LoadState=loaded\n" + more, now).value();
  };
  EXPECT_EQ(unit("ActiveState=inactive\n").state, kStopped);
  EXPECT_EQ(unit("ActiveState=failed\n").state, kFailing);
  EXPECT_EQ(unit("ActiveState=activating\nSubState=auto-restart\n").state, kFailing);
  const auto running = unit(
      "ActiveState=active\nMainPID=7\nUnitFileState=enabled\n"
      "ExecMainStartTimestampMonotonic=4000000\n");
  EXPECT_TRUE(running.state == kRunning && running.is_enabled && running.pid == 7);
  EXPECT_EQ(running.running_for, 6s);
}

TEST(Doctor, FindsTheLastErrorInTheJournal) {
  EXPECT_EQ(last_error_in(R"(Starting etcd-monitor.service - Monitor for etcd clusters...
config.yaml:3: alerts.slak: unknown key
Starting etcd-monitor.service - Monitor for etcd clusters...
Started etcd-monitor.service - Monitor for etcd clusters.
2027-01-04T09:00:00.000Z INFO starting etcd-monitor version=0.8.0
2027-01-04T09:00:00.100Z ERROR cannot start why="Address already in use"
etcd-monitor.service: Main process exited, code=exited, status=1/FAILURE
etcd-monitor.service: Failed with result 'exit-code'.
etcd-monitor.service: Scheduled restart job, restart counter is at 1.
Starting etcd-monitor.service - Monitor for etcd clusters...
)"),
            R"(cannot start why="Address already in use")");
}

TEST(Doctor, JudgesTheMembers) {
  const struct {
    const char* status;
    const char* members;
    Expected expected;
  } table[] = {
      {R"({"member_count": 1})",
       R"({"members": [{"reach": "reachable"}]})",
       {kOk, "1 of 1 member."}},
      {R"({"member_count": 2})",
       R"({"members": [{"name": "a", "reach": "suspect"},
                       {"name": "b", "reach": "unreachable", "state": "down", "last_error": "refused"}]})",
       {kFailed, "0 of 2 members, but not b: refused. Start b"}},
      {R"({"member_count": 1})",
       R"({"members": [{"reach": "unknown"}]})",
       {kUnknown, "0 of 1", true}},
      {R"({"endpoints": [{}]})", "{}", {kUnknown, "not found the members yet", true}},
      {R"({"endpoints": [{"last_error": "TLS", "connection_fix": "Set tls.ca_file."}]})",
       "{}",
       {kFailed, "tls.ca_file"}},
  };
  for (const auto& row : table) {
    expect_finding(judge_members(answer_with<openapi::ClusterStatus>(row.status),
                                 answer_with<openapi::Members>(row.members)),
                   row.expected);
  }
}

TEST(Doctor, NoticesACertificateThatTheMonitorHasNotLoaded) {
  const auto members = answer_with<openapi::Members>(R"({"members": [{"certificates": [
    {"where": "client URL", "subject": "CN=etcd"},
    {"where": "our client certificate", "subject": "CN=a", "not_before": "1970-01-01T01:00:00Z",
     "not_after": "1970-01-01T02:00:00Z"}]}]})");
  const auto judge = [&members](Duration end, bool is_service) {
    net::Certificate in_file{};
    in_file.subject = "CN=a";
    in_file.not_before = WallTime(1h);
    in_file.not_after = WallTime(end);
    return judge_certificate(members, "/a.crt", in_file, is_service);
  };
  EXPECT_FALSE(judge(2h, true));
  expect_finding(judge(3h, true).value(), {kFailed, "service apply"});
  expect_finding(judge(3h, false).value(), {kFailed, "/a.crt has another one", true});
  const Error half{ErrorCode::kInvalidArgument, "not PEM"};
  expect_finding(judge_certificate(members, "/a.crt", half, true).value(), {kWarning, "not PEM"});
}

TEST(Doctor, WarnsAboutASilenceOfAWholeCluster) {
  const struct {
    const char* state;
    std::vector<std::string> matchers;
    std::size_t warnings;
  } table[] = {{"active", {"cluster=prod"}, 1},
               {"active", {"cluster=~pr.*", "severity=~.*"}, 1},
               {"active", {"alertname=~.+"}, 1},
               {"active", {"cluster=test"}, 0},
               {"active", {"cluster=prod", "alertname=HighLatency"}, 0},
               {"expired", {"cluster=prod"}, 0}};
  for (const auto& [state, matchers, warnings] : table) {
    nlohmann::json page;
    page["silences"][0] = {{"state", state}, {"matchers", matchers}};
    EXPECT_EQ(judge_silences(openapi::read<openapi::Silences>(page), "prod").size(), warnings)
        << page;
  }
}

TEST(Doctor, JudgesThePermissions) {
  const std::pair<std::string, Expected> table[] = {
      {R"("required": true, "allowed": true)", {kOk, "allows monitoring and backups."}},
      {R"("required": false, "allowed": false)", {kOk, "not allowed: backups."}},
      {R"("required": true, "allowed": false, "user": "ann")",
       {kFailed, "backups for the user ann"}},
      {R"("required": true, "allowed": null)", {kUnknown, "did not answer"}},
  };
  for (const auto& [backups, expected] : table) {
    const auto text = R"({"features": [{"feature": "monitoring", "required": true, "allowed": true},
                                       {"feature": "backups", )" +
                      backups + "}]}";
    expect_finding(judge_permissions(answer_with<openapi::Permissions>(text.c_str())), expected);
  }
}

TEST(Doctor, NamesAProxyThatOnlyTheShellHas) {
  const auto setup = answer_with<openapi::Setup>(kUsualSetup);
  const char* const unsent = R"({"channel": "slack", "delivered": false, "steps": [{}]})";
  expect_finding(judge_channel(answer_with<openapi::Trial>(unsent), setup, "https_proxy"),
                 {kFailed, "This shell has a proxy in https_proxy, but the monitor has none"});
  expect_finding(judge_channel(answer_with<openapi::Trial>(unsent, R"({"status": 404})"), setup,
                               "https_proxy"),
                 {kFailed, "Check the settings of this channel."});
}

TEST(Doctor, AcceptsOnlyAVerifiedBackupOfTheRunningMonitor) {
  const auto backup = [](const char* minute, const char* verification) {
    return fmt::format(
        R"({{"backups": [{{"name": "b.db", "taken_at": "1970-01-01T00:{}:00Z", "verification": {}}}]}})",
        minute, verification);
  };
  const auto stalled = [](std::string page, const char* why) {
    return page.insert(1, fmt::format(R"("changes": {{"state": "stalled", "why": "{}"}}, )", why));
  };
  const char* const restored = R"({"state": "restored"})";
  const struct {
    std::string page;
    const char* setup;
    Expected expected;
  } table[] = {
      {"{}", R"({"backups": "off"})", {kOk, "Backups are off"}},
      {backup("11", restored), "{}", {kOk, "b.db is verified"}},
      {stalled(backup("11", restored), "Permission denied"), "{}", {kFailed, "backup.directory"}},
      {stalled(backup("11", restored), "etcdserver: permission denied"),
       "{}",
       {kUnknown, "not being stored", true}},
      {backup("09", restored), "{}", {kUnknown, "since it started"}},
      {"{}", "{}", {kUnknown, "first backup", true}},
      {"{}", R"({"backups": "on_request"})", {kUnknown, "since it started"}},
      {R"({"activity": "backup", "last_error": "earlier"})", "{}", {kUnknown, "taking", true}},
      {R"({"last_error": "Read-only file system"})", "{}", {kFailed, "/var/lib/etcd-monitor"}},
      {backup("11", R"({"state": "pending"})"), "{}", {kUnknown, "verifying", true}},
      {backup("11", R"({"state": "pending"})"),
       R"({"verifies_backups": false})",
       {kUnknown, "verification is off"}},
      {backup("11", R"({"state": "not_verified", "why": "needs etcd 3.5"})"),
       "{}",
       {kFailed, "backup.verify.etcd_dir"}},
  };
  for (const auto& row : table) {
    expect_finding(
        judge_backups(answer_with<openapi::Backups>(R"({"location": "/b"})", row.page.c_str()),
                      answer_with<openapi::Setup>(kUsualSetup, row.setup), WallTime(10min)),
        row.expected);
  }
}

TEST(Doctor, JudgesTheSnapshotsOfAnotherProgram) {
  const char* const usual = R"({"cluster": "prod", "watched": {"directory": "/d", "scanned": true,
      "file": "/d/a.db", "taken_at": "1970-01-05T23:00:00Z"}})";
  const char* const old = R"({"watched": {"taken_at": "1970-01-01T00:00:00Z"}})";
  const struct {
    const char* page;
    const char* rules;
    Expected expected;
  } table[] = {
      {"{}", "{}", {kOk, "/d/a.db has a valid checksum"}},
      {old, "{}", {kFailed, "The limit is 36 h"}},
      {old,
       R"({"rules": [{"cluster": "prod", "name": "BackupAge", "limits": {"warning": 900000}}]})",
       {kOk, "old"}},
      {R"({"watched": {"scanned": false}})", "{}", {kUnknown, "not scanned", true}},
      {R"({"watched": {"taken_at": null, "trouble": "it is empty"}})",
       "{}",
       {kFailed, "it is empty"}},
  };
  for (const auto& row : table) {
    expect_finding(judge_watched_backups(answer_with<openapi::Backups>(usual, row.page),
                                         answer_with<openapi::Rules>(row.rules), WallTime(120h)),
                   row.expected);
  }
}

TEST(Doctor, PassesOnlyIfEverythingIsKnownToHold) {
  std::vector<Line> lines{{"members", "prod", passed("")}, {"silences", "prod", warning("", "")}};
  EXPECT_EQ(exit_code(lines), Exit::kOk);
  lines.push_back({"backups", "prod", unknown("")});
  EXPECT_EQ(exit_code(lines), Exit::kUnknown);
  lines.push_back({"channels", "slack", failed("", "")});
  EXPECT_EQ(exit_code(lines), Exit::kFailed);
}

}  // namespace
}  // namespace etcdmon::cli::doctor
