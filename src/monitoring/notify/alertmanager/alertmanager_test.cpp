#include "notify/alertmanager/alertmanager.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "notify/testing/samples.hpp"

namespace etcdmon::notify {
namespace {

using nlohmann::json;

TEST(Alertmanager, FiringAlertsEndUnlessTheyAreSentAgain) {
  auto firing = test::alert("HighLatency");
  firing.labels["empty"] = "";
  auto over = test::resolved().alerts.front();
  const auto until = test::kNoon + std::chrono::minutes(4);
  const auto body = json::parse(alertmanager_push_body({firing, over}, test::kExternalUrl, until));
  EXPECT_EQ(body.at(0).at("endsAt"), "2026-11-25T12:04:00Z");
  EXPECT_EQ(body.at(0).at("startsAt"), "2026-11-25T11:55:00Z");
  EXPECT_FALSE(body.at(0).at("labels").contains("empty"));
  EXPECT_EQ(body.at(0).at("labels").at("alertname"), "HighLatency");
  EXPECT_EQ(body.at(1).at("endsAt"), "2026-11-25T12:00:00Z");
  over.ends_at = over.starts_at - std::chrono::hours(1);
  const auto corrected = json::parse(alertmanager_push_body({over}, test::kExternalUrl, until));
  EXPECT_EQ(corrected.at(0).at("endsAt"), corrected.at(0).at("startsAt"));
}

TEST(Alertmanager, AUrlMayEndWithASlashOrThePathOfTheApi) {
  for (const std::string end : {"", "/", "//", "/api/v2/alerts", "/api/v2/alerts/"})
    EXPECT_EQ(alertmanager_push_url("http://am:9093/am" + end), "http://am:9093/am/api/v2/alerts");
}

}  // namespace
}  // namespace etcdmon::notify
