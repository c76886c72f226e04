#include "api/alerts/alerting.hpp"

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
using testing::HasSubstr;

struct AlertingTest : testing::Test {
  AlertingTest() {
    views.set("prod", nullptr);
    views.set("test", nullptr);
    alerting.add_to(router);
  }

  net::Response ask(std::string method, const std::string& target, std::string body = {},
                    std::vector<net::HttpField> headers = {}) {
    auto request = test::request_to(std::move(method), target, std::move(body));
    request.headers = std::move(headers);
    return test::answer_of(router.dispatch(request, caller));
  }

  void acknowledge() {
    ASSERT_TRUE(service.acknowledge(
        {.alert_id = "0a", .by = "ops", .comment = {}, .at = kNoon, .until = {}}));
  }

  test::FixedClock clock;
  test::FakeAlertService service;
  test::FakeViews views;
  Alerting alerting{service, views, clock};
  HttpRouter router{views};
  Caller caller = Caller::unrestricted();
};

TEST_F(AlertingTest, ChecksThePermissionOnTheCluster) {
  caller = test::caller_on("test", {auth::Action::kRead, auth::Action::kAlert});
  EXPECT_EQ(ask("POST", "/api/v1/alerts/0a/ack", R"({"by": "me"})").status, 403);
  EXPECT_EQ(ask("POST", "/api/v1/alerts/0b/ack", R"({"by": "me"})").status, 403);
}

TEST_F(AlertingTest, AnAcknowledgementAlsoShowsOnTheLaterAlertsThatItCovers) {
  acknowledge();
  auto later = alert::RouterScene::alert("QuorumAtRisk", "");
  later.pending_since = kNoon;
  service.handle({model::AlertEvent::What::kFiring, later, kNoon}, clock.now());
  auto view = test::example_view();
  view.alerts = std::vector{std::make_shared<const model::Alert>(later)};
  views.newest[0] = test::shared(std::move(view));
  auto page = json::parse(ask("GET", "/api/v1/alerts?cluster=prod").body);
  EXPECT_EQ(page["alerts"][0]["acknowledgement"]["by"], "ops");
}

TEST_F(AlertingTest, RowsSayWhatWasDoneAboutTheAlert) {
  auto view = test::example_view();
  std::vector<std::shared_ptr<const model::Alert>> alerts;
  for (const auto* id : {"0a", "0c"}) {
    model::Alert alert;
    alert.id = id;
    alerts.push_back(std::make_shared<const model::Alert>(alert));
  }
  view.alerts = alerts;
  views.newest[0] = test::shared(std::move(view));
  service.silence("cluster=prod");
  const auto before = ask("GET", "/api/v1/alerts?cluster=prod");
  acknowledge();
  const auto page = ask("GET", "/api/v1/alerts?cluster=prod");
  const auto rows = json::parse(page.body)["alerts"];
  ASSERT_EQ(rows.size(), 2U) << page.body;
  EXPECT_EQ(rows[0]["muted_by"], "silence 5f");
  EXPECT_EQ(rows[0]["acknowledgement"]["by"], "ops");
  EXPECT_EQ(rows[0]["notified"], json::array({"slack"}));
  EXPECT_EQ(rows[1]["acknowledgement"], nullptr);
  EXPECT_EQ(rows[1]["notified"], json::array());
  const auto story = json::parse(ask("GET", "/api/v1/alerts/0a").body);
  for (const auto* name : {"muted_by", "acknowledgement", "notified"})
    EXPECT_EQ(story[name], rows[0][name]);

  const auto status = [this](const net::Response& known) {
    return ask("GET", "/api/v1/alerts?cluster=prod", {},
               {{"If-None-Match", known.headers.at(0).value}})
        .status;
  };
  EXPECT_EQ(status(page), 304);
  EXPECT_EQ(status(before), 200) << "an acknowledgement changes the page";
}

