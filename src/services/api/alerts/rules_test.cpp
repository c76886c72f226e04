#include "api/alerts/rules.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "alert/rules/user/user_rule.hpp"
#include "api/testing/answer.hpp"

namespace etcdmon::api {
namespace {

using nlohmann::json;

struct Views final : interfaces::ViewSource {
  std::vector<std::string> names{"prod", "test", "large"};
  const std::vector<std::string>& clusters() const override { return names; }
  model::ClusterViewPtr view(std::string_view cluster) const override {
    auto view = std::make_shared<model::ClusterView>();
    view->cluster = cluster;
    return view;
  }
  interfaces::MonitorFacts monitor() const override { return {}; }
};

// "prod" has a built-in rule and a user-defined one. "large" has a quorum of three.
struct TwoRules final : RuleSource {
  std::vector<alert::ActiveRule> active;
  alert::ActiveRule quorum{};

  TwoRules() {
    std::vector<alert::UserRuleFault> faults;
    auto user = alert::UserRule::make(
        {.alert = "Own", .expr = "size > 5", .labels = {{"severity", "critical"}}}, faults);
    for (const auto& rule : alert::default_rules()) {
      if (rule.rule->name == "QuotaSteps") active.push_back(rule);
      if (rule.rule->name == "etcdInsufficientMembers") quorum = rule;
    }
    active.push_back({&user->rule(), user->rule().tuning, user, {}});
  }
  std::vector<alert::RuleStatus> rules(std::string_view cluster) const override {
    if (cluster == "large") return {{.rule = &quorum, .has_data = true, .threshold = 3}};
    if (cluster != "prod") return {};
    return {{.rule = &active[0], .has_data = true, .value = 70, .subject = "infra1", .pending = 1},
            {.rule = &active[1],
             .has_data = false,
             .threshold = 5,
             .missing_series = {"size"},
             .fault = "broken"}};
  }
};

class RulesTest : public testing::Test {
 protected:
  RulesTest() { add_rules(router_, two_, views_); }
  net::Response ask(const std::string& query) {
    return test::answer_of(
        router_.dispatch(test::request_to("GET", "/api/v1/rules" + query), Caller::unrestricted()));
  }

  Views views_;
  TwoRules two_;
  HttpRouter router_{views_};
};

TEST_F(RulesTest, ShowsTheStateOfEachRule) {
  const auto page = json::parse(ask("").body);
  EXPECT_EQ(page["rules"][0], json::parse(R"({
    "cluster": "prod", "name": "QuotaSteps", "kind": "built_in", "state": "pending",
    "help": "A database is approaching its quota.", "for_seconds": 60,
    "for_critical_seconds": 60, "keep_firing_for_seconds": 60, "value": 70, "threshold": 65,
    "limits": {"info": 65, "warning": 75, "critical": 85}, "direction": "above", "unit": "percent",
    "metric": "db_size_bytes", "subject": "infra1", "pending": 1, "firing": 0, "has_data": true, "missing": [], "no_data_because": null,
    "fault": null})"));
  EXPECT_EQ(page["rules"][1], json::parse(R"({
    "cluster": "prod", "name": "Own", "kind": "own", "state": "inactive", "origin": null,
    "expr": "size > 5", "severity": "critical", "for_seconds": 0,
    "for_critical_seconds": null, "keep_firing_for_seconds": 0,
    "value": null, "threshold": 5, "unit": null, "metric": null, "subject": null,
    "pending": 0, "firing": 0, "has_data": false, "missing": ["size"], "no_data_because": null, "fault": "broken"})"));
}

TEST_F(RulesTest, AChangedRuleHasItsDefaults) {
  two_.active[0].tuning.limits[1] = 72.5;
  const auto rule = json::parse(ask("").body)["rules"][0];
  EXPECT_EQ(rule["limits"]["warning"], 72.5);
  EXPECT_EQ(rule["defaults"], json::parse(R"({
    "for_seconds": 60, "for_critical_seconds": 60, "keep_firing_for_seconds": 60,
    "limits": {"info": 65, "warning": 75, "critical": 85}})"));
}

TEST_F(RulesTest, ShowsTheLimitThatFollowsFromTheCluster) {
  EXPECT_EQ(json::parse(ask("?cluster=large").body)["rules"][0]["limits"],
            json::parse(R"({"info": null, "warning": null, "critical": 3})"));
}

TEST_F(RulesTest, ShowsTheWaitOfASeverityThatTheRuleUses) {
  using std::chrono::seconds;
  const struct {
    alert::Limits limits;
    int wait;
  } rows[] = {{{65.0, 75.0, 85.0}, 20},
              {{std::nullopt, std::nullopt, 85.0}, 30},
              {{65.0, std::nullopt, std::nullopt}, 10}};
  auto& tuning = two_.active[0].tuning;
  tuning.wait = {seconds(10), seconds(20), seconds(30)};
  for (const auto& [limits, wait] : rows) {
    tuning.limits = limits;
    EXPECT_EQ(json::parse(ask("").body)["rules"][0]["for_seconds"], wait);
  }
}

TEST_F(RulesTest, SelectsOneCluster) {
  EXPECT_EQ(json::parse(ask("?cluster=test").body)["rules"], json::array());
  EXPECT_EQ(ask("?cluster=elsewhere").status, 404);
}

}  // namespace
}  // namespace etcdmon::api
