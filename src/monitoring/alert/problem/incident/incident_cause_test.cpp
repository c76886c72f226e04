#include "alert/problem/incident/incident_cause.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/engine/engine_state.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;

constexpr WallTime kOutageBegan{1'760'000'000s};

model::Incident outage_of_ledger() {
  return {.id = "0a-1760000000",
          .key = "0a",
          .cluster = "ledger",
          .cause = "0a",
          .title = "The cluster ledger is down.",
          .severity = model::Severity::kCritical,
          .started_at = kOutageBegan,
          .ended_at = {},
          .alerts = {"0a"},
          .effect = {.level = model::Impact::kWritesFail,
                     .rule = "QuorumLost",
                     .subject = "",
                     .threshold = {},
                     .since = kOutageBegan,
                     .until = {}}};
}

using model::CauseKind;
using model::Certainty;
using model::RecordedCause;

// It explains the lost quorum, unless `alert` is given. Its text is the name of its kind.
RecordedCause cause_record(CauseKind kind, Certainty certainty, Duration since,
                           std::optional<Duration> until = {}, const std::string& alert = {}) {
  return {.diagnosis = {.kind = kind,
                        .text = std::string(name_of(kind)),
                        .certainty = certainty,
                        .culprit = kind == CauseKind::kDisk ? "stall" : ""},
          .since = kOutageBegan + since,
          .until = until ? std::optional(kOutageBegan + *until) : std::nullopt,
          .alerts = {alert.empty() ? fingerprint("ledger", "QuorumLost", "") : alert}};
}

model::Incident diagnosed_outage() {
  auto incident = outage_of_ledger();
  incident.alerts.push_back(fingerprint("ledger", "QuorumLost", ""));
  return incident;
}

TEST(IncidentCause, IsTheRecordOfItsProblem) {
  using enum CauseKind;
  using enum Certainty;
  const struct {
    const char* name;
    std::vector<RecordedCause> records;
    const char* expected;
  } table[] = {
      {"none", {}, ""},
      {"it cannot stop a cluster", {cause_record(kWatcher, kLikely, 0s, {}, "ff")}, ""},
      {"of an earlier outage", {cause_record(kDisk, kLikely, -9min, -4min)}, ""},
      {"after the problem", {cause_record(kDisk, kLikely, 11min)}, ""},
      {"of another of its alerts", {cause_record(kDisk, kLikely, -1min, {}, "0a")}, "disk"},
      {"its own first",
       {cause_record(kDisk, kLikely, -1min, {}, "0a"), cause_record(kMemberDown, kCertain, 0s)},
       "member_down"},
      {"the first",
       {cause_record(kDisk, kLikely, 0s, 1min), cause_record(kCpu, kLikely, 2min)},
       "disk"},
      {"not a first guess",
       {cause_record(kDisk, kLikely, 0s, 20s), cause_record(kCpu, kLikely, 21s, 5min)},
       "cpu"},
      {"not a last guess",
       {cause_record(kDisk, kLikely, 0s, 40s), cause_record(kCpu, kLikely, 41s, 55s)},
       "disk"},
      {"more evidence",
       {cause_record(kCpu, kPossible, 0s), cause_record(kDisk, kLikely, 1min)},
       "disk"},
      {"why it stopped",
       {cause_record(kMemberDown, kCertain, 0s), cause_record(kMemory, kLikely, 1min)},
       "memory"},
      {"not how it returned",
       {cause_record(kMemberDown, kLikely, 0s, 1min), cause_record(kSnapshot, kCertain, 1min)},
       "member_down"},
      {"not a symptom",
       {cause_record(kLeader, kLikely, 0s), cause_record(kCpu, kPossible, 9s)},
       "cpu"}};
  auto incident = diagnosed_outage();
  incident.effect.until = kOutageBegan + 10min;
  for (const auto& row : table) {
    const auto found = recorded_cause_of(incident, row.records);
    EXPECT_EQ(found ? found->diagnosis.text : "", row.expected) << row.name;
  }

  incident.effect.rule = "AlarmNospace";
  const std::vector repaired{cause_record(kDatabase, kPossible, 0s, 1min),
                             cause_record(kDatabase, kLikely, 1min)};
  EXPECT_EQ(recorded_cause_of(incident, repaired).value().since, kOutageBegan);
}

TEST(IncidentCause, NamesAllLostMembersAfterTheQuorumHasReturned) {
  std::vector records{cause_record(CauseKind::kMemberDown, Certainty::kLikely, 0s),
                      cause_record(CauseKind::kMemberDown, Certainty::kCertain, 2s, 3min)};
  records[0].diagnosis.members = {"m3"};
  records[1].diagnosis.members = {"m2", "m3"};
  auto incident = diagnosed_outage();
  const auto members = [&] {
    return recorded_cause_of(incident, records).value_or(RecordedCause{}).diagnosis.members;
  };
  incident.outages = model::Outages{.ongoing_since = kOutageBegan};
  EXPECT_THAT(members(), ElementsAre("m3")) << "m2 is back, but the quorum is not";
  incident.outages = model::Outages{.ended = {{kOutageBegan, kOutageBegan + 3min}}};
  EXPECT_THAT(members(), ElementsAre("m2", "m3")) << "the alert waits to resolve";
  incident.effect.until = kOutageBegan + 3min;
  records[0].until = kOutageBegan + 201s;
  EXPECT_THAT(members(), ElementsAre("m2", "m3"));
  records[1].since = kOutageBegan + 2min;
  EXPECT_THAT(members(), ElementsAre("m3")) << "the quorum was lost long before m2 stopped";
}

TEST(IncidentCause, StaysIfTheEventLogHasLostIt) {
  auto incident = diagnosed_outage();
  incident.analysis.emplace().cause =
      cause_record(CauseKind::kDisk, Certainty::kLikely, 0s).diagnosis;
  const std::vector later{cause_record(CauseKind::kCpu, Certainty::kLikely, 1min, 2min)};
  EXPECT_EQ(recorded_cause_of(incident, later).value().diagnosis.text, "disk");
}

TEST(IncidentCause, FollowsTheEvidenceWhileTheProblemLasts) {
  auto incident = diagnosed_outage();
  const std::vector records{cause_record(CauseKind::kDisk, Certainty::kLikely, 0s, 5min),
                            cause_record(CauseKind::kCpu, Certainty::kLikely, 5min)};
  EXPECT_EQ(recorded_cause_of(incident, records).value().diagnosis.text, "cpu");
  incident.effect.until = kOutageBegan + 10min;
  EXPECT_EQ(recorded_cause_of(incident, records).value().diagnosis.text, "disk");
}

TEST(IncidentCause, IsCurrentOnlyWhileItIsFound) {
  auto incident = diagnosed_outage();
  std::vector records{cause_record(CauseKind::kDisk, Certainty::kLikely, 0s, 1min)};
  EXPECT_EQ(recorded_cause_of(incident, records).value().until, kOutageBegan + 1min);
  records.push_back(cause_record(CauseKind::kDisk, Certainty::kLikely, 5min));
  EXPECT_EQ(recorded_cause_of(incident, records).value().until, std::nullopt) << "it has returned";
}

TEST(IncidentCause, OfAnEarlierOutageDoesNotExplainTheNextOne) {
  auto incident = diagnosed_outage();
  const auto ended = cause_record(CauseKind::kDatabase, Certainty::kLikely, 0s, 1min);
  incident.outages->ongoing_since = kOutageBegan;
  EXPECT_FALSE(is_of_earlier_outage(ended, incident));
  incident.outages = {.ended = {{kOutageBegan, kOutageBegan + 1min}},
                      .ongoing_since = kOutageBegan + 3min};
  EXPECT_TRUE(is_of_earlier_outage(ended, incident));
  EXPECT_FALSE(
      is_of_earlier_outage(cause_record(CauseKind::kDisk, Certainty::kLikely, 0s), incident));
}

TEST(IncidentCause, OfADatabaseThatFillsAgainIsTheNewOne) {
  auto incident = diagnosed_outage();
  incident.effect.rule = "AlarmNospace";
  incident.outages = {.ended = {{kOutageBegan, kOutageBegan + 1min}},
                      .ongoing_since = kOutageBegan + 3min};
  incident.effect.subject = "m1";
  // Whichever member is full first raises the alarm.
  const auto alarm = [](const char* on) { return fingerprint("ledger", "AlarmNospace", on); };
  incident.alerts = {alarm("m1"), alarm("m2")};
  std::vector records{
      cause_record(CauseKind::kDatabase, Certainty::kLikely, 0s, 1min, alarm("m1")),
      cause_record(CauseKind::kDatabase, Certainty::kLikely, 3min, {}, alarm("m2"))};
  records[0].diagnosis.text = records[0].diagnosis.culprit = "/first/";
  records[1].diagnosis.text = records[1].diagnosis.culprit = "/second/";
  EXPECT_EQ(analysis_of(incident, nullptr, records, kOutageBegan - 1h).cause.text, "/second/");
}

TEST(IncidentCause, FollowsTheRecordAndKeepsItAcrossARestart) {
  auto incident = diagnosed_outage();
  const auto follow = [&](const std::vector<RecordedCause>& records, Duration started) {
    incident.analysis = analysis_of(incident, nullptr, records, kOutageBegan + started);
    return incident.analysis.value_or(model::IncidentAnalysis{});
  };
  EXPECT_EQ(follow({}, -1h).cause.text, "");
  const auto found = follow({cause_record(CauseKind::kDisk, Certainty::kLikely, 0s)}, -1h);
  EXPECT_EQ(found.cause.text, "disk");
  EXPECT_FALSE(found.cause_until);
  EXPECT_EQ(
      follow({cause_record(CauseKind::kDisk, Certainty::kLikely, 0s, 11min)}, -1h).cause_until,
      kOutageBegan + 11min);
  EXPECT_EQ(follow({}, 13min).cause.text, "disk");
}

TEST(IncidentCause, IsNotADiagnosisThatWasTooBriefToBeRecorded) {
  auto incident = diagnosed_outage();
  const std::vector brief{cause_record(CauseKind::kDisk, Certainty::kLikely, 0s)};
  incident.analysis = analysis_of(incident, nullptr, brief, kOutageBegan - 1h);
  const std::vector later{cause_record(CauseKind::kCpu, Certainty::kLikely, 1min, 2min)};
  EXPECT_EQ(analysis_of(incident, nullptr, later, kOutageBegan - 1h).cause.text, "cpu");
  EXPECT_FALSE(analysis_of(incident, nullptr, {}, kOutageBegan - 1h).cause.is_known());
}

TEST(IncidentCause, IsTheOneThatAnEarlierReleaseStored) {
  auto incident = diagnosed_outage();
  incident.analysis = {.cause = {.kind = CauseKind::kMemberDown,
                                 .text = "s3 went down.",
                                 .certainty = Certainty::kCertain}};
  auto record = cause_record(CauseKind::kMemberDown, Certainty::kLikely, 0s, {}, "0a");
  record.diagnosis.members = {"s3"};
  EXPECT_EQ(analysis_of(incident, nullptr, {&record, 1}, kOutageBegan - 1h).cause.text,
            "s3 went down.");
}

TEST(IncidentCause, IsWhatItsFirstAlertStatesButNotWhatThatObserves) {
  const struct {
    const char* rule;
    model::Evidence evidence;
    const char* expected;
  } rows[] = {{"BackupFailing", model::Evidence::kFound, "The detail."},
              {"BackupFailing", model::Evidence::kHidden, ""},
              {"MemberUnreachable", model::Evidence::kFound, ""}};
  for (const auto& row : rows) {
    model::Alert first;
    first.detail = "The detail.";
    first.evidence = row.evidence;
    model::Incident incident;
    first.rule = incident.effect.rule = row.rule;
    incident.analysis = analysis_of(incident, &first, {}, kOutageBegan);
    EXPECT_EQ(analysis_of(incident, nullptr, {}, kOutageBegan).cause.text, row.expected)
        << row.rule;
  }
}

}  // namespace
}  // namespace etcdmon::alert