TEST_F(AlertingTest, ListsTheAlertsAboutTheMonitor) {
  model::Alert alert;
  alert.cluster = "etcd-monitor";
  alert.rule = "StateNotSaved";
  views.facts.alerts = std::vector{std::make_shared<const model::Alert>(alert)};
  const auto listed = [this](const std::string& query) {
    return json::parse(ask("GET", "/api/v1/alerts" + query).body).at("alerts").size();
  };
  EXPECT_EQ(listed(""), 1U);
  EXPECT_EQ(listed("?cluster=etcd-monitor"), 1U);
  EXPECT_EQ(listed("?cluster=prod"), 0U);
  caller = test::caller_on("test", {auth::Action::kRead});
  EXPECT_EQ(listed(""), 0U);
  EXPECT_EQ(ask("GET", "/api/v1/alerts?cluster=etcd-monitor").status, 403);
}

TEST_F(AlertingTest, ListsNoAlertsBeforeTheFirstHealthCheck) {
  const auto page = json::parse(ask("GET", "/api/v1/alerts?cluster=prod").body);
  EXPECT_EQ(page["cluster"], "prod");
  EXPECT_EQ(page["alerts"], json::array());
  EXPECT_EQ(ask("GET", "/api/v1/alerts?cluster=x").status, 404);
}

TEST_F(AlertingTest, WithoutAClusterListsThoseOfAllVisibleClusters) {
  using model::Severity;
  const auto set = [this](std::size_t i,
                          const std::vector<std::pair<const char*, Severity>>& alerts) {
    auto view = test::example_view();
    view.cluster = views.names[i];
    std::vector<model::AlertPtr> all;
    for (const auto& [id, severity] : alerts) {
      model::Alert alert;
      alert.id = id;
      alert.severity = severity;
      all.push_back(std::make_shared<const model::Alert>(alert));
    }
    view.alerts = std::move(all);
    views.newest[i] = test::shared(std::move(view));
  };
  set(0, {{"0a", Severity::kCritical}, {"0b", Severity::kInfo}});
  set(1, {{"0c", Severity::kCritical}, {"0d", Severity::kWarning}});
  const auto ids = [this](const std::string& query) {
    std::string text;
    const auto page = json::parse(ask("GET", "/api/v1/alerts" + query).body);
    for (const auto& alert : page["alerts"]) text += alert["id"].get<std::string>() + " ";
    return text;
  };
  EXPECT_EQ(ids(""), "0a 0c 0d 0b ");
  EXPECT_EQ(ids("?cluster=prod"), "0a 0b ");
  const auto page = json::parse(ask("GET", "/api/v1/alerts").body);
  EXPECT_EQ(page["cluster"], "");
  EXPECT_EQ(page["view_version"], 84);
  caller = test::caller_on("test", {auth::Action::kRead});
  EXPECT_EQ(ids(""), "0c 0d ");
  EXPECT_EQ(ask("GET", "/api/v1/alerts?cluster=prod").status, 403);
}

TEST_F(AlertingTest, AFullPageOfHistoryHasACursor) {
  const auto next = [this](const std::string& query) {
    return json::parse(ask("GET", "/api/v1/alerts/history" + query).body)["next_cursor"];
  };
  EXPECT_EQ(next("?limit=1"), "17");
  EXPECT_GT(service.asked.before, 17);
  EXPECT_EQ(next("?limit=2&cursor=17"), nullptr);
  EXPECT_EQ(service.asked.before, 17);
}

TEST_F(AlertingTest, AFullPageOfDeliveriesHasACursor) {
  const auto next = [this](const std::string& query) {
    return json::parse(ask("GET", "/api/v1/alerts/deliveries" + query).body)["next_cursor"];
  };
  EXPECT_EQ(next("?limit=1"), "9");
  EXPECT_EQ(next("?limit=2&cursor=9"), nullptr);
  EXPECT_EQ(service.attempts_asked.before, 9);
}

