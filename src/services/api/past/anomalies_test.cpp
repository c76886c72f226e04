#include "api/past/anomalies.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "api/testing/alert_service.hpp"
#include "api/testing/answer.hpp"
#include "api/testing/callers.hpp"
#include "api/testing/views.hpp"

namespace etcdmon::api {
namespace {

using auth::Action;
using testing::HasSubstr;

struct FakeAnomalies final : AnomalyService {
  std::optional<Series> muted{};
  std::optional<WallTime> muted_until{};
  mutable std::optional<WallTime> from{};

  std::string page(const std::string& cluster, std::optional<WallTime> from_time,
                   std::optional<WallTime>) const override {
    from = from_time;
    return R"({"cluster":")" + cluster + R"("})";
  }
  Result<void> mute(const Series& series, std::optional<WallTime> until) override {
    muted = series;
    muted_until = until;
    return {};
  }
  Result<void> unmute(const Series& series) override {
    if (!muted || muted->metric != series.metric)
      return Error{ErrorCode::kNotFound, series.metric + " is not muted"};
    muted.reset();
    return {};
  }
};

class AnomalyRoutes : public testing::Test {
 protected:
  AnomalyRoutes() {
    views_.set("prod", nullptr);
    views_.set("test", nullptr);
    add_anomalies(router_, service_, clock_);
  }

  net::Response ask(std::string method, const std::string& path, std::string body = {},
                    const Caller& caller = Caller::unrestricted(),
                    const std::string& query = "cluster=prod") {
    const auto target = path + "?" + query;
    return test::answer_of(
        router_.dispatch(test::request_to(std::move(method), target, std::move(body)), caller));
  }

  FakeAnomalies service_;
  test::FixedClock clock_;
  test::FakeViews views_;
  HttpRouter router_{views_};
};

TEST_F(AnomalyRoutes, ShowOneCluster) {
  const auto answer =
      ask("GET", "/api/v1/anomalies", {}, Caller::unrestricted(), "cluster=prod&from=24h");
  EXPECT_EQ(answer.status, 200);
  EXPECT_EQ(answer.body, "{\"cluster\":\"prod\"}\n");
  EXPECT_EQ(service_.from, test::kNoon - std::chrono::hours(24));
  EXPECT_EQ(ask("GET", "/api/v1/anomalies", {}, Caller::unrestricted(), "").status, 400);
  EXPECT_EQ(
      ask("GET", "/api/v1/anomalies", {}, Caller::unrestricted(), "cluster=prod&from=x").status,
      400);
  EXPECT_NE(ask("GET", "/api/v1/anomalies", {}, test::caller_on("test", {Action::kRead})).status,
            200);
}

TEST_F(AnomalyRoutes, MuteASeries) {
  constexpr auto* kMute = "/api/v1/anomalies/mute";
  EXPECT_EQ(
      ask("POST", kMute, R"({"metric": "watchers", "member": "m1", "duration": "24h"})").status,
      200);
  EXPECT_EQ(service_.muted->cluster, "prod");
  EXPECT_EQ(service_.muted->metric, "watchers");
  EXPECT_EQ(service_.muted->member, "m1");
  EXPECT_EQ(service_.muted_until, test::kNoon + std::chrono::hours(24));
  EXPECT_EQ(ask("POST", kMute, R"({"metric": "keys"})").status, 200);
  EXPECT_FALSE(service_.muted_until);

  for (const auto* const body :
       {"", R"({"member": "m1"})", R"({"metric": "keys", "duration": "x"})",
        R"({"metric": "keys", "members": "m1"})"})
    EXPECT_EQ(ask("POST", kMute, body).status, 400) << body;
  EXPECT_EQ(
      ask("POST", kMute, R"({"metric": "x"})", test::caller_on("prod", {Action::kRead})).status,
      403);
}

TEST_F(AnomalyRoutes, UnmuteASeries) {
  constexpr auto* kUnmute = "/api/v1/anomalies/unmute";
  const auto refused = ask("POST", kUnmute, R"({"metric": "keys"})");
  EXPECT_EQ(refused.status, 404);
  EXPECT_THAT(refused.body, HasSubstr("keys is not muted"));
  service_.muted = {.cluster = "prod", .metric = "keys"};
  EXPECT_EQ(ask("POST", kUnmute, R"({"metric": "keys"})").status, 200);
  EXPECT_FALSE(service_.muted);
}

}  // namespace
}  // namespace etcdmon::api
