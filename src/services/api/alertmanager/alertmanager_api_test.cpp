#include "api/alertmanager/alertmanager_api.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "api/testing/alert_service.hpp"
#include "api/testing/answer.hpp"
#include "api/testing/callers.hpp"
#include "api/testing/views.hpp"

namespace etcdmon::api::alertmanager {
namespace {

using namespace std::chrono_literals;
using nlohmann::json;
using test::kNoon;
using testing::HasSubstr;

struct NoRules final : RuleSource {
  std::vector<alert::RuleStatus> rules(std::string_view) const override { return {}; }
};

model::AlertPtr sample_alert(std::string id, model::AlertState state) {
  model::Alert alert;
  alert.id = std::move(id);
  alert.cluster = "prod";
  alert.rule = "FsyncSlow";
  alert.severity = model::Severity::kCritical;
  alert.state = state;
  alert.summary = "The disk of s1 is slow.";
  alert.runbook = "docs/runbooks/FsyncSlow.md";
  alert.labels = promql::Labels{{"alertname", "FsyncSlow"}, {"cluster", "prod"}, {"subject", ""}};
  alert.pending_since = kNoon - 1h;
  return std::make_shared<const model::Alert>(std::move(alert));
}

struct AlertmanagerApiTest : testing::Test {
  AlertmanagerApiTest() {
    auto view = test::example_view();
    view.observation.at.wall = kNoon;
    view.alerts = std::vector{sample_alert("0a", model::AlertState::kFiring),
                              sample_alert("0b", model::AlertState::kPending)};
    views.set("prod", test::shared(std::move(view)));
    views.set("test", nullptr);
    api.add_to(router);
  }

  net::Response ask(std::string method, const std::string& target, std::string body = {}) {
    auto request = test::request_to(std::move(method), target, std::move(body));
    request.headers = {{"Host", "monitor:8080"}};
    return test::answer_of(router.dispatch(request, caller));
  }
  json get(const std::string& target) { return json::parse(ask("GET", target).body); }
  net::Response save(const std::string& fields) {
    return ask("POST", "/api/v2/silences",
               R"({"createdBy": "ops", "comment": "new disks", "startsAt": "2025-10-09T08:00:00Z",
                   "endsAt": "2025-10-09T10:00:00Z", )" +
                   fields + "}");
  }

  static alert::RoutingOptions routing() {
    alert::RoutingOptions options;
    options.root.channels = {"slack", "email"};
    options.root.group_by = {"cluster"};
    return options;
  }

  test::FixedClock clock;
  test::FakeAlertService service{routing()};
  NoRules rules;
  test::FakeViews views;
  Silences silences{service, rules, views, clock};
  AlertmanagerApi api{service, silences, views, clock, {}};
  HttpRouter router{views};
  Caller caller = Caller::unrestricted();
};

TEST_F(AlertmanagerApiTest, ListsFiringAlerts) {
  service.silence("cluster=prod");
  EXPECT_EQ(get("/api/v2/alerts"), json::parse(R"([{
    "labels": {"alertname": "FsyncSlow", "cluster": "prod"},
    "annotations": {"summary": "The disk of s1 is slow.",
                    "runbook_url": "http://monitor:8080/docs/runbooks/FsyncSlow.md?cluster=prod"},
    "generatorURL": "http://monitor:8080/ui/alerts/0a",
    "fingerprint": "0a",
    "startsAt": "2025-10-09T07:53:20Z",
    "updatedAt": "2025-10-09T08:53:20Z",
    "endsAt": "2025-10-09T08:58:20Z",
    "receivers": [{"name": "email"}, {"name": "slack"}],
    "status": {"state": "suppressed", "silencedBy": ["5f"], "inhibitedBy": [], "mutedBy": []}}])"));
  ASSERT_TRUE(service.expire_silence("5f"));
  service.alerts.reload({}, clock.now());
  const auto alert = get("/api/v2/alerts")[0];
  EXPECT_EQ(alert["receivers"], json::parse(R"([{"name": "none"}])"));
  EXPECT_EQ(alert["status"]["state"], "active");
  caller = test::caller_on("test", {auth::Action::kRead});
  EXPECT_EQ(get("/api/v2/alerts"), json::array());
}

