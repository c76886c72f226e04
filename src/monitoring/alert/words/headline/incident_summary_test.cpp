#include "alert/words/headline/incident_summary.hpp"

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "alert/problem/incident/incident_effect.hpp"
#include "alert/problem/present_problems.hpp"
#include "alert/rules/impact.hpp"
#include "alert/testing/cluster_state.hpp"
#include "alert/testing/concluded.hpp"
#include "alert/words/conclusion/incidents.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using model::Impact;
using model::Severity;
using model::Tone;

struct IncidentCase {
  std::vector<std::pair<std::string, std::string>> alerts;  ///< rule and subject, a minute apart
  std::string_view text;                                    ///< after the end
  std::string_view impact;
  Impact level;
};

TEST(IncidentHeadline, SaysAfterTheEndWhatApplicationsNoticed) {
  const auto lasted = 21min + 38s;
  for (const auto& [alerts, text, impact, level] :
       std::vector<IncidentCase>{{{{"QuorumLost", ""}, {"NoLeader", ""}},
                                  "Quorum was lost.",
                                  "Applications could not write for 21 min 38 s.",
                                  Impact::kWritesFail},
                                 {{{"QuorumLost", ""}, {"AlarmCorrupt", "s1"}},
                                  "Quorum was lost.",
                                  "Applications could not write for 21 min 38 s.",
                                  Impact::kWrongData},
                                 {{{"etcdGRPCRequestsSlow", "s1"}},
                                  "Requests were slow.",
                                  "The p99 latency was above 0.14 s.",
                                  Impact::kSlow},
                                 {{{"MemberUnreachable", "s3"}, {"CrashLoop", "s3"}},
                                  "One member was down.",
                                  "Some requests failed. s3 was down for 21 min 38 s.",
                                  Impact::kSomeFail},
                                 {{{"MonitorIsolated", ""}},
                                  "The monitor could not reach any member.",
                                  "The state of the cluster was unknown for 21 min 38 s.",
                                  Impact::kNone},
                                 {{{"etcdHighFsyncDurations", "s1"}},
                                  "A disk was slow.",
                                  "Writes may have been slow for 21 min 38 s.",
                                  Impact::kNone},
                                 {{{"MemberUnreachable", "s3"}, {"QuorumAtRisk", ""}},
                                  "One more failure would have stopped the cluster.",
                                  "Applications worked. s3 was down for 21 min 38 s.",
                                  Impact::kNone}}) {
    const ClusterState cluster;
    model::Incident incident{.started_at = cluster.scene.now.wall};
    for (const auto& [rule, subject] : alerts)
      add_effect(problem_of(cluster.alert_of(rule, Severity::kWarning, subject, 10min), nullptr),
                 incident.effect);
    EXPECT_EQ(incident.effect.until, std::nullopt);
    for (const auto& [rule, subject] : alerts)
      end_effect(rule, cluster.scene.now.wall - 10min + lasted, incident.effect);
    incident.ended_at = cluster.scene.now.wall + 1h;
    const auto found = summary_of(incident).headline;
    EXPECT_EQ(found.text, text);
    EXPECT_EQ(found.impact, impact);
    EXPECT_EQ(name_of(found.level), name_of(level));
    EXPECT_EQ(found.tone, Tone::kOk);
  }
}

TEST(IncidentHeadline, IsThatOfItsOwnAlerts) {
  ClusterState cluster;
  cluster.loses_quorum();
  const auto firing = cluster.alert_of("etcdGRPCRequestsSlow", Severity::kWarning, "infra1");
  EXPECT_EQ(summary_of(model::Incident{}, &firing, &cluster.view).headline.text,
            "Requests are slow.");
}

