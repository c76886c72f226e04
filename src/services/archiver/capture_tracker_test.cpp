#include "archiver/capture_tracker.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::archiver {
namespace {

using namespace std::chrono_literals;
using backup::BackupNeed;
using backup::CaptureState;

struct TrackedCapture {
  Now now{.steady = SteadyTime(1h), .wall = WallTime(490'000h)};
  CaptureTracker tracker;
  backup::CaptureReport report{
      .log = {.state = CaptureState::kCapturing, .member = "b", .revision = 100},
      .base_revision = 50,
      .stored_until = now.wall - 1h,
      .listed_at = now.wall};
  std::uint64_t rounds = 0;

  void wait(Duration time) { now = {now.steady + time, now.wall + time}; }
  void send(std::optional<std::int64_t> leader = 100) { tracker.add(report, leader, now); }
  // Of the watched member.
  bool pulse(std::optional<std::uint64_t> bytes_in_use, std::uint32_t missed = 0) {
    model::Observation seen;
    seen.pulse_rounds = ++rounds;
    auto& member = seen.members.emplace_back();
    member.entry = {.id = MemberId{2}, .name = "b"};
    member.missed = missed;
    member.status = model::StatusSample();
    member.status->revision = 100;
    member.status->db_size_in_use = bytes_in_use;
    return tracker.add_pulse(seen, 100, now.steady);
  }
  std::optional<Duration> lag() const { return tracker.status(now.wall).lag; }
  std::string finding(bool has_leader = true) const {
    return tracker.finding("prod", has_leader, now.steady).value_or(alert::Finding()).summary;
  }
  // Returns the wait until the next one.
  Duration back_up(Duration took) {
    const auto began = now;
    wait(took);
    tracker.note_backup(began, now, true, true);
    EXPECT_EQ(tracker.backup_due(), std::nullopt) << "the capture has not seen that backup";
    report.listed_at = now.wall;
    send();
    return tracker.backup_due().value() - now.steady;
  }
};

TEST(CaptureTracker, TheLagCountsFromWhenEverythingWasStored) {
  TrackedCapture capture;
  EXPECT_EQ(capture.lag(), std::nullopt);
  capture.send(std::nullopt);
  EXPECT_EQ(capture.lag(), 1h) << "without a leader, it is unknown whether nothing was written";
  capture.send();
  capture.wait(9s);
  EXPECT_EQ(capture.lag(), 0s);
  capture.report.has_unsaved = true;
  capture.send();
  capture.wait(50s);
  EXPECT_EQ(capture.lag(), 59s);
  capture.report.stored_until = capture.now.wall - 2s;
  capture.send();
  EXPECT_EQ(capture.lag(), 2s);
}

TEST(CaptureTracker, AStallIsTroubleAtOnceUnlessTheClusterIsDown) {
  const struct {
    CaptureState state;
    bool lacks_cluster, is_refused;
    std::string trouble;
  } table[] = {
      {CaptureState::kCapturing, false, false, ""},
      {CaptureState::kStalled, true, false, ""},
      {CaptureState::kStalled, false, false, "the change log has stalled after revision 90: why"},
      {CaptureState::kStalled, false, true,
       "backups have stopped, because etcd refuses their login: why"},
  };
  for (const auto& row : table) {
    TrackedCapture capture;
    capture.report.log = {.state = row.state, .why = "why", .stored_revision = 90};
    capture.report.lacks_cluster = row.lacks_cluster;
    capture.report.is_refused = row.is_refused;
    capture.send(std::nullopt);
    EXPECT_EQ(capture.tracker.trouble(), row.trouble);
  }
}

TEST(CaptureTracker, RetriesAFailedBackupWithinSeconds) {
  TrackedCapture capture;
  capture.report.need = backup::BackupNeed::kBase;
  capture.send();
  const auto wait_after_failure = [&capture](Duration took) {
    const auto began = capture.now;
    capture.wait(took);
    capture.tracker.note_backup(began, capture.now, true, false);
    return capture.tracker.backup_due().value() - capture.now.steady;
  };
  for (const Duration wait : {2s, 4s, 8s, 16s, 32s, 60s, 60s})
    EXPECT_EQ(wait_after_failure(5s), wait);
  EXPECT_EQ(wait_after_failure(30s), 200s) << "a long snapshot has loaded its member";
  EXPECT_EQ(capture.back_up(1s), 10s) << "failures do not count as extra backups";
  EXPECT_EQ(wait_after_failure(1s), 2s);
}

TEST(CaptureTracker, NoticesAMemberThatFallsBehindTheLeader) {
  TrackedCapture capture;
  for (int step = 0; step < 10; ++step) {
    capture.wait(10s);
    capture.report.log.revision = 100 + 10 * step;
    capture.send(105 + 10 * step);
    EXPECT_FALSE(capture.tracker.is_stuck(capture.now.steady)) << "it keeps up";
  }
  capture.wait(30s);
  capture.send(300);
  EXPECT_EQ(capture.tracker.facts(capture.now.wall).lag_revisions, 110);
  EXPECT_FALSE(capture.tracker.is_stuck(capture.now.steady)) << "it may be sending a huge revision";
  EXPECT_TRUE(capture.tracker.is_stuck(capture.now.steady + 3min));
  capture.pulse({}, 1);
  EXPECT_TRUE(capture.tracker.is_stuck(capture.now.steady)) << "the member does not answer";
}

TEST(CaptureTracker, LeavesAGapAfterTwoFailuresAtOneRevision) {
  TrackedCapture capture;
  const auto fail_at = [&capture](std::int64_t stored, std::int64_t leader) {
    capture.report.log.stored_revision = capture.report.log.revision = stored;
    capture.send(leader);
    capture.tracker.fail("its process has ended");
    return capture.tracker.must_skip_backlog();
  };
  EXPECT_FALSE(fail_at(100, 100));
  EXPECT_FALSE(fail_at(100, 100)) << "it had everything";
  EXPECT_FALSE(fail_at(101, 102)) << "it has made progress";
  EXPECT_TRUE(fail_at(101, 102));
  EXPECT_FALSE(fail_at(103, 104));
  capture.tracker.fail("its process cannot be started");
  EXPECT_FALSE(capture.tracker.must_skip_backlog()) << "it did not ask etcd";
}

TEST(CaptureTracker, HasAnIdleDatabaseMeasuredWhenItShrinks) {
  TrackedCapture capture;
  capture.report.basis = {.member = MemberId{2}, .database_bytes = 600'000'000};
  capture.send();
  EXPECT_FALSE(capture.pulse(590'000'000));
  EXPECT_TRUE(capture.pulse(20'000));
}

TEST(CaptureTracker, TheLagCountsAgainAfterTheClockWasSetBack) {
  TrackedCapture capture;
  capture.now.wall += 1'000h;
  capture.send();
  capture.now.wall -= 1'000h;
  capture.report.has_unsaved = true;
  capture.send();
  EXPECT_EQ(capture.lag(), 1h);
}

TEST(CaptureTracker, HasTheWatchedMemberCheckedOnceWhenItIsCutOff) {
  const struct {
    std::int64_t leader, member;
    std::uint32_t missed;
    Duration after;
    bool checks;
  } rounds[] = {{105, 100, 0, 1s, false}, {110, 105, 0, 1s, false}, {115, 105, 0, 1s, true},
                {120, 105, 0, 9s, false}, {120, 120, 0, 1s, false}, {120, 120, 1, 1s, true},
                {120, 120, 0, 1s, false}, {120, 120, 1, 1s, false}, {120, 120, 2, 3s, true}};
  TrackedCapture capture;
  capture.send();
  model::Observation seen;
  seen.members.resize(2);
  seen.members[0].missed = 1;
  auto& watched = seen.members[1];
  watched.entry.name = "b";
  for (const auto& round : rounds) {
    capture.wait(round.after);
    ++seen.pulse_rounds;
    watched.missed = round.missed;
    watched.status = model::StatusSample();
    watched.status->revision = round.member;
    for (const bool expected : {round.checks, false}) {
      EXPECT_EQ(capture.tracker.add_pulse(seen, round.leader, capture.now.steady), expected)
          << "round " << seen.pulse_rounds;
    }
  }
}

TEST(CaptureTracker, ExtraBackupsBackOff) {
  TrackedCapture capture;
  capture.report.need = BackupNeed::kBase;
  capture.send();
  EXPECT_LE(capture.tracker.backup_due().value(), capture.now.steady);
  EXPECT_EQ(capture.finding(), "");
  for (const auto wait : {10s, 20s, 40s, 80s}) EXPECT_EQ(capture.back_up(1s), wait);
  EXPECT_THAT(capture.finding(), testing::HasSubstr("has needed 4 in the last hour"));
  capture.wait(2h);
  EXPECT_EQ(capture.back_up(1min), 10min) << "a large snapshot";
}

TEST(CaptureTracker, ReportsAStallUntilChangesAreStoredAgain) {
  TrackedCapture capture;
  capture.send();
  EXPECT_EQ(capture.tracker.logged_since(), 50);
  capture.tracker.fail("its process hangs");
  for (const auto state : {CaptureState::kStarting, CaptureState::kCatchingUp}) {
    capture.report.log.state = state;
    capture.send();
    EXPECT_EQ(capture.finding(), "The change log of prod has stalled: its process hangs.");
    EXPECT_FALSE(capture.tracker.is_whole());
    EXPECT_EQ(capture.tracker.logged_since(), std::nullopt);
  }
  capture.report.log.state = CaptureState::kCapturing;
  capture.send();
  EXPECT_EQ(capture.finding(), "");
  EXPECT_TRUE(capture.tracker.is_whole());

  capture.report.log = {.state = CaptureState::kStalled, .why = "no space"};
  capture.send();
  EXPECT_THAT(capture.finding(false), testing::HasSubstr("no space"));
  capture.report.lacks_cluster = true;
  capture.send();
  EXPECT_NE(capture.finding(true), "");
  EXPECT_EQ(capture.finding(false), "") << "the outage has its own alert";
}

}  // namespace
}  // namespace etcdmon::archiver