TEST_F(AlertmanagerApiTest, SelectsAlerts) {
  const struct {
    const char* query;
    bool active, silenced, inhibited;  // whether such an alert is listed
  } rows[] = {
      {"", true, true, true},
      {"?active=false", false, true, true},
      {"?silenced=false&inhibited=false", true, false, false},
      {"?active=false&silenced=false&inhibited=true", false, false, true},
      {"?filter=alertname%3D%22FsyncSlow%22&filter=cluster%3D~pr.*", true, true, true},
      {"?filter=alertname%3DFsyncSlow&filter=cluster%3Dtest", false, false, false},
      {"?receiver=sl.*", true, true, true},
      {"?receiver=sl", false, false, false},
  };
  const auto is_listed = [&](const char* query) {
    return !get(std::string("/api/v2/alerts") + query).empty();
  };
  for (const auto& row : rows) EXPECT_EQ(is_listed(row.query), row.active) << row.query;
  service.silence("cluster=prod");
  for (const auto& row : rows) EXPECT_EQ(is_listed(row.query), row.silenced) << row.query;
  ASSERT_TRUE(service.expire_silence("5f"));
  const auto quorum_lost = alert::RouterScene::alert("QuorumLost", "");
  service.handle({model::AlertEvent::What::kFiring, quorum_lost, kNoon}, clock.now());
  for (const auto& row : rows) EXPECT_EQ(is_listed(row.query), row.inhibited) << row.query;
}

TEST_F(AlertmanagerApiTest, GroupsAlertsByChannel) {
  auto options = routing();
  options.mute_times = {{.name = "night", .intervals = {*alert::TimeInterval::parse({})}}};
  auto to_slack = options.root;
  to_slack.name = "root/slack";
  to_slack.channels = {"slack"};
  to_slack.mute_times = {"night"};
  to_slack.continue_matching = true;
  auto to_email = options.root;
  to_email.name = "root/email";
  to_email.channels = {"email"};
  options.root.routes = {to_slack, to_email};
  service.alerts.reload(options, clock.now());
  const auto groups = get("/api/v2/alerts/groups");
  ASSERT_EQ(groups.size(), 2U);
  EXPECT_EQ(groups[0]["receiver"]["name"], "email");
  EXPECT_EQ(groups[0]["alerts"][0]["receivers"], json::parse(R"([{"name": "email"}])"));
  EXPECT_EQ(groups[0]["labels"], json::parse(R"({"cluster": "prod"})"));
  EXPECT_EQ(groups[0]["alerts"][0]["status"]["state"], "active");
  EXPECT_EQ(groups[1]["alerts"][0]["status"]["state"], "suppressed");
  EXPECT_EQ(groups[1]["alerts"][0]["status"]["mutedBy"], json::array({"night"}));
  EXPECT_EQ(get("/api/v2/alerts/groups?muted=false").size(), 1U);
  EXPECT_EQ(get("/api/v2/alerts/groups?receiver=slack").size(), 1U);
}

TEST_F(AlertmanagerApiTest, SavesAndEndsSilences) {
  const auto made = save(R"("matchers": [
      {"name": "cluster", "value": "prod", "isRegex": false},
      {"name": "rule", "value": "Fsync.*", "isRegex": true, "isEqual": false}])");
  EXPECT_EQ(made.body, "{\"silenceID\":\"5f\"}\n");
  const auto silence = get("/api/v2/silences")[0];
  EXPECT_EQ(silence, json::parse(R"({
    "id": "5f", "status": {"state": "active"}, "updatedAt": "2025-10-09T08:00:00Z",
    "matchers": [
      {"name": "cluster", "value": "prod", "isRegex": false, "isEqual": true},
      {"name": "alertname", "value": "Fsync.*", "isRegex": true, "isEqual": false}],
    "startsAt": "2025-10-09T08:00:00Z", "endsAt": "2025-10-09T10:00:00Z",
    "createdBy": "ops", "comment": "new disks", "annotations": {}})"));
  EXPECT_EQ(get("/api/v2/silence/5f"), silence);

  EXPECT_EQ(save(R"("id": "5f", "matchers": [{"name": "cluster", "value": "test"}])").status, 200);
  EXPECT_EQ(service.alerts.silences().size(), 1U) << "changed";
  EXPECT_EQ(save(R"("id": "99", "matchers": [{"name": "cluster", "value": "test"}])").status, 404);
  EXPECT_EQ(get("/api/v2/silences?filter=cluster%3Dtest").size(), 1U);
  EXPECT_EQ(get("/api/v2/silences?filter=cluster%3D~test").size(), 0U);
  EXPECT_EQ(get("/api/v2/silences?active=false").size(), 0U);

  EXPECT_EQ(ask("DELETE", "/api/v2/silence/5f").status, 200);
  EXPECT_EQ(get("/api/v2/silence/5f")["status"]["state"], "expired");
  EXPECT_EQ(ask("DELETE", "/api/v2/silence/99").status, 404);
  EXPECT_EQ(ask("GET", "/api/v2/silence/99").status, 404);
}

