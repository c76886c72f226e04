#include "backup/changes/recorder.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "backup/changes/coverage.hpp"
#include "backup/testing/records.hpp"

namespace etcdmon::backup {
namespace {

using namespace std::chrono_literals;

// A recorder whose watch is played by the test. A revision's change is a put of "k".
struct WatchPlay {
  explicit WatchPlay(const Spool::Options& options = {}) : spool(options) {
    recorder.emplace(spool, std::nullopt);
  }

  std::int64_t connect(std::int64_t revision, bool has_compacted = false, std::uint64_t id = 7) {
    now.wall += 1s;
    return recorder->connect(
        {ClusterId{id}, revision, now.wall, {MemberId{1}, revision, database_bytes}}, has_compacted,
        now);
  }
  ChangeBatch batch(const std::vector<std::int64_t>& revisions, std::int64_t header = 0) const {
    ChangeBatch made{.member_revision = header == 0 ? revisions.back() : header};
    for (const auto revision : revisions)
      made.changes.push_back({.key = "k", .value = value, .revision = revision, .lease = lease});
    return made;
  }
  bool send(const std::vector<std::int64_t>& revisions, std::int64_t header = 0) {
    return recorder->add(batch(revisions, header), now);
  }
  void store() {
    while (const auto* const segment = spool.front(now.steady)) {
      stored.push_back(*segment);
      spool.pop();
    }
  }
  void close() {
    recorder->close_segment(now.steady);
    store();
  }
  // Loses the open segment.
  void kill() {
    store();
    spool = Spool({});
    recorder.emplace(spool, stored.back().name);
  }
  snapshot::Segment last() const { return snapshot::Segment::read(stored.back().bytes).value(); }
  // "start: 10; start: 11 12+2 13L": each segment, with more than one change and lateness.
  std::string text() {
    close();
    std::string all;
    for (const auto& segment : stored) {
      all += fmt::format("{}{}:", all.empty() ? "" : "; ", name_of(segment.name.chain.cause));
      const auto read = snapshot::Segment::read(segment.bytes).value();
      for (const auto& revision : read.revisions()) {
        int changes = 0;
        revision.visit([&changes](const auto&) { ++changes; });
        all += fmt::format(" {}{}{}", revision.stamp.revision,
                           changes > 1 ? fmt::format("+{}", changes) : "",
                           revision.stamp.is_late ? "L" : "");
      }
    }
    return all;
  }

