#include "api/alerts/metric_limits.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace etcdmon::api {
namespace {

TEST(MetricLimits, FollowTheSettingsOfTheRules) {
  using alert::Tuning;
  const struct {
    const char* rule;
    void (*tune)(Tuning&);
    const char* limits;
  } table[] = {
      {"FsyncSlow", [](Tuning&) {},
       R"([{"metric": "wal_fsync_p99_seconds", "rule": "FsyncSlow", "severity": "info", "above": 0.01, "share_of": null}])"},
      {"FsyncSlow", [](Tuning& tuning) { tuning.severity = model::Severity::kCritical; },
       R"([{"metric": "wal_fsync_p99_seconds", "rule": "FsyncSlow", "severity": "critical", "above": 0.01, "share_of": null}])"},
      {"QuotaSteps", [](Tuning& tuning) { tuning.limits = {std::nullopt, 50.0, std::nullopt}; },
       R"([{"metric": "db_size_bytes", "rule": "QuotaSteps", "severity": "warning", "above": 0.5, "share_of": "db_quota_bytes"}])"},
      {"FsyncSlow", [](Tuning& tuning) { tuning.enabled = false; }, "[]"},
      // A lower limit, and a rule that does not measure.
      {"etcdDatabaseHighFragmentationRatio", [](Tuning&) {}, "[]"},
      {"QuorumLost", [](Tuning&) {}, "[]"},
  };
  for (const auto& [name, tune, limits] : table) {
    const auto* const rule = alert::find_rule(name);
    ASSERT_NE(rule, nullptr) << name;
    alert::ActiveRule active{.rule = rule, .tuning = rule->tuning};
    tune(active.tuning);
    EXPECT_EQ(nlohmann::json::parse(metric_limits_page({&active, 1}))["limits"],
              nlohmann::json::parse(limits))
        << name;
  }
}

}  // namespace
}  // namespace etcdmon::api
