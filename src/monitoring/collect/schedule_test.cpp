#include "collect/schedule.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;

TEST(Timeline, KeepsItsIntervalAndCountsMissedRuns) {
  Timeline timeline;
  const auto id = timeline.add(1s, 300ms, SteadyTime(10s));
  EXPECT_EQ(timeline.next(), SteadyTime(10300ms));
  EXPECT_TRUE(timeline.pop_due(SteadyTime(10299ms)).empty());
  auto due = timeline.pop_due(SteadyTime(10305ms));
  ASSERT_EQ(due.size(), 1U);
  EXPECT_EQ(due[0].scheduled, SteadyTime(10300ms));
  EXPECT_EQ(due[0].missed, 0U);
  EXPECT_EQ(timeline.next(), SteadyTime(11300ms));
  // After a suspension of 30 s there is one run, not thirty.
  due = timeline.pop_due(SteadyTime(41305ms));
  ASSERT_EQ(due.size(), 1U);
  EXPECT_EQ(due[0].missed, 30U);
  EXPECT_EQ(timeline.next(), SteadyTime(42300ms));
  timeline.remove(id);
  EXPECT_EQ(timeline.next(), SteadyTime::max());
}

TEST(Timeline, JobsInOneSlotRunTogether) {
  Timeline timeline;
  timeline.add(1s, 301ms, SteadyTime(10s));
  timeline.add(1s, 307ms, SteadyTime(10s));
  EXPECT_EQ(timeline.next(), SteadyTime(10310ms));
  EXPECT_EQ(timeline.pop_due(SteadyTime(10310ms)).size(), 2U);
}

TEST(Timeline, BringForwardChangesOneRun) {
  Timeline timeline;
  const auto id = timeline.add(30s, 0s, SteadyTime(1s));
  timeline.bring_forward(id, SteadyTime(5s));
  EXPECT_EQ(timeline.pop_due(SteadyTime(5s)).size(), 1U);
  EXPECT_EQ(timeline.next(), SteadyTime(30s));
  timeline.bring_forward(id, SteadyTime(40s));  // later than planned: nothing changes
  EXPECT_EQ(timeline.next(), SteadyTime(30s));
}

TEST(Timeline, RunSoonStartsOneJobEvery2Milliseconds) {
  Timeline timeline;
  for (int i = 0; i < 1000; ++i)
    timeline.run_soon(timeline.add(10s, 9s, SteadyTime(1s)), SteadyTime(1s));
  EXPECT_EQ(timeline.pop_due(SteadyTime(1s)).size(), 1U);
  EXPECT_EQ(timeline.pop_due(SteadyTime(1100ms)).size(), 50U);
  EXPECT_EQ(timeline.pop_due(SteadyTime(3s)).size(), 949U);
  // All other jobs have started.
  timeline.run_soon(timeline.add(10s, 9s, SteadyTime(4s)), SteadyTime(4s));
  EXPECT_EQ(timeline.next(), SteadyTime(4s));
}

TEST(Timeline, ASlowdownThinsOutEachKindOfJobEvenly) {
  Timeline timeline;
  std::map<Timeline::JobId, Paced> kinds;
  for (int cluster = 0; cluster < 600; ++cluster) {
    for (const auto paced : {Paced::kAsPulse, Paced::kAsOthers, Paced::kNever})
      kinds[timeline.add(1s, 0s, SteadyTime(1s), paced)] = paced;
  }
  const auto runs_at = [&](SteadyTime now) {
    std::map<Paced, int> runs;
    for (const auto& due : timeline.pop_due(now)) {
      EXPECT_EQ(due.missed, 0U);
      ++runs[kinds.at(due.id)];
    }
    return runs;
  };
  timeline.slow_down({.pulse = 2, .others = 3}, SteadyTime(1s));
  EXPECT_EQ(runs_at(SteadyTime(1s)).at(Paced::kAsOthers), 600) << "they were already planned";
  for (auto now = SteadyTime(2s); now < SteadyTime(8s); now += 1s) {
    const auto runs = runs_at(now);
    EXPECT_NEAR(runs.at(Paced::kAsPulse), 300, 30);
    EXPECT_NEAR(runs.at(Paced::kAsOthers), 200, 30);
    EXPECT_EQ(runs.at(Paced::kNever), 600);
  }
  timeline.slow_down({}, SteadyTime(7500ms));
  EXPECT_EQ(runs_at(SteadyTime(8s)).at(Paced::kAsOthers), 600);
}

TEST(Schedule, StopsItsBeatsOnlyWhenNoRequestIsTimed) {
  Loop loop;
  Schedule schedule(loop.get_executor());
  const auto is_beating = [&] { return schedule.own_delay().next_beat() != SteadyTime::max(); };
  {
    const auto request = schedule.time_request(1s);
    schedule.rest_if_idle();
    EXPECT_TRUE(is_beating()) << "a delay of the monitor would count as the member's";
  }
  schedule.rest_if_idle();
  EXPECT_FALSE(is_beating());
  const auto next_request = schedule.time_request(1s);
  EXPECT_TRUE(is_beating());
}

TEST(PhaseOf, IsStableAndInside) {
  EXPECT_EQ(phase_of("prod/8e9e05c52164694d", 10s), phase_of("prod/8e9e05c52164694d", 10s));
  for (const auto* name : {"a", "b", "c", ""}) {
    EXPECT_GE(phase_of(name, 10s), 0s);
    EXPECT_LT(phase_of(name, 10s), 10s);
  }
}

}  // namespace
}  // namespace etcdmon::collect
