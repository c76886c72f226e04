#include "alert/words/conclusion/entries.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/problem/ranking.hpp"
#include "alert/testing/cluster_state.hpp"
#include "alert/testing/concluded.hpp"
#include "model/recorded_cause.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using model::Check;
using model::Severity;

void fill_database(ClusterState& c) {
  c.finds(Check::kAlarmNospace, Severity::kCritical, "infra1")
      .finds(Check::kAlarmNospace, Severity::kCritical, "infra2");
  c.has_size(101)
      .fires("AlarmNospace", Severity::kCritical, "infra1")
      .fires("AlarmNospace", Severity::kCritical, "infra2");
  for (const auto* const rule :
       {"AlarmActive", "QuotaSteps", "DatabaseSize", "etcdHighNumberOfFailedGRPCRequests"})
    c.fires(rule, Severity::kCritical, "infra1");
  c.fires("PrefixGrowth", Severity::kWarning, "/shop/").fires("RepairProposed", Severity::kWarning);
}

TEST(LeadersOf, AreTheProblemsThatExplainTheOthers) {
  const auto on = [](const char* rule, const char* member, Duration since) {
    return problem_of(rule, member, Severity::kWarning, WallTime(24h) + since);
  };
  constexpr const char* kFailing = "etcdHighNumberOfFailedGRPCRequests";
  const struct {
    std::vector<Problem> problems;
    const char* leaders;  ///< for each of them, the position of its leader
  } table[] = {
      {{on("AlarmNospace", "a", 0s), on("AlarmNospace", "b", 0s), on(kFailing, "c", 5s),
        on("QuotaSteps", "c", -1h), on("PrefixGrowth", "/p/", -2h), on("BackupAge", "", 0s)},
       "000005"},
      {{on("AlarmNospace", "a", 0s), on(kFailing, "c", -5min)}, "01"},
      {{on("QuorumLost", "", 1s), on("MemberUnreachable", "a", 0s), on("ReadFailing", "c", 2s)},
       "000"},
      {{on("HighLatency", "a", 0s), on("HighLatency", "b", 0s),
        on("etcdHighFsyncDurations", "a", 9s)},
       "002"},
      {{on("QuorumLost", "", 0s), on("Own", "a", 0s), on("Other", "a", 0s), on("Own", "a", 0s)},
       "0121"},
      {{on("MemberUnreachable", "a", 0s), on("MemberUnreachable", "b", 0s)}, "01"}};
  for (const auto& row : table) {
    std::string leaders;
    for (const auto leader : leaders_of(row.problems)) leaders += std::to_string(leader);
    EXPECT_EQ(leaders, row.leaders);
  }
}

TEST(StatusEntries, HaveOneLineForEachProblem) {
  const struct {
    const char* name;
    void (*arrange)(ClusterState&);
    std::vector<std::string> lines;
  } table[] = {
      {"healthy", [](ClusterState&) {}, {}},
      {"only evidence for the headline",
       [](ClusterState& c) {
         c.tolerates(0).finds(Check::kMemberUnreachable, Severity::kWarning, "infra3");
       },
       {"MemberUnreachable: Evidence."}},
      {"a full database", fill_database, {"AlarmNospace: Evidence."}},
      {"two problems",
       [](ClusterState& c) {
         fill_database(c.finds(Check::kMemberUnreachable, Severity::kWarning, "infra3"));
       },
       {"AlarmNospace: Evidence.", "MemberUnreachable: It is wrong. Evidence."}},
      {"lost members are part of a lost quorum",
       [](ClusterState& c) {
         c.finds(Check::kQuorumLost, Severity::kCritical)
             .finds(Check::kMemberUnreachable, Severity::kWarning, "infra2")
             .finds(Check::kMemberUnreachable, Severity::kWarning, "infra3");
       },
       {"QuorumLost: It is wrong."}},
      {"too few members",
       [](ClusterState& c) {
         c.finds(Check::kQuorumLost, Severity::kCritical).view.assessment.quorum.available = 1;
         c.view.assessment.service.reads = false;
       },
       {"QuorumLost: 1 of 3 members is up, and 2 are needed. Linearizable reads fail too."}},
      {"a notice",
       [](ClusterState& c) { c.finds(Check::kGatewayOff, Severity::kInfo); },
       {"GatewayOff: It is wrong. Evidence."}},
      {"a notice beside a problem",
       [](ClusterState& c) { fill_database(c.finds(Check::kGatewayOff, Severity::kInfo)); },
       {"AlarmNospace: Evidence."}},
      {"a restart is over",
       [](ClusterState& c) { c.finds(Check::kMemberRestarted, Severity::kInfo, "infra3"); },
       {}}};
  for (const auto& [name, arrange, lines] : table) {
    ClusterState cluster(3);
    arrange(cluster);
    for (auto& verdict : cluster.view.assessment.verdicts) verdict.detail = "Evidence.";
    std::vector<std::string> found;
    const auto entries = concluded(cluster.view).conclusion.entries;
    for (const auto& entry : entries)
      found.push_back(fmt::format("{}: {}", entry.rule, entry.text));
    EXPECT_EQ(found, lines) << name;
  }
}

