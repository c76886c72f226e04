#include "backup/storage.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/testing/run.hpp"
#include "backup/changes/segment_store.hpp"
#include "backup/directory_storage.hpp"
#include "backup/testing/records.hpp"
#include "os/process.hpp"

namespace etcdmon::backup {
namespace {

using namespace std::chrono_literals;

struct RecordsInMemory final : BackupStorage {
  std::string location() const override { return {}; }
  std::string work_directory() const override { return {}; }
  Task<Result<std::vector<BackupRecord>>> list() override { co_return records; }
  Task<Result<void>> add(BackupRecord, std::string) override { co_return unused; }
  Task<Result<void>> update(BackupRecord) override { co_return unused; }
  Task<Result<void>> remove(BackupRecord record) override {
    std::erase(records, record);
    co_return Result<void>{};
  }
  Task<Result<std::string>> fetch(BackupRecord, std::string) override { co_return unused; }
  std::string download_command(const BackupRecord&, const std::string&) const override {
    return {};
  }

  std::vector<BackupRecord> records;
  Error unused{ErrorCode::kInternal, "not expected"};
};

struct UnreachableSegments final : SegmentStore {
  std::string location() const override { return {}; }
  Task<Result<std::vector<StoredSegment>>> list() override { co_return error; }
  Task<Result<void>> add(SegmentName, std::string) override { co_return error; }
  Task<Result<std::string>> fetch(StoredSegment) override { co_return error; }
  Task<Result<void>> remove(SegmentName) override { co_return error; }

  Error error;
};

// Four backups a day for 40 days, and the listing always fails.
TEST(UnlistedChangeLog, KeepsTheBackupsThatItMayNeedAndWarns) {
  constexpr auto kDenied = ErrorCode::kPermissionDenied;
  const struct {
    const char* name;
    BackupSettings settings;
    ErrorCode code;
    bool keeps_week;
    std::size_t most;
    const char* warning;
  } table[] = {
      {"denied", {}, kDenied, true, 42, "backups that it may need. Grant access"},
      {"no age limit", {.keep_for = 0h}, ErrorCode::kUnavailable, true, 42, "refused; keeping"},
      {"only the newest are wanted", {.keep_count = 4}, kDenied, false, 4, "refused. Grant"},
      {"the log is off", {.changes = {.enabled = false}}, kDenied, false, 28, ""},
  };
  for (const auto& row : table) {
    SCOPED_TRACE(row.name);
    auto settings = row.settings;
    settings.directory = "backups";
    Loop loop;
    RecordsInMemory storage;
    UnreachableSegments changes;
    changes.error = {row.code, "refused"};
    Deletion deletion;
    for (int hours = 40 * 24; hours >= 0; hours -= 6) {
      auto made = test::record(hours, Verification::State::kRestored);
      made.uptime = {"boot", 1'000h - std::chrono::hours(hours)};
      storage.records.insert(storage.records.begin(), made);
      deletion = async::test::run(
                     loop, delete_expired(storage, changes, settings, made.taken_at, made.uptime))
                     .value();
      ASSERT_LE(storage.records.size(), row.most);
    }
    const auto of_week = std::ranges::count_if(
        storage.records, [](const auto& each) { return test::kNow - each.taken_at <= 7 * 24h; });
    EXPECT_EQ(of_week == 4 * 7 + 1, row.keeps_week);
    EXPECT_THAT(deletion.warning, testing::HasSubstr(row.warning));
    EXPECT_EQ(deletion.warning.empty(), *row.warning == '\0');
  }
}

TEST(UnreadableRecord, KeepsTheChangesAfterItsBackupAndWarns) {
  namespace fs = std::filesystem;
  const auto root = fs::path(testing::TempDir()) / ("records-" + std::to_string(os::process_id()));
  fs::create_directories(root / "prod");
  BackupSettings settings;
  settings.directory = root.string();
  Loop loop;
  DirectoryStorage storage(root, "prod");
  const auto changes = open_segment_store(loop.get_executor(), settings, "prod");
  const Chain chain{.number = 1, .began = test::kNow - 3h, .cluster = ClusterId{7}};
  for (const int hours : {2, 1, 0}) {
    const SegmentName name{chain, 21 - 10 * hours, 30 - 10 * hours, test::kNow - hours * 1h,
                           "ab12"};
    ASSERT_TRUE(async::test::run(loop, changes->add(name, "changes")));
  }
  auto newest = test::record(0, Verification::State::kNotVerified);
  newest.revision = 25;
  newest.cluster_id = chain.cluster;
  std::ofstream(root / "prod" / newest.name).flush();
  std::ofstream(root / "prod" / (newest.name + ".json")) << to_json_text(newest);
  std::ofstream(root / "prod" / "notes.json") << "of another program";
  const auto damaged = backup_name("prod", chain.began, 1) + ".json";
  std::ofstream(root / "prod" / damaged) << "{";
  const auto clean_up = [&] {
    return async::test::run(loop, delete_expired(storage, *changes, settings, test::kNow, {}))
        .value()
        .warning;
  };

  EXPECT_THAT(clean_up(), testing::HasSubstr("cannot read the record " + damaged + " in "));
  EXPECT_EQ(async::test::run(loop, changes->list()).value().size(), 3U);

  fs::remove(root / "prod" / damaged);
  EXPECT_EQ(clean_up(), "");
  EXPECT_EQ(async::test::run(loop, changes->list()).value().size(), 1U);
  fs::remove_all(root);
}

}  // namespace
}  // namespace etcdmon::backup
