#include "alert/problem/incident/join_reason.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "alert/problem/incident/incident_book.hpp"
#include "alert/testing/followed_incidents.hpp"
#include "alert/testing/router_scene.hpp"

namespace etcdmon::alert {
namespace {

using model::CauseKey;

/// Times in seconds. The alert fires at `since`.
struct StagedProblem {
  std::string rule;
  std::string subject;
  int since;
  int until;
  int resolved;
  CauseKey cause{};
};

// A letter for each problem: the incident that its alert has joined.
std::string incidents_of_staged(const std::vector<StagedProblem>& problems) {
  FollowedIncidents book;
  std::map<std::string, char> letters;
  std::string joined(problems.size(), '?');
  const Now start{SteadyTime(1000s), WallTime(1'760'000'000s)};
  for (int second = 0; second < 3'000; second += 10) {
    const Now now{start.steady + second * 1s, start.wall + second * 1s};
    for (std::size_t i = 0; i < problems.size(); ++i) {
      const auto& [rule, subject, since, until, resolved, cause] = problems[i];
      if (second < since || second > resolved) continue;
      auto alert = RouterScene::alert(rule, subject);
      alert.firing_since = alert.pending_since = start.wall + since * 1s;
      if (second >= until) alert.cleared_at = start.wall + until * 1s;
      alert.cause = std::make_shared<const model::Diagnosis>(
          model::Diagnosis{.kind = cause.kind,
                           .certainty = model::Certainty::kLikely,
                           .members = cause.members,
                           .culprit = cause.culprit});
      book.update(alert, now);
      const auto letter = static_cast<char>('A' + letters.size());
      joined[i] = letters.try_emplace(book.of(alert.id)->incident.id, letter).first->second;
      if (second == resolved) book.resolve(alert, now);
    }
  }
  return joined;
}

TEST(IncidentsOfProblems, FollowTheirCauses) {
  const auto down = [](const char* member) { return CauseKey{CauseKind::kMemberDown, {member}}; };
  const CauseKey disks{CauseKind::kDisk, {"m2", "m3"}, "stall"};
  const CauseKey cpu{CauseKind::kCpu, {"m1"}};
  const struct {
    const char* name;
    std::vector<StagedProblem> problems;
    const char* incidents;
  } table[] = {
      {"a lost host, two slow disks and a rolling restart",
       {{"MemberHung", "m2", 0, 200, 210, down("m2")},
        {"LeaderChanges", "", 10, 1'400, 1'400},
        {"MemberFlapping", "m2", 400, 600, 1'000, disks},
        {"MemberFlapping", "m3", 410, 600, 1'000, disks},
        {"HighLatency", "m1", 420, 600, 840, disks},
        {"MemberUnreachable", "m1", 720, 800, 810, down("m1")},
        {"MemberUnreachable", "m2", 820, 900, 910, down("m2")}},
       "AABBBCD"},
      {"a total outage after an overload in which leases expired",
       {{"MemberFlapping", "m1", 0, 100, 400, cpu},
        {"LeasesExpired", "", 60, 240, 300, cpu},
        {"QuorumLost", "", 200, 400, 410, {CauseKind::kMemberDown, {"m1", "m2", "m3"}}}},
       "AAB"},
      {"the cause of two members is found only with the second",
       {{"MemberFlapping", "m2", 0, 200, 300}, {"MemberFlapping", "m3", 30, 200, 300, disks}},
       "AA"},
      {"an outage while a member is down",
       {{"MemberUnreachable", "m1", 0, 900, 910, down("m1")}, {"QuorumLost", "", 200, 400, 410}},
       "AA"},
      {"other keys fill a database before the alerts of the first time have resolved",
       {{"QuotaSteps", "m1", 0, 100, 160, {CauseKind::kDatabase, {}, "live keys /a/"}},
        {"PrefixGrowth", "/b/", 120, 300, 360, {CauseKind::kDatabase, {}, "writes /b/"}}},
       "AA"},
      {"the same cause returns",
       {{"HighLatency", "m1", 0, 100, 200, cpu}, {"HighLatency", "m1", 700, 800, 900, cpu}},
       "AA"},
      {"the same problem returns without the cause that was measured",
       {{"HighLatency", "m1", 0, 100, 200, cpu}, {"HighLatency", "m1", 700, 800, 900}},
       "AB"},
      {"a member is frozen after it had stopped",
       {{"MemberUnreachable", "m1", 0, 90, 100, down("m1")}, {"MemberHung", "m1", 170, 200, 210}},
       "AB"},
      {"a member is cut off after one of its links was cut",
       {{"Partition", "", 0, 90, 110, {CauseKind::kNetwork, {"m1", "m2"}, "cut"}},
        {"Partition", "", 130, 200, 220, {CauseKind::kNetwork, {"m1"}, "cut"}}},
       "AB"},
      {"a link is cut before the stalls of a member are known to be over",
       {{"MemberFlapping", "m2", 0, 140, 260, disks},
        {"Partition", "", 130, 200, 220, {CauseKind::kNetwork, {"m1", "m2"}, "cut"}}},
       "AB"},
      {"the same problem returns with another cause",
       {{"HighLatency", "m1", 0, 100, 200, cpu}, {"HighLatency", "m1", 700, 800, 900, disks}},
       "AB"},
      {"the same cause returns after ten minutes",
       {{"HighLatency", "m1", 0, 100, 200, cpu}, {"HighLatency", "m1", 800, 900, 990, cpu}},
       "AB"},
      {"another member is slow after a disk was repaired",
       {{"HighLatency", "m2", 0, 100, 200, disks}, {"HighLatency", "m1", 130, 400, 500}},
       "AB"},
      {"reads become slow long after a member has stopped",
       {{"MemberUnreachable", "m2", 0, 900, 910}, {"HighLatency", "m1", 100, 200, 300}},
       "AB"},
      {"reads become slow when a member stops",
       {{"MemberUnreachable", "m2", 0, 900, 910}, {"HighLatency", "m1", 30, 200, 300}},
       "AA"},
      {"but for a cause of their own",
       {{"MemberUnreachable", "m2", 0, 900, 910}, {"HighLatency", "m1", 30, 200, 300, cpu}},
       "AB"},
      {"a count of elections collects nothing",
       {{"LeaderChanges", "", 0, 900, 900}, {"HighLatency", "m1", 300, 400, 500}},
       "AB"},
  };
  for (const auto& row : table)
    EXPECT_EQ(incidents_of_staged(row.problems), row.incidents) << row.name;
}

TEST(JoinReason, AnOutageContinuesAHiddenProblemUnlessThatHadEndedAndHasAnotherCause) {
  const WallTime outage_began(1'760'000'000s);
  const CauseKey cut{CauseKind::kNetwork, {"m1"}, "cut"};
  const CauseKey down{CauseKind::kMemberDown, {"m2", "m3"}};
  const struct {
    std::chrono::seconds ended_before;
    std::optional<CauseKey> cause;
    JoinReason expected;
  } table[] = {{13s, down, JoinReason::kNone},
               {2s, down, JoinReason::kSameOutage},
               {13s, cut, JoinReason::kSameOutage},
               {13s, std::nullopt, JoinReason::kSameOutage}};
  for (const auto& row : table) {
    auto partition = problem_of("Partition", {}, model::Severity::kWarning, outage_began - 100s);
    partition.until = outage_began - row.ended_before;
    partition.is_hidden = true;
    partition.confirmed_cause = cut;
    auto outage = problem_of("QuorumLost", {}, model::Severity::kCritical, outage_began);
    outage.confirmed_cause = row.cause;
    EXPECT_EQ(join_reason(outage, partition), row.expected) << &row - table;
  }
}

}  // namespace
}  // namespace etcdmon::alert
