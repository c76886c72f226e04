#include "alert/words/conclusion/incidents.hpp"

#include <gtest/gtest.h>

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using model::Severity;

constexpr WallTime kIncidentBegan{1'760'000'000s};

TEST(IncidentSummary, HasAnActiveProblemUntilAllOfItsAlertsOnlyWaitToResolve) {
  const struct {
    const char* name;
    Severity severity;
    bool has_ended;
    bool is_active;
  } rows[] = {{"a member is still down", Severity::kWarning, false, true},
              {"it has returned", Severity::kWarning, true, false},
              {"only an info alert is left", Severity::kInfo, false, false}};
  const model::Incident incident{
      .severity = Severity::kCritical,
      .effect = {.rule = "QuorumLost", .since = kIncidentBegan, .until = kIncidentBegan + 1min}};
  for (const auto& row : rows) {
    auto problem = problem_of("MemberUnreachable", "m3", row.severity, kIncidentBegan);
    if (row.has_ended) problem.until = kIncidentBegan + 90s;
    EXPECT_EQ(summary_of_open(incident, {problem}, kIncidentBegan + 2min).has_active_problem,
              row.is_active)
        << row.name;
  }
}

TEST(IncidentSummary, OrdersIncidentsLikeTheProblemsOfTheStatus) {
  const auto summary = [](const char* rule, Severity severity, Duration later, bool is_active) {
    auto problem = problem_of(rule, "m1", severity, kIncidentBegan + later);
    if (!is_active) problem.until = kIncidentBegan + 1min;
    const model::Incident incident{.severity = severity,
                                   .effect = {.rule = rule, .since = kIncidentBegan + later}};
    return summary_of_open(incident, {problem}, kIncidentBegan + 2min).order;
  };
  const std::vector all{summary("QuorumLost", Severity::kCritical, 0s, false),
                        summary("MemberUnreachable", Severity::kInfo, 0s, true),
                        summary("BackupAge", Severity::kWarning, 0s, true),
                        summary("MemberUnreachable", Severity::kWarning, 2s, true),
                        summary("MemberUnreachable", Severity::kWarning, 1s, true),
                        summary("AlarmNospace", Severity::kCritical, 9s, true)};
  for (std::size_t i = 1; i < all.size(); ++i) EXPECT_LT(all[i], all[i - 1]) << i;
}

}  // namespace
}  // namespace etcdmon::alert
