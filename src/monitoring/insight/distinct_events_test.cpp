#include "insight/distinct_events.hpp"

#include <chrono>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace etcdmon::insight {
namespace {

struct LoggedStep {
  int second;
  std::string type;
  std::string rule;  // empty: not an alert
  std::string member;
  bool is_kept;
  model::Severity severity = model::Severity::kCritical;
  std::string cluster = "prod";
};

TEST(DistinctEvents, KeepsOneEventForEachFact) {
  constexpr auto kWarning = model::Severity::kWarning;
  const struct {
    const char* name;
    std::vector<LoggedStep> steps;
  } table[] = {
      {"a full database and its repair",
       {{1, "alarm_raised", "", "m1", false},
        {1, "alert_firing", "AlarmNospace", "m1", true},
        {2, "alarm_raised", "", "m2", false},
        {2, "alert_firing", "AlarmNospace", "m2", false},
        {3, "leader_changed", "", "m2", true},
        {4, "alarm_cleared", "", "m2", false},
        {5, "alarm_cleared", "", "m1", true},
        {6, "alert_resolved", "AlarmNospace", "m2", false},
        {7, "alert_resolved", "AlarmNospace", "m1", false}}},
      {"an alarm that returns while its alert fires",
       {{1, "alert_firing", "AlarmNospace", "m1", true},
        {1, "alarm_raised", "", "m1", false},
        {2, "alarm_cleared", "", "m1", true},
        {3, "alarm_raised", "", "m1", true},
        {4, "alarm_cleared", "", "m1", true}}},
      {"a problem that gets worse",
       {{1, "alert_firing", "QuotaSteps", "m1", true, kWarning},
        {2, "alert_firing", "DatabaseSize", "m2", false, kWarning},
        {3, "alert_changed", "DatabaseSize", "m2", true},
        {4, "alert_changed", "QuotaSteps", "m1", false},
        {5, "alert_resolved", "QuotaSteps", "m1", false},
        {6, "alert_resolved", "DatabaseSize", "m2", true}}},
      {"the start is not in this part of the log",
       {{1, "alert_resolved", "QuotaSteps", "m1", false},
        {2, "alert_resolved", "QuotaSteps", "m2", true}}},
      {"other members, rules and clusters",
       {{1, "alert_firing", "MemberUnreachable", "m1", true},
        {2, "alert_firing", "MemberUnreachable", "m2", true},
        {3, "alert_firing", "MemberUnreachable", "m2", true, kWarning, "test"},
        {4, "alert_firing", "OwnRule", "m1", true},
        {5, "alert_firing", "SecondOwnRule", "m1", true}}},
  };
  for (const auto& [name, steps] : table) {
    std::vector<store::EventLogEntry> all;
    std::vector<store::EventLogEntry> expected;
    for (const auto& step : steps) {
      const store::EventLogEntry event{
          .at = WallTime(std::chrono::seconds(step.second)),
          .type = step.type,
          .severity = step.severity,
          .cluster = step.cluster,
          .subject = step.rule.empty() ? step.member : step.rule,
          .detail = step.rule.empty() ? "" : fmt::format(R"({{"subject":"{}"}})", step.member)};
      all.insert(all.begin(), event);
      if (step.is_kept) expected.insert(expected.begin(), event);
    }
    EXPECT_EQ(distinct_events(all), expected) << name;
  }
}

}  // namespace
}  // namespace etcdmon::insight
