#include "api/alerts/incidents.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "api/testing/alert_service.hpp"
#include "api/testing/answer.hpp"
#include "api/testing/callers.hpp"
#include "api/testing/contract.hpp"
#include "api/testing/error_budget.hpp"
#include "api/testing/views.hpp"

namespace etcdmon::api {
namespace {

using nlohmann::json;
using testing::HasSubstr;

struct IncidentsTest : testing::Test {
  IncidentsTest() {
    views.set("prod", nullptr);
    views.set("test", nullptr);
    incidents.add_to(router);
  }
  net::Response ask(std::string method, const std::string& target, std::string body = {}) {
    return test::answer_of(
        router.dispatch(test::request_to(std::move(method), target, std::move(body)), caller));
  }
  std::string listed(const std::string& query) {
    std::string ids;
    const auto page = json::parse(ask("GET", "/api/v1/incidents" + query).bytes());
    for (const auto& incident : page["incidents"]) ids += incident["id"].get<std::string>() + " ";
    return ids;
  }

  test::FixedClock clock;
  test::FakeAlertService service;
  test::FakeViews views;
  test::FakeBudget budget;
  store::HistoryStore log{nullptr, {}, Logger{}};
  Incidents incidents{{.alerts = service,
                       .objectives = budget,
                       .log = log,
                       .keeps_metrics = true,
                       .views = views,
                       .clock = clock}};
  HttpRouter router{views};
  Caller caller = Caller::unrestricted();
};

TEST_F(IncidentsTest, AreListed) {
  EXPECT_EQ(listed(""), "0a-1760000000 0c-1750000000 ");
  EXPECT_EQ(listed("?cluster=test"), "0c-1750000000 ");
  EXPECT_EQ(listed("?limit=1"), "0a-1760000000 ");
  const struct {
    const char* query;
    const char* ids;
  } rows[] = {{"?state=open", "0a-1760000000 "},
              {"?state=ended", "0c-1750000000 "},
              {"?severity=critical", "0a-1760000000 "},
              {"?from=30m", "0a-1760000000 "},
              {"?to=1h", "0c-1750000000 "},
              {"?q=DISK", "0c-1750000000 "},
              {"?q=nothing", ""},
              {"?cursor=0a-1760000000", "0c-1750000000 "},
              {"?cursor=", "0a-1760000000 0c-1750000000 "}};
  for (const auto& row : rows) EXPECT_EQ(listed(row.query), row.ids) << row.query;
  for (const auto* wrong : {"?state=closed", "?severity=high", "?cursor=0f", "?from=0s&to=1h"})
    EXPECT_EQ(ask("GET", std::string("/api/v1/incidents") + wrong).status, 400) << wrong;
  EXPECT_EQ(ask("GET", "/api/v1/incidents?cluster=tset").status, 404);
  caller = test::caller_on("test", {auth::Action::kRead});
  EXPECT_EQ(listed(""), "0c-1750000000 ");
}

TEST_F(IncidentsTest, ListsAreRenderedOnceForClientsWithTheSameRights) {
  const auto text = [this] { return ask("GET", "/api/v1/incidents").shared_body; };
  const auto all = text();
  EXPECT_EQ(text(), all) << "the same object";
  caller = test::caller_on("test", {auth::Action::kRead});
  const auto some = text();
  EXPECT_THAT(*some, testing::Not(HasSubstr("prod")));
  EXPECT_EQ(text(), some);
  service.slow_disk.title = "changed";
  service.alerts.restore({.incidents = {{.incident = service.slow_disk}}}, clock.now());
  EXPECT_THAT(*text(), HasSubstr("changed"));
}

TEST_F(IncidentsTest, HaveTheHeadlineOfTheirFiringAlerts) {
  const auto text = [this] {
    const auto page = json::parse(ask("GET", "/api/v1/incidents").bytes());
    return page["incidents"][0]["headline"]["text"];
  };
  EXPECT_EQ(text(), "One member is down.");
  model::Alert alert;
  alert.rule = "HighLatency";
  alert.incident = "0a-1760000000";
  alert.state = model::AlertState::kFiring;
  auto view = test::example_view();
  view.alerts = std::vector{std::make_shared<const model::Alert>(alert)};
  views.newest[0] = test::shared(std::move(view));
  EXPECT_EQ(text(), "Reads are slow.");
}

TEST_F(IncidentsTest, HaveTheHeadlineThatTheEvaluationHasChosen) {
  auto view = std::make_shared<model::ClusterView>(test::example_view());
  view->conclusion.incidents["0a-1760000000"].headline = {.text = "Chosen.", .impact = {}};
  views.newest[0] = view;
  auto page = json::parse(ask("GET", "/api/v1/incidents").bytes());
  EXPECT_EQ(page["incidents"][0]["headline"]["text"], "Chosen.");
}

TEST_F(IncidentsTest, AreShownWithAlertsAndNotifications) {
  for (const auto* id : {"0a-1760000000", "0a"}) {
    const auto shown = json::parse(ask("GET", std::string("/api/v1/incidents/") + id).body);
    EXPECT_EQ(shown["title"], "s3 of prod is down.");
    EXPECT_EQ(shown["ended_at"], nullptr);
    EXPECT_EQ(shown["headline"]["text"], "One member is down.");
    EXPECT_EQ(shown["alerts"].at(0)["incident_id"], "0a-1760000000");
    EXPECT_EQ(shown["deliveries"].at(0)["channel"], "slack");
  }
  EXPECT_EQ(ask("GET", "/api/v1/incidents/0d").status, 404);
  caller = test::caller_on("test", {auth::Action::kRead});
  EXPECT_EQ(ask("GET", "/api/v1/incidents/0a").status, 404);
}

TEST_F(IncidentsTest, HavePagesThatEndWithTheLastIncident) {
  const auto first = json::parse(ask("GET", "/api/v1/incidents?limit=1").bytes());
  EXPECT_EQ(first["next_cursor"], "0a-1760000000");
  const auto second =
      json::parse(ask("GET", "/api/v1/incidents?limit=1&cursor=0a-1760000000").bytes());
  EXPECT_EQ(second["incidents"][0]["id"], "0c-1750000000");
  EXPECT_EQ(second["next_cursor"], nullptr);
}

TEST_F(IncidentsTest, TellWhatHappened) {
  log.record(store::EventLogEntry{.at = test::kNoon - std::chrono::minutes(1),
                                  .type = "member_down",
                                  .cluster = "prod",
                                  .subject = "s3",
                                  .text = "s3 refuses connections."});
  service.set_analysis("0a-1760000000", {.cause = {.kind = model::CauseKind::kMemberDown,
                                                   .text = "s3 went down.",
                                                   .certainty = model::Certainty::kCertain,
                                                   .evidence = {{.text = "free disk space of s3",
                                                                 .metric = "disk_free_bytes",
                                                                 .member = "s3",
                                                                 .before = 9e9,
                                                                 .now = 0,
                                                                 .unit = "bytes",
                                                                 .at = test::kNoon}}},
                                         .ended_by = {},
                                         .budget = {}});
  ASSERT_EQ(ask("POST", "/api/v1/incidents/0a/ack", R"({"by": "ann", "comment": "on it"})").status,
            200);
  ASSERT_EQ(ask("POST", "/api/v1/incidents/0a/notes", R"({"by": "ben", "text": "10 min"})").status,
            200);
  const auto shown = json::parse(ask("GET", "/api/v1/incidents/0a").body);
  EXPECT_THAT(test::Contract().differences(shown, "IncidentStory"), testing::IsEmpty());
  EXPECT_EQ(shown["acknowledgement"]["by"], "ann");
  EXPECT_EQ(shown["likely_cause"]["text"], "s3 went down.");
  EXPECT_EQ(shown["budget_left_seconds"], 1200);
  std::vector<std::string> timeline;
  for (const auto& entry : shown["timeline"])
    timeline.push_back(entry["kind"].get<std::string>() + ": " + entry["text"].get<std::string>());
  EXPECT_THAT(timeline, testing::ElementsAre(
                            "event: s3 refuses connections.", "impact: One member is down.",
                            "notification: slack could not be notified: ", "acknowledgement: on it",
                            "note: 10 min"));
  EXPECT_EQ(shown["facts"].back()["by"], "ben");
  EXPECT_EQ(shown["charts"][0]["metric"], "disk_free_bytes");
  EXPECT_EQ(shown["writes"]["measure"], "bytes");
}

TEST_F(IncidentsTest, MarkTheEventsOfOtherIncidentsAndKeepThem) {
  using namespace std::chrono_literals;
  auto earlier = service.slow_disk;
  earlier.cluster = "prod";
  earlier.severity = model::Severity::kWarning;
  earlier.started_at = test::kNoon - 20min;
  earlier.ended_at = test::kNoon - 18min;
  service.alerts.restore({.incidents = {{.incident = earlier}}}, clock.now());
  for (const auto before : {19min, 1min})
    log.record(store::EventLogEntry{
        .at = test::kNoon - before, .type = "member_down", .cluster = "prod", .subject = "s3"});
  const auto shown = json::parse(ask("GET", "/api/v1/incidents/0a").body);
  std::vector<bool> marked;
  for (const auto& entry : shown["timeline"]) {
    if (entry["kind"] == "event") marked.push_back(entry["of_other_incident"]);
  }
  EXPECT_THAT(marked, testing::ElementsAre(true, false));
}

TEST_F(IncidentsTest, HaveTheSameTimesInTheListAndOnTheirPage) {
  using namespace std::chrono_literals;
  auto incident = service.slow_disk;
  const auto began = incident.started_at - 1min;
  incident.began_at = began;
  incident.effect = {.rule = "QuorumLost", .since = began + 5min, .until = began + 7min};
  incident.outages->add({began + 5min, began + 7min});
  incident.notes = {{.at = began + 70s, .by = "ann", .text = {}, .acknowledges = true}};
  service.alerts.restore({.incidents = {{.incident = incident}}}, clock.now());
  service.sent = {{.channel = "slack", .at = began + 61s, .outcome = "delivered"}};
  const auto page = json::parse(ask("GET", "/api/v1/incidents/0c").body);
  const auto list = json::parse(ask("GET", "/api/v1/incidents?cluster=test").bytes());
  EXPECT_EQ(page["notified_after_seconds"], 61);
  for (const auto& shown : {page, list["incidents"][0]}) {
    EXPECT_THAT(shown["began_at"].get<std::string>(), testing::StartsWith("2025-10-09T06:52:20"));
    EXPECT_EQ(shown["acknowledged_after_seconds"], 70);
    EXPECT_EQ(shown["impact_after_seconds"], 300);
    EXPECT_EQ(shown["recovered_after_seconds"], 420);
    EXPECT_EQ(shown["resolved_after_seconds"], 3660);
    EXPECT_EQ(shown["unavailable_seconds"], 120);
    EXPECT_EQ(shown["headline"]["impact"], "Applications could not write for 2 min.");
  }
}

TEST_F(IncidentsTest, AreDatedByTheProblemOfTheirHeadline) {
  using namespace std::chrono_literals;
  auto incident = service.slow_disk;
  const auto began = incident.started_at;
  incident.effect = {.rule = "QuorumLost", .since = began + 5min, .until = began + 7min};
  incident.is_end_unobserved = true;
  service.alerts.restore({.incidents = {{.incident = incident}}}, clock.now());
  auto list = json::parse(ask("GET", "/api/v1/incidents?cluster=test").bytes());
  EXPECT_THAT(test::Contract().differences(list, "Incidents"), testing::IsEmpty());
  auto& shown = list["incidents"][0];
  EXPECT_THAT(shown["began_at"].get<std::string>(), HasSubstr("T06:53:20"));
  EXPECT_THAT(shown["problem_began_at"].get<std::string>(), HasSubstr("T06:58:20"));
  EXPECT_THAT(shown["problem_ended_at"].get<std::string>(), HasSubstr("T07:00:20"));
  EXPECT_EQ(shown["is_end_unobserved"], true);
  EXPECT_EQ(shown["headline"]["impact"], "Applications could not write for at least 2 min.");
  EXPECT_EQ(shown["has_active_problem"], false);
}

TEST_F(IncidentsTest, KeepTheirStartWhenTheirProblemReturns) {
  using namespace std::chrono_literals;
  auto incident = service.slow_disk;
  const auto began = incident.started_at;
  incident.ended_at.reset();
  incident.effect = {.rule = "QuorumLost", .since = began};
  service.alerts.restore({.incidents = {{.incident = incident}}}, clock.now());
  auto returned = alert::RouterScene::alert("QuorumLost", "", model::Severity::kCritical);
  returned.state = model::AlertState::kFiring;
  returned.pending_since = began + 4min;
  returned.incident = incident.id;
  model::ClusterView view;
  view.assessment.at = clock.now();
  view.alerts = std::vector{std::make_shared<const model::Alert>(std::move(returned))};
  views.newest[1] = test::shared(std::move(view));
  auto list = json::parse(ask("GET", "/api/v1/incidents?cluster=test").bytes());
  auto& shown = list["incidents"][0];
  EXPECT_THAT(shown["problem_began_at"].get<std::string>(), HasSubstr("T06:53:20"));
  EXPECT_THAT(shown["headline"]["since"].get<std::string>(), HasSubstr("T06:57:20"));
}

TEST_F(IncidentsTest, AreRankedWhileTheyAreOpen) {
  auto outage = service.slow_disk;
  outage.id = "0d-1";
  outage.ended_at.reset();
  outage.effect = {.rule = "QuorumLost", .since = outage.started_at};
  service.alerts.restore({.incidents = {{.incident = outage}}}, clock.now());
  const auto list = json::parse(ask("GET", "/api/v1/incidents").bytes());
  std::vector<std::string> ranks;
  for (const auto& each : list["incidents"])
    ranks.push_back(each["id"].get<std::string>() + " " + each["rank"].dump());
  EXPECT_THAT(ranks, testing::ElementsAre("0a-1760000000 1", "0d-1 0", "0c-1750000000 null"));
}

TEST_F(IncidentsTest, AreNotAcknowledgedOnceAnotherOutageHasJoined) {
  using namespace std::chrono_literals;
  const auto fire = [this](const char* rule, WallTime since) {
    auto alert = alert::RouterScene::alert(rule, "", model::Severity::kCritical);
    alert.firing_since = alert.pending_since = since;
    service.handle({model::AlertEvent::What::kFiring, alert, since}, clock.now());
    return service.alerts.incident_of(alert.id);
  };
  service.books.alerts.clear();
  service.books.incidents = {};
  service.books.step({}, service.alerts, clock.now());
  const auto id = fire("AlarmNospace", test::kNoon);
  const auto acknowledgement = [&] {
    return json::parse(ask("GET", "/api/v1/incidents/" + id).body)["acknowledgement"];
  };
  ASSERT_EQ(ask("POST", "/api/v1/incidents/" + id + "/ack", R"({"by": "ann"})").status, 200);
  EXPECT_EQ(acknowledgement()["by"], "ann");
  ASSERT_EQ(fire("QuorumLost", test::kNoon + 1min), id);
  EXPECT_EQ(acknowledgement(), nullptr);
  ASSERT_EQ(ask("POST", "/api/v1/incidents/" + id + "/ack", R"({"by": "ben"})").status, 200);
  EXPECT_EQ(json::parse(ask("GET", "/api/v1/incidents/" + id).body)["acknowledged_by"],
            json::array({"ann", "ben"}));
}

TEST_F(IncidentsTest, RejectNotesThatCannotBeSaved) {
  const struct {
    std::string body;
    int status;
    const char* message;
  } rows[] = {
      {R"({"by": "ann", "text": " "})", 400, "text missing"},
      {R"({"text": "it works"})", 400, "author missing"},
      {R"({"by": "ann", "text": ")" + std::string(4001, 'x') + R"("})", 400, "the limit is 4000"},
      {R"({"by": "ann", "text": "it works", "txt": ""})", 400, "txt"},
  };
  for (const auto& row : rows) {
    const auto refused = ask("POST", "/api/v1/incidents/0a/notes", row.body);
    EXPECT_EQ(refused.status, row.status) << row.message;
    EXPECT_THAT(refused.body, HasSubstr(row.message));
  }
  const std::string note = R"({"by": "ann", "text": "it works"})";
  EXPECT_EQ(ask("POST", "/api/v1/incidents/0d/notes", note).status, 404);
  EXPECT_EQ(ask("POST", "/api/v1/incidents/0c/notes", note).status, 200) << "also after the end";
  for (int i = 0; i < 250; ++i)
    (void)service.add_note("0a-1760000000",
                           {.at = test::kNoon, .by = "ann", .text = std::to_string(i)});
  EXPECT_EQ(ask("POST", "/api/v1/incidents/0a/notes", note).status, 409);
  caller = test::caller_on("prod", {auth::Action::kRead});
  EXPECT_EQ(ask("POST", "/api/v1/incidents/0a/notes", note).status, 403);
}

TEST_F(IncidentsTest, AreAcknowledgedAsAWhole) {
  EXPECT_EQ(ask("POST", "/api/v1/incidents/0a-1760000000/ack", R"({"by": "ann"})").status, 200);
  const auto& acknowledgements = service.alerts.acknowledgements();
  ASSERT_EQ(acknowledgements.size(), 1U) << "0b no longer fires";
  EXPECT_EQ(acknowledgements.at("0a").by, "ann");
  const auto over = ask("POST", "/api/v1/incidents/0c/ack", R"({"by": "ann"})");
  EXPECT_EQ(over.status, 404);
  EXPECT_THAT(over.body, HasSubstr("has ended"));
  caller = test::caller_on("prod", {auth::Action::kRead});
  EXPECT_EQ(ask("POST", "/api/v1/incidents/0a/ack", R"({"by": "ann"})").status, 403);
}

}  // namespace
}  // namespace etcdmon::api
