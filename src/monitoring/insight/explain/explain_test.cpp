#include "insight/explain/explain.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/problem/failed_requests.hpp"
#include "base/moment.hpp"
#include "base/rfc3339.hpp"

namespace etcdmon::insight {
namespace {

using model::CauseKind;
using std::chrono::minutes;
using std::chrono::seconds;
using testing::HasSubstr;

const WallTime kAsked = *parse_rfc3339("2026-12-20T03:12:00Z");

// Three hours in which nothing happens, on three members.
class QuietPast {
 public:
  QuietPast() {
    past_.at = kAsked;
    past_.from = kAsked - kReadBefore;
    past_.first_value = past_.from;
  }

  QuietPast& add(seconds before, std::string type, std::string subject, std::string text,
                 MemberId member = MemberId{1}) {
    past_.events.push_back({.at = kAsked - before,
                            .type = std::move(type),
                            .severity = model::Severity::kWarning,
                            .cluster = "prod",
                            .member = member,
                            .subject = std::move(subject),
                            .text = std::move(text)});
    return *this;
  }
  QuietPast& alert(seconds before, std::string type, std::string text, std::string_view id) {
    add(before, std::move(type), "Partition", std::move(text), {});
    past_.events.back().detail = fmt::format(R"({{"alert_id": "{}"}})", id);
    return *this;
  }
  // It ended `until` before the time in question.
  model::RecordedCause& record(model::CauseKind kind, std::string text, seconds before,
                               std::optional<seconds> until = {}) {
    return past_.causes.emplace_back(
        model::RecordedCause{.diagnosis = {.kind = kind,
                                           .text = std::move(text),
                                           .certainty = model::Certainty::kLikely},
                             .since = kAsked - before,
                             .until = until ? std::optional(kAsked - *until) : std::nullopt});
  }
  alert::Problem& problem(const std::string& rule, const std::string& subject, std::string summary,
                          seconds before, std::optional<seconds> until = {}) {
    auto& problem = past_.problems.emplace_back(
        alert::problem_of(rule, subject, model::Severity::kWarning, kAsked - before));
    problem.alert_id = rule + subject;
    problem.summary = std::move(summary);
    if (until) problem.until = kAsked - *until;
    return problem;
  }
  // m3 was down for 18 s.
  QuietPast& restart(seconds before) {
    const auto& down =
        problem("MemberUnreachable", "m3", "m3 is down.", before, before - seconds(18));
    auto& cause = record(CauseKind::kMemberDown, "m3 has stopped.", before, before - seconds(18));
    cause.diagnosis.members = {"m3"};
    cause.alerts = {down.alert_id};
    return *this;
  }
  RecordedPast& past() { return past_; }

