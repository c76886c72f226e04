#include "insight/incident/facts.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "insight/recorded_problems.hpp"

namespace etcdmon::insight {
namespace {

using namespace std::chrono_literals;
using model::CauseKind;
using std::chrono::seconds;
using testing::ElementsAre;

constexpr WallTime kFirstSign{1'760'000'000s};

// An incident and its records. Times are relative to its first sign.
class Story {
 public:
  explicit Story(std::string rule) {
    incident.title = "The saved title.";
    incident.began_at = incident.started_at = incident.effect.since = kFirstSign;
    incident.effect.rule = std::move(rule);
  }

  Story& event(seconds at, std::string type, std::string subject, std::string text) {
    logs.events.push_back({.at = kFirstSign + at,
                           .type = std::move(type),
                           .subject = std::move(subject),
                           .text = std::move(text)});
    return *this;
  }
  Story& alert(seconds since, std::optional<seconds> until, const std::string& rule,
               const std::string& subject, std::string summary) {
    auto& problem = records.problems.emplace_back(
        alert::problem_of(rule, subject, model::Severity::kWarning, kFirstSign + since));
    if (until) problem.until = kFirstSign + *until;
    problem.summary = std::move(summary);
    incident.alerts.push_back(problem.alert_id = rule + subject);
    return *this;
  }
  model::RecordedCause& record(seconds since, seconds until, CauseKind kind, std::string text) {
    return records.causes.emplace_back(
        model::RecordedCause{.diagnosis = {.kind = kind,
                                           .text = std::move(text),
                                           .certainty = model::Certainty::kLikely},
                             .since = kFirstSign + since,
                             .until = kFirstSign + until,
                             .alerts = incident.alerts});
  }

  std::vector<std::string> lines() const {
    std::vector<std::string> lines;
    for (const auto& fact : facts_of(incident, logs, records)) {
      std::string end;
      if (fact.until)
        end = fmt::format("..{}", (*fact.until - kFirstSign) / 1s);
      else if (fact.end != IncidentFact::End::kNone)
        end = fmt::format("..{}", name_of(fact.end));
      lines.push_back(fmt::format("{}{}{} {}: {}", (fact.since - kFirstSign) / 1s, end,
                                  fact.is_to_the_minute      ? " roughly"
                                  : fact.is_start_unobserved ? " or earlier"
                                                             : "",
                                  name_of(fact.kind), fact.text));
    }
    return lines;
  }

  model::Incident incident;
  IncidentLogs logs;
  IncidentRecords records;
};

TEST(IncidentFacts, StateEachPartOfAnOutageOnce) {
  Story story("QuorumLost");
  story.event(0s, "member_down", "m3", "m3 is down.")
      .event(70s, "member_down", "m2", "m2 is down.")
      .event(73s, "leader_lost", "m1", "The cluster has no leader.")
      .event(150s, "member_up", "m2", "m2 is responding again.")
      .event(151s, "member_restarted", "m2", "m2 was restarted.")
      .event(152s, "leader_changed", "m1", "m1 was re-elected leader (term 3).")
      .event(170s, "member_up", "m3", "m3 is responding again.")
      .event(600s, "defrag_started", "m3", "m3 is defragmenting its database.")
      .alert(0s, 170s, "MemberUnreachable", "m3", "m3 of prod is down.")
      .alert(0s, 170s, "QuorumAtRisk", "", "One more failure stops prod.")
      .alert(70s, 150s, "MemberUnreachable", "m2", "m2 of prod is down.")
      .alert(71s, 152s, "QuorumLost", "", "prod is down.")
      .alert(73s, 152s, "NoLeader", "", "prod has no leader.")
      .alert(74s, 153s, "ReadFailing", "m1", "Reads through m1 fail.")
      .record(70s, 150s, CauseKind::kMemberDown, "m2 has stopped.");
  story.logs.attempts = {{.channel = "slack", .at = kFirstSign + 61s, .outcome = "delivered"}};
  story.incident.notes = {{.at = kFirstSign + 90s, .by = "ann", .text = "on it"}};
  story.incident.ended_at = kFirstSign + 200s;
  EXPECT_THAT(story.lines(),
              ElementsAre("0..170 problem: m3 did not respond.", "61 notification: slack notified",
                          "70..150 problem: m2 did not respond. It was restarted.",
                          "71..152 impact: Quorum was lost.", "90 note: on it",
                          "152 event: m1 was re-elected leader (term 3)."));
}

TEST(IncidentFacts, FoldTheGrowthThatHasFilledADatabase) {
  Story story("AlarmNospace");
  story.alert(0s, {}, "PrefixGrowth", "/p/", "It grows.")
      .alert(10s, {}, "AlarmNospace", "m1", "It is full.");
  EXPECT_THAT(story.lines(), ElementsAre("10..ongoing impact: It is full."));
}

TEST(IncidentFacts, ShowFailuresThatOutlastTheProblem) {
  Story story("MemberHung");
  story.alert(0s, 80s, "MemberHung", "m2", "m2 hangs.")
      .alert(5s, 300s, "etcdHighNumberOfFailedGRPCRequests", "m1", "9 % fail on m1.");
  story.records.failures = {{kFirstSign - 4min, kFirstSign - 3min, 0.1, 10s},
                            {kFirstSign + 10s, kFirstSign + 130s, 0.59, 10s}};
  EXPECT_THAT(story.lines(), ElementsAre("0..80 impact: m2 did not respond.",
                                         "10..130 problem: Up to 59 % of all requests failed."));
}

TEST(IncidentFacts, HaveOneLineForARiseAndOnlyTheirOwnCauses) {
  Story story("HighLatency");
  story.alert(0s, {}, "HighLatency", "m1", "Reads through m1 are slow.")
      .alert(2s, 50s, "HighLatency", "m2", "Reads through m2 are slow.");
  story.record(-20s, 100s, CauseKind::kUnknown, "Writes rose to 600 a second.");
  story.record(-10s, 200s, CauseKind::kDisk, "The disk of m1 is slow. It was fast before.");
  story.record(-5s, 9s, CauseKind::kMemory, "m3 needs more memory.").alerts = {"another"};
  EXPECT_THAT(
      story.lines(),
      ElementsAre("-20..100 roughly event: Writes rose to 600 a second.",
                  "-10..200 cause: Most likely cause: The disk of m1 is slow.",
                  "0..ongoing impact: Reads through m1 are slow. This concerns m1 and m2."));
}

TEST(IncidentFacts, DoNotRepeatTheCauseOfTheIncident) {
  Story story("AlarmNospace");
  story.alert(0s, 90s, "AlarmNospace", "m1", "It is full.");
  story.record(-20s, 0s, CauseKind::kUnknown, "Writes rose to 600 a second.");
  story.incident.analysis.emplace().cause =
      story.record(0s, 90s, CauseKind::kDatabase, "Old revisions fill it.").diagnosis;
  story.incident.analysis->cause.culprit = "old revisions";
  story.record(1s, 60s, CauseKind::kDatabase, "Writes fill it.").diagnosis.culprit = "writes";
  EXPECT_THAT(story.lines(), ElementsAre("0..90 impact: The database was full."));
}

TEST(IncidentFacts, NameOtherKeysThatHaveFilledTheDatabase) {
  Story story("AlarmNospace");
  story.alert(0s, 400s, "AlarmNospace", "m1", "It is full.");
  story.incident.analysis.emplace().cause = {.kind = CauseKind::kDatabase,
                                             .culprit = "live keys /registry/pods/"};
  for (const auto& [since, keys] : {std::pair(0s, "pods"), {200s, "/b/"}, {300s, "/c/"}}) {
    story.record(since, since + 20s, CauseKind::kDatabase, fmt::format("{} fill it.", keys))
        .diagnosis.culprit = fmt::format("writes {}", keys);
  }
  EXPECT_THAT(story.lines(), ElementsAre("0..400 impact: The database was full.",
                                         "200..220 cause: Most likely cause: /b/ fill it.",
                                         "300..320 cause: Most likely cause: /c/ fill it."));
}

TEST(IncidentFacts, CountWhatIsRepeated) {
  Story story("LeaderChanges");
  story.alert(0s, 400s, "LeaderChanges", "", "The leader has changed 4 times.");
  for (int i = 0; i < 40; ++i) {
    story.event(i * 10s, "leader_changed", "m1", "m1 leads.")
        .event(i * 10s + 1s, "member_down", "m2", "m2 is down.")
        .event(i * 10s + 4s, "member_up", "m2", "m2 is responding again.");
  }
  EXPECT_THAT(story.lines(),
              ElementsAre("0..390 impact: The leader changed 40 times.",
                          "1..394 event: m2 did not respond. (40 times in this period)"));
}

TEST(IncidentFacts, DoNotCountTheTimeBetweenTwoOutages) {
  Story story("QuorumLost");
  story.alert(0s, {}, "QuorumLost", "", "prod is down.");
  story.incident.outages = {.ended = {{kFirstSign, kFirstSign + 20s}},
                            .ongoing_since = kFirstSign + 45s};
  EXPECT_THAT(story.lines(),
              ElementsAre("0..20 impact: Quorum was lost.", "45..ongoing impact: prod is down."));
}

TEST(IncidentFacts, HaveNoEndIfTheMonitorWasNotRunningThen) {
  Story story("QuorumLost");
  story.event(0s, "member_down", "m3", "m3 is down.")
      .event(900s, "member_up", "m3", "m3 is responding again.")
      .alert(1s, 60s, "QuorumLost", "", "prod is down.")
      .alert(0s, 60s, "MemberUnreachable", "m3", "m3 of prod is down.");
  for (auto& problem : story.records.problems) problem.is_end_unobserved = true;
  story.incident.outages = {.ended = {{kFirstSign + 1s, kFirstSign + 60s}}};
  EXPECT_THAT(story.lines(), ElementsAre("0..unknown problem: m3 did not respond.",
                                         "1..unknown impact: Quorum was lost."));
}

TEST(IncidentFacts, SayWhatTheMonitorHasNotSeen) {
  Story story("QuorumLost");
  story.event(0s, "member_down", "m3", "m3 is down.")
      .event(61s, "member_up", "m3", "m3 is responding again.")
      .event(61s, "member_down", "m1", "m1 is down.")
      .event(90s, "member_up", "m1", "m1 is responding again.")
      .alert(1s, 91s, "QuorumLost", "", "prod is down.");
  story.logs.events.push_back(insight::to_log_entry(
      alert::BlindSpot{kFirstSign + 20s, kFirstSign + 60s, kFirstSign + 65s}, "prod"));
  EXPECT_THAT(story.lines(),
              ElementsAre("0..unknown event: m3 did not respond.", "1..91 impact: Quorum was lost.",
                          "20..60 event: The monitor was not running.",
                          "61..90 or earlier event: m1 did not respond."));
}

TEST(IncidentFacts, CountEachLeaderChangeOfAnEvent) {
  Story story("LeaderChanges");
  story.alert(0s, 400s, "LeaderChanges", "", "The leader has changed 4 times.");
  for (const auto at : {0s, 10s, 20s}) story.event(at, "leader_changed", "m1", "m1 leads.");
  story.logs.events.back().detail = R"({"count":3})";
  EXPECT_THAT(story.lines(), ElementsAre("0..20 impact: The leader changed 5 times."));
}

TEST(IncidentFacts, OfADeletionAndARepairHaveNoBookkeeping) {
  Story story("KeysDeleted");
  story.alert(0s, 600s, "KeysDeleted", "", "900 keys were deleted.")
      .event(3s, "keys_deleted", "prod", "900 keys are gone. Run a command.")
      .event(20s, "repair_step", "prod", "Repair 1: compacting.")
      .event(25s, "repair_step", "prod", "Repair 1: disarming.")
      .event(26s, "repair_ended", "prod", "Repair 1 is done.");
  EXPECT_THAT(story.lines(),
              ElementsAre("0 impact: 900 keys were deleted.", "26 event: Repair 1 is done."));
}

TEST(IncidentFacts, DoNotInventAnEndThatWasNotRecorded) {
  Story story("HighLatency");
  story.event(-30s, "defrag_started", "m1", "m1 is defragmenting.");
  story.incident.effect.until = kFirstSign + 50s;
  story.incident.ended_at = kFirstSign + 80s;
  EXPECT_THAT(story.lines(), ElementsAre("-30..unknown event: m1 was defragmenting its database.",
                                         "0..50 impact: Reads were slow."));
}

TEST(FailedRequests, EndWithTheLastIntervalThatHadThem) {
  const struct {
    std::vector<double> ratios;
    const char* periods;
    std::vector<WallTime> outages{};
  } rows[] = {{{0, 0.005, 0}, ""},
              {{0, 0.2, 0.59, 0}, "10..30 "},
              {{0.2, 0, 0, 0.2, 0}, "0..40 "},
              {{0.2, 0, 0, 0, 0, 0.2}, "0..10 50.. "},
              {{1, 0, 0.2, 0.2}, "0..10 20.. ", {kFirstSign + 22s}},
              {{0.1, 0.2, 0.2}, "0.. ", {kFirstSign + 11s}},
              // Those of `doctor` are fewer.
              {{0, 0.015, 0}, ""},
              {{0, 0.015, 0.015, 0}, "10..30 "}};
  for (const auto& row : rows) {
    store::MetricsResult history{.step = 10s, .series = {store::MetricsSeries()}};
    auto at = kFirstSign;
    for (const double ratio : row.ratios)
      history.series[0].points.push_back({.at = std::exchange(at, at + 10s), .average = ratio});
    auto rates = history;
    for (auto& point : rates.series[0].points) point.average = 100;
    std::string periods;
    for (const auto& failed : failures_in(history, rates, at, row.outages))
      periods += fmt::format("{}..{} ", (failed.since - kFirstSign) / 1s,
                             failed.until ? std::to_string((*failed.until - kFirstSign) / 1s) : "");
    EXPECT_EQ(periods, row.periods);
  }
}

}  // namespace
}  // namespace etcdmon::insight
