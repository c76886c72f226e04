#include "alert/problem/incident/incident_book.hpp"

#include <ostream>
#include <sstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/engine/engine.hpp"
#include "alert/rules/rule.hpp"
#include "alert/testing/concluded.hpp"
#include "alert/testing/followed_incidents.hpp"
#include "alert/testing/scene.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using model::Severity;

model::Alert alert_of(const std::string& cluster, const std::string& rule,
                      const std::string& subject, Severity severity) {
  model::Alert alert;
  alert.id = fingerprint(cluster, rule, subject);
  alert.cluster = cluster;
  alert.rule = rule;
  alert.subject = subject;
  alert.severity = severity;
  alert.state = model::AlertState::kFiring;
  alert.summary = rule + " " + subject;
  alert.labels = promql::Labels{{"alertname", rule}};
  return alert;
}

struct BookCase {
  const char* name;
  /// A minute apart: "RULE", "RULE/member", "RULE/member!" (critical), "RULE?" (info) on `shop`;
  /// with "users:" before it on `users`; "-RULE/member" resolves; "wait" takes ten minutes.
  const char* steps;
  /// The causes of all incidents with the number of their alerts, oldest first; "+" is open.
  const char* incidents;

  friend std::ostream& operator<<(std::ostream& os, const BookCase& c) { return os << c.name; }
};

void play(FollowedIncidents& book, std::string step, Now now) {
  const bool resolves = step.starts_with('-');
  if (resolves) step.erase(0, 1);
  const bool critical = step.ends_with('!');
  const bool info = step.ends_with('?');
  if (critical || info) step.pop_back();
  std::string cluster = "shop";
  if (const auto colon = step.find(':'); colon != std::string::npos) {
    cluster = step.substr(0, colon);
    step.erase(0, colon + 1);
  }
  const auto slash = std::min(step.find('/'), step.size());
  const auto subject = slash == step.size() ? std::string() : step.substr(slash + 1);
  const auto alert = alert_of(cluster, step.substr(0, slash), subject,
                              critical ? Severity::kCritical
                              : info   ? Severity::kInfo
                                       : Severity::kWarning);
  if (resolves)
    book.resolve(alert, now);
  else
    book.put(alert, now);
}

class Incidents : public testing::TestWithParam<BookCase> {};

