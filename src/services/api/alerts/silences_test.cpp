#include "api/alerts/silences.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "api/testing/alert_service.hpp"
#include "api/testing/answer.hpp"
#include "api/testing/callers.hpp"
#include "api/testing/views.hpp"

namespace etcdmon::api {
namespace {

using namespace std::chrono_literals;
using nlohmann::json;
using test::kNoon;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

struct DefaultRules final : RuleSource {
  std::vector<alert::RuleStatus> rules(std::string_view cluster) const override {
    std::vector<alert::RuleStatus> all;
    for (const auto& rule : known) all.push_back({.rule = &rule});
    return cluster == "prod" ? all : std::vector<alert::RuleStatus>();
  }

  std::vector<alert::ActiveRule> known = alert::default_rules();
};

struct SilencesTest : testing::Test {
  SilencesTest() {
    views.set("prod", nullptr);
    views.set("test", nullptr);
    silences.add_to(router);
  }

  net::Response ask(std::string method, const std::string& target, std::string body = {}) {
    return test::answer_of(
        router.dispatch(test::request_to(std::move(method), target, std::move(body)), caller));
  }
  net::Response create(const std::string& matchers) {
    return ask("POST", "/api/v1/silences",
               R"({"created_by": "another", "for": "2h", "matchers": [)" + matchers + "]}");
  }