TEST(EndedProblem, IsOneLineBelowAHealthyHeadline) {
  for (const auto& [rule, text] :
       {std::pair("QuorumLost", "Quorum was lost. Applications could not write for 10 min."),
        std::pair("MemberUnreachable", "infra3 was down for 10 min.")}) {
    ClusterState cluster(3);
    cluster.fires(rule, Severity::kCritical, "infra3");
    EXPECT_EQ(headline_of(cluster.view).text, "Healthy.");
    EXPECT_EQ(concluded(cluster.view).conclusion.ended.value().text, text);
    EXPECT_THAT(concluded(cluster.view).conclusion.entries, testing::IsEmpty());
    EXPECT_TRUE(concluded(cluster.view).conclusion.alerts->begin()->second.problem_ended_at);
    fill_database(cluster);
    EXPECT_FALSE(concluded(cluster.view).conclusion.ended) << "another problem needs attention";
  }
}

TEST(EndedProblem, IsTheWorstOfItsIncidentAfterThatAlertHasResolved) {
  ClusterState cluster(3);
  auto down = cluster.alert_of("MemberUnreachable", Severity::kCritical, "infra3");
  down.incident = "one";
  cluster.alerts.push_back(std::make_shared<const model::Alert>(down));
  cluster.view.alerts = cluster.alerts;
  auto outage = problem_of("QuorumLost", {}, Severity::kCritical, down.pending_since);
  outage.until = down.pending_since + std::chrono::seconds(20);
  for (const auto& [incident, rule] :
       {std::pair("one", "QuorumLost"), std::pair("another", "MemberUnreachable")}) {
    outage.incident = incident;
    cluster.view.problems = std::make_shared<const std::vector<Problem>>(1, outage);
    EXPECT_EQ(concluded(cluster.view).conclusion.ended.value().rule, rule);
  }
}

TEST(StatusCause, OfAFullDatabaseIsTheRecordedOne) {
  ClusterState cluster(3);
  fill_database(cluster);
  auto& view = cluster.view;
  view.conclusion.lead = model::Lead{.rule = "AlarmNospace", .subject = "infra1", .advice = {}};
  for (auto& member : view.members) {
    member.values.set(model::Metric::kKeys, 10);
    member.values.set(model::Metric::kRevision, 1e6);
    member.values.set(model::Metric::kCompactRevision, 0);
  }
  EXPECT_THAT(concluded(view).conclusion.lead->cause.text,
              testing::HasSubstr("Old revisions of keys"));
  const model::RecordedCause record{
      .diagnosis = {.kind = model::CauseKind::kDatabase, .text = "As it was recorded."},
      .since = view.assessment.at.wall - 1h};
  view.causes = std::make_shared<const std::vector<model::RecordedCause>>(1, record);
  EXPECT_THAT(concluded(view).conclusion.lead->cause.text,
              testing::HasSubstr("As it was recorded."));
}

TEST(AlertEntries, FoldAFullDatabaseUnderItsAlarm) {
  ClusterState cluster(3);
  fill_database(cluster);
  cluster.fires("KnownBadVersion", Severity::kInfo).fires("PaymentQueue", Severity::kCritical);
  cluster.fires("CommitSlow", Severity::kInfo, "infra1")
      .fires("CommitSlow", Severity::kInfo, "infra2");
  const auto entries = *concluded(cluster.view).conclusion.alerts;
  std::vector<std::string> leaders;
  for (const auto& alert : cluster.alerts) {
    const auto found = entries.find(alert->id);
    if (found != entries.end() && found->second.leader.empty())
      leaders.push_back(fmt::format("{} {}", alert->rule, found->second.related));
  }
  EXPECT_THAT(leaders, testing::ElementsAre("AlarmNospace 7", "KnownBadVersion 0", "CommitSlow 1"));
}

}  // namespace
}  // namespace etcdmon::alert
