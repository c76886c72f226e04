#include "backup/changes/coverage.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "backup/changes/room.hpp"
#include "backup/changes/status.hpp"
#include "backup/page.hpp"
#include "backup/testing/records.hpp"

namespace etcdmon::backup {
namespace {

using namespace std::chrono_literals;

WallTime at_hour(int hour) {
  return test::kNow + std::chrono::hours(hour);
}

// Revision 100 is written at hour 0, and ten more each hour. Each hour has a segment of 100 bytes.
struct StoredLog {
  Chain chain{.number = 1, .began = at_hour(0), .cluster = ClusterId{7}};
  std::vector<StoredSegment> segments{};
  std::vector<BackupRecord> backups{};
  ChangeLogSettings settings{};
  WallTime now = at_hour(6);
  Uptime uptime{"boot", 6h};

  StoredLog() {
    add(100, 100, 0);
    for (int hour = 1; hour <= 6; ++hour) add(91 + 10 * hour, 100 + 10 * hour, hour);
    back_up(100, 0);
  }
  void add(std::int64_t first, std::int64_t last, int hour) {
    segments.push_back({{chain, first, last, at_hour(hour), "ab12"}, 100});
  }
  BackupRecord& back_up(std::int64_t revision, int hour) {
    return backups.emplace_back(BackupRecord{.name = fmt::format("r{}", revision),
                                             .taken_at = at_hour(hour),
                                             .uptime = {"boot", std::chrono::hours(hour)},
                                             .revision = revision,
                                             .cluster_id = chain.cluster});
  }
  void wait_until(int hour) {
    now = at_hour(hour);
    uptime.time = std::chrono::hours(hour);
  }
  void begin(ChainCause cause, int hour) {
    chain = {chain.number + 1, at_hour(hour), chain.cluster, cause};
  }
  ChangeLogStatus status() const {
    return status_of(coverage_of(segments, backups), backups, settings);
  }
  // "0-6h r100-160, gap 6-7h"
  std::string text() const {
    const auto hour = [](WallTime time) { return (time - test::kNow) / 1h; };
    const auto log = status();
    std::string all;
    for (const auto& each : log.covered) {
      all += fmt::format("{}-{}h r{}-{}; ", hour(each.from), hour(each.until), each.first_revision,
                         each.last_revision);
    }
    for (const auto& gap : log.gaps)
      all += fmt::format("gap {}-{}h: {}; ", hour(gap.from), hour(gap.until), gap.why);
    if (log.open_gap) all += fmt::format("gap from {}h; ", hour(log.open_gap->from));
    return all;
  }
};

std::string last_revisions(const std::vector<StoredSegment>& segments) {
  std::string all;
  for (const auto& segment : segments) all += fmt::format("{} ", segment.name.last);
  return all;
}

TEST(SegmentName, IsReadAsItWasWrittenAndNothingElseIs) {
  const std::string file =
      "3.20270102T052043.120Z.cdf818194e3a8c32.compacted-r5-r17-20270102T052143.000Z-00ab.log.gz";
  for (const auto& name : {file, file + ".age"})
    EXPECT_EQ(to_string(parse_segment_name(name).value()), name);
  const auto name = parse_segment_name(file).value();
  EXPECT_EQ(name.chain.cause, ChainCause::kCompacted);
  EXPECT_EQ(name.until - name.chain.began, 59'880ms);
  EXPECT_EQ(name.last, 17);
  const std::pair<std::string, std::string> changes[] = {{"r5", "r05"},
                                                         {"r5", "r18"},
                                                         {"r5", "r0"},
                                                         {"r5", ""},
                                                         {"3.2", "03.2"},
                                                         {"0102T", "1302T"},
                                                         {"compacted", "x"},
                                                         {"00ab", "../b"},
                                                         {".gz", ".gz.tmp"},
                                                         {".log.gz", ""},
                                                         {"r17", "r9223372036854775807"}};
  for (const auto& [from, to] : changes) {
    auto other = file;
    other.replace(other.find(from), from.size(), to);
    EXPECT_EQ(parse_segment_name(other), std::nullopt) << other;
  }
}

TEST(Coverage, JoinsOnlyWhatBelongsTogether) {
  const struct {
    const char* name;
    void (*change)(StoredLog&);
    const char* text;
  } table[] = {
      {"whole", [](StoredLog&) {}, "0-6h r100-160; "},
      {"an overlap", [](StoredLog& l) { l.add(125, 145, 4); }, "0-6h r100-160; "},
      {"no backup", [](StoredLog& l) { l.backups.clear(); }, ""},
      {"a damaged backup",
       [](StoredLog& l) {
         l.backups[0].verification.state = Verification::State::kFailed;
         l.back_up(125, 3);
       },
       "3-6h r125-160; "},
      {"another cluster's backup", [](StoredLog& l) { l.backups[0].cluster_id = ClusterId{8}; },
       ""},
      {"a backup from before the chain", [](StoredLog& l) { l.backups[0].taken_at -= 1s; }, ""},
      {"a backup of an idle cluster", [](StoredLog& l) { l.back_up(160, 12); }, "0-12h r100-160; "},
      {"a backup after a restore that the monitor has not seen",
       [](StoredLog& l) {
         l.backups.clear();
         l.back_up(130, 7);
       },
       ""},
      {"a missing file", [](StoredLog& l) { l.segments.erase(l.segments.begin() + 3); },
       "0-2h r100-120; gap from 2h; "},
      {"a missing file, and a later backup",
       [](StoredLog& l) {
         l.segments.erase(l.segments.begin() + 3);
         l.back_up(150, 5);
       },
       "0-2h r100-120; 5-6h r150-160; gap 2-5h: the files with revisions 121 to 130 are missing; "},
      {"restored with the same id and revisions",
       [](StoredLog& l) {
         l.begin(ChainCause::kRestored, 7);
         l.add(100, 160, 8);
         l.back_up(160, 8);
       },
       "0-6h r100-160; 8-8h r160-160; gap 6-8h: the cluster was restored or replaced; "},
      {"the clock was ahead",
       [](StoredLog& l) {
         l.add(161, 170, 1'000);
         l.begin(ChainCause::kClock, 8);
         l.add(171, 180, 9);
         l.back_up(171, 8);
       },
       "0-8h r100-170; 8-9h r171-180; gap 8-8h: the monitor's clock was set back; "},
      {"the clock is behind",
       [](StoredLog& l) {
         l.begin(ChainCause::kClock, -50);
         l.add(161, 170, -49);
       },
       "0-0h r100-160; gap from 0h; "},
      {"an empty cluster",
       [](StoredLog& l) {
         l.segments.clear();
         l.add(2, 5, 1);
         l.back_up(1, -9);
       },
       "0-1h r1-5; "},
  };
  for (const auto& row : table) {
    StoredLog log;
    row.change(log);
    EXPECT_EQ(log.text(), row.text) << row.name;
  }
}

TEST(ChangeRoom, DeletesTheOldestSoThatTheRestContinuesABackup) {
  const struct {
    const char* name;
    void (*change)(StoredLog&);
    const char* expired;
  } table[] = {
      {"enough room", [](StoredLog&) {}, ""},
      {"exactly full", [](StoredLog& l) { l.settings.max_size = {700}; }, ""},
      {"up to the next backup", [](StoredLog& l) { l.settings.max_size = {550}; }, "100 110 120 "},
      {"never after the newest backup", [](StoredLog& l) { l.settings.max_size = {1}; },
       "100 110 120 130 140 "},
      {"old", [](StoredLog& l) { l.wait_until(7 * 24 + 3); }, "100 110 120 "},
      {"partly old", [](StoredLog& l) { l.wait_until(7 * 24 + 2); }, "100 "},
      {"the clock has jumped ahead", [](StoredLog& l) { l.now = at_hour(1'000); }, ""},
      {"the same after a reboot, with weekly backups from other machines",
       [](StoredLog& l) {
         for (int week = 1; week <= 4; ++week) l.back_up(50 - week, -7 * 24 * week).uptime = {};
         l.now = at_hour(1'000);
         l.uptime.boot = "next";
       },
       ""},
      {"the same without a backup",
       [](StoredLog& l) {
         l.backups.clear();
         l.now = at_hour(1'000);
       },
       ""},
      {"old, although the clock was set back",
       [](StoredLog& l) {
         l.wait_until(7 * 24 + 3);
         l.now = at_hour(7);
       },
       "100 110 120 "},
      {"as old as the backup after a gap",
       [](StoredLog& l) {
         l.begin(ChainCause::kRestored, 7);
         l.add(10, 20, 8);
         l.back_up(10, 7);
         l.wait_until(7 * 24 + 7);
       },
       "100 110 120 130 140 150 160 "},
      {"its backup is not listed", [](StoredLog& l) { l.backups.erase(l.backups.begin()); }, ""},
      {"the capture resumes from the last one",
       [](StoredLog& l) {
         l.back_up(160, 6);
         l.wait_until(1'000);
       },
       "100 110 120 130 140 150 "},
      {"a later chain without a backup has values",
       [](StoredLog& l) {
         l.begin(ChainCause::kBehind, 7);
         l.add(900, 910, 7);
         l.add(911, 920, 8);
       },
       ""},
  };
  for (const auto& row : table) {
    StoredLog log;
    log.back_up(125, 3);
    log.back_up(145, 5);
    row.change(log);
    const auto coverage = coverage_of(log.segments, log.backups);
    EXPECT_EQ(
        last_revisions(expired_segments(coverage, log.backups, log.settings, log.now, log.uptime)),
        row.expired)
        << row.name;
  }
}

TEST(ChangeRoom, FindsTheSegmentsBeforeAllBackups) {
  const struct {
    const char* name;
    void (*change)(StoredLog&);
    const char* found;
  } table[] = {
      {"no backup", [](StoredLog&) {}, ""},
      {"the first backup", [](StoredLog& l) { l.back_up(100, 0); }, ""},
      {"a later backup", [](StoredLog& l) { l.back_up(125, 3); }, "100 110 120 "},
      {"the capture resumes from the last one", [](StoredLog& l) { l.back_up(900, 9); },
       "100 110 120 130 140 150 "},
      {"a later chain without a backup has values",
       [](StoredLog& l) {
         l.back_up(100, 0);
         l.begin(ChainCause::kBehind, 7);
         l.add(900, 910, 7);
         l.add(911, 920, 8);
       },
       ""},
  };
  for (const auto& row : table) {
    StoredLog log;
    log.backups.clear();
    row.change(log);
    const auto coverage = coverage_of(log.segments, log.backups);
    EXPECT_EQ(last_revisions(segments_before_backups(coverage, log.backups)), row.found)
        << row.name;
  }
}

TEST(ChangeRoom, FollowsTheLargestBackup) {
  const std::vector<BackupRecord> backups{{.bytes = 20'000}, {.bytes = 100'000'000}};
  EXPECT_EQ(room_for_changes({}, std::span(backups).first(1)), 256'000'000U);
  EXPECT_EQ(room_for_changes({}, backups), 1'200'000'000U);
}

TEST(ChangeRoom, IsDescribedBeforeItIsUsed) {
  const std::vector<BackupRecord> large{{.bytes = 100'000'000}};
  EXPECT_EQ(describe_room({}, {}),
            "up to 256 MB, or twelve times the largest backup if that is more, and up to 6 extra "
            "backups");
  EXPECT_EQ(describe_room({.keep_count = 1}, large),
            "up to 1.2 GB (twelve times the largest backup), and up to 1 extra backup");
  EXPECT_EQ(describe_room({.interval = 0h, .changes = {.max_size = {500'000'000}}}, large),
            "up to 500 MB");
}

TEST(ChangeRoom, AsksForABackupWhenTheLogNeedsOne) {
  using enum BackupNeed;
  const struct {
    const char* name;
    void (*change)(StoredLog&);
    BackupNeed need;
    bool is_full;
    bool has_gap;
  } table[] = {
      {"whole", [](StoredLog&) {}, kNone, false, false},
      {"a quarter", [](StoredLog& l) { l.settings.max_size = {2'800}; }, kNone, false, false},
      {"more", [](StoredLog& l) { l.settings.max_size = {2'796}; }, kRoom, false, false},
      {"full", [](StoredLog& l) { l.settings.max_size = {699}; }, kRoom, true, false},
      {"full, and then a backup of changes that are not stored",
       [](StoredLog& l) {
         l.settings.max_size = {699};
         l.back_up(500, 6);
       },
       kNone, false, false},
      {"a new chain", [](StoredLog& l) { l.begin(ChainCause::kBehind, 6); }, kBase, false, true},
      {"a lost file", [](StoredLog& l) { l.segments.pop_back(); }, kBase, false, true},
  };
  for (const auto& row : table) {
    SCOPED_TRACE(row.name);
    StoredLog log;
    row.change(log);
    const auto plan = plan_room(log.segments, log.backups, {log.chain, 161, 100}, log.settings,
                                log.now, log.uptime);
    EXPECT_EQ(plan.need, row.need);
    EXPECT_EQ(plan.is_full, row.is_full);
    EXPECT_EQ(plan.open_gap.has_value(), row.has_gap);
    EXPECT_EQ(plan.base_revision.has_value(), row.need != kBase);
  }
}

TEST(ChangeLogStatus, IsProvenOnlyAsFarAsEachBackupProvesIt) {
  using enum ChangeProof::State;
  const struct {
    ChangeProof first;
    ChangeProof second;
    const char* text;
  } table[] = {
      {{}, {}, "160; not proven: no later backup"},
      {{kProven, 101, 120}, {}, "160; proven until 2025-11-24T18:00:00Z\n"},
      {{kProven, 101, 120}, {kProven, 121, 140}, "160; proven until 2025-11-24T20:00:00Z\n"},
      {{kProven, 101, 120}, {kNotProven, 121, 140, "no key"}, "Z; then not proven: no key"},
      {{kNotProven, 101, 120, "no key"}, {kProven, 121, 140}, "160; not proven: no key"},
      {{kProven, 101, 120}, {kFailed, 121, 140, "bad"}, "FAILED for revisions 121 to 140: bad"},
  };
  for (const auto& row : table) {
    StoredLog log;
    log.back_up(120, 2).verification.changes = row.first;
    log.back_up(140, 4).verification.changes = row.second;
    EXPECT_THAT(to_text(log.status()), testing::HasSubstr(row.text));
  }
}

TEST(ChangeLogStatus, DoesNotCallALateTimeCovered) {
  StoredLog log;
  log.segments[3].name.mark = "ab123";
  EXPECT_EQ(log.text(), "0-2h r100-120; 3-6h r130-160; ");
  const auto status = log.status();
  EXPECT_THAT(to_text(status), testing::HasSubstr("revisions 121 to 130: stored without their"));
  EXPECT_EQ(stored_stretches(status), StoredLog().status().covered);
  EXPECT_EQ(parse_change_log_status(to_json_text(status)).value(), status);
}

TEST(ChangeLogStatus, DoesNotCallATimeAfterTheLastProofProven) {
  StoredLog log;
  log.back_up(120, 2).verification.changes = {ChangeProof::State::kProven, 101, 120};
  log.segments[3].name.mark = "ab123";
  const auto covered = log.status().covered;
  ASSERT_EQ(covered.size(), 2U);
  EXPECT_EQ(covered[0].proof, "proven");
  EXPECT_EQ(covered[1].proof, "not_proven");
  EXPECT_FALSE(covered[1].proven_until);
}

TEST(ChangeLogStatus, DoesNotListTheSecondsOfARestart) {
  StoredLog log;
  log.segments[3].name.mark = "ab123";
  log.segments[3].name.until = at_hour(2) + 2s;
  ASSERT_EQ(log.status().late.size(), 1U);
  EXPECT_EQ(to_text(log.status()), to_text(StoredLog().status()));
}

TEST(ChangeLogRoom, KeepsTheChangesSinceTheVerifiedBackupWhileANewerOneIsPending) {
  StoredLog log;
  log.settings.max_size = {1};
  log.back_up(120, 2).verification.state = Verification::State::kRestored;
  log.back_up(140, 4);
  const auto expired = [&log] {
    return last_revisions(expired_segments(coverage_of(log.segments, log.backups), log.backups,
                                           log.settings, log.now, log.uptime));
  };
  EXPECT_EQ(expired(), "100 110 120 ");
  log.backups.back().verification.state = Verification::State::kRestored;
  EXPECT_EQ(expired(), "100 110 120 130 140 ");
}

TEST(ChangeLogStatus, NamesTheRoomThatGivesTheWeek) {
  StoredLog log;
  for (auto& segment : log.segments) segment.bytes = 10'000'000;
  const auto shortfall = shortfall_of(log.status()).value();
  EXPECT_EQ(std::chrono::floor<std::chrono::hours>(shortfall.lasts), 25h);
  EXPECT_THAT(to_text(log.status()), testing::HasSubstr("`backup.changes.max_size` to 2300MB"));
  log.settings.max_size = {shortfall.needed_bytes};
  EXPECT_FALSE(shortfall_of(log.status()));
  log.settings.max_size = {};
  log.segments.resize(2);
  EXPECT_FALSE(shortfall_of(log.status())) << "one busy hour says little";
}

TEST(ChangeLogStatus, SurvivesTheWayToTheMonitor) {
  StoredLog log;
  log.begin(ChainCause::kCompacted, 7);
  log.add(200, 210, 8);
  log.back_up(205, 8);
  log.begin(ChainCause::kBehind, 9);
  log.add(900, 910, 9);
  CaptureReport report{.log = log.status(),
                       .need = BackupNeed::kBase,
                       .stored_until = at_hour(9),
                       .listed_at = at_hour(9),
                       .basis = {MemberId{0xab}, 20'480, 312},
                       .has_unsaved = true};
  report.log.state = CaptureState::kAwaitingBackup;
  EXPECT_EQ(parse_capture_report(to_json_text(report)).value(), report);
  EXPECT_FALSE(parse_capture_report(to_json_text(report.log)));
  EXPECT_FALSE(parse_capture_report("{"));
}

TEST(ChangeLogStatus, ShortensTheRecoveryPoint) {
  StoredLog log;
  log.backups[0].verification.state = Verification::State::kRestored;
  BackupsPage page{.backups = log.backups, .changes = log.status()};
  EXPECT_EQ(recovery_point(page, at_hour(8)), 2h);
  page.changes.lag = 0s;
  EXPECT_EQ(recovery_point(page, at_hour(8)), 0s) << "nothing was written since";
  page.changes.open_gap.emplace();
  EXPECT_EQ(recovery_point(page, at_hour(8)), 2h);
  page.changes.covered[0].proof = "failed";
  EXPECT_EQ(recovery_point(page, at_hour(8)), 8h);
}

TEST(ChangeLogStatus, KnowsThatAClusterWithoutWritesWouldLoseNothing) {
  StoredLog log;
  log.backups[0].verification.state = Verification::State::kRestored;
  BackupsPage page{.backups = log.backups};
  page.changes.state = CaptureState::kCapturing;
  page.changes.lag = 0s;
  page.changes.revision = log.backups[0].revision;
  EXPECT_EQ(recovery_point(page, at_hour(8)), 0s);
  page.changes.revision = log.backups[0].revision + 1;
  EXPECT_EQ(recovery_point(page, at_hour(8)), 8h);
}

}  // namespace
}  // namespace etcdmon::backup