TEST_F(AlertingTest, HidesOtherClusters) {
  acknowledge();
  caller = test::caller_on("test", {auth::Action::kRead});
  EXPECT_EQ(ask("GET", "/api/v1/alerts/history?cluster=prod").status, 403);
  EXPECT_EQ(ask("GET", "/api/v1/alerts/history").body, "{\"history\":[],\"next_cursor\":null}\n");
  EXPECT_EQ(ask("GET", "/api/v1/alerts/acks").body, "{\"acknowledgements\":[]}\n");
}

TEST_F(AlertingTest, SendsATestMessage) {
  const auto tried = ask("POST", "/api/v1/alerts/test", R"({"channel": "slack"})");
  EXPECT_EQ(tried.status, 200);
  EXPECT_EQ(json::parse(tried.body),
            json::parse(R"({"channel": "slack", "message_id": "0a-1", "enabled": true,
                            "delivered": false, "result": "rejected", "status": 404,
                            "why": "no_team", "took_ms": 31,
                            "steps": [{"step": "connect", "ok": true, "took_ms": 1.5,
                                       "detail": "10.0.0.7:443"}]})"));
  EXPECT_EQ(tried.failure, "not delivered to slack: no_team");
  EXPECT_LT(service.test_deadline, net::Request().deadline) << "before the request times out";
  EXPECT_EQ(ask("POST", "/api/v1/alerts/test", R"({"channel": "pager"})").status, 404);
  EXPECT_EQ(ask("POST", "/api/v1/alerts/test", "{}").status, 400);
}

TEST_F(AlertingTest, AcknowledgesAnAlert) {
  const auto taken = ask("POST", "/api/v1/alerts/0a/ack", R"({"by": "ops", "for": "1h"})");
  EXPECT_EQ(taken.status, 200) << taken.body;
  ASSERT_EQ(service.alerts.acknowledgements().size(), 1U);
  EXPECT_EQ(service.alerts.acknowledgements().at("0a").until, kNoon + 1h);
  EXPECT_EQ(json::parse(ask("GET", "/api/v1/alerts/acks").body)["acknowledgements"][0]["by"],
            "ops");
  EXPECT_EQ(ask("POST", "/api/v1/alerts/0b/ack", R"({"by": "ops"})").status, 404);
}

TEST_F(AlertingTest, FiltersHistoryByTimeClusterAndAlert) {
  const auto page =
      ask("GET", "/api/v1/alerts/history?cluster=prod&alert=0a&from=2025-10-09&limit=5");
  EXPECT_EQ(page.status, 200) << page.body;
  EXPECT_EQ(service.asked.cluster, "prod");
  EXPECT_EQ(service.asked.alert_id, "0a");
  EXPECT_EQ(service.asked.limit, 5U);
  EXPECT_EQ(to_rfc3339(*service.asked.from), "2025-10-09T00:00:00Z");
  EXPECT_EQ(json::parse(page.body)["history"][0]["alert"]["id"], "0a");
}

TEST_F(AlertingTest, ShowsOneAlert) {
  const auto next = json::parse(ask("GET", "/api/v1/alerts/0a").body);
  EXPECT_EQ(next["next_reminder_at"], "2025-10-09T12:53:20Z");
  EXPECT_EQ(next["next_escalation_at"], nullptr);
  service.silence("cluster=prod");
  acknowledge();
  const auto page = ask("GET", "/api/v1/alerts/0a");
  EXPECT_EQ(page.status, 200) << page.body;
  const auto page_json = json::parse(page.body);
  EXPECT_EQ(page_json["alert"]["id"], "0a");
  EXPECT_EQ(page_json["muted_by"], "silence 5f");
  EXPECT_EQ(page_json["acknowledgement"]["by"], "ops");
  EXPECT_EQ(page_json["transitions"][0]["what"], "firing");
  EXPECT_EQ(page_json["deliveries"][0]["status"], 503);
  EXPECT_EQ(ask("GET", "/api/v1/alerts/0b").status, 404);
  caller = test::caller_on("test", {auth::Action::kRead});
  EXPECT_EQ(ask("GET", "/api/v1/alerts/0a").status, 403);
  EXPECT_EQ(ask("GET", "/api/v1/alerts/0b").status, 403) << "the same as for an existing alert";
}

