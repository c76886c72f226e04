#include "notify/heartbeat/heartbeat.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "notify/testing/samples.hpp"

namespace etcdmon::notify {
namespace {

using nlohmann::json;

TEST(HeartbeatBody, SaysBlindWhileNoClusterAnswers) {
  const auto status = [](const std::vector<ClusterStatus>& clusters) {
    return json::parse(heartbeat_body(clusters, test::kNoon)).at("status");
  };
  const ClusterStatus good{.cluster = "a"};
  const ClusterStatus lost{.cluster = "b",
                           .state = ClusterStatus::State::kUnknown,
                           .at_fault = "monitor",
                           .why = "no member answers"};
  EXPECT_EQ(status({good, lost}), "ok");
  EXPECT_EQ(status({lost}), "blind");
  EXPECT_EQ(status({}), "ok");
  const auto clusters = json::parse(heartbeat_body({good, lost}, test::kNoon)).at("clusters");
  EXPECT_EQ(clusters[0]["believed"], nullptr);
  EXPECT_EQ(clusters[1]["state"], "unknown");
  EXPECT_EQ(clusters[1]["believed"], "monitor");
  EXPECT_EQ(clusters[1]["why"], "no member answers");
}

}  // namespace
}  // namespace etcdmon::notify
