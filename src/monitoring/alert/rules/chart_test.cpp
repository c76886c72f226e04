#include <set>

#include <gtest/gtest.h>

#include "alert/rules/rule.hpp"

namespace etcdmon::alert {
namespace {

using model::Metric;

TEST(Charts, ShowTheThresholdInTheUnitOfTheMetric) {
  model::MetricValues values;
  values.set(Metric::kDbQuota, 2000);
  struct Row {
    const char* rule;
    Metric metric;
    double of_rule;
    std::optional<double> threshold;
  };
  for (const auto& row : {
           Row{"FsyncSlow", Metric::kWalFsyncP99, 0.01, 0.01},
           Row{"QuotaSteps", Metric::kDbSize, 85, 1700},
           Row{"FdHigh", Metric::kOpenFds, 80, {}},  // The limit of descriptors is unknown.
           Row{"etcdHighNumberOfFailedGRPCRequests", Metric::kErrorRatio, 5, 0.05},
           Row{"MemberUnreachable", Metric::kUp, 1, {}},
       }) {
    SCOPED_TRACE(row.rule);
    const auto chart = chart_of(row.rule);
    ASSERT_TRUE(chart);
    EXPECT_EQ(chart->metric, row.metric);
    const auto threshold = chart->threshold(row.of_rule, values);
    ASSERT_EQ(threshold.has_value(), row.threshold.has_value());
    if (threshold) {
      EXPECT_DOUBLE_EQ(*threshold, *row.threshold);
    }
  }
  EXPECT_FALSE(chart_of("DeadRule"));
}

// A new rule that measures something needs a chart, or its name here.
TEST(Charts, ExistForEveryRuleThatMeasuresAMetric) {
  const std::set<std::string_view> without_metric{"RevisionStall", "DefragInProgress",
                                                  "BackupAge",     "BenchmarkRegression",
                                                  "LeaderChanges", "etcdHighNumberOfLeaderChanges"};
  for (const auto& rule : catalogue()) {
    if (!rule.measures()) continue;
    EXPECT_NE(chart_of(rule.name).has_value(), without_metric.contains(rule.name)) << rule.name;
  }
}

}  // namespace
}  // namespace etcdmon::alert
