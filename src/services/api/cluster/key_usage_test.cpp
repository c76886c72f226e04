#include "api/cluster/key_usage.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "api/testing/alert_service.hpp"
#include "api/testing/answer.hpp"
#include "api/testing/callers.hpp"
#include "api/testing/contract.hpp"
#include "api/testing/views.hpp"
#include "prefixes/testing/key_usage.hpp"

namespace etcdmon::api {
namespace {

using namespace std::chrono_literals;
using auth::Action;
using nlohmann::json;
using test::kNoon;
using testing::IsEmpty;

class KeyUsageTest : public testing::Test {
 protected:
  KeyUsageTest() {
    views_.set("prod", nullptr);
    endpoint_.add_to(router_);
    // "/a/" grows by 1000 bytes a day.
    for (int day = 10; day >= 0; --day) {
      const prefixes::Usage usage{
          .keys = 5, .bytes = std::int64_t{1'000} * (20 - day), .writes_per_second = 0.5};
      source_.history.add({.at = kNoon - day * 24h, .total = usage, .prefixes = {{"/a/", usage}}});
    }
  }

  net::Response ask(const std::string& query, const Caller& caller = Caller::unrestricted()) {
    return test::answer_of(
        router_.dispatch(test::request_to("GET", "/api/v1/kv/prefixes/history" + query), caller));
  }

  prefixes::test::FakeKeyUsage source_;
  test::FakeViews views_;
  test::FixedClock clock_;
  HttpRouter router_{views_};
  KeyUsageHistory endpoint_{source_, clock_};
};

TEST_F(KeyUsageTest, ShowsTheGrowthOfTheLastWeekByDefault) {
  source_.next_at = kNoon + 24h;
  const auto page = json::parse(ask("").body);
  EXPECT_THAT(test::Contract().differences(page, "KeyUsage"), IsEmpty());
  EXPECT_EQ(page["growth_bytes"], 7'000);
  EXPECT_EQ(page["next_at"], "2025-10-10T08:53:20Z");
  EXPECT_EQ(page["problem"], nullptr);
  EXPECT_EQ(page["prefixes"][0]["prefix"], "/a/");
  EXPECT_EQ(json::parse(ask("?from=48h").body)["growth_bytes"], 2'000);
  EXPECT_EQ(json::parse(ask("?under=/b/").body)["prefixes"].size(), 0U);
}

TEST_F(KeyUsageTest, AcceptsResourcesAsKubectlNamesThem) {
  const prefixes::Usage usage{.keys = 1, .bytes = 100};
  source_.history.add(
      {.at = kNoon,
       .total = usage,
       .prefixes = {{"/registry/minions/", usage}, {"/registry/example.com/widgets/", usage}}});
  for (const auto& [resource, prefix] :
       {std::pair("nodes", "/registry/minions/"), std::pair("no", "/registry/minions/"),
        std::pair("widgets.example.com", "/registry/example.com/widgets/"),
        std::pair("/registry/", "/registry/"), std::pair("unknown", "unknown")})
    EXPECT_EQ(json::parse(ask(std::string("?under=") + resource).body)["under"], prefix);
}

TEST_F(KeyUsageTest, SaysWhyThereIsNoNewerCount) {
  source_.problem = "the cluster is unhealthy";
  const auto page = json::parse(ask("").body);
  EXPECT_EQ(page["next_at"], nullptr);
  EXPECT_EQ(page["problem"], "the cluster is unhealthy");
}

TEST_F(KeyUsageTest, MarksAnOutdatedCount) {
  EXPECT_EQ(json::parse(ask("").body)["outdated"], nullptr);
  EXPECT_TRUE(endpoint_.trend("prod", "/a/"));
  source_.outdated = "the database has become full";
  EXPECT_EQ(json::parse(ask("").body)["outdated"], source_.outdated);
  EXPECT_FALSE(endpoint_.trend("prod", "/a/"));
}

TEST_F(KeyUsageTest, DoesNotPredictADayFromMinutes) {
  const prefixes::Usage usage{.keys = 5, .bytes = 21'000};
  source_.history.add({.at = kNoon + 1min, .total = usage, .prefixes = {{"/a/", usage}}});
  const auto page = json::parse(ask("?from=0s").body);
  EXPECT_EQ(page["growth_bytes"], 1'000);
  EXPECT_EQ(page["growth_bytes_per_day"], nullptr);
}

TEST_F(KeyUsageTest, CountsOnRequestOfAnOperatorIfTheClusterCanBearIt) {
  const auto post = [this](Action action) {
    return test::answer_of(router_.dispatch(test::request_to("POST", "/api/v1/kv/prefixes/count"),
                                            test::caller_on("prod", {Action::kRead, action})));
  };
  EXPECT_EQ(post(Action::kKeys).status, 403);
  const auto accepted = post(Action::kOperate);
  EXPECT_EQ(accepted.status, 202);
  EXPECT_EQ(json::parse(accepted.body), json({{"cluster", "prod"}})) << "no names of keys";
  source_.problem = "the cluster has no leader";
  const auto refused = post(Action::kOperate);
  EXPECT_EQ(refused.status, 409);
  EXPECT_THAT(refused.body, testing::HasSubstr(source_.problem));
  EXPECT_EQ(source_.requests, 1);
}

TEST_F(KeyUsageTest, NeedsThePermissionForKeys) {
  EXPECT_EQ(ask("", test::caller_on("prod", {Action::kRead})).status, 403);
  EXPECT_EQ(ask("", test::caller_on("prod", {Action::kRead, Action::kKeys})).status, 200);
  EXPECT_EQ(ask("?from=x").status, 400);
}

TEST_F(KeyUsageTest, FindsTheTrendOfAPrefix) {
  const auto trend = find_trend(source_.history, "/a/");
  ASSERT_TRUE(trend);
  EXPECT_EQ(trend->growth_bytes_per_day, 1'000);
  EXPECT_EQ(trend->writes_per_second, 0.5);
  EXPECT_FALSE(find_trend(source_.history, "/b/"));
  EXPECT_FALSE(find_trend({}, "/a/"));
}

}  // namespace
}  // namespace etcdmon::api
