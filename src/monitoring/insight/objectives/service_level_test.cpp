#include "insight/objectives/service_level.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "alert/rules/reported.hpp"
#include "insight/objectives/error_budget.hpp"

namespace etcdmon::insight {
namespace {

using namespace std::chrono_literals;
using testing::DoubleNear;
using testing::HasSubstr;

constexpr auto kYears = 4 * 365 * 24h;

// A cluster that is judged every second.
class Level : public testing::Test {
 protected:
  model::ClusterView view(std::optional<bool> has_quorum) const {
    model::ClusterView view;
    view.cluster = "prod";
    view.assessment.at = now_;
    view.assessment.quorum.has_quorum = has_quorum;
    if (has_leader_) view.assessment.leader.leader = MemberId{1};
    if (has_quorum == false && lost_since_)
      view.assessment.verdicts.push_back(
          {.check = model::Check::kQuorumLost, .since = *lost_since_});
    if (alarm_) view.assessment.verdicts.push_back({.check = *alarm_});
    if (!alert_.empty()) {
      auto alert = std::make_shared<model::Alert>();
      alert->rule = alert_;
      alert->state = model::AlertState::kFiring;
      view.alerts = std::vector<model::AlertPtr>{std::move(alert)};
    }
    return view;
  }
  void advance(Duration time) {
    now_.steady += time;
    now_.wall += time;
  }
  void run(std::chrono::seconds time, std::optional<bool> has_quorum) {
    for (auto passed = 0s; passed < time; passed += 1s) {
      advance(1s);
      level_.add(view(has_quorum), 100ms);
    }
  }
  void read(Duration took) {
    advance(1s);
    auto seen = view(true);
    seen.observation.members.resize(1);
    auto& member = seen.observation.members.front();
    member.entry.id = MemberId{1};
    member.linearizable_read = {.sent = now_.steady - took, .finished = now_.steady, .error = {}};
    level_.add(seen, 100ms);
    level_.add(seen, 100ms);
  }
  LevelCounts all() const { return level_.counts(now_.wall - 24h, now_.wall + 1s, now_.wall); }

