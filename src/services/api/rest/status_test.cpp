#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "alert/problem/cause_problem.hpp"
#include "api/rest/alerts.hpp"
#include "api/rest/common.hpp"
#include "api/rest/pages.hpp"
#include "api/testing/views.hpp"
#include "model/testing/states.hpp"

namespace etcdmon::api::rest {
namespace {

using namespace test;
using nlohmann::json;

// Every field of `example` is in `page`, with the same type and value.
void expect_fields(const json& page, const json& example) {
  for (const auto& [name, value] : example.items()) {
    ASSERT_TRUE(page.contains(name)) << name;
    EXPECT_EQ(page[name], value) << name;
    EXPECT_EQ(page[name].type(), value.type()) << name;
  }
}

TEST(StatusPage, MatchesTheExampleOfTheSpecification) {
  expect_fields(json::parse(status_page(*shared(example_view()))), json::parse(R"json({
    "healthy": true,
    "leader_id": 10276657743932975437,
    "member_count": 3,
    "quorum_size": 2,
    "has_leader": true,
    "leader_changes": 1,
    "last_leader_change": "2025-10-11T10:30:00Z",
    "network_partition": false,
    "alarms": [],
    "last_check": "2025-10-11T12:45:00Z"
  })json"));
}

TEST(StatusPage, HasAdditionalFields) {
  expect_fields(json::parse(status_page(*shared(example_view()))), json::parse(R"json({
    "state": "healthy", "cluster": "prod", "view_version": 42,
    "timestamp": "2025-10-11T12:45:00Z",
    "headline": {"text": "Healthy.", "impact": "Tolerates the loss of 1 member.", "tone": "ok",
                 "since": null, "until": null},
    "leader_id_hex": "8e9e05c52164694d", "cluster_id": 255, "cluster_id_hex": "ff",
    "leader": "infra1", "failures_tolerated": 1, "has_quorum": true, "voters": 3, "learners": 0,
    "service": {"reads": true, "writes": true, "impact": "none"},
    "available": 3, "member_list_age_seconds": 12, "leader_disputed": false,
    "split_brain": false, "distribution": null, "version_min": "3.5.16", "version_max": "3.5.16", "verdicts": [],
    "partition": {"kind": "none", "suspected": false, "text": null, "cut_links": [], "groups": [],
                  "cut_off": []},
    "monitor": {"pulse_on": true, "pulse_rounds": 600, "voided": 0, "round_void": false,
                "missed_ticks": 0, "loop_lag_ms": 0, "auth_required": false, "login_error": null,
                "login_fix": null}
  })json"));
}

TEST(StatusPage, UnknownIsNullAndNotHealthy) {
  model::ClusterView view;
  view.cluster = "prod";
  expect_fields(json::parse(status_page(*shared(view))), json::parse(R"json({
    "healthy": false, "state": "unknown", "leader_id": null, "leader_id_hex": null,
    "member_count": null, "quorum_size": null, "has_leader": false, "has_quorum": null,
    "voters": null, "learners": null, "available": null, "failures_tolerated": null,
    "service": {"reads": null, "writes": null, "impact": null},
    "last_leader_change": null, "alarms": null, "last_check": null,
    "timestamp": null, "cluster_id": null, "member_list_age_seconds": null, "version_min": null
  })json"));
}

TEST(StatusPage, ShowsFindings) {
  auto view = example_view();
  view.assessment.healthy = false;
  model::Verdict verdict;
  verdict.check = model::Check::kMemberUnreachable;
  verdict.severity = model::Severity::kWarning;
  verdict.member = kSecond;
  verdict.subject = "infra2";
  verdict.summary = "member infra2 is unreachable (refused)";
  verdict.detail = "connect 127.0.0.1:22379: connection refused";
  verdict.since = now().steady - 90s;
  view.assessment.verdicts = {verdict};
  view.assessment.partition.kind = model::PartitionKind::kPairwise;
  view.assessment.partition.text = "infra2 and infra3 do not see each other";
  view.assessment.partition.cut_links = {{kSecond, kThird}};
  view.assessment.partition.groups = {{kSecond, kLeader}, {kThird}};
  view.assessment.partition.cut_off = {"infra3"};
  const auto page = json::parse(status_page(*shared(view)));
  EXPECT_EQ(page["state"], "unhealthy");
  EXPECT_EQ(page["network_partition"], true);
  EXPECT_EQ(page["verdicts"], json::parse(R"json([{
    "check": "MemberUnreachable", "severity": "warning", "member_id": 17, "member_id_hex": "11",
    "subject": "infra2", "summary": "member infra2 is unreachable (refused)",
    "detail": "connect 127.0.0.1:22379: connection refused",
    "since": "2025-10-11T12:43:30Z", "since_seconds": 90.0,
    "runbook": "docs/runbooks/MemberUnreachable.md"
}])json"));
  EXPECT_EQ(page["partition"], json::parse(R"json({
    "kind": "pairwise", "suspected": false, "text": "infra2 and infra3 do not see each other",
    "cut_links": [{"from_id": 17, "from_id_hex": "11", "from": "infra2",
                   "to_id": 18, "to_id_hex": "12", "to": "infra3"}],
    "groups": [["infra2", "infra1"], ["infra3"]], "cut_off": ["infra3"]})json"));
}

TEST(StatusPage, ShowsTheNextStep) {
  auto view = example_view();
  EXPECT_TRUE(json::parse(status_page(*shared(view)))["next"].is_null());
  EXPECT_TRUE(json::parse(status_page(*shared(view)))["cause"].is_null());
  view.conclusion.lead = {
      .rule = "QuorumAtRisk",
      .subject = "",
      .severity = model::Severity::kWarning,
      .advice = {.text = "Add members when you can.", .host = {}, .command = {}, .touches = {}}};
  EXPECT_EQ(json::parse(status_page(*shared(view)))["next"], json::parse(R"json({
    "text": "Add members when you can.", "host": null, "command": null, "touches": null,
    "where": null, "then": null, "then_command": null,
    "runbook": "docs/runbooks/QuorumAtRisk.md", "rule": "QuorumAtRisk", "subject": "",
    "severity": "warning"})json"));
}

TEST(StatusPage, ADisconnectedMonitorIsNoPartition) {
  auto view = example_view();
  view.assessment.partition.kind = model::PartitionKind::kUnreachableFromUs;
  EXPECT_EQ(json::parse(status_page(*shared(view)))["network_partition"], false);
}

TEST(Alarms, AreThoseOfTheJudgement) {
  auto view = example_view();
  view.assessment.alarms = {{.member = kSecond, .type = model::AlarmType::kNospace}};
  EXPECT_EQ(json::parse(status_page(*shared(view)))["alarms"], json::parse(R"json([
      {"member_id": 17, "member_id_hex": "11", "member": "infra2", "type": "NOSPACE"}])json"));
}

TEST(VersionRange, ComparesByNumber) {
  auto view = example_view();
  view.observation.members[0].status->version = "3.10.2";
  view.observation.members[1].status->version = "3.9.10";
  view.observation.members[2].status->version = "3.9.9";
  EXPECT_EQ(version_range(view.observation),
            std::pair(std::string("3.9.9"), std::string("3.10.2")));
}

TEST(LeaderPage, HasTheHistory) {
  const auto page = json::parse(leader_page(example_view()));
  EXPECT_EQ(page["leader_id"], 10276657743932975437ULL);
  EXPECT_EQ(page["name"], "infra1");
  EXPECT_EQ(page["term"], 4);
  EXPECT_EQ(page["since"], "2025-10-11T10:30:00Z");
  EXPECT_EQ(page["history"], json::parse(R"json([{
    "from_id": 17, "from_id_hex": "11", "from": "infra2", "to_id": 10276657743932975437,
    "to_id_hex": "8e9e05c52164694d", "to": "infra1", "term": 4, "at": "2025-10-11T10:30:00Z",
    "reason": "old leader unreachable (refused)"
}])json"));
}

