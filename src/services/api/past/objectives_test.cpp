#include "api/past/objectives.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "api/past/report.hpp"
#include "api/testing/alert_service.hpp"
#include "api/testing/answer.hpp"
#include "api/testing/callers.hpp"
#include "api/testing/views.hpp"

namespace etcdmon::api {
namespace {

using auth::Action;
using nlohmann::json;
using testing::ElementsAre;

struct FakeLevels final : ObjectiveService, ReportService {
  std::string objectives(std::string_view cluster) const override {
    return fmt::format(R"({{"cluster":"{}"}})", cluster);
  }
  std::optional<model::ErrorBudget> error_budget(std::string_view) const override { return {}; }
  Task<Result<std::string>> report(ReportQuery query) override {
    asked = std::move(query);
    co_return std::string("{}");
  }
  ReportQuery asked;
};

class LevelRoutes : public testing::Test {
 protected:
  LevelRoutes() {
    add_objectives(router_, service_, views_);
    add_report(router_, service_, views_, clock_);
  }

  net::Response get(std::string path, std::vector<net::HttpField> query,
                    const Caller& caller = Caller::unrestricted()) {
    net::Request request;
    request.method = "GET";
    request.path = std::move(path);
    request.query = std::move(query);
    return test::answer_of(router_.dispatch(request, caller));
  }

  FakeLevels service_;
  test::FakeViews views_ = [] {
    test::FakeViews views;
    views.set("prod", nullptr);
    views.set("test", nullptr);
    return views;
  }();
  HttpRouter router_{views_};
  test::FixedClock clock_;
};

TEST_F(LevelRoutes, ShowOnlyTheClustersOfTheCaller) {
  const auto reader = test::caller_on("prod", {Action::kRead});
  EXPECT_EQ(json::parse(get("/api/v1/objectives", {}).body)["clusters"].size(), 2U);
  const auto own = json::parse(get("/api/v1/objectives", {}, reader).body);
  EXPECT_EQ(own["clusters"], json::parse(R"([{"cluster":"prod"}])"));
  EXPECT_EQ(get("/api/v1/objectives", {{"cluster", "test"}}, reader).status, 403);
  EXPECT_EQ(get("/api/v1/report", {}, reader).status, 200);
  EXPECT_THAT(service_.asked.clusters, ElementsAre("prod"));
}

TEST_F(LevelRoutes, AReportHasAPeriodAndAFormat) {
  const auto page =
      get("/api/v1/report", {{"from", "7d"}, {"cluster", "test"}, {"format", "html"}});
  EXPECT_EQ(page.content_type, "text/html; charset=utf-8");
  EXPECT_EQ(service_.asked.from, test::kNoon - std::chrono::days(7));
  EXPECT_EQ(service_.asked.to, test::kNoon);
  EXPECT_EQ(service_.asked.format, ReportFormat::kHtml);
  EXPECT_THAT(service_.asked.clusters, ElementsAre("test"));
  get("/api/v1/report", {});
  EXPECT_EQ(service_.asked.from, test::kNoon - std::chrono::days(30));
  const std::vector<net::HttpField> invalid = {{"format", "pdf"},
                                               {"from", "0s"},
                                               {"from", "5000d"},
                                               {"from", "1680-01-01"},
                                               {"from", "yesterday"}};
  for (const auto& field : invalid)
    EXPECT_EQ(get("/api/v1/report", {field}).status, 400) << field.value;
}

}  // namespace
}  // namespace etcdmon::api
