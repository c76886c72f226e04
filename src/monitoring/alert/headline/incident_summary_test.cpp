#include "alert/headline/incident_summary.hpp"

#include <gmock/gmock.h>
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
    model::Alert alert;
    alert.id = "0a";
    alert.rule = "MemberUnreachable";
    alert.subject = "m3";
    alert.severity = row.severity;
    alert.state = model::AlertState::kFiring;
    model::ClusterView view;
    view.assessment.at.wall = kIncidentBegan + 2min;
    if (row.has_ended) view.conclusion.alerts["0a"].problem_ended_at = kIncidentBegan + 90s;
    const std::vector firing{std::make_shared<const model::Alert>(alert)};
    EXPECT_EQ(summary_of(incident, firing, &view).has_active_problem, row.is_active) << row.name;
  }
}

TEST(IncidentSummary, OrdersIncidentsLikeTheProblemsOfTheStatus) {
  const auto summary = [](const char* rule, Severity severity, Duration later, bool is_active) {
    return IncidentSummary{.headline = {},
                           .problem = problem_of(rule, "m1", severity, kIncidentBegan + later),
                           .has_active_problem = is_active};
  };
  const std::vector all{summary("QuorumLost", Severity::kCritical, 0s, false),
                        summary("MemberUnreachable", Severity::kInfo, 0s, true),
                        summary("BackupAge", Severity::kWarning, 0s, true),
                        summary("MemberUnreachable", Severity::kWarning, 2s, true),
                        summary("MemberUnreachable", Severity::kWarning, 1s, true),
                        summary("AlarmNospace", Severity::kCritical, 9s, true)};
  std::vector<const IncidentSummary*> listed;
  listed.reserve(all.size());
  for (const auto& each : all) listed.push_back(&each);
  EXPECT_THAT(most_urgent_first(listed), testing::ElementsAre(5, 4, 3, 2, 1, 0));
}

}  // namespace
}  // namespace etcdmon::alert