  Now now_{SteadyTime(1h), WallTime(1'760'000'000s)};
  std::optional<SteadyTime> lost_since_;
  bool has_leader_ = true;
  std::optional<model::Check> alarm_;
  std::string alert_;
  ServiceLevel level_;
  ObjectiveSettings objective_{.availability = 99.9, .fast_reads = 99, .period = 720h};
};

TEST_F(Level, CountsEachSecondOnce) {
  level_.add(view(true), 100ms);
  for (int i = 0; i < 40; ++i) {
    advance(250ms);
    level_.add(view(true), 100ms);
  }
  run(5s, false);
  run(7s, std::nullopt);
  EXPECT_EQ(all(), (LevelCounts{.good = 10, .bad = 5, .unreported_bad = 5}));
}

TEST_F(Level, DoesNotJudgeTimeWithoutTheMonitor) {
  run(11s, true);
  advance(1h);
  run(11s, true);
  EXPECT_EQ(all().good, 20);
  EXPECT_EQ(all().bad, 0);
}

TEST_F(Level, IgnoresStepsOfTheWallClock) {
  run(11s, true);
  now_.wall += 2h;
  run(11s, true);
  now_.wall -= 2h;
  run(11s, true);
  EXPECT_EQ(level_.counts(now_.wall - 24h, now_.wall + 24h, now_.wall).good, 30);
}

TEST_F(Level, CountsAnOutageFromItsBeginning) {
  run(21s, true);
  lost_since_ = now_.steady - 4s;
  run(6s, false);
  EXPECT_EQ(all().good, 16);
  EXPECT_EQ(all().bad, 10);
}

TEST_F(Level, AnAlarmUsesTheBudgetAlthoughQuorumHolds) {
  run(61s, true);
  for (const auto alarm : {model::Check::kAlarmNospace, model::Check::kAlarmCorrupt}) {
    alarm_ = alarm;
    run(20s, true);
  }
  level_ = ServiceLevel::parse(level_.to_json()).value();
  const auto budget = availability_budget(level_, objective_, now_.wall);
  EXPECT_EQ(budget.actual_percent, 100);
  EXPECT_EQ(budget.writes_percent, 60);
  EXPECT_EQ(budget.used, 40);
  EXPECT_THAT(find_burning_budgets("prod", level_, objective_, now_.wall), testing::IsEmpty())
      << "the alarm has its own alert";
}

TEST_F(Level, ASecondWithoutWritesCountsOnce) {
  alarm_ = model::Check::kAlarmNospace;
  run(21s, true);
  lost_since_ = now_.steady - 4s;
  run(6s, false);
  EXPECT_EQ(all().without_writes(), 26);
  EXPECT_EQ(all().writes_percent(), 0);
}

TEST_F(Level, AnElectionIsAnOutage) {
  run(11s, true);
  has_leader_ = false;
  run(2s, true);
  has_leader_ = true;
  run(10s, true);
  EXPECT_EQ(all(), (LevelCounts{.good = 20, .bad = 2, .unreported_bad = 2}));
}

TEST_F(Level, CountsEachReadOnce) {
  read(20ms);
  read(300ms);
  EXPECT_EQ(all().reads, 2);
  EXPECT_EQ(all().slow, 1);
}

TEST_F(Level, SurvivesARestart) {
  run(61s, true);
  run(9s, false);
  read(300ms);
  const auto restored = ServiceLevel::parse(level_.to_json());
  ASSERT_TRUE(restored);
  EXPECT_EQ(restored->counts(now_.wall - 24h, now_.wall + 1s, now_.wall), all());
  EXPECT_EQ(restored->days().between({}, now_.wall + 1s),
            level_.days().between({}, now_.wall + 1s));
  EXPECT_FALSE(ServiceLevel::parse("{\"minutes\":[[1]]}"));
}

TEST_F(Level, KeepsFourHundredDays) {
  for (int day = 0; day < 450; ++day) {
    advance(24h);
    run(3s, true);
  }
  EXPECT_EQ(level_.days().between({}, now_.wall + 1s).size(), ServiceLevel::kDaysKept);
  EXPECT_LT(level_.to_json().size(), 20'000U);
}

// Eight outages of three seconds within five minutes are too short for QuorumLost.
TEST_F(Level, ShortOutagesThatNoAlertReportsUseUpTheBudget) {
  run(3600s, true);
  for (int i = 0; i < 20; ++i) {
    run(3s, false);
    run(12s, true);
  }
  const auto found = find_burning_budgets("prod", level_, objective_, now_.wall);
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].subject, "availability");
  EXPECT_EQ(found[0].severity, model::Severity::kWarning);
  EXPECT_THAT(found[0].summary, HasSubstr("often loses quorum briefly: 1 min within 1 h."));
  // Both windows must agree, so the alert ends soon after the outages.
  run(360s, true);
  for (const auto& finding : find_burning_budgets("prod", level_, objective_, now_.wall))
    EXPECT_NE(finding.threshold, 14.4);
}

TEST_F(Level, TheBudgetIsWatchedAfterTheClockStoodYearsAhead) {
  run(3600s, true);
  now_.wall += kYears;
  run(7h, true);  // more minutes than are kept
  now_.wall -= kYears;
  run(3600s, true);
  for (int i = 0; i < 20; ++i) {
    run(3s, false);
    run(12s, true);
  }
  EXPECT_EQ(find_burning_budgets("prod", level_, objective_, now_.wall).size(), 1U);
}

TEST_F(Level, AnOutageThatWasReportedCausesNoSecondAlert) {
  run(3600s, true);
  run(5s, false);
  alert_ = "QuorumLost";
  run(600s, false);
  run(10s, true);
  alert_.clear();
  run(20s, true);
  EXPECT_EQ(all().bad, 605);
  EXPECT_EQ(all().unreported_bad, 0);
  EXPECT_TRUE(find_burning_budgets("prod", level_, objective_, now_.wall).empty());
  // The budget itself counts all outages.
  const auto budget = availability_budget(level_, objective_, now_.wall);
  EXPECT_THAT(budget.budget, DoubleNear(2592, 0.01));
  EXPECT_EQ(budget.used, 605);
  EXPECT_THAT(budget.left_percent().value(), DoubleNear(100 * (1 - 605 / 2592.0), 0.01));
}

TEST_F(Level, SlowReadsUseUpTheirBudget) {
  for (int i = 0; i < 60; ++i) read(i % 4 == 0 ? 300ms : 10ms);
  // A minute says little about an hour, and too few reads are no budget.
  EXPECT_TRUE(find_burning_budgets("prod", level_, objective_, now_.wall).empty());
  EXPECT_EQ(latency_budget(level_, objective_, now_.wall).left_percent(), std::nullopt);
  for (int i = 60; i < 3600; ++i) read(i % 4 == 0 ? 300ms : 10ms);
  const auto found = find_burning_budgets("prod", level_, objective_, now_.wall);
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].subject, "read latency");
  EXPECT_THAT(found[0].summary, HasSubstr("900 of 3,600 within 1 h."));
  EXPECT_EQ(latency_budget(level_, objective_, now_.wall).actual_percent, 75);
}

TEST_F(Level, AFewSlowReadsInTheFirstMinutesDoNotSpendTheBudgetOfThePeriod) {
  for (int i = 0; i < 120; ++i) read(i < 8 ? 300ms : 10ms);
  EXPECT_GT(latency_budget(level_, objective_, now_.wall).left_percent(), 99.9);
}

TEST_F(Level, AnOutageLastsUntilTheMonitorCrashed) {
  run(60s, true);
  EXPECT_FALSE(level_.is_in_outage());
  run(1s, false);
  ASSERT_TRUE(level_.is_in_outage());
  level_ = ServiceLevel::parse(level_.to_json()).value();
  advance(20s);
  level_.continue_outage(now_.wall);
  EXPECT_EQ(all().without_writes(), 21);
  level_.continue_outage(now_.wall + 1min);
  EXPECT_EQ(all().without_writes(), 21);
}

TEST_F(Level, IsShownWithUnitsAndUnknownTime) {
  now_.wall = WallTime(20'000 * 24h) + 1h;
  run(601s, true);
  run(60s, false);
  advance(10s);
  const auto shown = nlohmann::json::parse(objectives_json("prod", level_, objective_, now_.wall));
  EXPECT_EQ(shown["cluster"], "prod");
  EXPECT_EQ(shown["objectives"][0]["name"], "availability");
  EXPECT_EQ(shown["objectives"][0]["unit"], "seconds");
  EXPECT_EQ(shown["objectives"][0]["used"], 60);
  EXPECT_EQ(shown["objectives"][0]["left_percent"], 97.6852);
  EXPECT_EQ(shown["objectives"][0]["burn_rates"][0]["rate"], 16.6667);
  EXPECT_TRUE(shown["objectives"][1]["left_percent"].is_null());
  EXPECT_EQ(shown["days"][0], nlohmann::json({{"date", "2024-10-04"},
                                              {"good_seconds", 600},
                                              {"bad_seconds", 60},
                                              {"read_only_seconds", 0},
                                              {"unknown_seconds", 3611.0},
                                              {"reads", 0},
                                              {"slow_reads", 0}}));
}

TEST(BurnWindows, AreThoseOfTheWorkbookForThirtyDays) {
  EXPECT_THAT(kBurnWindows[0].limit(720h), DoubleNear(14.4, 1e-9));
  EXPECT_THAT(kBurnWindows[1].limit(720h), DoubleNear(6, 1e-9));
  EXPECT_THAT(kBurnWindows[2].limit(720h), DoubleNear(1, 1e-9));
}

}  // namespace
}  // namespace etcdmon::insight
