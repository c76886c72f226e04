#include "insight/recorded_problems.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "alert/problem/record/problem_book.hpp"
#include "alert/testing/cluster_state.hpp"

namespace etcdmon::insight {
namespace {

using namespace std::chrono_literals;
using model::Severity;
using store::EventLogEntry;

// An hour before the time of alert::ClusterState.
constexpr WallTime kLogBegins{1'760'000'000s - 1h};

EventLogEntry logged(int second, const char* type, const char* subject,
                     const std::string& more = {}, Severity severity = Severity::kWarning) {
  const auto id = alert::fingerprint("prod", subject, "m1");
  return {.at = kLogBegins + second * 1s,
          .type = type,
          .severity = severity,
          .subject = subject,
          .detail = fmt::format(R"({{"alert_id": "{}", "subject": "m1"{}}})", id, more)};
}

std::string logged_times(int since, int until) {
  return fmt::format(R"(, "since": "{}", "until": "{}")", to_rfc3339(kLogBegins + since * 1s),
                     to_rfc3339(kLogBegins + until * 1s));
}

std::string spans_of(const std::vector<alert::Problem>& problems) {
  const auto second = [](std::optional<WallTime> time) {
    return time ? std::to_string((*time - kLogBegins) / 1s) : std::string();
  };
  std::string text;
  for (const auto& problem : problems)
    text += fmt::format(" {} {}-{}", problem.rule, second(problem.since), second(problem.until));
  return text;
}

TEST(RecordedProblems, HaveTheTimesOfTheProblemAndNotOfItsAlert) {
  const struct {
    const char* name;
    std::vector<EventLogEntry> events;
    const char* problems;
  } table[] = {
      {"an alert with its times",
       {logged(400, "alert_resolved", "HighLatency", logged_times(10, 100)),
        logged(70, "alert_firing", "HighLatency", logged_times(10, 100))},
       " HighLatency 10-100"},
      {"it fired before the first event",
       {logged(400, "alert_resolved", "HighLatency", logged_times(10, 100))},
       " HighLatency 10-100"},
      {"an alert of release 0.7.0, and the events of its member",
       {logged(10, "member_down", "m1"), logged(10, "alert_pending", "MemberUnreachable"),
        logged(70, "alert_firing", "MemberUnreachable"), logged(100, "member_up", "m1"),
        logged(110, "alert_resolved", "MemberUnreachable")},
       " MemberUnreachable 10-100"},
      {"a restart without an alert",
       {logged(10, "member_down", "m1"), logged(10, "alert_pending", "MemberUnreachable"),
        logged(28, "member_up", "m1")},
       " MemberUnreachable 10-28"},
      {"elections",
       {logged(10, "alert_firing", "LeaderChanges"), logged(40, "leader_changed", "m1"),
        logged(640, "alert_resolved", "LeaderChanges")},
       " LeaderChanges 10-100"},
      {"an info alert", {logged(10, "alert_firing", "QuotaSteps", {}, Severity::kInfo)}, ""},
      {"information that becomes a warning",
       {logged(10, "alert_firing", "QuotaSteps", {}, Severity::kInfo),
        logged(500, "alert_changed", "QuotaSteps", logged_times(0, 0))},
       " QuotaSteps 500-"},
      {"an alert that fires again",
       {logged(10, "alert_firing", "Mine"), logged(20, "alert_resolved", "Mine"),
        logged(30, "alert_firing", "Mine")},
       " Mine 10-20 Mine 30-"},
      {"a damaged detail",
       {{.at = kLogBegins, .type = "alert_firing", .severity = Severity::kWarning, .detail = "["}},
       "  0-"},
  };
  for (const auto& row : table)
    EXPECT_EQ(spans_of(recorded_problems(row.events, nullptr)), row.problems) << row.name;
}

TEST(RecordedProblems, DoNotShowLaterFiguresForAnEarlierTime) {
  std::vector events{logged(10, "alert_firing", "QuotaSteps"),
                     logged(900, "alert_changed", "QuotaSteps", {}, Severity::kCritical)};
  events[0].text = "76 %";
  events[1].text = "86 %";
  const auto then = recorded_problems(events, nullptr, kLogBegins + 100s).at(0);
  EXPECT_EQ(then.summary, "76 %");
  EXPECT_EQ(then.severity, Severity::kWarning);
  EXPECT_EQ(recorded_problems(events, nullptr).at(0).summary, "86 %");
}

// Returns the events.
std::vector<EventLogEntry> record_once(model::ClusterView& view, alert::ProblemBook& book) {
  std::vector<EventLogEntry> events;
  for (const auto& record : book.note(view))
    events.push_back(insight::to_log_entry(record, "prod"));
  return events;
}

TEST(RecordedProblems, RememberThatTheyWerePlanned) {
  auto record = alert::problem_of("MemberUnreachable", "m1", Severity::kWarning, kLogBegins + 5s);
  record.until = kLogBegins + 18s;
  record.is_planned = true;
  const std::vector events{logged(5, "member_down", "m1"), logged(18, "member_up", "m1"),
                           insight::to_log_entry(record, "prod")};
  const auto found = recorded_problems(events, nullptr);
  ASSERT_EQ(found.size(), 1U);
  EXPECT_TRUE(found[0].is_planned);
}

TEST(RecordedProblems, AreSeveralIfOneAlertSpansSeveralFaults) {
  const model::Diagnosis disk{
      .kind = model::CauseKind::kDisk, .certainty = model::Certainty::kLikely, .members = {"m1"}};
  auto cpu = disk;
  cpu.kind = model::CauseKind::kCpu;
  struct Phase {
    int from;
    bool is_true;
    model::Diagnosis cause{};
    bool monitor_restarts = false;
  };
  const struct {
    const char* name;
    const char* rule;
    std::vector<Phase> phases;  ///< the alert is pending since 0
    const char* problems;
  } table[] = {
      {"it returns",
       "HighLatency",
       {{60, true}, {100, false}, {400, true}},
       " HighLatency 0-100 HighLatency 400-"},
      {"a short pause", "HighLatency", {{60, true}, {100, false}, {120, true}}, " HighLatency 0-"},
      {"another cause",
       "HighLatency",
       {{60, true, disk}, {300, true, cpu}},
       " HighLatency 0-300 HighLatency 300-"},
      {"a corrected diagnosis",
       "HighLatency",
       {{60, true, disk}, {80, true, cpu}},
       " HighLatency 0-"},
      {"the third restart", "CrashLoop", {{500, true}}, " CrashLoop 500-"},
      {"the monitor restarts afterwards",
       "HighLatency",
       {{60, true}, {100, false}, {300, false, {}, true}},
       " HighLatency 0-100"},
      {"the monitor restarts during it",
       "HighLatency",
       {{60, true}, {300, true, {}, true}},
       " HighLatency 0-"},
      {"a proposed repair", "RepairProposed", {{60, true}}, ""}};
  for (const auto& row : table) {
    alert::ClusterState cluster;
    alert::ProblemBook book;
    auto alert = cluster.alert_of(row.rule, Severity::kWarning, "m1", 1h);
    if (alert.rule == "CrashLoop")
      cluster.finds(model::Check::kCrashLoop, Severity::kWarning, "m1");
    std::vector events{
        logged(row.phases.front().from, "alert_firing", row.rule, logged_times(0, 0))};
    for (int second = row.phases.front().from; second < 600; second += 10) {
      const auto now = cluster.view.assessment.at.wall = kLogBegins + second * 1s;
      const auto phase = std::ranges::find(row.phases, second, &Phase::from);
      if (phase != row.phases.end()) {
        alert.evidence = phase->is_true ? model::Evidence::kFound : model::Evidence::kEnding;
        alert.cleared_at =
            phase->is_true ? std::nullopt : std::optional(alert.cleared_at.value_or(now));
        alert.cause = std::make_shared<const model::Diagnosis>(phase->cause);
        if (phase->monitor_restarts) book = {};
      }
      cluster.view.alerts = std::vector{std::make_shared<const model::Alert>(alert)};
      std::ranges::move(record_once(cluster.view, book), std::back_inserter(events));
    }
    EXPECT_EQ(spans_of(recorded_problems(events, &cluster.view)), row.problems) << row.name;
  }
}

TEST(RecordedProblems, HaveAnAlertWithoutAWaitOnlyOnce) {
  alert::ClusterState cluster;
  auto slow = cluster.alert_of("HighLatency", Severity::kWarning, "m1", 10min);
  slow.pending_since += 400us;
  cluster.view.alerts = std::vector{std::make_shared<const model::Alert>(slow)};
  alert::ProblemBook book;
  auto events = record_once(cluster.view, book);
  events.push_back(logged(3'000, "alert_firing", "HighLatency"));
  EXPECT_EQ(spans_of(recorded_problems(events, &cluster.view)), " HighLatency 3000-");
}

TEST(RecordedProblems, TakeFromTheViewWhatIsNotLoggedYet) {
  alert::ClusterState cluster;
  auto slow = cluster.alert_of("HighLatency", Severity::kWarning, "m1", 10min);
  slow.evidence = model::Evidence::kEnding;
  slow.cleared_at = kLogBegins + 3'400s;
  cluster.view.alerts = std::vector{std::make_shared<const model::Alert>(slow)};
  cluster.finds(model::Check::kMemberUnreachable, Severity::kWarning, "infra3", 20s);
  alert::ProblemBook book;
  auto events = record_once(cluster.view, book);
  events.push_back(logged(3'060, "alert_firing", "HighLatency"));
  events.push_back(logged(3'580, "member_down", "infra3"));
  EXPECT_EQ(spans_of(recorded_problems(events, &cluster.view)),
            " HighLatency 3000-3400 MemberUnreachable 3580-");
}

}  // namespace
}  // namespace etcdmon::insight