TEST_P(Incidents, JoinAlertsWithOneCause) {
  FollowedIncidents book;
  IncidentList list;
  Now now{SteadyTime(1000s), WallTime(1'760'000'000s)};
  std::istringstream steps(GetParam().steps);
  for (std::string step; steps >> step;) {
    const auto took = step == "wait" ? 10min : 1min;
    if (step != "wait") play(book, step, now);
    for (auto& record : book.take_changes()) list.put(std::move(record), now.wall);
    now.steady += took;
    now.wall += took;
  }
  auto all = list.all();
  std::ranges::sort(all, {}, [](const auto* incident) { return incident->started_at; });
  std::string text;
  for (const auto* incident : all) {
    text += fmt::format("{}{}{} {}", text.empty() ? "" : ", ", incident->ended_at ? "" : "+",
                        incident->title, incident->alerts.size());
  }
  EXPECT_EQ(text, GetParam().incidents);
}

INSTANTIATE_TEST_SUITE_P(
    Table, Incidents,
    testing::Values(
        BookCase{"ADatabaseThatIsNearlyFull",
                 "QuotaSteps/a QuotaSteps/b QuotaSteps/c! DatabaseSize/a", "+QuotaSteps a 4"},
        BookCase{"RefusedWritesBelongToAFullDatabase",
                 "QuotaSteps/a! AlarmNospace/a! DatabaseSize/a!", "+AlarmNospace a 3"},
        BookCase{"ADeadMemberIsNotHiddenByItsLag",
                 "RevisionStall/a MetricsUnavailable/b MemberUnreachable/a MemberUnreachable/b",
                 "+RevisionStall a 1, +MetricsUnavailable b 1, +MemberUnreachable a 1, "
                 "+MemberUnreachable b 1"},
        BookCase{"AnAlarmOfUnknownKindIsNews", "QuotaSteps/a! AlarmActive/a!",
                 "+QuotaSteps a 1, +AlarmActive a 1"},
        BookCase{"ACertificateThatExpires", "CertificateExpiry/a! CertificateExpired/a!",
                 "+CertificateExpired a 2"},
        BookCase{"ASlowDisk",
                 "HighLatency FsyncSlow/a etcdHighFsyncDurations/a etcdGRPCRequestsSlow/b!",
                 "+etcdHighFsyncDurations a 4"},
        BookCase{
            "ADeadMember",
            "QuorumAtRisk MemberUnreachable/a MetricsUnavailable/a AvailableNodes etcdMembersDown",
            "+MemberUnreachable a 5"},
        BookCase{"TwoDeadMembersAreTwo", "MemberUnreachable/a MemberUnreachable/b QuorumAtRisk",
                 "+MemberUnreachable a 2, +MemberUnreachable b 1"},
        BookCase{"ADeadMemberIsNotHiddenByAnOlderProblem",
                 "HeartbeatFailures/a MemberUnreachable/b",
                 "+HeartbeatFailures a 1, +MemberUnreachable b 1"},
        BookCase{"AnotherMemberIsNoConsequence", "MemberUnreachable/a MetricsUnavailable/b",
                 "+MemberUnreachable a 1, +MetricsUnavailable b 1"},
        BookCase{"ALostQuorumContinuesTheIncidentOfADeadMember",
                 "MemberUnreachable/a QuorumLost! MemberUnreachable/b NoLeader! EndpointUnusable",
                 "+QuorumLost  5"},
        BookCase{"ALostQuorumNamesTheIncidentOfAMemberThatFlaps", "MemberFlapping/a QuorumLost!",
                 "+QuorumLost  2"},
        BookCase{"ALostQuorumExplainsTheMissingLeader", "NoLeader! QuorumLost!", "+QuorumLost  2"},
        BookCase{"AStalledLeaderStillClaimsToLead", "ReadFailing/a LeaderDisputed",
                 "+ReadFailing a 2"},
        BookCase{"OnOneClusterOnly", "MemberUnreachable/a users:AvailableNodes",
                 "+MemberUnreachable a 1, +AvailableNodes  1"},
        BookCase{"UnrelatedAlertsAreApart", "CertificateExpiry/a BackupAge MemberUnreachable/a!",
                 "+CertificateExpiry a 1, +BackupAge  1, +MemberUnreachable a 1"},
        BookCase{"RulesOfUsersAreApart", "Mine/a Mine/b", "+Mine a 1, +Mine b 1"},
        BookCase{"EndsWithTheLastAlert", "QuotaSteps/a QuotaSteps/b -QuotaSteps/a",
                 "+QuotaSteps a 2"},
        BookCase{"ACauseThatHasEndedStillExplains",
                 "MemberUnreachable/a QuorumAtRisk -MemberUnreachable/a etcdMembersDown",
                 "+MemberUnreachable a 3"},
        BookCase{"TroubleOfTheMonitorExplainsNothingOnceItHasEnded",
                 "HighLatency MonitorIsolated -MonitorIsolated MemberUnreachable/a",
                 "+MonitorIsolated  2, +MemberUnreachable a 1"},
        BookCase{"AnotherCauseTakesAConsequenceThatLasts",
                 "MemberUnreachable/a QuorumAtRisk -MemberUnreachable/a MemberUnreachable/b",
                 "MemberUnreachable a 2, +MemberUnreachable b 2"},
        BookCase{"AConsequenceThatReturnsJoinsItsNewCause",
                 "MemberUnreachable/a QuorumAtRisk -QuorumAtRisk -MemberUnreachable/a "
                 "MemberUnreachable/b QuorumAtRisk",
                 "MemberUnreachable a 2, +MemberUnreachable b 2"},
        BookCase{"AlsoWhileItsOldIncidentContinuesForAnotherReason",
                 "MemberUnreachable/a QuorumAtRisk HighLatency/c -QuorumAtRisk "
                 "-MemberUnreachable/a MemberUnreachable/b QuorumAtRisk",
                 "+MemberUnreachable a 2, +MemberUnreachable b 2"},
        BookCase{"AConsequenceThatReturnsStaysWithItsCause",
                 "MemberUnreachable/a QuorumAtRisk MemberUnreachable/b -QuorumAtRisk QuorumAtRisk",
                 "+MemberUnreachable a 2, +MemberUnreachable b 1"},
        BookCase{"ALateConsequenceDoesNotReopenIt",
                 "MemberUnreachable/a -MemberUnreachable/a LeaderChanges",
                 "MemberUnreachable a 1, +LeaderChanges  1"},
        BookCase{"SlowRequestsDoNotReopenAnOutage",
                 "QuorumLost! -QuorumLost etcdGRPCRequestsSlow/a",
                 "QuorumLost  1, +etcdGRPCRequestsSlow a 1"},
        BookCase{"NorIfTheyWerePartOfIt",
                 "QuorumLost! HighLatency/a -HighLatency/a -QuorumLost HighLatency/a",
                 "QuorumLost  2, +HighLatency a 1"},
        BookCase{"OneDeadMemberDoesNotReopenAnOutage",
                 "MemberUnreachable/a QuorumLost! -QuorumLost -MemberUnreachable/a "
                 "MemberUnreachable/a",
                 "QuorumLost  2, +MemberUnreachable a 1"},
        BookCase{"AnOutageThatReturnsReopensIt", "QuorumLost! -QuorumLost QuorumLost!",
                 "+QuorumLost  1"},
        BookCase{"AlsoIfAnotherRuleReportsIt", "QuorumLost! -QuorumLost NoLeader!",
                 "+QuorumLost  2"},
        BookCase{"TheNextSlowMemberIsAnotherIncident", "HighLatency/a -HighLatency/a HighLatency/b",
                 "HighLatency a 1, +HighLatency b 1"},
        BookCase{"SlownessReturnsOnTheSameMember", "HighLatency/a -HighLatency/a ApplyLag/a",
                 "+HighLatency a 2"},
        BookCase{"ASlowDiskExplainsTheStallsOfItsMember",
                 "etcdHighFsyncDurations/a MemberFlapping/a MemberFlapping/b",
                 "+etcdHighFsyncDurations a 2, +MemberFlapping b 1"},
        BookCase{"AFullDatabaseExplainsItsFailingWritesAndItsRepair",
                 "AlarmNospace/a! etcdHighNumberOfFailedGRPCRequests/b RepairProposed/shop",
                 "+AlarmNospace a 3"},
        BookCase{"FailuresDoNotReopenSlowness",
                 "HighLatency/a -HighLatency/a etcdHighNumberOfFailedGRPCRequests/a",
                 "HighLatency a 1, +etcdHighNumberOfFailedGRPCRequests a 1"},
        BookCase{"TheLatestStormNamesIt", "PrefixGrowth/p PrefixGrowth/q", "+PrefixGrowth q 2"},
        BookCase{"ADatabaseFillsUpPastTheInfoLimit",
                 "QuotaSteps/a? PrefixGrowth/p QuotaSteps/a! AlarmNospace/a!", "+AlarmNospace a 3"},
        BookCase{"AnInfoAlertDoesNotNameIt", "PrefixGrowth/p QuotaSteps/a?", "+PrefixGrowth p 2"},
        BookCase{"UntilItIsAWarning", "PrefixGrowth/p QuotaSteps/a? QuotaSteps/a",
                 "+QuotaSteps a 2"},
        BookCase{"ADatabaseThatIsNeverCompactedFillsUp",
                 "CompactionStalled PrefixGrowth/p etcdExcessiveDatabaseGrowth/a QuotaSteps/a "
                 "AlarmNospace/a! AlarmActive/a!",
                 "+AlarmNospace a 6"},
        BookCase{"AfterAWhileItIsAnotherOne",
                 "MemberUnreachable/a -MemberUnreachable/a wait MemberUnreachable/a",
                 "MemberUnreachable a 1, +MemberUnreachable a 1"}),
    testing::PrintToStringParamName());

TEST(IncidentBook, KeepsTheKeyWhenTheCauseChanges) {
  FollowedIncidents book;
  const Now now{SteadyTime(1000s), WallTime(1'760'000'000s)};
  const auto first = alert_of("shop", "HighLatency", "", Severity::kWarning);
  const auto cause = alert_of("shop", "etcdHighFsyncDurations", "a", Severity::kCritical);
  EXPECT_EQ(book.put(first, now).incident.key, first.id);
  const auto incident = book.put(cause, now).incident;
  EXPECT_EQ(incident.key, first.id);
  EXPECT_EQ(incident.cause, cause.id);
  EXPECT_EQ(incident.severity, Severity::kCritical);
  book.resolve(cause, now);
  EXPECT_EQ(book.find(incident.id)->severity, Severity::kCritical) << "of the whole incident";
  book.resolve(first, now);
  EXPECT_EQ(book.find(incident.id)->ended_at, now.wall);
}

TEST(IncidentBook, TwoOpenIncidentsNeverShareAKey) {
  FollowedIncidents book;
  Now now{SteadyTime(1000s), WallTime(1'760'000'000s)};
  for (const auto* const step : {"MemberUnreachable/a", "QuorumLost!", "LeaderChanges",
                                 "-QuorumLost", "-MemberUnreachable/a"})
    play(book, step, now);
  now = {now.steady + 20min, now.wall + 20min};
  play(book, "MemberUnreachable/a", now);
  std::vector<std::string> keys;
  for (const auto& record : book.open_incidents()) keys.push_back(record.incident.key);
  ASSERT_EQ(keys.size(), 2U);
  EXPECT_NE(keys[0], keys[1]);
}

TEST(IncidentBook, WhatBeganBeforeTheCauseIsNoConsequence) {
  FollowedIncidents book;
  const Now now{SteadyTime(1000s), WallTime(1'760'000'000s)};
  auto dead = alert_of("shop", "MemberUnreachable", "a", Severity::kWarning);
  dead.pending_since = now.wall;
  auto before = alert_of("shop", "HeartbeatFailures", "b", Severity::kWarning);
  before.pending_since = now.wall - 30s;
  auto after = alert_of("shop", "LeaderChanges", "", Severity::kWarning);
  after.pending_since = now.wall - 1s;
  const auto incident = book.put(dead, now).incident.id;
  EXPECT_EQ(book.put(after, now).incident.id, incident);
  EXPECT_NE(book.put(before, now).incident.id, incident);
}

TEST(IncidentBook, CertificatesThatExpireLaterAreNews) {
  FollowedIncidents book;
  const Now now{SteadyTime(1000s), WallTime(1'760'000'000s)};
  const auto expire = [&](const std::string& member, Duration after) {
    auto alert = alert_of("shop", "CertificateExpired", member, Severity::kCritical);
    alert.pending_since = now.wall + after;
    return book.put(alert, now).incident.id;
  };
  const auto first = expire("a", 0s);
  EXPECT_EQ(expire("b", 5s), first) << "they were made together";
  EXPECT_NE(expire("c", 40s), first);
}

TEST(IncidentBook, AHiddenAlertExplainsNoNewOne) {
  FollowedIncidents book;
  const Now now{SteadyTime(1000s), WallTime(1'760'000'000s)};
  auto dead = alert_of("shop", "etcdHighFsyncDurations", "a", Severity::kCritical);
  dead.evidence = model::Evidence::kHidden;
  const auto incident = book.put(dead, now).incident.id;
  const auto slow = alert_of("shop", "etcdHighFsyncDurations", "b", Severity::kCritical);
  EXPECT_NE(book.put(slow, now).incident.id, incident);
}

TEST(IncidentBook, KeepsTheTitleWhileItsCauseIsHidden) {
  FollowedIncidents book;
  const Now now{SteadyTime(1000s), WallTime(1'760'000'000s)};
  auto full = alert_of("shop", "QuotaSteps", "a", Severity::kCritical);
  full.summary = "The database of shop is 92 % full.";
  (void)book.put(full, now);
  full.evidence = model::Evidence::kHidden;
  full.summary = "The cluster shop now has a different problem: it refuses all writes.";
  EXPECT_EQ(book.put(full, now).incident.title, "The database of shop is 92 % full.");
}

TEST(IncidentBook, HasTheTitleOfItsLastBadNews) {
  const struct {
    const char* rule;
    Severity severity;
    const char* summary;
    const char* title;
    bool restarts = false;
  } steps[] = {
      {"MemberUnreachable", Severity::kWarning, "a is down.", "a is down."},
      {"MemberUnreachable", Severity::kWarning, "a is still down.", "a is down."},
      {"MemberUnreachable", Severity::kCritical, "a is down for long.", "a is down for long."},
      {"QuorumLost", Severity::kCritical, "No member works.", "No member works."},
      {"QuorumLost", Severity::kCritical, "3 members run.", "No member works."},
      {"QuorumLost", Severity::kCritical, "3 members run.", "No member works.", true},
  };
  FollowedIncidents book;
  const Now now{SteadyTime(1000s), WallTime(1'760'000'000s)};
  IncidentRecord saved;
  for (const auto& step : steps) {
    auto alert = alert_of("shop", step.rule, "a", step.severity);
    alert.summary = step.summary;
    EngineState firing{{alert.id, {.alert = alert}}};
    if (step.restarts) (book = {}).restore({saved}, firing, now);
    book.update(alert, now);
    for (const auto& record : book.take_changes()) saved = record;
    EXPECT_EQ(book.of(alert.id)->incident.title, step.title) << step.summary;
    EXPECT_EQ(saved.incident.title, step.title) << step.summary;
  }
}

TEST(IncidentBook, HasTheDurationOfTheResolvedAlert) {
  const struct {
    std::chrono::seconds keep;
    bool reloads;  ///< between the end of the problem and that of its alert
  } rows[] = {{2s, false}, {30s, false}, {300s, false}, {300s, true}};
  for (const auto& row : rows) {
    SCOPED_TRACE(fmt::format("keep {} s, reloads {}", row.keep.count(), row.reloads));
    ActiveRule rule{find_rule("AlarmNospace"), find_rule("AlarmNospace")->tuning};
    rule.tuning.keep = row.keep;
    WordedEngine engine("prod", {rule});
    FollowedIncidents book;
    auto scene = Scene::of(3);
    scene.verdict(model::Check::kAlarmNospace, Severity::kCritical);
    model::Alert last;
    for (int second = 0; second < 600; ++second, scene.advance(1s)) {
      if (second == 91) scene.assessment.verdicts.clear();
      if (second == 120 && row.reloads) engine.restore(engine.state());
      auto events = engine.step(scene.now, scene.input());
      book.step(events, engine.state(), scene.now);
      if (!events.empty()) last = events.back().alert;
    }
    EXPECT_THAT(last.summary, testing::EndsWith("It refused them for 1 min 30 s."));
    const auto* const impact = "Applications could not write for 1 min 30 s.";
    EXPECT_EQ(headline_of(last, nullptr).impact, impact);
    EXPECT_EQ(summary_of(*book.find(last.incident)).headline.impact, impact);
  }
}

TEST(IncidentBook, AnOutageKeepsItsHeadlineWhileItsAftermathFires) {
  FollowedIncidents book;
  const Now now{SteadyTime(1000s), WallTime(1'760'000'000s)};
  for (const auto* const step : {"PrefixGrowth/p", "AlarmNospace/a!", "-AlarmNospace/a"})
    play(book, step, now);
  const auto firing = alert_of("shop", "PrefixGrowth", "p", Severity::kWarning);
  const auto incident = book.open_incidents().at(0).incident;
  EXPECT_EQ(summary_of(incident, &firing).headline.text, "The database was full.");
  EXPECT_EQ(incident.severity, Severity::kCritical);
}

TEST(IncidentBook, BeginsWithTheEarliestOfItsAlerts) {
  FollowedIncidents book;
  const Now now{SteadyTime(1000s), WallTime(1'760'000'000s)};
  const struct {
    const char* rule;
    std::chrono::seconds pending_for, began_before;
  } steps[] = {{"QuorumLost", 5s, 5s}, {"MemberUnreachable", 60s, 60s}, {"NoLeader", 10s, 60s}};
  for (const auto& step : steps) {
    auto alert = alert_of("shop", step.rule, "a", Severity::kCritical);
    alert.pending_since = now.wall - step.pending_for;
    EXPECT_EQ(book.put(alert, now).incident.began_at, now.wall - step.began_before) << step.rule;
  }
}

TEST(IncidentBook, DoesNotBeginWithTheElectionsOfAnEarlierIncident) {
  const struct {
    const char* earlier;
    Duration first_election_ago;
    Duration began_ago;
  } rows[] = {{"Partition", 5min, 0s}, {"Partition", 2min, 2min}, {"BackupAge", 5min, 5min}};
  const Now now{SteadyTime(1000s), WallTime(1'760'000'000s)};
  for (const auto& row : rows) {
    FollowedIncidents book;
    auto earlier = alert_of("shop", row.earlier, "", Severity::kWarning);
    earlier.pending_since = now.wall - 290s;
    book.put(earlier, now);
    earlier.cleared_at = now.wall - 200s;
    book.resolve(earlier, now);
    auto elections = alert_of("shop", "LeaderChanges", "", Severity::kWarning);
    elections.pending_since = now.wall - row.first_election_ago;
    const auto& incident = book.put(elections, now).incident;
    EXPECT_EQ(incident.key, elections.id);
    EXPECT_EQ(incident.began_at, now.wall - row.began_ago) << row.earlier;
    EXPECT_EQ(incident.effect.since, incident.began_at) << row.earlier;
  }
}

TEST(IncidentBook, ARestartKeepsIncidents) {
  const Now now{SteadyTime(1000s), WallTime(1'760'000'000s)};
  FollowedIncidents before;
  const auto member = alert_of("shop", "MemberUnreachable", "a", Severity::kWarning);
  const auto risk = alert_of("shop", "QuorumAtRisk", "", Severity::kWarning);
  const auto backup = alert_of("shop", "BackupAge", "", Severity::kWarning);
  for (const auto& alert : {member, risk, backup}) before.put(alert, now);
  const auto saved = before.take_changes();
  EXPECT_TRUE(before.take_changes().empty());
  EXPECT_EQ(before.open_incidents(), saved);

  FollowedIncidents after;
  EngineState firing{{risk.id, {.alert = risk}}};
  after.restore(saved, firing, now);
  EXPECT_EQ(after.of(risk.id)->incident, before.of(risk.id)->incident);
  EXPECT_EQ(firing.at(risk.id).alert.incident, before.of(risk.id)->incident.id);
  EXPECT_FALSE(after.of(risk.id)->incident.ended_at);
  EXPECT_TRUE(after.find(before.of(backup.id)->incident.id)->ended_at);
}

TEST(IncidentBook, ForgetsAnIncidentThatCannotBeReopened) {
  FollowedIncidents book;
  const Now now{SteadyTime(1000s), WallTime(1'760'000'000s)};
  const auto alert = alert_of("shop", "MemberUnreachable", "a", Severity::kWarning);
  const auto id = book.put(alert, now).incident.id;
  book.resolve(alert, now);
  for (const auto later : {9min, 10min}) {
    book.step({}, {}, {now.steady + later, now.wall + later});
    EXPECT_EQ(book.find(id) != nullptr, later < kIncidentReopens);
    EXPECT_EQ(book.of(alert.id) != nullptr, later < kIncidentReopens);
  }
}

TEST(IncidentBook, TellsTheEngineOfAConsequenceThatHasMoved) {
  FollowedIncidents book;
  const Now now{SteadyTime(1000s), WallTime(1'760'000'000s)};
  for (const auto* const step : {"MemberUnreachable/a", "QuorumAtRisk", "-MemberUnreachable/a"})
    play(book, step, now);
  model::AlertEvent next{.alert = alert_of("shop", "MemberUnreachable", "b", Severity::kWarning)};
  const auto joined = book.step({&next, 1}, {}, now);
  const auto& incident = next.alert.incident;
  EXPECT_THAT(incident, testing::StartsWith(next.alert.id));
  EXPECT_EQ(joined, (IncidentIds{{next.alert.id, incident},
                                 {fingerprint("shop", "QuorumAtRisk", ""), incident}}));
}

TEST(IncidentBook, ACauseExplainsNothingThatBeginsAfterItsEnd) {
  const struct {
    std::chrono::seconds later;
    bool has_resolved;
    std::size_t incidents;
    const char* cause = "CrashLoop";
    const char* slow_member = "s1";
  } table[] = {{-20s, false, 1},
               {20s, false, 2},
               {20s, true, 2},
               {200s, false, 2},
               {200s, true, 2},
               {-20s, false, 1, "FsyncSlow"},
               {20s, false, 2, "FsyncSlow"},
               {200s, false, 2, "FsyncSlow"},
               {20s, false, 2, "FsyncSlow", "s2"}};
  for (const auto& row : table) {
    FollowedIncidents book;
    const Now now{SteadyTime(1000s), WallTime(1'760'000'000s)};
    auto cause = alert_of("shop", row.cause, "s1", Severity::kWarning);
    cause.pending_since = now.wall - 400s;
    book.put(cause, now);
    cause.cleared_at = now.wall - 300s;
    if (row.has_resolved)
      book.resolve(cause, now);
    else
      book.update(cause, now);
    auto effect = alert_of("shop", "HighLatency", row.slow_member, Severity::kWarning);
    effect.pending_since = *cause.cleared_at + row.later;
    book.put(effect, now);
    EXPECT_EQ(book.take_changes().size(), row.incidents)
        << row.later.count() << ", " << row.has_resolved;
  }
}

}  // namespace
}  // namespace etcdmon::alert
