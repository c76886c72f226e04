#include "backup/changes/volume.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "backup/testing/records.hpp"

namespace etcdmon::backup {
namespace {

constexpr std::uint64_t kGigabyte = 1'000'000'000;

TEST(SmallVolume, KeepsSpaceForAsMuchOfABackupAsFits) {
  const struct {
    const char* name;
    BackupSettings settings;
    double capacity;
    std::optional<std::uint64_t> megabytes;
  } table[] = {
      {"with its verification", {}, 10, 2'250},
      {"only the snapshot fits", {}, 2, 1'050},
      {"nothing fits", {}, 1, std::nullopt},
      {"verified elsewhere", {.scratch_directory = "/scratch"}, 10, 1'050},
      {"compressed", {.compression = CompressionFormat::kGzip}, 10, 3'250},
      {"encrypted",
       {.compression = CompressionFormat::kGzip, .encryption = {.enabled = true}},
       10,
       1'050},
  };
  for (const auto& row : table) {
    auto space =
        space_for_backup(static_cast<std::uint64_t>(row.capacity * 1e9), kGigabyte, row.settings);
    if (space) *space /= 1'000'000;
    EXPECT_EQ(space, row.megabytes) << row.name;
  }
}

// Each file has 1 GB. The segments end 8, 6, 4 and 2 hours ago.
TEST(SmallVolume, TheOldestFilesOfTheLogGiveWayToABackup) {
  std::vector<StoredSegment> segments;
  for (const int hours : {8, 6, 4, 2}) {
    segments.push_back(
        {{.first = 10 - hours, .last = 11 - hours, .until = test::kNow - std::chrono::hours(hours)},
         kGigabyte});
  }
  std::vector<BackupRecord> backups;
  for (const int hours : {1, 7, 9}) {
    auto& backup = backups.emplace_back(test::record(hours, Verification::State::kRestored));
    backup.bytes = kGigabyte;
    backup.reason = hours == 9 ? Reason::kNone : Reason::kChangeLog;
  }
  const struct {
    std::uint64_t free_bytes;
    std::uint64_t database;
    const char* released;
  } table[] = {{2 * kGigabyte, kGigabyte, "0 segments"},
               {kGigabyte, kGigabyte, "1 segments"},
               {0, kGigabyte, "1 segments 7h.db"},
               {0, 3 * kGigabyte, "3 segments 7h.db"},
               {0, 4 * kGigabyte, "0 segments"}};
  for (const auto& row : table) {
    const auto released =
        give_way(segments, backups, row.free_bytes, row.database, {.verify = {.enabled = false}});
    auto text = fmt::format("{} segments", released.segments.size());
    for (const auto& backup : released.backups) text += " " + backup.name;
    EXPECT_EQ(text, row.released) << row.free_bytes << " free for " << row.database;
  }
}

}  // namespace
}  // namespace etcdmon::backup
