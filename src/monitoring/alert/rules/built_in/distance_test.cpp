#include <gtest/gtest.h>

#include "alert/testing/scene.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;

TEST(Distance, IsNotSlowness) {
  const struct {
    const char* name;
    double read_ms;
    Duration to_monitor;
    Duration from_others_to_monitor;
    double between_members_ms;
    bool fires;
    bool names_limit;
  } table[] = {{"a distant monitor", 153, 150ms, 150ms, 1, false, false},
               {"and slow disks", 450, 150ms, 150ms, 1, true, false},
               {"three regions", 140, 0ms, 70ms, 70, true, true},
               {"an overloaded member", 140, 0ms, 0ms, 70, true, false},
               {"and a distant monitor", 290, 150ms, 150ms, 70, true, false},
               {"three regions and slow disks", 900, 0ms, 70ms, 70, true, false}};
  for (const auto& row : table) {
    auto scene = Scene::of(3);
    scene.members[0].read_probe_median_1m_ms = row.read_ms;
    for (auto& member : scene.assessment.members) member.distance = row.from_others_to_monitor;
    scene.assessment.members[0].distance = row.to_monitor;
    scene.assessment.peers.rtt_ms = {row.between_members_ms};
    const auto alert = scene.fires("HighLatency", 2min);
    EXPECT_EQ(alert.has_value(), row.fires) << row.name;
    EXPECT_EQ(alert && alert->detail.ends_with("monitoring.thresholds.max_latency to 250ms."),
              row.names_limit)
        << row.name;
  }
}

}  // namespace
}  // namespace etcdmon::alert