  test::FixedClock clock;
  test::FakeAlertService service;
  DefaultRules rules;
  test::FakeViews views;
  Silences silences{service, rules, views, clock};
  HttpRouter router{views};
  Caller caller = Caller::unrestricted();
};

TEST_F(SilencesTest, ChecksThePermissionOnTheCluster) {
  caller = test::caller_on("test", {auth::Action::kRead, auth::Action::kAlert});
  for (const auto* const matchers :
       {R"("cluster=prod")", R"("rule=FsyncSlow")", R"("cluster=~te.*")", R"("cluster=")"}) {
    const auto refused = create(matchers);
    EXPECT_EQ(refused.status, 403);
    EXPECT_THAT(json::parse(refused.body)["detail"].get<std::string>(),
                HasSubstr(R"(limit it to your clusters, for example cluster="test")"));
  }
  EXPECT_EQ(create(R"("cluster=test", "rule=FsyncSlow")").status, 201);
  EXPECT_EQ(service.alerts.silences().front().created_by, "ann");
  EXPECT_EQ(ask("DELETE", "/api/v1/silences/60").status, 404);
  EXPECT_EQ(ask("DELETE", "/api/v1/silences/5f").status, 200);
}

TEST_F(SilencesTest, ACallerSeesWhatMutesTheirClusterButCannotEndIt) {
  EXPECT_EQ(create(R"("cluster=~.*", "rule=FsyncSlow")").status, 201);
  EXPECT_EQ(create(R"("cluster=prod")").status, 201);
  caller = test::caller_on("test", {auth::Action::kRead, auth::Action::kAlert});
  const auto listed = json::parse(ask("GET", "/api/v1/silences").body)["silences"];
  ASSERT_EQ(listed.size(), 1U);
  EXPECT_EQ(listed[0]["matchers"], json({R"(cluster="test")", R"(alertname="FsyncSlow")"}));
  EXPECT_EQ(ask("DELETE", "/api/v1/silences/5f").status, 403);
  EXPECT_EQ(ask("DELETE", "/api/v1/silences/61").status, 404) << "it mutes other clusters only";
}

TEST_F(SilencesTest, HidesThoseOfOtherClusters) {
  EXPECT_EQ(create(R"("cluster=~prod")").status, 201);
  caller = test::caller_on("test", {auth::Action::kRead});
  EXPECT_EQ(ask("GET", "/api/v1/silences").body, "{\"silences\":[],\"next_cursor\":null}\n");
  auto silence = service.alerts.silences().front();
  silence.matchers = alert::matching({"rule=FsyncSlow"});
  ASSERT_TRUE(service.add_silence(silence));
  EXPECT_THAT(ask("GET", "/api/v1/silences").body, HasSubstr("FsyncSlow"));
}

TEST_F(SilencesTest, CreatesListsAndEndsSilences) {
  const auto made = ask("POST", "/api/v1/silences",
                        R"({"matchers": ["cluster=prod"], "for": "2h", "created_by": "ops"})");
  EXPECT_EQ(made.status, 201) << made.body;
  EXPECT_EQ(made.headers.back().value, "/api/v1/silences/5f");
  const auto page = json::parse(ask("GET", "/api/v1/silences").body)["silences"][0];
  EXPECT_EQ(page["state"], "active");
  EXPECT_EQ(page["matchers"][0], "cluster=\"prod\"");
  EXPECT_EQ(page["ends_at"], "2025-10-09T10:53:20Z");
  EXPECT_EQ(page["comment"], nullptr);
  EXPECT_EQ(ask("DELETE", "/api/v1/silences/5f").status, 200);
  EXPECT_EQ(json::parse(ask("GET", "/api/v1/silences").body)["silences"][0]["state"], "expired");
  EXPECT_EQ(ask("DELETE", "/api/v1/silences/60").status, 404);
}

TEST_F(SilencesTest, OneThatIsEndedBeforeItStartsHasExpired) {
  const auto made =
      ask("POST", "/api/v1/silences",
          R"({"matchers": ["cluster=prod"], "for": "2h", "starts_at": "2025-10-10T00:00:00Z"})");
  EXPECT_EQ(json::parse(made.body)["state"], "pending");
  EXPECT_EQ(json::parse(ask("DELETE", "/api/v1/silences/5f").body)["state"], "expired");
}

TEST_F(SilencesTest, ANewOneSaysWhatItMutes) {
  auto view = test::example_view();
  view.alerts =
      std::vector{std::make_shared<const model::Alert>(alert::RouterScene::alert("FdHigh", "m1"))};
  views.newest[0] = test::shared(std::move(view));
  for (const auto& [matchers, rules_and_clusters] :
       {std::pair(R"("cluster=prod")", R"([["FdHigh"],["prod"]])"),
        {R"("severity=critical")", R"([[],["prod","test"]])"},
        {R"("subject=m1")", R"([["FdHigh"],[]])"},
        {R"("cluster=prod", "rule=HighLatency")", "[[],[]]"}}) {
    const auto made = json::parse(create(matchers).body);
    EXPECT_EQ(json::array({made["firing_rules"], made["mutes_quorum_loss_of"]}).dump(),
              rules_and_clusters);
  }
}

TEST_F(SilencesTest, AcceptsMatchersOfAlertmanager) {
  const auto made = create(R"({"name": "cluster", "value": "pr.*", "isRegex": true},
      {"name": "rule", "value": "QuorumLost", "isRegex": false, "isEqual": false}, "subject=s1")");
  EXPECT_EQ(made.status, 201) << made.body;
  EXPECT_THAT(json::parse(made.body)["matchers"].get<std::vector<std::string>>(),
              ElementsAre(R"(cluster=~"pr.*")", R"(alertname!="QuorumLost")", R"(subject="s1")"));
}

TEST_F(SilencesTest, NullIsTheDefault) {
  const auto made = ask("POST", "/api/v1/silences",
                        R"({"matchers": ["cluster=prod"], "for": "2h", "ends_at": null,
                            "starts_at": null, "created_by": null, "comment": null})");
  EXPECT_EQ(made.status, 201) << made.body;
  EXPECT_EQ(json::parse(made.body)["starts_at"], "2025-10-09T08:53:20Z");
  EXPECT_EQ(json::parse(made.body)["ends_at"], "2025-10-09T10:53:20Z");
}

model::Alert disk_alert(std::string id, model::Severity severity) {
  model::Alert alert;
  alert.id = std::move(id);
  alert.cluster = "prod";
  alert.severity = severity;
  alert.state = model::AlertState::kFiring;
  alert.labels = promql::Labels{{"alertname", "FsyncSlow"},
                                {"cluster", "prod"},
                                {"severity", std::string(name_of(severity))}};
  return alert;
}

store::Attempt delivered(std::vector<std::string> alerts, std::chrono::hours ago) {
  return {.channel = "slack",
          .at = kNoon - ago,
          .outcome = "delivered",
          .alerts = std::move(alerts),
          .id = 9};
}

TEST_F(SilencesTest, DryRunShowsWhatItWouldMute) {
  using model::Severity;
  auto view = test::example_view();
  view.alerts =
      std::vector{std::make_shared<const model::Alert>(disk_alert("01", Severity::kCritical)),
                  std::make_shared<const model::Alert>(disk_alert("02", Severity::kWarning))};
  views.newest.front() = test::shared(view);
  // Newest first: 01 was a warning until an hour ago.
  service.past = {{.alert = disk_alert("01", Severity::kCritical), .at = kNoon - 1h},
                  {.alert = disk_alert("02", Severity::kWarning), .at = kNoon - 5h},
                  {.alert = disk_alert("01", Severity::kWarning), .at = kNoon - 6h}};
  service.sent = {delivered({"01"}, 1h), delivered({"01", "02"}, 4h), delivered({"02"}, 4h),
                  delivered({"0b"}, 4h), delivered({"01"}, 24h * 8)};
  const auto shown = [this](const std::string& matchers) {
    const auto answer =
        ask("POST", "/api/v1/silences?dry_run=true",
            R"({"created_by": "ann", "for": "2h", "matchers": ["cluster=prod")" + matchers + "]}");
    EXPECT_EQ(answer.status, 200) << answer.body;
    auto page = json::parse(answer.body);
    EXPECT_EQ(page["channels"], json(page["alerts"].empty() ? json::array() : json{"slack"}));
    EXPECT_EQ(page["routes"].size(), page["channels"].size());
    page.erase("channels");
    page.erase("routes");
    return page;
  };
  EXPECT_EQ(shown(R"(, "rule=FsyncSlow")"), json::parse(R"({
    "alerts": ["01", "02"], "notifications_7d": 3, "critical_7d": 1, "warnings": []})"));
  EXPECT_EQ(shown(R"(, "severity=critical")"), json::parse(R"({
    "alerts": ["01"], "notifications_7d": 1, "critical_7d": 1, "warnings": []})"));
  EXPECT_EQ(shown(R"(, "rule=FsyncSlo")")["warnings"].size(), 1);
  EXPECT_THAT(service.alerts.silences(), IsEmpty());
  caller = test::caller_on("test", {auth::Action::kRead, auth::Action::kAlert});
  EXPECT_EQ(
      ask("POST", "/api/v1/silences?dry_run=true", R"({"for": "2h", "matchers": ["cluster=prod"]})")
          .status,
      403);
}

TEST_F(SilencesTest, ListsThemInPages) {
  const std::pair<const char*, Duration> starts[] = {
      {"zz", 0h}, {"61", 0h}, {"62", 1h}, {"63", 1h}, {"64", 2h}};
  for (const auto& [id, after] : starts) {
    ASSERT_TRUE(service.add_silence({.id = id,
                                     .matchers = alert::matching({"cluster=prod"}),
                                     .starts_at = kNoon + after,
                                     .ends_at = kNoon + 12h}));
  }
  std::vector<std::string> ids;
  std::string cursor;
  int pages = 0;
  do {
    const auto page = json::parse(ask("GET", "/api/v1/silences?limit=2&cursor=" + cursor).body);
    for (const auto& silence : page["silences"]) ids.push_back(silence["id"]);
    cursor = page["next_cursor"].is_null() ? "" : page["next_cursor"].get<std::string>();
    ++pages;
  } while (!cursor.empty());
  EXPECT_EQ(pages, 3);
  EXPECT_THAT(ids, ElementsAre("61", "zz", "62", "63", "64"));
  const auto all = json::parse(ask("GET", "/api/v1/silences").body);
  EXPECT_EQ(all["silences"].size(), 5U) << "clients of 0.1.0 do not ask for a second page";
  EXPECT_EQ(all["next_cursor"], nullptr);
}

TEST_F(SilencesTest, LimitsTheMatchersOfAllTexts) {
  std::string many;
  for (int i = 0; i < 40; ++i) many += "subject!=x,";
  EXPECT_EQ(create('"' + many + '"').status, 201);
  EXPECT_EQ(create('"' + many + "\", \"" + many + '"').status, 400);
}

TEST_F(SilencesTest, WarnsOfNamesThatDoNotExist) {
  const struct {
    const char* matchers;
    const char* warning;  // nullptr: none
  } table[] = {
      {R"("cluster=prod", "rule=QuorumLost")", nullptr},
      {R"("cluster=~pr.*", "alertname=~Quorum.*", "subject=anything")", nullptr},
      {R"("cluster!=test")", nullptr},
      {R"("cluster=prdo")", R"(cluster="prdo" does not match any cluster; clusters: prod, test)"},
      {R"("cluster=~prdo.*")", R"(cluster=~"prdo.*" does not match any cluster)"},
      {R"("rule=QuorumLots")",
       R"(alertname="QuorumLots" does not match any rule; did you mean QuorumLost?)"},
      {R"("rule=~Nothing.*")", "/api/v1/rules lists them"},
  };
  for (const auto& [matchers, warning] : table) {
    const auto answer = create(matchers);
    EXPECT_EQ(answer.status, 201) << answer.body;
    const auto warnings = json::parse(answer.body)["warnings"];
    if (warning == nullptr) {
      EXPECT_THAT(warnings, IsEmpty()) << matchers;
    } else {
      ASSERT_EQ(warnings.size(), 1U) << matchers;
      EXPECT_THAT(warnings[0].get<std::string>(), HasSubstr(warning));
    }
  }
}

TEST_F(SilencesTest, ReportsWhatIsNotSaved) {
  service.not_saved = Error{ErrorCode::kResourceExhausted, "the disk is full"};
  const auto refused = create(R"("cluster=prod")");
  EXPECT_EQ(refused.status, 503);
  EXPECT_THAT(refused.body, HasSubstr("silence 5f is in effect, but has not been saved"));
  EXPECT_EQ(ask("DELETE", "/api/v1/silences/5f").status, 503);
}

TEST_F(SilencesTest, RejectsInvalidRequests) {
  std::string many = R"({"for": "1h", "matchers": ["a=b")";
  for (int i = 0; i < 64; ++i) many += R"(, "a=~b")";
  many += "]}";
  const std::pair<std::string, const char*> cases[] = {
      {many, "at most 64"},
      {"[]", "not a JSON object"},
      {R"({"matchers": ["a=b"], "for": "1h",})", "line 1, column"},
      {R"({"matchers": ["a=b"], "for": "1h", "matchers": ["c=d"]})",
       "\\\"matchers\\\" appears twice"},
      {R"({"matchers": ["a=b"]})", "duration missing"},
      {R"({"matchers": "a=b", "for": "1h"})", "must be a list of strings"},
      {R"({"matchers": ["a"], "for": "1h"})", "is not a matcher"},
      {R"({"matchers": ["a=b"], "for": "soon"})", "for:"},
      {R"({"matchers": ["a=b"], "for": "99999d"})", "at most 3650d"},
      {R"({"matchers": ["a=b"], "for": ""})", "for: is empty"},
      {R"({"matchers": ["a=b"], "for": "1h", "starts_at": ""})", "starts_at: is empty"},
      {R"({"matchers": ["a=b"], "ends_at": "x"})", "is not a valid time"},
      {R"({"matcher": ["a=b"], "for": "1h"})", "unknown field \\\"matcher\\\""}};
  for (const auto& [body, says] : cases) {
    const auto refused = ask("POST", "/api/v1/silences", body);
    EXPECT_EQ(refused.status, 400) << body;
    EXPECT_THAT(refused.body, HasSubstr(says));
  }
  for (const auto* query : {"limit=0", "limit=1001", "cursor=x", "cursor=1"})
    EXPECT_EQ(ask("GET", std::string("/api/v1/silences?") + query).status, 400) << query;
}

}  // namespace
}  // namespace etcdmon::api
