#include "alert/words/conclusion/urgency.hpp"

#include <algorithm>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/problem/present_problems.hpp"
#include "alert/testing/cluster_state.hpp"
#include "alert/testing/concluded.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using model::Severity;

std::int64_t urgency_with(model::Tone tone, int minute, std::optional<int> spare,
                          bool has_quorum = true) {
  return urgency_of(
      {.text = {}, .impact = {}, .tone = tone, .since = WallTime(500'000h) + minute * 1min},
      {.quorum_size = spare ? 2 : 0,
       .failures_tolerated = spare.value_or(0),
       .has_quorum = has_quorum});
}

TEST(ClusterUrgency, FollowsTheToneThenTheSpareMembersThenTheAge) {
  using enum model::Tone;
  const std::pair<const char*, std::int64_t> order[] = {
      {"lost", urgency_with(kCritical, 3, 0, false)},
      {"old", urgency_with(kCritical, 1, 1)},
      {"new", urgency_with(kCritical, 2, 1)},
      {"silent for long", urgency_with(kUnknown, 1, {})},
      {"silent", urgency_with(kUnknown, 2, {})},
      {"not evaluated yet", model::Conclusion().urgency},
      {"at risk", urgency_with(kWarning, 2, 0)},
      {"slow", urgency_with(kWarning, 1, 2)},
      {"certificate", urgency_with(kNotice, 0, 0)},
      {"healthy", urgency_with(kOk, 1, 0)}};
  for (std::size_t i = 1; i < std::size(order); ++i)
    EXPECT_GT(order[i - 1].second, order[i].second) << order[i].first;
  EXPECT_EQ(urgency_with(kOk, 0, 2), urgency_with(kOk, 1, 0));
  EXPECT_LT(order[0].second, 1LL << 53U) << "JavaScript reads it as a double";
}

TEST(ClusterUrgency, RisesOnlyWithAnAlertThatNeedsAnOperator) {
  const auto healthy = concluded(ClusterState(3).view).conclusion;
  for (const auto& [severity, state, rises] :
       {std::tuple(Severity::kWarning, model::AlertState::kFiring, true),
        std::tuple(Severity::kInfo, model::AlertState::kFiring, false),
        std::tuple(Severity::kWarning, model::AlertState::kPending, false)}) {
    ClusterState cluster(3);
    auto alert = cluster.alert_of("FsyncSlow", severity, "infra1");
    alert.state = state;
    cluster.view.alerts = std::vector{std::make_shared<const model::Alert>(alert)};
    const auto conclusion = concluded(cluster.view).conclusion;
    EXPECT_EQ(conclusion.headline != healthy.headline, rises);
    EXPECT_EQ(conclusion.urgency > healthy.urgency, rises);
  }
}

// infra3 is down, and infra2 was.
ClusterState cluster_with_incidents() {
  ClusterState cluster(5);
  cluster.finds(model::Check::kMemberUnreachable, Severity::kCritical, "infra3");
  const struct {
    const char* rule;
    Severity severity;
    const char* subject;
    const char* incident;  ///< empty: it is pending
  } rows[] = {{"FdHigh", Severity::kCritical, "infra1", ""},
              {"MemberUnreachable", Severity::kCritical, "infra2", "ended"},
              {"Payments", Severity::kCritical, "queue", "user"},
              {"MemberUnreachable", Severity::kCritical, "infra3", "down"},
              {"BackupAge", Severity::kWarning, "", "backup"},
              {"CommitSlow", Severity::kInfo, "infra1", "down"}};
  for (const auto& row : rows) {
    auto alert = cluster.alert_of(row.rule, row.severity, row.subject);
    alert.incident = row.incident;
    if (alert.incident.empty()) alert.state = model::AlertState::kPending;
    cluster.alerts.push_back(std::make_shared<const model::Alert>(std::move(alert)));
  }
  cluster.view.alerts = cluster.alerts;
  return cluster;
}

TEST(AlertRanks, KeepIncidentsTogetherAndPutEndedAndPendingAlertsLast) {
  const auto conclusion = concluded(cluster_with_incidents().view).conclusion;
  EXPECT_THAT(*conclusion.alert_ranks, testing::ElementsAre(5U, 4U, 2U, 0U, 3U, 1U));
  EXPECT_EQ(conclusion.first_incident, "down");
}

TEST(AlertRanks, AreComputedAgainOnlyAfterAChange) {
  auto cluster = cluster_with_incidents();
  const auto before = concluded(cluster.view);
  const auto ranks_now = [&] {
    return conclude(cluster.view, rank_view(cluster.view, reported_problems(cluster.view), {}), {},
                    {}, &before)
        .alert_ranks;
  };
  EXPECT_EQ(&*ranks_now(), &*before.conclusion.alert_ranks);
  // The problem ends, but its alert stays the same.
  cluster.view.assessment.verdicts.clear();
  EXPECT_NE(*ranks_now(), *before.conclusion.alert_ranks);
}

TEST(FirstIncident, IsThatOfTheFirstAlertIfTheHeadlineNamesNone) {
  ClusterState cluster(3);
  EXPECT_EQ(concluded(cluster.view).conclusion.first_incident, "");
  auto alert = cluster.alert_of("CommitSlow", Severity::kInfo, "infra1");
  alert.incident = "minor";
  cluster.view.alerts = std::vector{std::make_shared<const model::Alert>(alert)};
  EXPECT_EQ(concluded(cluster.view).conclusion.first_incident, "minor");
}

}  // namespace
}  // namespace etcdmon::alert