TEST(Headline, SlowRequestsDoNotHideFailedOnes) {
  const struct {
    const char* first;
    const char* second;
    const char* shown;
  } table[] = {{"MemberFlapping", "HighLatency", "MemberFlapping"},
               {"HighLatency", "MemberFlapping", "MemberFlapping"},
               {"etcdHighFsyncDurations", "HighLatency", "HighLatency"}};
  for (const auto& [first, second, shown] : table) {
    SCOPED_TRACE(std::string(first) + ", then " + second);
    const ClusterState cluster;
    model::Incident incident;
    std::vector<Problem> firing;
    for (const auto* rule : {first, second}) {
      const auto alert = cluster.alert_of(rule, Severity::kWarning, "a");
      firing.push_back(problem_of(alert, nullptr));
      add_effect(problem_of(alert, nullptr), incident.effect);
    }
    EXPECT_EQ(incident.effect.rule, shown);
    EXPECT_EQ(summary_of_open(incident, firing, {}).headline.text,
              headline_of(cluster.alert_of(shown, Severity::kWarning, "a"), nullptr).text);
  }
}

TEST(IncidentHeadline, AnOutageEndsWithTheLastOfItsProblems) {
  const ClusterState cluster;
  const auto now = cluster.scene.now.wall;
  model::Incident incident{.ended_at = now};
  for (const auto* member : {"infra1", "infra2"})
    add_effect(
        problem_of(cluster.alert_of("AlarmNospace", Severity::kCritical, member, 9min), nullptr),
        incident.effect);
  for (const auto ago : {2min, 5min}) end_effect("AlarmNospace", now - ago, incident.effect);
  EXPECT_EQ(summary_of(incident).headline.impact, "Applications could not write for 7 min.");
}

TEST(IncidentHeadline, DoesNotCountTheTimeBetweenTwoOutages) {
  const ClusterState cluster;
  const auto now = cluster.scene.now.wall;
  model::Incident incident{.ended_at = now};
  for (const auto began : {9min, 3min}) {
    add_effect(
        problem_of(cluster.alert_of("AlarmNospace", Severity::kCritical, "infra1", began), nullptr),
        incident.effect);
    end_effect("AlarmNospace", now - began + 90s, incident.effect);
  }
  const auto ended = summary_of(incident).headline;
  EXPECT_EQ(ended.impact, "Applications could not write for 3 min.");
  EXPECT_EQ(ended.since, now - 9min);
  EXPECT_EQ(ended.until, now - 90s);
}

TEST(IncidentHeadline, SaysWhetherAnotherIncidentAffectedApplications) {
  const auto incident = [](std::string rule, std::chrono::minutes since, std::chrono::minutes until,
                           std::string cluster) {
    model::Incident made{.id = rule, .cluster = std::move(cluster), .ended_at = WallTime(until)};
    made.effect = {.rule = std::move(rule), .since = WallTime(since), .until = WallTime(until)};
    made.effect.level = impact_of(made.effect.rule, {});
    return made;
  };
  const auto member_down = incident("MemberUnreachable", 10min, 20min, "prod");
  const auto impact_beside = [&](const model::Incident& other) {
    return summary_of(member_down, {}, nullptr, std::vector{&member_down, &other}).headline.impact;
  };
  EXPECT_EQ(impact_beside(incident("QuorumLost", 19min, 21min, "prod")),
            "Another problem affected applications.");
  EXPECT_EQ(impact_beside(incident("QuorumLost", 20min, 21min, "prod")), "Applications worked.");
  EXPECT_EQ(impact_beside(incident("QuorumLost", 19min, 21min, "test")), "Applications worked.");
}

TEST(IncidentHeadline, OfRelease020UsesTheTitle) {
  const model::Incident incident{
      .title = "s3 of prod is down. The cluster still works, and can lose one more member.",
      .started_at = WallTime(1h),
      .ended_at = WallTime(2h)};
  const auto found = summary_of(incident).headline;
  EXPECT_EQ(found.text, "s3 of prod is down.");
  EXPECT_EQ(found.impact, "It lasted 1 h.");
}

}  // namespace
}  // namespace etcdmon::alert
