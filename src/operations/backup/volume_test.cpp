#include "backup/volume.hpp"

#include <limits>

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

std::string released_text(const StoredFiles& released) {
  std::string text;
  for (const auto& backup : released.backups) text += backup.name + " ";
  for (const auto& segment : released.segments) text += fmt::format("r{} ", segment.name.last);
  return text;
}

// Each file has 1 GB. The log begins with 9h.db, and its segments end 8, 6, 4, 2 and 0 hours ago.
StoredFiles files_with_log() {
  using std::chrono::hours;
  const Chain chain{.number = 1, .began = test::kNow - hours(10), .cluster = ClusterId{7}};
  StoredFiles files;
  for (const int age : {8, 6, 4, 2, 0})
    files.segments.push_back(
        {{chain, 19 - age, 20 - age, test::kNow - hours(age), "ab12"}, kGigabyte});
  for (const int age : {1, 4, 7, 9, 30}) {
    auto& backup = files.backups.emplace_back(test::record(
        age, age == 1 ? Verification::State::kPending : Verification::State::kRestored));
    backup.bytes = kGigabyte;
    backup.revision = age == 30 ? 2 : 20 - age;
    backup.cluster_id = chain.cluster;
  }
  return files;
}

TEST(SmallVolume, BackupsGiveWayBeforeTheLogAndTheLogSinceTheLastVerifiedOneStays) {
  const struct {
    std::uint64_t missing_gigabytes;
    const char* released;
  } table[] = {{0, ""},
               {1, "30h.db "},
               {3, "30h.db 7h.db 1h.db "},
               {4, "30h.db 7h.db 1h.db 9h.db "},
               {5, "30h.db 7h.db 1h.db 9h.db r12 "},
               {7, "30h.db 7h.db 1h.db 9h.db r12 r14 r16 "},
               {8, ""}};
  for (const auto& row : table) {
    const Volume volume{.disk = {.available = (10 - row.missing_gigabytes) * kGigabyte + 64'000}};
    EXPECT_EQ(
        released_text(give_way(files_with_log(), volume, {.min_free_space = {10 * kGigabyte}})),
        row.released)
        << row.missing_gigabytes << " GB are missing";
  }
}

TEST(SmallVolume, TheLogMayGrowInPlaceOfTheBackupsThatItDoesNotNeed) {
  const auto files = files_with_log();
  EXPECT_EQ(released_text({surplus_backups(files)}), "30h.db 7h.db 1h.db ");
  EXPECT_EQ(room_on_volume(files, 5 * kGigabyte, {}, {}), 8 * kGigabyte);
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
      {"an extra one first", "geg", 400, "1h.db "},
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
    for (const auto& backup : give_way({backups_like(row.backups)}, volume, {}).backups)
      deleted += backup.name + " ";
    EXPECT_EQ(deleted, row.deleted) << row.name;
  }
}

TEST(SmallVolume, SegmentsStayIfADeletedBackupMakesEnoughRoom) {
  const std::vector<StoredSegment> segments{
      {{.first = 1, .last = 2, .until = test::kNow - std::chrono::minutes(30)}, 1'000},
      {{.first = 3, .last = 4, .until = test::kNow}, 1'000}};
  const auto released = give_way({backups_like("pg"), segments}, volume_of(2'000, 400), {});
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
    bool has_kubelet = false;
    std::uint64_t min_free = 0;
    std::uint64_t bytes_of_others = 0;
  } table[] = {
      {"a large disk that is 91 % full", "pggg", 500'000, 48'000, ""},
      {"a large disk that is 99 % full", "pggg", 500'000, 5'000, ""},
      {"17 % of a kubelet's disk are free", "pggg", 10'000, 1'700, "", true},
      {"less than that", "pggg", 10'000, 1'699, "3h.db", true},
      {"the backups take less than 1 % of it", "pggg", 50'000, 5'000, "", true},
      {"with those of other clusters, more", "pggg", 50'000, 5'000, "3h.db", true, 0, kGigabyte},
      {"the user has set the floor", "pggg", 10'000, 1'000, "", true, 100'000'000},
      {"two are always allowed", "pg", 100'000, 500, ""},
      {"not the last verified one", "ppg", 2'000, 700, "1h.db"},
      {"not the new one", "pgl", 2'000, 400, ""},
      {"the next verification needs the space", "pggg", 2'000, 700, "3h.db"},
      {"it has that space", "pggg", 2'000, 800, ""},
  };
  for (const auto& row : table) {
    auto volume = volume_of(row.capacity_megabytes, row.free_megabytes);
    volume.disk.has_kubelet = row.has_kubelet;
    volume.bytes_of_others = row.bytes_of_others;
    const auto replaced = replaced_backup("0h.db", {backups_like(row.backups)}, volume,
                                          {.min_free_space = {row.min_free}});
    EXPECT_EQ(replaced.value_or(BackupRecord()).name, row.replaced) << row.name;
  }
}

TEST(SmallVolume, TheChangeLogStopsGrowingButDoesNotShrink) {
  const struct {
    std::uint64_t capacity, free, max_log;
    bool has_kubelet = false;
  } megabytes[] = {{100'000, 9'000, 8'288},   {2'000, 1'000, 288},
                   {2'000, 100, 50},          {10'000, 2'200, 550, true},
                   {10'000, 1'500, 50, true}, {100'000, 9'000, 800, true}};
  for (const auto& row : megabytes) {
    auto volume = volume_of(row.capacity, row.free);
    volume.disk.has_kubelet = row.has_kubelet;
    const auto budget = budget_of(volume, backups_like("gg"), 50'000'000, {});
    EXPECT_EQ(budget.max_log_bytes / 1'000'000, row.max_log) << row.free << " MB free";
  }
}

TEST(LargeVolume, OfSixteenExbibytesHasRoom) {
  constexpr auto kUnlimited = std::numeric_limits<std::uintmax_t>::max();
  const Volume volume{.disk = to_disk_space({kUnlimited, kUnlimited, kUnlimited}),
                      .database_bytes = 100'000'000};
  const auto budget = budget_of(volume, backups_like("gg"), 500'000'000, {});
  EXPECT_TRUE(budget.fits_backup);
  EXPECT_GT(budget.max_log_bytes, 1'000 * kGigabyte);
}

}  // namespace
}  // namespace etcdmon::backup
