#include "recovery/history/saved_snapshots.hpp"

#include <cstdlib>
#include <fstream>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "os/process.hpp"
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
  Result<std::optional<StoredFiles>> list(Need) const override { return std::nullopt; }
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

TEST(SavedSnapshots, AreUsedOnlyIfNothingPointsToAnotherHistory) {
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
    const SavedSnapshots snapshots(monitor, directory, 1, [&text](std::string_view note) {
      if (note.find("it is from before a restore") != std::string_view::npos) text += '!';
      if (note.find("unknown which one") != std::string_view::npos) text += '?';
    });
    const auto history = snapshots.read([](const snapshot::KeyLog&) { return true; });
    for (const auto& part : history.parts) text += fmt::format("{} ", part.file->log.revision());
    EXPECT_EQ(text, each.text) << each.name;
    std::filesystem::remove_all(directory);
  }
}

}  // namespace
}  // namespace etcdmon::recovery