TEST(LeaderPage, NoLeaderIsNull) {
  model::ClusterView view;
  const auto page = json::parse(leader_page(view));
  EXPECT_TRUE(page["leader_id"].is_null());
  EXPECT_TRUE(page["term"].is_null());
  EXPECT_EQ(page["has_leader"], false);
}

TEST(PeersPage, IsAMatrix) {
  auto view = example_view();
  view.assessment.peers.cells[1] = model::LinkState::kCut;
  view.assessment.peers.rtt_ms[1].reset();
  const auto page = json::parse(peers_page(view));
  ASSERT_EQ(page["matrix"].size(), 3U);
  EXPECT_EQ(page["matrix"][0]["name"], "infra2");
  EXPECT_EQ(page["matrix"][0]["peers"], json::parse(R"json([
    {"id": 17, "id_hex": "11", "name": "infra2", "state": "self", "rtt_ms": null},
    {"id": 18, "id_hex": "12", "name": "infra3", "state": "cut", "rtt_ms": null},
    {"id": 10276657743932975437, "id_hex": "8e9e05c52164694d", "name": "infra1", "state": "up",
     "rtt_ms": 0.5}])json"));
}

TEST(ClustersPage, IncludesClustersWithoutAView) {
  const std::vector<std::string> names = {"prod", "test"};
  const std::vector<model::ClusterViewPtr> views = {shared(example_view()), nullptr};
  const auto page = json::parse(clusters_page(names, views))["clusters"];
  ASSERT_EQ(page.size(), 2U);
  EXPECT_EQ(page[0]["state"], "healthy");
  EXPECT_EQ(page[0]["leader"], "infra1");
  EXPECT_EQ(page[1]["name"], "test");
  EXPECT_EQ(page[1]["state"], "unknown");
  EXPECT_EQ(page[0]["member_count"], 3);
  for (const auto* number : {"member_count", "available", "quorum_size"})
    EXPECT_TRUE(page[1][number].is_null()) << number;
}

