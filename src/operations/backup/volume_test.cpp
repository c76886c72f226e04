#include "backup/volume.hpp"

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
    bool receives_snapshots = true;
  } table[] = {
      {"with its verification", {}, 10, 2'250},
      {"only the snapshot fits", {}, 2, 1'050},
      {"nothing fits", {}, 1, std::nullopt},
      {"verified elsewhere", {.scratch_directory = "/scratch"}, 10, 1'050},
      {"compressed", {.compression = CompressionFormat::kGzip}, 10, 3'250},
      {"encrypted on another disk",
       {.compression = CompressionFormat::kGzip, .encryption = {.enabled = true}},
       10,
       1'050,
       false},
      {"encrypted on this disk", {.encryption = {.enabled = true}}, 10, 3'250},
  };
  for (const auto& row : table) {
    const Volume volume{.receives_snapshots = row.receives_snapshots, .database_bytes = kGigabyte};
    auto space =
        space_for_backup(static_cast<std::uint64_t>(row.capacity * 1e9), volume, row.settings);
    if (space) *space /= 1'000'000;
    EXPECT_EQ(space, row.megabytes) << row.name;
  }
}

// Each file has 1 GB. The segments end 8, 6, 4 and 2 hours ago.
TEST(SmallVolume, TheOldestFilesGiveWayToABackup) {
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
  } table[] = {
      {2 * kGigabyte, kGigabyte, "0 segments"},     {kGigabyte, kGigabyte, "1 segments"},
      {0, kGigabyte, "1 segments 7h.db"},           {0, 3 * kGigabyte, "2 segments 7h.db 9h.db"},
      {0, 4 * kGigabyte, "3 segments 7h.db 9h.db"}, {0, 5 * kGigabyte, "0 segments"}};
  for (const auto& row : table) {
    const Volume volume{.disk = {.available = kGigabyte + row.free_bytes},
                        .database_bytes = row.database};
    const auto released = give_way(segments, backups, volume,
                                   {.min_free_space = {kGigabyte}, .verify = {.enabled = false}});
    auto text = fmt::format("{} segments", released.segments.size());
    for (const auto& backup : released.backups) text += " " + backup.name;
    EXPECT_EQ(text, row.released) << row.free_bytes << " free for " << row.database;
  }
}

// One letter for each backup of 100 MB, the newest first: good, bad, pending, extra, before a loss.
std::vector<BackupRecord> backups_like(std::string_view kinds) {
  using enum Verification::State;
  std::vector<BackupRecord> backups;
  for (const char kind : kinds) {
    const auto state = kind == 'b' ? kFailed : kind == 'p' ? kPending : kRestored;
    auto& backup = backups.emplace_back(test::record(static_cast<int>(backups.size()), state));
    backup.bytes = 100'000'000;
    if (kind == 'e') backup.reason = Reason::kChangeLog;
    if (kind == 'l') backup.loss_after = "all keys were lost";
  }
  return backups;
}

// The floor is 356 MB. A backup needs 105 MB, and 300 MB more for its verification.
Volume volume_of(std::uint64_t capacity_megabytes, std::uint64_t free_megabytes) {
  return {.disk = {capacity_megabytes * 1'000'000, free_megabytes * 1'000'000},
          .database_bytes = 100'000'000};
}

TEST(SmallVolume, ABackupIsDeletedOnlyIfThatMakesRoomAboveTheFloor) {
  const struct {
    const char* name;
    const char* backups;
    std::uint64_t free_megabytes;
    const char* deleted;
  } table[] = {
      {"there is room", "ggg", 800, ""},
      {"not for the verification", "gggggg", 500, ""},
      {"an extra one also for that", "geg", 700, "1h.db "},
      {"the oldest", "ggg", 400, "2h.db "},
      {"a bad one first", "gbg", 400, "1h.db "},
      {"as many as needed", "ggg", 300, "2h.db 1h.db "},
      {"that would not be enough", "ggg", 200, ""},
      {"not the last verified one", "ppg", 400, "1h.db "},
      {"not the only one", "p", 400, ""},
      {"not the one before a loss", "ggl", 400, "1h.db "},
  };
  for (const auto& row : table) {
    std::string deleted;
    const auto volume = volume_of(2'000, row.free_megabytes);
    for (const auto& backup : give_way({}, backups_like(row.backups), volume, {}).backups)
      deleted += backup.name + " ";
    EXPECT_EQ(deleted, row.deleted) << row.name;
  }
}

TEST(SmallVolume, SegmentsStayIfADeletedBackupMakesEnoughRoom) {
  const std::vector<StoredSegment> segments{
      {{.first = 1, .last = 2, .until = test::kNow - std::chrono::minutes(30)}, 1'000},
      {{.first = 3, .last = 4, .until = test::kNow}, 1'000}};
  const auto released = give_way(segments, backups_like("pg"), volume_of(2'000, 400), {});
  EXPECT_EQ(released.backups.size(), 1U);
  EXPECT_TRUE(released.segments.empty());
}

TEST(SmallVolume, ANewBackupReplacesAnOldOneWhenTheFilesMustStopGrowing) {
  const struct {
    const char* name;
    const char* backups;
    std::uint64_t capacity_megabytes;
    std::uint64_t free_megabytes;
    const char* replaced;
  } table[] = {
      {"a tenth is free", "pggg", 100'000, 10'000, ""},
      {"less than a tenth", "pggg", 100'000, 9'999, "3h.db"},
      {"two are always allowed", "pg", 100'000, 500, ""},
      {"not the last verified one", "ppg", 100'000, 9'000, "1h.db"},
      {"not the new one", "pgl", 100'000, 9'000, ""},
      {"the next verification needs the space", "pggg", 2'000, 700, "3h.db"},
      {"it has that space", "pggg", 2'000, 800, ""},
  };
  for (const auto& row : table) {
    const auto replaced =
        replaced_backup("0h.db", backups_like(row.backups), 0,
                        volume_of(row.capacity_megabytes, row.free_megabytes), {});
    EXPECT_EQ(replaced.value_or(BackupRecord()).name, row.replaced) << row.name;
  }
}

TEST(SmallVolume, TheChangeLogStopsGrowingButDoesNotShrink) {
  const struct {
    std::uint64_t capacity, free, max_log;
  } megabytes[] = {
      {100'000, 10'500, 550}, {100'000, 9'000, 50}, {2'000, 1'000, 288}, {2'000, 100, 50}};
  for (const auto& row : megabytes) {
    const auto budget =
        budget_of(volume_of(row.capacity, row.free), backups_like("gg"), 50'000'000, {});
    EXPECT_EQ(budget.max_log_bytes / 1'000'000, row.max_log) << row.free << " MB free";
  }
}

}  // namespace
}  // namespace etcdmon::backup
