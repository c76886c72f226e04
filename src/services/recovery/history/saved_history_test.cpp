#include "recovery/history/saved_history.hpp"

#include <cstdlib>
#include <fstream>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "os/process.hpp"
#include "recovery/history/key_generations.hpp"
#include "recovery/history/monitor_data.hpp"
#include "snapshot/testing/model_store.hpp"

namespace etcdmon::recovery {
namespace {

class OnlyLocalFiles final : public MonitorData {
 public:
  std::string flags() const override { return {}; }
  bool sets_flag(std::string_view) const override { return false; }
  Result<snapshot::MappedFile> map(const std::string& name) const override {
    return snapshot::MappedFile::open(name);
  }
  Result<std::optional<StoredFiles>> list(Listing) const override { return std::nullopt; }
  backup::HistoryFiles& files() const override { std::abort(); }
  void add_observed_times(RevisionTimes&) const override {}
};

// Of a cluster that writes `value` to one key in each revision.
struct SavedState {
  std::string value;
  std::int64_t revision;
  char raft_index;
  std::int64_t compacted = 0;
};

std::string database_with(const SavedState& state) {
  snapshot::test::ModelStore store;
  while (store.revision() < state.revision) store.put("/k", state.value);
  auto buckets = store.buckets(state.compacted);
  buckets["meta"]["consistent_index"] = std::string(7, '\0') + state.raft_index;
  return snapshot::test::database_of(buckets);
}

TEST(SavedHistory, SnapshotsAreUsedOnlyIfNothingPointsToAnotherHistory) {
  const struct {
    std::string_view name;
    std::vector<SavedState> states;  // the last one is the cluster's
    std::string text;  // "!": from before a restore; "?": undecided; then the used revisions
  } cases[] = {
      {"a compaction", {{"a", 12, 15}, {"a", 22, 25, 22}}, "12 22 "},
      {"a restore in the gap", {{"old", 12, 15}, {"new", 22, 24, 22}}, "!22 "},
      {"one from each side", {{"old", 12, 15}, {"new", 7, 7}, {"new", 22, 23, 22}}, "!7 22 "},
      {"both fit", {{"old", 12, 15}, {"new", 7, 7}, {"new", 22, 90, 22}}, "??22 "},
      {"the changes decide", {{"old", 12, 15}, {"new", 7, 7}, {"new", 22, 90, 5}}, "!7 22 "},
      {"restored from that snapshot", {{"a", 12, 15}, {"a", 22, 14, 5}}, "12 22 "},
  };
  const auto directory = std::filesystem::path(testing::TempDir()) /
                         fmt::format("saved-snapshots-{}", os::process_id());
  const OnlyLocalFiles monitor;
  for (const auto& each : cases) {
    std::filesystem::create_directories(directory);
    for (const auto& state : each.states) {
      std::ofstream(directory / fmt::format("undelete-1-{:016x}.db", state.revision),
                    std::ios::binary)
          << database_with(state);
    }
    std::string text;
    const Notes note = [&text](std::string_view line) {
      if (line.find("it is from before a restore") != std::string_view::npos) text += '!';
      if (line.find("unknown which one") != std::string_view::npos) text += '?';
    };
    SavedHistory saved(monitor, {directory, 1, 100, {}, note});
    KeyHistory history;
    saved.add_to(history, {.snapshots = true}, [](const snapshot::KeyLog&) { return true; });
    for (const auto& part : history.parts) text += fmt::format("{} ", part.file->log.revision());
    EXPECT_EQ(text, each.text) << each.name;
    std::filesystem::remove_all(directory);
  }
}

// Has the entries of `key` up to `last`, as `undelete` saves them.
std::string values_of(const snapshot::test::ModelStore& store, std::string_view key,
                      std::int64_t last) {
  const auto database = snapshot::test::database_of(store.buckets(0));
  std::vector<snapshot::KeyEntry> entries;
  const auto log = snapshot::KeyLog::read(database).value();
  const auto add = [&](const snapshot::KeyEntry& entry) {
    if (entry.revision <= last) entries.push_back(entry);
  };
  EXPECT_TRUE(log.visit({std::string(key)}, add));
  std::string bytes;
  const auto append = [&bytes](std::string_view piece) {
    bytes += piece;
    return Result<void>();
  };
  const auto meta =
      snapshot::write_excerpt(entries, {.revision = store.revision()}, append).value();
  return bytes.replace(0, meta.size(), meta);
}

KeyHistory::Part part_with(std::string bytes, bool is_partial) {
  auto mapping = snapshot::MappedFile::of(std::move(bytes));
  const JoinedLog log(snapshot::KeyLog::read(mapping.bytes()).value());
  return {.file = std::make_shared<const DatabaseFile>(DatabaseFile{"", std::move(mapping), log}),
          .is_partial = is_partial};
}

TEST(SavedHistory, ValuesSayNothingAboutOtherKeysOrLaterVersions) {
  snapshot::test::ModelStore store;
  store.put("/kept", "old");
  KeyHistory history{.parts = {part_with(snapshot::test::database_of(store.buckets(0)), false)}};
  store.put("/saved", "first");
  store.delete_prefix("/saved");
  const auto deleted = store.revision();
  store.put("/saved", "second");
  store.put("/kept", "new");
  history.parts.push_back(part_with(values_of(store, "/saved", deleted), true));
  const auto compacted = store.revision();
  store.delete_prefix("/saved");
  store.delete_prefix("/kept");
  history.parts.push_back(part_with(snapshot::test::database_of(store.buckets(compacted)), false));

  std::string text;
  const auto done = trace_keys(history, {}, 0, [&text](std::span<const KeyGeneration> all) {
    for (const auto& each : all)
      text += fmt::format("{}={}@{} ", each.key, each.last_intact().value, each.deleted_at);
  });
  ASSERT_TRUE(done);
  EXPECT_EQ(text, "/kept=new@8 /saved=first@4 /saved=second@7 ");
  EXPECT_FALSE(history.has(deleted)) << "the other keys of that revision are unknown";
  EXPECT_TRUE(is_continuation(history.parts[1].file->log.base(), history.newest().base()));
}

TEST(SavedHistory, OpensOnlyFilesThatCanHaveTheAnswer) {
  const struct {
    std::string_view name;
    std::int64_t compacted;  // by the cluster
    std::string word;
    SavedFiles wanted;
    bool is_opened;
  } cases[] = {
      {"its key", 3, "/gone", {.deleted_values = true}, true},
      {"another key", 3, "/other", {.deleted_values = true}, false},
      {"no compaction since", 1, "/gone", {.deleted_values = true}, false},
      {"a whole state is needed", 3, "/gone", {.snapshots = true}, false},
      {"a later revision", 3, "/gone", {.deleted_values = true, .revision = 4}, false},
  };
  snapshot::test::ModelStore store;
  store.put("/gone", "value");
  store.delete_prefix("/gone");
  const auto directory =
      std::filesystem::path(testing::TempDir()) / fmt::format("saved-values-{}", os::process_id());
  std::filesystem::create_directories(directory);
  // With a wrong checksum, opening it causes a warning.
  std::ofstream(directory / "deleted-1-r1-0123456789abcdef.values", std::ios::binary)
      << values_of(store, "/gone", store.revision()) << std::string(32, 'x');
  const OnlyLocalFiles monitor;
  for (const auto& each : cases) {
    bool is_opened = false;
    const Notes note = [&is_opened](std::string_view) { is_opened = true; };
    KeyHistory history;
    SavedHistory(monitor, {directory, 1, each.compacted, {.word = each.word}, note})
        .add_to(history, each.wanted);
    EXPECT_EQ(is_opened, each.is_opened) << each.name;
  }
  std::filesystem::remove_all(directory);
}

}  // namespace
}  // namespace etcdmon::recovery