TEST(StatusPage, NamesTheCauseOfSlowRequests) {
  auto view = example_view();
  model::set_reach(view.assessment.members[1], model::Reach::kDefragmenting);
  const auto rule = alert::rule_for_cause(alert::diagnose(alert::symptoms_of(view)));
  view.conclusion.lead = model::Lead{.rule = std::string(rule), .subject = "infra3"};
  EXPECT_EQ(json::parse(status_page(*shared(view)))["cause"], json::parse(R"json({
    "kind": "defragmentation", "member": "infra3",
    "text": "infra3 is defragmenting its database and cannot serve requests until it finishes.",
    "evidence": ["infra3 reports a defragmentation in progress"], "certainty": "certain"})json"));
}

TEST(ClustersPage, SaysHowBadItIsAndSinceWhen) {
  struct Row {
    std::optional<model::Severity> finding, alert;
    json severity, since;
  };
  for (const auto& row : {
           Row{{}, {}, nullptr, nullptr},
           Row{model::Severity::kWarning, {}, "warning", "2025-10-11T12:40:00Z"},
           Row{{}, model::Severity::kInfo, "info", "2025-10-11T12:43:00Z"},
           Row{model::Severity::kWarning, model::Severity::kWarning, "warning",
               "2025-10-11T12:40:00Z"},
           Row{model::Severity::kWarning, model::Severity::kCritical, "critical",
               "2025-10-11T12:43:00Z"},
       }) {
    auto view = example_view();
    if (row.finding)
      view.assessment.verdicts.push_back(
          {.severity = *row.finding, .since = view.assessment.at.steady - 5min});
    model::Alert alert;
    alert.state = row.alert ? model::AlertState::kFiring : model::AlertState::kPending;
    alert.severity = row.alert.value_or(model::Severity::kCritical);
    alert.pending_since = now().wall - 2min;
    view.alerts = std::vector{std::make_shared<const model::Alert>(alert)};
    const auto page = json::parse(
        clusters_page(std::vector<std::string>{"prod"}, std::vector{shared(view)}))["clusters"][0];
    EXPECT_EQ(page["worst_severity"], row.severity);
    EXPECT_EQ(page["worst_since"], row.since);
    EXPECT_EQ(page["failures_tolerated"], 1);
    EXPECT_EQ(page["partition"], "none");
    EXPECT_EQ(page["urgency"], shared(view)->conclusion.urgency);
  }
}

