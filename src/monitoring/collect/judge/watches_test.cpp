// When the loss of all watches is reported, and when it is normal.
#include <gtest/gtest.h>

#include "collect/testing/test_cluster.hpp"

namespace etcdmon::collect {
namespace {

using model::Check;
using test::TestCluster;

struct Watchers {
  double a, b, c;
  int seconds;
};

struct WatchCase {
  const char* name;
  std::vector<Watchers> steps;
  bool is_reported;  ///< after the last step
};

class Watches : public testing::TestWithParam<WatchCase> {};

TEST_P(Watches, AreMissedOnlyIfAllOfManyAreGone) {
  TestCluster cluster(3);
  cluster.run(31);
  for (const auto& step : GetParam().steps) {
    EXPECT_FALSE(cluster.has(Check::kWatchesLost));
    cluster["a"].watchers = step.a;
    cluster["b"].watchers = step.b;
    cluster["c"].watchers = step.c;
    cluster.run(step.seconds);
  }
  EXPECT_EQ(cluster.has(Check::kWatchesLost), GetParam().is_reported);
}

const std::vector<WatchCase> kWatchCases = {
    {"AllApiServersStopped", {{57, 57, 57, 330}, {0, 0, 0, 90}}, true},
    {"OneAfterTheOther", {{57, 57, 57, 330}, {0, 57, 57, 20}, {0, 0, 57, 20}, {0, 0, 0, 90}}, true},
    {"AnotherClientRemains", {{57, 57, 57, 630}, {0, 3, 0, 90}}, true},
    {"ABenchmark", {{40, 30, 30, 240}, {0, 0, 0, 300}}, false},
    {"ABenchmarkBesideIdleClients", {{9, 9, 9, 330}, {900, 900, 900, 240}, {9, 9, 9, 300}}, false},
    {"AfterABenchmark",
     {{57, 57, 57, 330}, {900, 900, 900, 60}, {57, 57, 57, 20}, {0, 0, 0, 90}},
     true},
    {"NeverWatched", {{0, 0, 0, 300}}, false},
    {"AFewWatches", {{3, 4, 5, 330}, {0, 0, 0, 300}}, false},
    {"ARollingRestart",
     {{57, 57, 57, 330}, {0, 57, 57, 90}, {57, 0, 57, 90}, {57, 57, 0, 90}, {57, 57, 57, 60}},
     false},
    {"TheOnlyApiServerRestarts", {{57, 0, 0, 330}, {0, 0, 0, 40}, {57, 0, 0, 60}}, false},
    {"TheyReturn", {{57, 57, 57, 330}, {0, 0, 0, 50}, {57, 57, 57, 20}, {57, 57, 57, 60}}, false},
};

INSTANTIATE_TEST_SUITE_P(Table, Watches, testing::ValuesIn(kWatchCases),
                         [](const auto& tested) { return std::string(tested.param.name); });

TEST(WatchesLost, IsNotReportedWhileClientsWatchAndWrite) {
  const struct {
    const char* name;
    double remaining;
    double bytes_per_put;
    bool has_write_probe;
    bool is_reported;
  } table[] = {{"another client has closed its watches", 10, 400, false, false},
               {"the leases are no longer renewed", 10, 0, false, true},
               {"a client writes, but an API server would watch", 0, 400, false, true},
               {"the puts may be the monitor's own", 10, 400, true, true}};
  for (const auto& row : table) {
    TestCluster cluster(1);
    cluster.options.write_probe = row.has_write_probe;
    const auto run = [&cluster](double watchers, double bytes_per_put) {
      cluster["a"].watchers = watchers;
      for (int renewals = 0; renewals < 18; ++renewals) {
        cluster["a"].put_bytes = cluster["a"].put_bytes.value_or(0) + bytes_per_put;
        cluster.run(10);
      }
    };
    run(310, 400);
    run(310, 400);
    run(row.remaining, row.bytes_per_put);
    EXPECT_EQ(cluster.has(Check::kWatchesLost), row.is_reported) << row.name;
    run(row.remaining, 400);
    EXPECT_EQ(cluster.has(Check::kWatchesLost), row.is_reported) << row.name << ", later";
  }
}

TEST(WatchesLost, CountsTheWatchesOfTheFirstLookAsUsual) {
  TestCluster cluster(1);
  cluster["a"].watchers = 60;
  cluster.run(31);
  cluster["a"].watchers = 0;
  cluster.run(90);
  EXPECT_TRUE(cluster.has(Check::kWatchesLost));
}

TEST(WatchesLost, EndsWhenClientsReturn) {
  TestCluster cluster(1);
  cluster["a"].watchers = 60;
  cluster.run(330);
  cluster["a"].watchers = 0;
  cluster.run(90);
  ASSERT_TRUE(cluster.has(Check::kWatchesLost));
  EXPECT_NE(cluster.event_texts().find("their 60 watches ended"), std::string::npos);
  cluster["a"].watchers = 25;
  cluster.run(20);
  EXPECT_FALSE(cluster.has(Check::kWatchesLost));
}

}  // namespace
}  // namespace etcdmon::collect
