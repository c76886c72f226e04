// Which value the summary of a rule states.
#include "alert/rules/readings.hpp"

#include <gtest/gtest.h>

#include "alert/testing/scene.hpp"

namespace etcdmon::alert {
namespace {

TEST(Summary, StatesThePresentValueOrItsPeriod) {
  using model::Metric;
  const struct {
    const char* rule;
    Metric metric;
    double of_window, limit;
    std::optional<double> now;
    const char* summary;
  } table[] = {
      {"etcdHighFsyncDurations", Metric::kWalFsyncP99, 7.5, 0.5, 0.6,
       "The disk of infra1 of prod is slow: p99 fsync latency is 0.6 s (limit 0.5 s)."},
      {"etcdHighFsyncDurations", Metric::kWalFsyncP99, 7.5, 1, 0.6,
       "The disk of infra1 of prod is slow: p99 fsync latency is 7.5 s (limit 1 s) over the last 5 "
       "min."},
      {"etcdGRPCRequestsSlow", Metric::kProbeStatusP99, 7.5, 0.15, 0.4,
       "infra1 of prod is slow: p99 request latency is 0.4 s (limit 0.15 s)."},
      {"etcdGRPCRequestsSlow", Metric::kProbeStatusP99, 7.5, 0.15, std::nullopt,
       "infra1 of prod is slow: p99 request latency is 7.5 s (limit 0.15 s) over the last 10 min."},
      {"etcdHighNumberOfFailedGRPCRequests", Metric::kErrorRatio, 12, 5, 0.6,
       "60 % of the requests to infra1 of prod are failing."},
      {"etcdHighNumberOfFailedGRPCRequests", Metric::kErrorRatio, 12, 5, 0,
       "12 % of the requests to infra1 of prod have failed over the last 5 min."},
  };
  for (const auto& row : table) {
    auto scene = Scene::of(3);
    model::ShortValues values;
    values.now.assign(row.metric, row.now);
    scene.members[0] = {};
    scene.members[0].short_values = std::make_shared<const model::ShortValues>(values);
    Finding finding;
    find_rule(row.rule)->say({scene.input(), 0, row.of_window, row.limit}, finding);
    EXPECT_EQ(finding.summary, row.summary);
  }
}

}  // namespace
}  // namespace etcdmon::alert