TEST_F(AlertmanagerApiTest, ChecksThePermissionOnBothClustersOfAChange) {
  save(R"("matchers": [{"name": "cluster", "value": "prod"}])");
  caller = test::caller_on("test", {auth::Action::kRead, auth::Action::kAlert});
  const auto* const on_test = R"("matchers": [{"name": "cluster", "value": "test"}])";
  EXPECT_EQ(save(R"("id": "5f", )" + std::string(on_test)).status, 404);
  EXPECT_EQ(ask("DELETE", "/api/v2/silence/5f").status, 404);
  EXPECT_EQ(ask("GET", "/api/v2/silence/5f").status, 404);
  EXPECT_EQ(ask("GET", "/api/v2/receivers").status, 403);
  EXPECT_EQ(save(on_test).status, 200);
}

TEST_F(AlertmanagerApiTest, SortsSilencesByTheNextChange) {
  const std::pair<const char*, std::pair<Duration, Duration>> rows[] = {
      {"ended first", {-5h, -3h}}, {"ends last", {-1h, 9h}},   {"starts last", {4h, 5h}},
      {"ended last", {-4h, -1h}},  {"starts first", {2h, 9h}}, {"ends first", {-2h, 1h}}};
  for (const auto& [id, times] : rows) {
    alert::Silence silence;
    silence.id = id;
    silence.starts_at = kNoon + times.first;
    silence.ends_at = kNoon + times.second;
    ASSERT_TRUE(service.add_silence(std::move(silence)));
  }
  std::vector<std::string> ids;
  for (const auto& silence : get("/api/v2/silences")) ids.push_back(silence["id"]);
  EXPECT_THAT(ids, testing::ElementsAre("ends first", "ends last", "starts first", "starts last",
                                        "ended last", "ended first"));
}

TEST_F(AlertmanagerApiTest, RejectsInvalidRequests) {
  const std::pair<const char*, const char*> bodies[] = {
      {R"("matchers": [{"name": "a"}])", "objects with name, value"},
      {R"("matchers": [{"name": "a", "value": "b", "isRegex": "yes"}])", "isRegex must be true"},
      {R"("matchers": [{"name": "a", "value": "(", "isRegex": true}])", "not a valid pattern"},
      {R"("matchers": [{"name": "a", "value": "b", "regex": true}])", "unknown field"},
      {R"("matchers": [7])", "must be a list of strings"},
      {R"("annotations": {"a": "b"}, "matchers": ["a=b"])", "put the text in the comment"}};
  for (const auto& [fields, why] : bodies) {
    const auto refused = save(fields);
    EXPECT_EQ(refused.status, 400) << fields;
    EXPECT_THAT(refused.body, HasSubstr(why));
  }
  EXPECT_THAT(ask("POST", "/api/v2/silences", R"({"matchers": ["a=b"]})").body,
              HasSubstr("set startsAt and endsAt"));
  for (const auto* target : {"alerts?filter=x", "alerts?active=maybe", "alerts/groups?receiver=(",
                             "silences?filter=x", "silences?expired=maybe"})
    EXPECT_EQ(ask("GET", std::string("/api/v2/") + target).status, 400) << target;
}

TEST_F(AlertmanagerApiTest, WritesErrorsAsStrings) {
  const auto refused = test::answer_of(with_text_errors(answered(ask("GET", "/api/v2/silence/9"))));
  EXPECT_EQ(refused.status, 404);
  EXPECT_EQ(refused.content_type, "application/json");
  EXPECT_EQ(refused.body, R"("there is no silence \"9\"")");
  const auto page = test::answer_of(with_text_errors(answered(ask("GET", "/api/v2/receivers"))));
  EXPECT_EQ(page.body, "[{\"name\":\"slack\"},{\"name\":\"none\"}]\n");
}

TEST_F(AlertmanagerApiTest, ReportsTheReleaseWithTheSameApi) {
  const auto status = get("/api/v2/status");
  EXPECT_EQ(status["versionInfo"]["version"], "0.25.0+etcd-monitor.0.1.0");
  EXPECT_EQ(status["uptime"], "2025-10-10T12:00:00Z");
}

}  // namespace
}  // namespace etcdmon::api::alertmanager