  Spool spool;
  std::optional<Recorder> recorder;
  Now now{.steady = {}, .wall = test::kNow};
  std::string value = "v";
  std::int64_t lease = 0;
  std::int64_t database_bytes = 20'000;
  std::vector<FinishedSegment> stored;
};

// Each begins with the revisions 10 and 11 stored.
const struct {
  const char* name;
  void (*play)(WatchPlay&);
  const char* then;
} kWatchCases[] = {
    {"idle", [](WatchPlay&) {}, ""},
    {"a transaction is one revision", [](WatchPlay& p) { p.send({12, 12, 12}); }, "; start: 12+3"},
    {"a broken watch is repeated once",
     [](WatchPlay& p) {
       p.connect(12);
       p.recorder->note_broken_watch();
       EXPECT_EQ(p.connect(12), 11);
       p.send({11, 12});
     },
     "; start: 12L"},
    {"and again if it has made progress",
     [](WatchPlay& p) {
       p.connect(13);
       p.recorder->note_broken_watch();
       p.connect(13);
       p.send({11, 12}, 13);
       p.recorder->note_broken_watch();
       EXPECT_EQ(p.connect(13), 12);
     },
     "; start: 12L"},
    {"a revision that fails twice is not requested by the next chain either",
     [](WatchPlay& p) {
       for (int attempt = 0; attempt < 2; ++attempt) {
         p.connect(12);
         p.recorder->note_broken_watch();
       }
       EXPECT_EQ(p.connect(12), 13);
       EXPECT_EQ(p.connect(12), 13);
       p.send({13});
       EXPECT_EQ(p.connect(13), 13) << "now it has a revision to compare";
     },
     "; behind: 13"},
    {"the database has grown too much meanwhile",
     [](WatchPlay& p) {
       p.database_bytes += 600'000'000;
       EXPECT_EQ(p.connect(2'000), 2'001);
       p.send({2'001});
     },
     "; behind: 2001"},
    {"a storm began while the process was paused",
     [](WatchPlay& p) {
       p.now.steady += 10s;
       p.send({12});
       EXPECT_TRUE(p.recorder->needs_size());
       p.recorder->measure({MemberId{1}, 2'000, 600'000'000});
       EXPECT_FALSE(p.send({13}));
     },
     "; start: 12L"},
    {"a huge deletion is on its way",
     [](WatchPlay& p) {
       p.recorder->measure({MemberId{1}, 100, 600'000'000});
       EXPECT_TRUE(p.send({12}));
     },
     "; start: 12"},
    {"a missing revision",
     [](WatchPlay& p) {
       EXPECT_FALSE(p.send({13}));
       EXPECT_EQ(p.connect(13), 13);
       p.send({13});
     },
     "; skipped: 13L"},
    {"a restart catches up",
     [](WatchPlay& p) {
       p.send({12});
       p.kill();
       EXPECT_EQ(p.connect(13), 11);
       p.send({11, 12, 13});
       p.send({14});
     },
     "; start: 12L 13L 14"},
    {"restored to an earlier revision",
     [](WatchPlay& p) {
       EXPECT_EQ(p.connect(5), 5);
       p.send({5});
     },
     "; restored: 5L"},
    {"restored, and written to until it has passed the log",
     [](WatchPlay& p) {
       p.kill();
       p.connect(12);
       p.value = "w";
       EXPECT_FALSE(p.send({11, 12}));
       p.connect(12);
       p.send({12});
     },
     "; restored: 12L"},
    {"another cluster",
     [](WatchPlay& p) {
       p.connect(11, false, 8);
       p.send({11});
     },
     "; restored: 11L"},
    {"a compaction has removed the last revision",
     [](WatchPlay& p) {
       p.connect(12, true);
       EXPECT_FALSE(p.send({12}));
       p.connect(12);
       p.send({12});
     },
     "; compacted: 12L"},
    {"the same in an idle cluster",
     [](WatchPlay& p) {
       p.connect(11, true);
       p.recorder->note_silence();
       p.connect(11, true);
       p.send({12});
     },
     "; compacted: 12"},
    {"a compaction has left the last revision whole",
     [](WatchPlay& p) {
       p.connect(12, true);
       p.send({11, 12});
     },
     "; start: 12L"},
    {"as far behind as allowed", [](WatchPlay& p) { EXPECT_EQ(p.connect(10'011), 11); }, ""},
    {"further behind",
     [](WatchPlay& p) {
       EXPECT_EQ(p.connect(10'012), 10'013);
       p.send({10'013});
     },
     "; behind: 10013"},
    {"it falls behind while it runs",
     [](WatchPlay& p) {
       EXPECT_FALSE(p.send({12}, 20'000));
       p.connect(20'000);
       p.send({20'001});
     },
     "; start: 12L; behind: 20001"},
    {"behind because of the storage",
     [](WatchPlay& p) {
       p.recorder->blame_storage();
       p.connect(20'000);
       p.send({20'001});
     },
     "; storage: 20001"},
    {"the clock was set back",
     [](WatchPlay& p) {
       p.now.wall -= 1h;
       p.connect(11);
       p.send({11});
     },
     "; clock: 11L"},
    {"the clock was ahead for a while",
     [](WatchPlay& p) {
       p.now.wall += 1'000h;
       p.send({12});
       p.now.wall -= 1'000h;
       EXPECT_FALSE(p.send({13}));
       p.connect(13);
       p.send({13});
     },
     "; start: 12; clock: 13L"},
    {"the same before a restart",
     [](WatchPlay& p) {
       p.now.wall += 1'000h;
       p.send({12});
       p.close();
       p.kill();
       p.now.wall -= 1'000h;
       p.connect(12);
       p.send({12});
     },
     "; start: 12; clock: 12L"},
    {"the member was cut off, and catches up",
     [](WatchPlay& p) {
       p.recorder->note_read(p.now.steady);
       p.now.steady += 2s;
       p.recorder->note_read(p.now.steady);
       p.send({12});
       EXPECT_TRUE(p.recorder->needs_confirmation());
       p.recorder->confirm({ClusterId{7}, 13, p.now.wall});
       p.send({13});
       p.send({14});
     },
     "; start: 12L 13L 14"},
    {"the member answers a read in time",
     [](WatchPlay& p) {
       p.recorder->note_read(p.now.steady);
       p.send({12});
       p.recorder->confirm({ClusterId{7}, 13, p.now.wall});
       p.now.steady += 2s;
       p.send({13});
     },
     "; start: 12 13"},
    {"the process was paused",
     [](WatchPlay& p) {
       p.now.steady += 10s;
       p.send({12});
       p.recorder->confirm({ClusterId{7}, 13, p.now.wall});
       p.send({13});
       p.send({14});
     },
     "; start: 12L 13L 14"},
};

TEST(Recorder, ContinuesAChainOnlyIfNothingIsMissing) {
  for (const auto& row : kWatchCases) {
    SCOPED_TRACE(row.name);
    WatchPlay play;
    EXPECT_EQ(play.connect(10), 10);
    play.send({10});
    play.send({11});
    play.close();
    row.play(play);
    EXPECT_EQ(play.text(), std::string("start: 10L; start: 11") + row.then);
  }
}

TEST(Recorder, AChainWithoutARevisionCannotBeCompared) {
  WatchPlay play;
  play.connect(10);
  play.connect(10);
  EXPECT_EQ(play.recorder->chain()->number, 1U);
  EXPECT_EQ(play.connect(12), 12);
  EXPECT_EQ(play.recorder->chain()->number, 2U);

  WatchPlay empty;
  EXPECT_EQ(empty.connect(1), 2);
  EXPECT_EQ(empty.connect(3), 2);
  empty.send({2, 3});
  EXPECT_EQ(empty.text(), "start: 2L; start: 3L");
}

TEST(Recorder, ChecksForACompactionOnlyWhileItIsBehind) {
  WatchPlay play;
  play.connect(10);
  play.send({10});
  EXPECT_FALSE(play.recorder->may_lack_deletions(play.batch({11})));
  EXPECT_TRUE(play.recorder->may_lack_deletions(play.batch({11, 12})));
  play.connect(12);
  EXPECT_FALSE(play.recorder->may_lack_deletions(play.batch({10, 11}, 12))) << "it is compared";
  play.send({10, 11}, 12);
  EXPECT_TRUE(play.recorder->may_lack_deletions(play.batch({12}))) << "the last batch";
}

TEST(Recorder, ASegmentClaimsOnlyTheTimeThatItIsKnownToCover) {
  WatchPlay play;
  play.connect(10);
  play.send({10});
  const auto connected = play.now.wall;
  play.now.wall += 30s;
  play.send({11}, 13);
  play.recorder->confirm({ClusterId{7}, 13, play.now.wall});
  play.close();
  EXPECT_EQ(play.stored.back().name.until, connected);
  play.send({12, 13});
  play.close();
  EXPECT_EQ(play.stored.back().name.until, play.now.wall);
}

TEST(Recorder, LateChangesGetASegmentThatSaysSo) {
  for (const bool is_encrypted : {false, true}) {
    WatchPlay play({.is_encrypted = is_encrypted});
    play.connect(10);
    play.send({10});
    play.send({11});
    play.now.wall += 1min;
    play.connect(13);
    play.send({11, 12, 13});
    play.send({14});
    EXPECT_EQ(play.text(), "start: 10L; start: 11; start: 12L 13L; start: 14");
    std::vector<StoredSegment> segments;
    for (const auto& each : play.stored) segments.push_back({each.name});
    EXPECT_THAT(coverage_of(segments, {}).stretches.at(0).late,
                testing::ElementsAre(LateSpan{test::kNow + 1s, play.now.wall, 11, 13}));
  }
}

TEST(Recorder, JoinsTheLaterChainOfAnotherMonitor) {
  WatchPlay own;
  WatchPlay other;
  other.now.wall += 1s;
  for (auto* const play : {&own, &other}) {
    play->connect(10);
    play->send({10, 11});
    play->close();
  }
  own.recorder->join(other.stored.back().name);
  EXPECT_FALSE(own.send({12}));
  EXPECT_EQ(own.connect(12), 11);
  EXPECT_TRUE(own.send({11, 12}));
  EXPECT_EQ(own.recorder->chain(), other.recorder->chain());
}

TEST(Spool, ClosesAFullSegmentBetweenRevisionsAndHasALimit) {
  WatchPlay play({.segment_bytes = 1'000, .limit = 300});
  play.value.assign(600, 'x');
  play.connect(10);
  play.send({10});
  EXPECT_FALSE(play.spool.is_full());
  play.send({11, 12, 12, 13, 14, 15});
  EXPECT_TRUE(play.spool.is_full());
  EXPECT_EQ(play.text(), "start: 10L; start: 11L 12+2L; start: 13L 14L; start: 15L");
  EXPECT_FALSE(play.spool.is_full());
}

TEST(Spool, EachSegmentHasItsLeasesAndEachIsRequestedOnce) {
  using snapshot::SegmentLease;
  WatchPlay play;
  play.lease = 5;
  play.connect(10);
  play.send({10});
  play.store();
  EXPECT_TRUE(play.stored.empty()) << "it waits for the TTL";
  EXPECT_EQ(play.spool.unknown_lease(), 5);
  play.spool.set_lease({5, 900});
  play.send({11});
  EXPECT_EQ(play.spool.unknown_lease(), std::nullopt);
  play.close();
  EXPECT_THAT(play.last().leases(), testing::ElementsAre(SegmentLease{5, 900}));

  play.lease = 6;
  play.send({12});
  play.close();
  play.now.steady += Spool::kLeaseWait;
  play.store();
  EXPECT_EQ(play.last().last().revision, 12) << "without its lease";
  play.spool.set_lease({6, 30});
  play.lease = 0;
  play.send({13});
  play.close();
  EXPECT_THAT(play.last().leases(), testing::ElementsAre(SegmentLease{6, 30}));
}

TEST(Spool, AnEncryptedSegmentRevealsLittleOfItsValuesAndCanBeContinued) {
  WatchPlay play({.is_encrypted = true});
  play.connect(10);
  play.send({10});
  play.kill();
  EXPECT_EQ(play.stored.back().name.mark.size(), 4U);
  play.connect(11);
  EXPECT_TRUE(play.send({10, 11}));
}

}  // namespace
}  // namespace etcdmon::backup