 private:
  RecordedPast past_;
};

const Occurrence& first_ranked(const Explanation& explanation) {
  return *std::ranges::find(explanation.occurrences, std::size_t{1}, &Occurrence::rank);
}

TEST(Explain, SaysThatNothingWasRecorded) {
  const auto found = explain(QuietPast().past());
  EXPECT_TRUE(found.occurrences.empty());
  EXPECT_EQ(found.summary, "No problem or change was recorded in the preceding 30 min.");
  EXPECT_FALSE(found.history_begins);
}

TEST(Explain, SumsUpARollingRestart) {
  const struct {
    const char* name;
    std::vector<int> stopped_before;  ///< m1, m2, …; each is down for 12 s
    bool are_restarted;
    std::vector<std::string> entries;
  } table[] = {
      {"one at a time",
       {400, 300, 200, 100},
       true,
       {"m1, m2, m3 and m4 were restarted one at a time, each down for up to 12 s."}},
      {"at the same time", {300, 295}, true, {"m1 was down for 12 s.", "m2 was down for 12 s."}},
      {"far apart", {1'500, 100}, true, {"m1 was down for 12 s.", "m2 was down for 12 s."}},
      {"no restarts", {300, 200}, false, {"m1 was down for 12 s.", "m2 was down for 12 s."}}};
  for (const auto& row : table) {
    QuietPast quiet;
    int number = 0;
    for (const int before : row.stopped_before) {
      const auto member = fmt::format("m{}", ++number);
      quiet.problem("MemberUnreachable", member, "It is down.", seconds(before),
                    seconds(before - 12));
      if (row.are_restarted) quiet.add(seconds(before - 15), "member_restarted", member, "");
    }
    std::vector<std::string> entries;
    const auto found = explain(quiet.past());
    for (const auto& problem : found.earlier) {
      if (!problem.shown_with) entries.push_back(problem.past_text);
    }
    EXPECT_EQ(entries, row.entries) << row.name;
  }
}

TEST(Explain, StatesObservationsWithoutCallingThemACause) {
  QuietPast quiet;
  quiet.problem("HighLatency", "m1", "Reads are slow.", seconds(50));
  quiet.record(CauseKind::kUnknown, "Memory usage on m2 rose.", minutes(15));
  quiet.record(CauseKind::kUnknown, "Round trips take 0.4 s.", seconds(40)).load =
      model::RisenLoad::kOther;
  const auto found = explain(quiet.past());
  EXPECT_EQ(found.summary,
            "Reads are slow. The cause is not known. Meanwhile, round trips take 0.4 s.");
  EXPECT_EQ(found.occurrences.at(1).event_type, "value_rose");
  EXPECT_FALSE(found.occurrences.at(1).certainty);
  quiet.record(CauseKind::kDisk, "The disk of m1 is slow.", seconds(50));
  EXPECT_TRUE(explain(quiet.past()).problems.at(0).observations.empty());
}

TEST(Explain, RequestsThatFailDuringAnOutageHaveItsCause) {
  QuietPast quiet;
  quiet.record(CauseKind::kDisk, "The disk of m1 is slow.", minutes(3), seconds(5))
      .diagnosis.members = {"m1"};
  quiet.problem(std::string(alert::error_ratio_rule()), "", "Requests fail.", seconds(47)).fires =
      false;
  EXPECT_EQ(explain(quiet.past()).problems.at(0).cause.kind, CauseKind::kDisk);
  quiet.problem("AlarmNospace", "", "The database is full.", seconds(49));
  EXPECT_FALSE(explain(quiet.past()).problems.at(1).cause.is_known());
}

TEST(Explain, AHiddenProblemDoesNotKeepACauseThatHasEnded) {
  for (const bool is_hidden : {false, true}) {
    QuietPast quiet;
    quiet.problem("HighLatency", "m1", "m1 is slow.", minutes(3)).is_hidden = is_hidden;
    quiet.record(CauseKind::kCpu, "m1 lacks CPU.", minutes(2), seconds(58));
    EXPECT_EQ(explain(quiet.past()).problems.at(0).cause.is_known(), !is_hidden);
  }
}

TEST(Explain, ShowsAStoredCauseOfAKindThatIsNoLongerDiagnosed) {
  QuietPast quiet;
  quiet.problem("HighLatency", "m1", "Reads are slow.", seconds(50));
  quiet.record(CauseKind::kLargeReads, "Clients are reading large ranges from m1.", seconds(60));
  EXPECT_EQ(explain(quiet.past()).problems.at(0).cause.kind, CauseKind::kLargeReads);
}

TEST(Explain, WithoutAProblemRanksTheNearestRiseFirst) {
  QuietPast quiet;
  quiet.record(CauseKind::kUnknown, "Writes rose to 600.", seconds(600), seconds(400));
  quiet.record(CauseKind::kUnknown, "Data sent to clients rose to 75 MB.", seconds(60)).load =
      model::RisenLoad::kSentBytes;
  const auto found = explain(quiet.past());
  EXPECT_EQ(found.summary, "No problem was recorded at this time.");
  EXPECT_EQ(first_ranked(found).text, "data sent to clients rose to 75 MB");
  EXPECT_EQ(first_ranked(found).event_type, "reads_rose");
}

TEST(Explain, CountsRepeatedEvents) {
  QuietPast quiet;
  for (int i = 0; i < 5; ++i)
    quiet.add(seconds(300 - i * 10), "leader_changed", fmt::format("m{}", i % 3 + 1), "…");
  const auto found = explain(quiet.past());
  ASSERT_EQ(found.occurrences.size(), 1U);
  EXPECT_EQ(found.occurrences[0].text, "the leader changed 5 times");
  EXPECT_EQ(found.occurrences[0].at, kAsked - seconds(300));
}

TEST(Explain, ReportsAnAlertWithTheTimeOfItsFinding) {
  QuietPast quiet;
  quiet.alert(seconds(300), "alert_pending", "m2 may be cut off.", "a")
      .alert(seconds(240), "alert_firing", "m1 and m2 cannot reach each other.", "a");
  const auto found = explain(quiet.past());
  ASSERT_EQ(found.occurrences.size(), 1U);
  EXPECT_EQ(found.occurrences[0].at, kAsked - seconds(300));
  EXPECT_EQ(name_of(found.occurrences[0].cause), "network");
}

TEST(Explain, UsesTheFindingThatTheAlertReports) {
  QuietPast quiet;
  const std::string text = "m1 and m2 cannot reach each other.";
  // It was also raised before, and again after the alert.
  for (const int before : {60, 300, 900}) quiet.alert(seconds(before), "alert_pending", text, "a");
  quiet.alert(seconds(270), "alert_pending", text, "another");
  quiet.alert(seconds(240), "alert_firing", text, "a");
  const auto found = explain(quiet.past());
  ASSERT_EQ(found.occurrences.size(), 1U);
  EXPECT_EQ(found.occurrences[0].at, kAsked - seconds(300));
}

TEST(Explain, FindsEventsWithoutValues) {
  QuietPast quiet;
  quiet.past().first_value.reset();
  quiet.add(minutes(20), "compacted", "", "Revisions were removed.", {})
      .add(minutes(10), "member_restarted", "m1", "m1 restarted.")
      .add(minutes(40), "member_down", "m2", "m2 is unreachable.");
  const auto found = explain(quiet.past());
  EXPECT_EQ(found.occurrences.size(), 2U);
  EXPECT_EQ(found.searched_from, kAsked - kSearched);
  EXPECT_EQ(found.summary, "No problem was recorded at this time.");
}

TEST(Explain, JoinsAlertsOfTheSameRule) {
  // A user's text keeps its capital.
  for (const auto& [rule, word] : {std::pair("FsyncSlow", "disk"), {"OwnRule", "Disk"}}) {
    QuietPast quiet;
    for (int i = 1; i <= 3; ++i)
      quiet.add(seconds(300 - i), "alert_firing", rule, fmt::format("Disk {} is slow.", i));
    const auto found = explain(quiet.past());
    ASSERT_EQ(found.occurrences.size(), 1U);
    EXPECT_EQ(found.occurrences[0].text, fmt::format("{} 1 is slow (3 alerts like this)", word));
  }
}

TEST(Explain, ListsTheCauseAndTheLastOfTooManyEvents) {
  QuietPast quiet;
  quiet.record(CauseKind::kDisk, "The disk of m1 is slow.", seconds(500));
  for (int i = 0; i < 60; ++i)
    quiet.add(seconds(450 - i), "alert_firing", fmt::format("Rule{}", i), "Orders are late.");
  const auto found = explain(quiet.past());
  ASSERT_EQ(found.occurrences.size(), 50U);
  EXPECT_EQ(found.occurrences.front().rank, 1U);
  EXPECT_EQ(found.occurrences.back().at, kAsked - seconds(391));
}

TEST(Explain, IgnoresAlertsAboutLastingConditions) {
  QuietPast quiet;
  quiet.add(seconds(300), "alert_firing", "KnownBadVersion", "prod runs etcd 3.5.16.", {});
  EXPECT_TRUE(explain(quiet.past()).occurrences.empty());
  quiet.add(seconds(200), "alert_firing", "OrdersLate", "Orders are late.", {});
  EXPECT_EQ(name_of(first_ranked(explain(quiet.past())).cause), "other");
}

TEST(Explain, NeverCallsAnEventACause) {
  for (const auto& type : needed_events()) {
    QuietPast quiet;
    quiet.add(seconds(300), type, "m1", "It happened.")
        .problem("HighLatency", "m1", "Reads of prod are slow.", seconds(250));
    EXPECT_EQ(explain(quiet.past()).summary, "Reads of prod are slow. The cause is not known.")
        << type;
  }
}

TEST(Explain, ShowsEachProblemWithItsOwnCause) {
  QuietPast quiet;
  quiet.alert(seconds(50), "alert_firing", "Reads through m1 are slow.", "HighLatencym1")
      .add(seconds(40), "alert_firing", "OrdersLate", "Orders are late.", {});
  quiet.problem("OrdersLate", "", "Orders are late.", seconds(40));
  quiet.problem("HighLatency", "m1", "Reads through m1 are slow.", seconds(50));
  quiet.record(CauseKind::kCpu, "m1 gets too little CPU.", seconds(60)).alerts = {"HighLatencym1"};
  const auto found = explain(quiet.past());
  EXPECT_EQ(found.summary, "Reads through m1 are slow. Most likely cause: m1 gets too little CPU.");
  ASSERT_EQ(found.problems.size(), 2U);
  EXPECT_FALSE(found.problems[1].cause.is_known());
  EXPECT_EQ(first_ranked(found).text, "diagnosed: m1 gets too little CPU");
  for (const auto& each : found.occurrences) {
    EXPECT_EQ(each.explained_by, each.text.starts_with("reads through") ? 1U : 0U) << each.text;
    EXPECT_EQ(each.is_of_problem, each.rank == 1 || each.explained_by == 1) << each.text;
  }
  EXPECT_TRUE(std::ranges::is_sorted(found.occurrences, {}, &Occurrence::at));
}

TEST(Explain, NeverOffersAnEarlierProblemAsTheCause) {
  const struct {
    const char* name;
    void (*add)(QuietPast&);
    const char* summary;
  } rows[] = {{"nothing since", [](QuietPast&) {}, "No problem was recorded at this time."},
              {"a deletion",
               [](QuietPast& past) {
                 past.problem("KeysDeleted", "", "900 keys were deleted.", seconds(5));
               },
               "900 keys were deleted. The cause is not known."},
              {"failures without an alert",
               [](QuietPast& past) {
                 past.past().failures = {{kAsked - seconds(30), {}, 0.22, seconds(10)}};
               },
               "Up to 22 % of all requests fail. The cause is not known."},
              {"only a diagnosis",
               [](QuietPast& past) {
                 past.record(CauseKind::kDisk, "The disk of m1 is slow.", seconds(30));
               },
               "A disk is slow. Most likely cause: the disk of m1 is slow."}};
  for (const auto& row : rows) {
    QuietPast quiet;
    row.add(quiet.restart(seconds(240)));
    const auto found = explain(quiet.past());
    EXPECT_EQ(found.summary, row.summary) << row.name;
    ASSERT_EQ(found.earlier.size(), 1U) << row.name;
    EXPECT_EQ(found.earlier[0].cause.text, "m3 has stopped.") << row.name;
  }
}

TEST(Explain, DoesNotInventTheEndOfADeletion) {
  QuietPast quiet;
  quiet.problem("KeysDeleted", "", "900 keys were deleted.", minutes(20), minutes(10));
  EXPECT_EQ(explain(quiet.past()).earlier.at(0).until, kAsked - minutes(20));
}

TEST(Explain, DoesNotListAProblemOrItsCauseAgainAsAChange) {
  QuietPast quiet;
  quiet.restart(seconds(240))
      .add(seconds(900), "member_down", "m1", "m1 is down.")
      .add(seconds(240), "member_down", "m3", "m3 is down.")
      .add(seconds(5), "keys_deleted", "prod", "900 keys are gone.", {})
      .problem("KeysDeleted", "", "900 keys were deleted.", seconds(5));
  const auto found = explain(quiet.past());
  ASSERT_EQ(found.occurrences.size(), 4U);
  for (const auto& each : found.occurrences)
    EXPECT_EQ(each.is_of_problem, each.member != "m1") << each.text;
}

TEST(Explain, IncludesAllOfTheMinuteThatWasTyped) {
  QuietPast quiet;
  quiet.restart(seconds(-40));
  EXPECT_EQ(explain(quiet.past()).summary, "m3 is down. Most likely cause: m3 has stopped.");
  quiet.past().at += seconds(10);
  EXPECT_EQ(explain(quiet.past()).summary, "No problem was recorded at this time.");
}

TEST(Explain, DoesNotLeadWithWhatFollowedTheProblemAtTheTypedTime) {
  for (const bool has_seconds : {false, true}) {
    QuietPast quiet;
    quiet.past().has_seconds = has_seconds;
    quiet.problem("Partition", "", "A link is cut.", minutes(2), seconds(has_seconds ? -50 : -10));
    quiet.problem("KeysDeleted", "", "900 keys were deleted.", seconds(-30)).severity =
        model::Severity::kCritical;
    EXPECT_THAT(explain(quiet.past()).summary, testing::StartsWith("A link is cut."))
        << has_seconds;
  }
}

TEST(Explain, RanksEarlierProblemsByImpactAndThenByTime) {
  QuietPast quiet;
  quiet.problem("QuorumLost", "", "prod is down.", minutes(20), minutes(19));
  quiet.restart(minutes(9)).restart(minutes(6));
  std::vector<std::size_t> ranks;
  for (const auto& problem : explain(quiet.past()).earlier) ranks.push_back(problem.rank);
  EXPECT_THAT(ranks, testing::ElementsAre(1, 3, 2));
}

TEST(Explain, ListsARestartDuringAMaintenanceOnlyAsAChange) {
  QuietPast quiet;
  quiet.restart(minutes(9)).restart(minutes(4)).add(minutes(4), "member_down", "m3", "m3 is down.");
  quiet.past().problems.back().is_planned = true;
  const auto found = explain(quiet.past());
  ASSERT_EQ(found.earlier.size(), 1U);
  EXPECT_EQ(found.earlier[0].since, kAsked - minutes(9));
  ASSERT_EQ(found.occurrences.size(), 2U);
  EXPECT_EQ(found.occurrences[0].until, found.earlier[0].until);
  EXPECT_FALSE(found.occurrences[1].is_of_problem);
}

TEST(Explain, ListsTheWorstProblemFirstAndEachProblemOnce) {
  QuietPast quiet;
  quiet.problem("BackupAge", "", "The backup is old.", std::chrono::hours(50));
  quiet.problem("MemberUnreachable", "m3", "m3 is down.", minutes(9));
  quiet.problem("NoLeader", "", "prod has no leader.", seconds(50));
  quiet.problem("QuorumLost", "", "prod is down.", seconds(52));
  std::vector<std::string> texts;
  for (const auto& problem : explain(quiet.past()).problems) texts.push_back(problem.text);
  EXPECT_THAT(texts, testing::ElementsAre("prod is down.", "m3 is down.", "The backup is old."));
}

TEST(Explain, DoesNotBeginWithAFirstGuessThatWasCorrected) {
  QuietPast quiet;
  const auto id = quiet.problem("HighLatency", "m1", "Reads are slow.", seconds(20)).alert_id;
  auto& guess = quiet.record(CauseKind::kCpu, "m1 lacks CPU.", seconds(20), seconds(-20));
  guess.diagnosis.certainty = model::Certainty::kPossible;
  guess.alerts = {id};
  quiet.record(CauseKind::kDisk, "The disk of m1 is slow.", seconds(-21)).alerts = {id};
  const auto found = explain(quiet.past());
  EXPECT_EQ(found.summary, "Reads are slow. Most likely cause: the disk of m1 is slow.");
  EXPECT_EQ(found.occurrences.at(0).text,
            "possible cause: m1 lacks CPU (a first guess that was corrected later)");
}

TEST(Explain, ListsACauseThatComesAndGoesOnce) {
  QuietPast quiet;
  for (const int before : {50, 20, 12, 4})
    quiet.record(CauseKind::kNetwork, before == 12 ? "In other words." : "A link is slow.",
                 minutes(before), minutes(before - 2));
  const auto found = explain(quiet.past());
  ASSERT_EQ(found.occurrences.size(), 1U);
  EXPECT_EQ(found.occurrences[0].text, "diagnosed: a link is slow (3 times, now ended)");
  quiet.record(CauseKind::kNetwork, "A link is slow.", minutes(-1), minutes(-2));
  EXPECT_EQ(explain(quiet.past()).occurrences.size(), 2U) << "it did not hold in between";
}

TEST(Explain, NamesTheWriterOfAStormThatCausedNoProblem) {
  QuietPast quiet;
  quiet.record(CauseKind::kUnknown, "Writes rose to 90 a second.", minutes(28), minutes(25));
  quiet.record(CauseKind::kUnknown, "Writes rose to 610 a second. Most go to widgets.", minutes(20),
               minutes(8));
  const auto found = explain(quiet.past());
  EXPECT_EQ(first_ranked(found).text, "writes rose to 610 a second. Most go to widgets");
  EXPECT_FALSE(first_ranked(found).certainty);
}

TEST(Explain, FindsAnExpiredCertificate) {
  QuietPast quiet;
  quiet.past().certificates = {{"m1", kAsked - minutes(5)}, {"m2", kAsked + minutes(60)}};
  quiet.add(seconds(200), "member_down", "m1", "m1 is unreachable.");
  EXPECT_EQ(explain(quiet.past()).occurrences.at(0).text, "the TLS certificate of m1 expired");
}

TEST(Explain, UsesTheStartOfABenchmark) {
  QuietPast quiet;
  quiet.add(seconds(30), "benchmark_ended", "write-heavy", "write-heavy: 900 requests a second",
            {});
  quiet.past().events.back().detail = R"({"started_at":"2026-12-20T03:05:00Z"})";
  EXPECT_EQ(first_ranked(explain(quiet.past())).at, kAsked - minutes(7));
}

TEST(Explain, SaysWhenTheHistoryBegins) {
  RecordedPast empty{.at = kAsked, .from = kAsked - kReadBefore};
  EXPECT_EQ(explain(empty).summary, "There is no history for this time.");
  empty.history_begins = kAsked + std::chrono::hours(30);
  EXPECT_EQ(explain(empty).summary,
            "The history does not go back far enough to explain this time.");

  QuietPast late;
  late.past().first_value = kAsked - minutes(15);
  const auto found = explain(late.past());
  EXPECT_EQ(found.history_begins, kAsked - minutes(15));
  EXPECT_EQ(found.searched_from, kAsked - minutes(15));
}

struct MomentCase {
  std::string_view text;
  std::string_view expected;  ///< empty: refused
};

TEST(ParseMoment, AcceptsWhatOperatorsPaste) {
  const auto now = *parse_rfc3339("2026-12-20T10:00:00Z");
  const std::vector<MomentCase> cases = {
      {"03:12", "2026-12-20T03:12:00Z"},
      {"11:00", "2026-12-19T11:00:00Z"},
      {"03:12:30", "2026-12-20T03:12:30Z"},
      {"2026-12-18T03:12Z", "2026-12-18T03:12:00Z"},
      {"2026-12-18 03:12 UTC", "2026-12-18T03:12:00Z"},
      {"2026-12-18T03:12:07+01:00", "2026-12-18T02:12:07Z"},
      {"2026-12-18T03:12+01:00", "2026-12-18T02:12:00Z"},
      {"2026-12-18 03:12:07", "2026-12-18T03:12:07Z"},
      {"2h", "2026-12-20T08:00:00Z"},
      {"-90m", "2026-12-20T08:30:00Z"},
      {"0s", "2026-12-20T10:00:00Z"},
      {"", ""},
      {"25:00", ""},
      {"yesterday", ""},
      {"2026-12-21T00:00Z", ""},
      {"--2h", ""},
  };
  for (const auto& [text, expected] : cases) {
    const auto at = parse_moment(text, now);
    EXPECT_EQ(at ? to_rfc3339(*at) : "", expected) << text;
    if (!at) {
      EXPECT_THAT(at.error().message, HasSubstr(" is "));
    }
  }
}

}  // namespace
}  // namespace etcdmon::insight