TEST(AlertsPage, HasEveryField) {
  auto view = example_view();
  model::Alert alert;
  alert.id = "0123456789abcdef";
  alert.cluster = "prod";
  alert.rule = "HighLatency";
  alert.state = model::AlertState::kFiring;
  alert.severity = model::Severity::kCritical;
  alert.value = 0.1205;
  alert.threshold = 0.1;
  alert.runbook = "docs/runbooks/HighLatency.md";
  alert.incident = "0123456789abcdef-1760186580";
  alert.next = model::Advice{.text = "Check the disk of infra1.",
                             .host = "10.0.0.1",
                             .command = "iostat -x 1 5",
                             .touches = "nothing"};
  alert.labels = std::map<std::string, std::string>{{"team", "ops"}};
  alert.pending_since = now().wall - 2min;
  alert.firing_since = now().wall - 1min;
  view.alerts = std::vector{std::make_shared<const model::Alert>(alert)};
  const auto page = json::parse(alerts_page(*shared(view)))["alerts"];
  EXPECT_EQ(page, json::parse(R"json([{
    "id": "0123456789abcdef", "cluster": "prod", "rule": "HighLatency", "subject": "",
    "severity": "critical", "state": "firing",
    "headline": {"text": "Reads are slow.",
                 "impact": "Median read latency has been above 0.1 s since {since}.",
                 "tone": "critical", "since": "2025-10-11T12:43:00Z", "until": null},
    "summary": "", "detail": "", "value": 0.1205,
    "threshold": 0.1, "unit": "seconds", "metric": "probe_read_p50_seconds",
    "metric_threshold": 0.1, "labels": {"team": "ops"}, "runbook": "docs/runbooks/HighLatency.md",
    "incident_id": "0123456789abcdef-1760186580",
    "maintenance_id": null, "rank": 0, "folded_into": null,
    "related": 0, "problem_ended_at": null,
    "next": {"text": "Check the disk of infra1.", "host": "10.0.0.1", "command": "iostat -x 1 5",
             "where": "Run on 10.0.0.1", "then": null, "then_command": null,
             "touches": "nothing", "runbook": "docs/runbooks/HighLatency.md"},
    "pending_since": "2025-10-11T12:43:00Z", "firing_since": "2025-10-11T12:44:00Z",
    "resolved_at": null}])json"));
  EXPECT_EQ(json::parse(status_page(*shared(view)))["incident_id"], alert.incident);
}

TEST(AlertsPage, GivesTheThresholdOfTheChart) {
  auto view = example_view();
  view.members[1].values.set(model::Metric::kDbQuota, 2e9);
  model::Alert alert;
  alert.rule = "QuotaSteps";
  alert.subject = "infra3";
  alert.threshold = 85;
  view.alerts = std::vector{std::make_shared<const model::Alert>(alert)};
  const auto row = json::parse(alerts_page(view))["alerts"][0];
  EXPECT_EQ(row["unit"], "percent");
  EXPECT_EQ(row["metric"], "db_size_bytes");
  EXPECT_EQ(row["metric_threshold"], 1.7e9);

  JsonWriter without_view;
  write_alert(without_view, alert);
  EXPECT_TRUE(json::parse(without_view.take())["metric_threshold"].is_null());
}

}  // namespace
}  // namespace etcdmon::api::rest
