// Which growth of watchers, leases and connections looks like a leak, and which is normal.
#include <algorithm>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "collect/testing/test_cluster.hpp"

namespace etcdmon::collect {
namespace {

using test::TestCluster;

struct LeakCase {
  const char* name;
  int seconds;
  void (*at)(TestCluster& cluster, int second);
  const char* says = "";  ///< at the end; empty: there is no finding
};

void set_leases(TestCluster& cluster, double leases) {
  for (const auto* name : {"a", "b", "c"}) cluster[name].leases = leases;
}

const LeakCase kLeakCases[] = {
    {"watchers", 180, [](TestCluster& c, int s) { c["b"].watchers = 80 * s; },
     "watchers in test has grown steadily from 0 to 1"},
    {"leases, which all members report", 180, [](TestCluster& c, int s) { set_leases(c, 25 * s); },
     "leases in test has grown steadily from 0 to 4"},
    {"connections", 180, [](TestCluster& c, int s) { c["a"].connections = 3 * s; },
     "client connections in test"},
    {"a slow leak beside clients that come and go", 7'200,
     [](TestCluster& c, int s) { c["a"].watchers = 1'000 + 0.25 * s + s % 90; }, "watchers"},
    {"a leak that has just stopped", 400,
     [](TestCluster& c, int s) { c["a"].watchers = 80 * std::min(s, 180); }, "to 14400 in 3 min"},
    {"a leak that stopped long ago", 900,
     [](TestCluster& c, int s) { c["a"].watchers = 80 * std::min(s, 180); }},
    {"its client was restarted", 240,
     [](TestCluster& c, int s) { c["a"].watchers = s < 180 ? 80 * s : 10; }},
    {"a deployment", 300,
     [](TestCluster& c, int s) { c["a"].watchers = 400 * std::clamp(s - 60, 0, 40); }},
    {"clients move to another member", 300,
     [](TestCluster& c, int s) {
       c["a"].watchers = 20 * s;
       c["b"].watchers = 6'000 - 20 * s;
     }},
    {"a large cluster drifts", 300, [](TestCluster& c, int s) { set_leases(c, 50'000 + 20 * s); }},
    {"leases expire in batches", 900, [](TestCluster& c, int s) { set_leases(c, 50 * (s % 90)); }},
    {"a few more", 600, [](TestCluster& c, int s) { c["a"].watchers = s; }},
};

TEST(PossibleLeak, IsSteadyGrowthThatGoesOn) {
  for (const auto& row : kLeakCases) {
    SCOPED_TRACE(row.name);
    TestCluster cluster(3);
    row.at(cluster, 0);
    cluster.run(40);
    for (int second = 0; second < row.seconds; second += 10) {
      row.at(cluster, second + 10);
      cluster.run(10);
    }
    const bool is_found = cluster.has(model::Check::kPossibleLeak);
    EXPECT_EQ(is_found, *row.says != '\0');
    EXPECT_EQ(cluster.assessment.healthy, true);
    if (!is_found) continue;
    EXPECT_THAT(cluster.verdict(model::Check::kPossibleLeak, "").summary,
                testing::HasSubstr(row.says));
  }
}

}  // namespace
}  // namespace etcdmon::collect
