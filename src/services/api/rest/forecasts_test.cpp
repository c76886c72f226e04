#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "api/rest/pages.hpp"
#include "api/testing/views.hpp"

namespace etcdmon::api::rest {
namespace {

using namespace std::chrono_literals;

TEST(ForecastFields, AreInStatusAndMetrics) {
  auto view = test::example_view();
  const auto now = view.assessment.at.wall;
  view.forecasts.db_full = model::LimitForecast{.earliest = now + 12 * 24h,
                                                .expected = now + 15 * 24h,
                                                .latest = now + 20 * 24h,
                                                .member = "infra2",
                                                .horizon = 365 * 24h,
                                                .based_on = 28 * 24h};
  view.forecasts.fd_limit = model::LimitForecast{.member = "infra1", .horizon = 100h};
  for (const auto& text : {status_page(view), current_metrics_page(view)}) {
    const auto page = nlohmann::json::parse(text);
    EXPECT_EQ(page["db_full_at"], nlohmann::json::parse(R"json({
      "earliest": "2025-10-23T12:45:00Z", "expected": "2025-10-26T12:45:00Z",
      "latest": "2025-10-31T12:45:00Z", "member": "infra2", "text": "full in 12 to 20 days",
      "horizon_seconds": 31536000, "based_on_seconds": 2419200
    })json"));
    EXPECT_TRUE(page["disk_full_at"].is_null());
    EXPECT_TRUE(page["fd_limit_at"]["earliest"].is_null());
    EXPECT_EQ(page["fd_limit_at"]["text"], "not reached within 4 days");
  }
}

}  // namespace
}  // namespace etcdmon::api::rest
