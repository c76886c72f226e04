#include "ctl/analysis/read_pace.hpp"

#include <chrono>
#include <tuple>

#include <gtest/gtest.h>

namespace etcdmon::ctl {
namespace {

using std::chrono::milliseconds;

// A member whose clock is the sum of its pages and the pauses.
struct PacedMember {
  std::int64_t keys_per_page = 8'000;
  double writes_per_second = 0;
  milliseconds page_time{10};
  ReadPace pace{};
  SteadyTime now{};
  double revision = 1'000;

  /// Returns the pause after the last page, in milliseconds.
  double read(int pages) {
    Duration pause{};
    for (int i = 0; i < pages; ++i) {
      pause = pace.pause_after({.keys = keys_per_page,
                                .bytes = 1'000'000,
                                .revision = static_cast<std::int64_t>(revision),
                                .requested = now,
                                .received = now + page_time});
      now += page_time + pause;
      revision += writes_per_second * std::chrono::duration<double>(page_time + pause).count();
    }
    return std::chrono::duration<double, std::milli>(pause).count();
  }
};

TEST(ReadPace, PausesGrowWithTheRateOfWrites) {
  const struct {
    const char* name;
    std::int64_t keys_per_page;
    double writes_per_second;
    double least_ms;
    double most_ms;
  } table[] = {
      {"Idle", 8'000, 0, 0, 0},
      {"RareWrites", 8'000, 1, 0, 0},
      {"Quiet", 8'000, 20, 70, 100},
      {"BusyIsReadAtTheFixedRate", 8'000, 1'000, 390, 390},
      {"BusyWithLargeValuesGetsHalfTheTime", 100, 1'000, 10, 10},
  };
  for (const auto& row : table) {
    SCOPED_TRACE(row.name);
    PacedMember member{row.keys_per_page, row.writes_per_second};
    const double pause = member.read(200);
    EXPECT_GE(pause, row.least_ms);
    EXPECT_LE(pause, row.most_ms);
  }
}

TEST(ReadPace, NoticesABusyClusterAtTheSecondPageAndAnIdleOneAgain) {
  PacedMember member{.writes_per_second = 1'000};
  EXPECT_EQ(member.read(2), 390);
  member.writes_per_second = 0;
  EXPECT_EQ(member.read(200), 0);
}

TEST(ReadPace, PausesGrowWithTheRateOfOtherReads) {
  for (const auto& [reads, pause_ms] :
       {std::pair(0, 0), {1, 0}, {21, 90}, {1'000, 390}, {-500, 0}}) {
    PacedMember member;
    member.pace.set_other_reads(500, member.now);
    member.now += milliseconds(1'000);
    member.pace.set_other_reads(500 + reads, member.now);
    EXPECT_NEAR(member.read(1), pause_ms, 0.001) << reads;
  }
}

TEST(ReadPace, CountsOtherReadsOftenAtFirstAndNotAfterAFailure) {
  ReadPace pace;
  SteadyTime now{};
  for (const int interval_ms : {30, 240, 1'000, 1'000}) {
    EXPECT_TRUE(pace.wants_other_reads(now));
    pace.set_other_reads(0, now);
    now += milliseconds(interval_ms);
    EXPECT_FALSE(pace.wants_other_reads(now - milliseconds(1))) << interval_ms;
  }
  pace.set_other_reads(std::nullopt, now);
  EXPECT_FALSE(pace.wants_other_reads(now + std::chrono::hours(1)));
}

TEST(ReadPace, PausesWhenTheMemberSlowsDown) {
  for (const auto& [page_ms, pause_ms] :
       {std::pair(15, 0), {25, 50}, {100, 300}, {1'000, 1'000}, {5, 0}}) {
    PacedMember member;
    member.read(3);
    member.page_time = milliseconds(page_ms);
    EXPECT_NEAR(member.read(1), pause_ms, 0.001) << page_ms;
  }
}

TEST(ReadPace, AMemberThatLagsAfterAFailoverIsNotBusy) {
  PacedMember member;
  member.read(3);
  member.revision -= 500;
  EXPECT_EQ(member.read(3), 0);
}

TEST(ReadPace, TwoPagesAtOnceMayTakeTwiceAsLong) {
  for (const auto& [took, is_one_of_two, pauses] :
       {std::tuple(30, false, true), {30, true, false}, {50, true, true}}) {
    ReadPace pace;
    const SteadyTime first = SteadyTime() + milliseconds(10);
    pace.pause_after({.keys = 3'500, .received = first});
    const auto pause = pace.pause_after({.keys = 3'500,
                                         .requested = first,
                                         .received = first + milliseconds(took),
                                         .was_one_of_two = is_one_of_two});
    EXPECT_EQ(pause > Duration(), pauses) << took;
  }
}

}  // namespace
}  // namespace etcdmon::ctl