TEST_F(AlertingTest, ListsDeliveries) {
  const auto page = json::parse(ask("GET", "/api/v1/alerts/deliveries?alert=0a&limit=5").body);
  EXPECT_EQ(service.attempts_asked.about, "0a");
  EXPECT_EQ(page["deliveries"][0]["result"], "retry");
  EXPECT_EQ(page["deliveries"][0]["alerts"][0], "0a");
  EXPECT_EQ(ask("GET", "/api/v1/alerts/deliveries?limit=no").status, 400);
}

TEST_F(AlertingTest, ListsChannels) {
  const auto page = json::parse(ask("GET", "/api/v1/alerts/channels").body);
  EXPECT_EQ(page["channels"][0]["channel"], "slack");
  EXPECT_EQ(page["channels"][0]["failing_since"], nullptr);
  EXPECT_EQ(page["state_db"], nullptr);
  views.facts.write_failure = {.since = kNoon, .why = "the disk is full"};
  EXPECT_EQ(json::parse(ask("GET", "/api/v1/alerts/channels").body)["state_db"],
            json::parse(R"({"failing_since": "2025-10-09T08:53:20Z", "why": "the disk is full"})"));
}

TEST_F(AlertingTest, ReportsWhatIsNotSaved) {
  service.not_saved = Error{ErrorCode::kResourceExhausted, "the disk is full"};
  const auto refused = ask("POST", "/api/v1/alerts/0a/ack", R"({"by": "ops"})");
  EXPECT_EQ(refused.status, 503);
  EXPECT_THAT(refused.body,
              HasSubstr("the acknowledgement of 0a is in effect, but has not been saved"));
  EXPECT_THAT(refused.body, HasSubstr("the disk is full"));
}

TEST_F(AlertingTest, RejectsInvalidRequests) {
  const struct {
    const char* method;
    const char* target;
    const char* body;
    const char* says;
    int status = 400;
  } cases[] = {
      {"POST", "/api/v1/alerts/0a/ack", "{}", "author missing"},
      {"POST", "/api/v1/alerts/0a/ack", R"({"by": "ann", "for": ""})", "for: is empty"},
      {"POST", "/api/v1/alerts/0a/ack", R"({"by": "ann", "by": "bob"})", "appears twice"},
      {"GET", "/api/v1/alerts/history?from=yesterday", "", "from: "},
      {"GET", "/api/v1/alerts/history?from=1h&to=2h", "", "must not be after"},
      {"GET", "/api/v1/alerts/history?limit=0", "", "from 1 to 1000"},
      {"GET", "/api/v1/alerts/history?limit=1e9", "", "from 1 to 1000"},
      {"GET", "/api/v1/alerts/history?cursor=x", "", "next_cursor of the previous page"},
      {"GET", "/api/v1/alerts/history?cluster=", "", "cluster: is empty"},
      {"GET", "/api/v1/alerts/history?alert=", "", "alert: is empty"},
      {"GET", "/api/v1/alerts/history?alert=0b&cluster=prdo", "", "clusters: prod, test", 404},
      {"GET", "/api/v1/alerts/deliveries?alert=", "", "alert: is empty"}};
  for (const auto& each : cases) {
    const auto refused = ask(each.method, each.target, each.body);
    EXPECT_EQ(refused.status, each.status) << each.target << each.body;
    EXPECT_THAT(refused.body, HasSubstr(each.says));
  }
}

}  // namespace
}  // namespace etcdmon::api
