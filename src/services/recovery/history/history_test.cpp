#include <sstream>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "recovery/history/change_filter.hpp"
#include "recovery/history/change_log_reader.hpp"
#include "recovery/history/change_spool.hpp"
#include "recovery/history/history_reader.hpp"
#include "recovery/history/stored_object.hpp"
#include "recovery/undo/burst_search.hpp"

namespace etcdmon::recovery {
namespace {

using namespace std::chrono_literals;

// Of one key, oldest first: its versions, with "L" for a lease, and "x" for a deletion.
std::string kept_changes(NeededChanges needed, std::string_view key, const std::string& changes,
                         bool is_deleted_later) {
  std::vector<std::string> words;
  std::istringstream in(changes);
  for (std::string word; in >> word;) words.push_back(word);
  ChangeFilter filter(needed, etcd::KeyRange::prefix("/"));
  if (is_deleted_later) filter.add_later_deletion(key);
  std::string kept;
  for (auto word = words.rbegin(); word != words.rend(); ++word) {
    const snapshot::KeyEntry entry{.key = key,
                                   .version = *word == "x" ? 0 : word->front() - '0',
                                   .lease = word->ends_with('L') ? 7 : 0,
                                   .is_deletion = *word == "x"};
    if (filter.keeps(entry)) kept.insert(0, *word + (kept.empty() ? "" : " "));
  }
  return kept;
}

TEST(ChangeFilter, KeepsWhatTheQuestionNeeds) {
  using enum NeededChanges;
  const struct {
    NeededChanges needed;
    std::string_view key;
    std::string changes, kept;
    bool is_deleted_later = false;
  } cases[] = {
      {kAll, "/k", "1 2 3 x 1", "1 2 3 x 1"},
      {kAll, "outside", "1 2 x", ""},
      {kLast, "/k", "4 5 6", "6"},
      {kLast, "/k", "4 5 x", "x"},
      {kLast, "/k", "4 x 1 2", "x 2"},
      {kLast, "/k", "4 5", "5", true},
      {kDeletions, "/k", "1 2 3 4 5", "1 4 5"},
      {kDeletions, "/k", "1 2 3 4 5", "1 2 3 4 5", true},
      {kDeletions, "/k", "2 3 4 x 1 2 3 4", "2 3 4 x 1 3 4"},
      {kDeletions, "/k", "1L 2L 3L x", "3L x"},
      {kDeletions, "/registry/namespaces/shop", "2 3 4 5", "2 3 4 5"},
  };
  for (const auto& each : cases) {
    EXPECT_EQ(kept_changes(each.needed, each.key, each.changes, each.is_deleted_later), each.kept)
        << each.key << ": " << each.changes;
  }
}

TEST(ChangeSpool, ReturnsTheOldestChangeFirst) {
  ChangeSpoolWriter writer("unused");
  writer.prepend({.key = "a", .revision = 9, .is_deletion = true});
  writer.prepend({"a", "value", 8, 3, 2, 77});
  const auto spool = std::move(writer).finish().value();
  ASSERT_EQ(spool->offsets().size(), 2U);
  const auto put = spool->at(spool->offsets()[0]);
  EXPECT_EQ(fmt::format("{} {} {} {} {} {} {}", put.key, put.value, put.revision,
                        put.create_revision, put.version, put.lease, put.is_deletion),
            "a value 8 3 2 77 false");
  EXPECT_TRUE(spool->at(spool->offsets()[1]).is_deletion);
}

TEST(KnownChanges, RevealAnotherHistory) {
  const std::vector<snapshot::KeyEntry> keys{{.key = "a", .revision = 5},
                                             {.key = "b", .revision = 8}};
  const auto known = KnownChanges::of(keys, 10);
  const struct {
    std::string_view key;
    std::int64_t revision;
    bool contradicts;
  } cases[] = {{"a", 4, false}, {"a", 5, false}, {"a", 6, true}, {"a", 11, false},
               {"c", 5, true},  {"c", 6, false}, {"b", 7, false}};
  for (const auto& each : cases) {
    const snapshot::KeyEntry change{.key = each.key, .revision = each.revision};
    EXPECT_EQ(known.contradict({&change, 1}), each.contradicts) << each.key << each.revision;
  }
}

TEST(RevisionTimes, PreferTheChangeLog) {
  const auto at = [](int seconds) { return WallTime(std::chrono::seconds(seconds)); };
  RevisionTimes times(at(300));
  times.add({{at(100), at(110), 10, 10}, {at(110), at(120), 30, 30}});
  times.add_logged(11, {at(112), at(112)});
  times.add_logged(12, {at(112), at(200)});  // late
  times.add_logged(2, {WallTime(), at(50)});
  times.set_log_end(40, at(250));
  const struct {
    std::int64_t revision;
    int earliest, latest;
  } cases[] = {{11, 112, 112}, {12, 112, 120}, {2, 0, 0}, {41, 250, 300}};
  for (const auto& each : cases) {
    const auto time = times.of(each.revision).value_or(ChangeTime());
    EXPECT_EQ(time.earliest, at(each.earliest)) << each.revision;
    EXPECT_EQ(time.latest, at(each.latest)) << each.revision;
  }
}

TEST(RevisionTimes, NarrowTheRevisionsOfATime) {
  const auto at = [](int seconds) { return WallTime(std::chrono::seconds(seconds)); };
  RevisionTimes times(at(300));
  times.add({{at(100), at(110), 10, 12}, {at(110), at(120), 15, 20}, {at(120), at(130), 20, 30}});
  const struct {
    int second;
    RevisionRange possible, expected;
  } cases[] = {{95, {5, 40}, {5, 10}},
               {115, {5, 40}, {12, 20}},
               {120, {5, 40}, {20, 20}},
               {125, {5, 40}, {20, 40}},
               {115, {25, 40}, {25, 40}}};
  for (const auto& each : cases)
    EXPECT_EQ(times.revisions_at(at(each.second), each.possible), each.expected) << each.second;
}

// Returns the same segment for each name.
class MonitorWithOneSegment final : public MonitorData {
 public:
  explicit MonitorWithOneSegment(snapshot::Segment segment) : files_(std::move(segment)) {}

  std::string flags() const override { return {}; }
  bool sets_flag(std::string_view) const override { return false; }
  Result<snapshot::MappedFile> map(const std::string& name) const override {
    return Error{ErrorCode::kNotFound, name};
  }
  Result<std::optional<StoredFiles>> list(Listing) const override { return std::nullopt; }
  backup::HistoryFiles& files() const override { return files_; }
  void add_observed_times(RevisionTimes&) const override {}

 private:
  struct OneSegment final : backup::HistoryFiles {
    explicit OneSegment(snapshot::Segment only) : segment(std::move(only)) {}
    Result<snapshot::Segment> read(const backup::StoredSegment&) override { return segment; }
    Result<backup::SnapshotBytes> open(const backup::BackupRecord& record) override {
      return Error{ErrorCode::kNotFound, record.name};
    }

    snapshot::Segment segment;
  };

  mutable OneSegment files_;
};

TEST(ChangeLogReader, ReadsTimesOneByOneInLinearTime) {
  constexpr std::int64_t kLast = 100'000;
  const auto at = [](std::int64_t seconds) { return WallTime(std::chrono::seconds(seconds)); };
  snapshot::SegmentWriter writer({.chain = "chain"});
  const snapshot::KeyEntry change{.key = "k", .is_deletion = true};
  for (std::int64_t revision = 10; revision <= kLast; ++revision) {
    const bool is_late = revision <= 11 || revision == 20 || revision == 21;
    ASSERT_TRUE(writer.add_revision({revision, at(revision), is_late}, {&change, 1}));
  }
  const MonitorWithOneSegment monitor(snapshot::Segment::read(std::move(writer).finish()).value());
  StoredFiles files;
  files.segments.push_back({.name = {.first = 2, .last = 9, .until = at(5)}});
  files.segments.push_back({.name = {.first = 10, .last = kLast, .until = at(kLast)}});
  RevisionTimes times(at(2 * kLast));
  ChangeLogReader reader(monitor, std::move(files), times, {});

  // Visiting the whole segment for each revision would take ten billion steps.
  const auto deadline = std::chrono::steady_clock::now() + 30s;
  for (std::int64_t revision = 11; revision <= kLast; ++revision) {
    ASSERT_TRUE(reader.read_times({&revision, 1}));
    ASSERT_TRUE(std::chrono::steady_clock::now() < deadline) << revision;
  }
  EXPECT_FALSE(times.is_logged(10));
  const struct {
    std::int64_t revision, earliest;
  } cases[] = {{11, 5}, {12, 12}, {20, 19}, {21, 19}, {22, 22}, {kLast, kLast}};
  for (const auto& each : cases) {
    const auto time = times.of(each.revision).value_or(ChangeTime());
    EXPECT_EQ(time.earliest, at(each.earliest)) << each.revision;
    EXPECT_EQ(time.latest, at(each.revision)) << each.revision;
  }
}

TEST(PointInTime, IsATimeOrARevision) {
  const WallTime now(48h);
  EXPECT_EQ(parse_point_in_time("r48211", now).value().revision, 48211);
  EXPECT_EQ(parse_point_in_time("10m", now).value().time, now - 10min);
  for (const auto* const wrong : {"", "r", "r0", "r-1", "r1x", "r99999999999999999999", "soon"})
    EXPECT_FALSE(parse_point_in_time(wrong, now)) << wrong;
  EXPECT_NE(parse_point_in_time("48211", now).error().message.find("r48211"), std::string::npos);
}

TEST(Manifest, OmitsWhatTheApiServerSets) {
  const struct {
    std::string_view value, manifest;
  } cases[] = {
      {R"({"kind":"A","apiVersion":"v1","metadata":{"name":"a","uid":"1","managedFields":[]},)"
       R"("status":{"undecoded":1},"spec":{"uid":"2"}})",
       R"({"kind":"A","apiVersion":"v1","metadata":{"name":"a"},"spec":{"uid":"2"}})"},
      {R"({"kind":"A","apiVersion":"v1","metadata":{},"status":{},"spec":{"undecoded":[]}})", ""},
      {R"({"metadata":{"ownerReferences":[{"uid":"1"}],"annotations":{"a":"b",)"
       R"("kubectl.kubernetes.io/last-applied-configuration":"{}"}}})",
       R"({"metadata":{"annotations":{"a":"b"}}})"},
      {"k8s:enc:aescbc:v1:key1:x", ""},
      {"plain", ""},
  };
  for (const auto& each : cases) EXPECT_EQ(manifest_of(each.value).value_or(""), each.manifest);
}

}  // namespace
}  // namespace etcdmon::recovery
