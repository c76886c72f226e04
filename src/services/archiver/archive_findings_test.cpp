#include "archiver/archive_findings.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "backup/testing/records.hpp"

namespace etcdmon::archiver {
namespace {

using namespace std::chrono_literals;

std::string text_of_findings(const std::vector<alert::Finding>& findings) {
  std::string text;
  for (const auto& finding : findings) text += finding.summary + " " + finding.detail;
  return text;
}

TEST(ArchiveFindings, ALowDiskIsReportedWithItsFigures) {
  const backup::BackupSettings bucket{.s3 = {.bucket = "b"}};
  const struct {
    std::uint64_t free_megabytes;
    backup::BackupSettings settings;
    const char* text;
    bool has_kubelet = false;
  } table[] = {
      {9'000, {}, ""},
      {500,
       {},
       "The backups of prod are limited by disk space: /b has only 500 MB of 100 GB free. Below "
       "461 MB free, new backups and changes replace old backups. Stored backups: 0. The monitor "
       "never uses the last 356 MB."},
      {18'000, {}, "", true},
      {16'000,
       {},
       "The backups of prod are on a kubelet's disk that is low on space: /b has only 16 GB of 100 "
       "GB free. By default, the kubelet evicts pods below 15 % free. Below 17 GB free, the "
       "backups stop growing once they take more than 1 GB. Stored backups: 0.",
       true},
      {16'000, {.min_free_space = {1'000'000'000}}, "", true},
      {400,
       {},
       "There is no disk space for another backup of prod: /b has only 400 MB of 100 GB free. A "
       "backup needs 105 MB, and 356 MB must stay free so that etcd on the same disk keeps "
       "working. Stored backups: 0."},
      {9'000, bucket, ""},
  };
  for (const auto& row : table) {
    const backup::BackupsPage page{
        .cluster = "prod",
        .volume = backup::Volume{
            .directory = "/b",
            .disk = {100'000'000'000, row.free_megabytes * 1'000'000, row.has_kubelet}}};
    EXPECT_EQ(text_of_findings(find_low_disk(page, 100'000'000, row.settings)), row.text);
  }
  EXPECT_TRUE(find_low_disk({.cluster = "prod"}, 100'000'000, {}).empty()) << "unknown";
}

TEST(ArchiveFindings, AShortLogNamesTheRoomThatItNeeds) {
  const struct {
    const char* name;
    std::optional<std::int64_t> bytes_per_day;
    backup::CaptureState state;
    bool is_short;
  } table[] = {
      {"too little room", 150'000'000, backup::CaptureState::kCapturing, true},
      {"enough room", 40'000'000, backup::CaptureState::kCapturing, false},
      {"an unknown rate", std::nullopt, backup::CaptureState::kCapturing, false},
      {"turned off", 150'000'000, backup::CaptureState::kOff, false},
  };
  for (const auto& row : table) {
    SCOPED_TRACE(row.name);
    const auto findings = find_short_log({.cluster = "prod",
                                          .changes = {.state = row.state,
                                                      .max_bytes = 300'000'000,
                                                      .keep_for = 7 * 24h,
                                                      .bytes_per_day = row.bytes_per_day}});
    ASSERT_EQ(findings.size(), row.is_short ? 1U : 0U);
    if (!row.is_short) continue;
    EXPECT_EQ(findings[0].severity, model::Severity::kInfo);
    EXPECT_EQ(findings[0].summary,
              "The change log of prod has room for about 2 days instead of 7 days.");
    EXPECT_THAT(findings[0].detail, testing::HasSubstr("`backup.changes.max_size` to 1400MB"));
  }
}

TEST(ArchiveFindings, AnotherClusterCountsForADayAfterItsLastFile) {
  const WallTime written{480'000h};
  backup::BackupsPage page{.cluster = "prod", .location = "/backups/prod"};
  EXPECT_EQ(text_of_findings(find_other_cluster(page, written)), "");
  page.changes.other_clusters = {{"a1", written - 48h}, {"b2", written}};
  EXPECT_EQ(text_of_findings(find_other_cluster(page, written + 23h)),
            "Two clusters named prod store their backups in /backups/prod. One of them, with the "
            "ID b2, last wrote there at 2024-10-04T00:00:00Z.");
  EXPECT_EQ(text_of_findings(find_other_cluster(page, written + 25h)), "");
}

TEST(ArchiveFindings, BackupsThatCannotBeTestedNameWhatIsMissing) {
  using enum backup::Verification::State;
  using backup::test::record;
  const auto untested = record(2, kNotVerified, "needs etcd 3.6");
  const struct {
    std::vector<backup::BackupRecord> backups;
    std::string says;  // empty: no finding
    bool is_enabled = true;
  } table[] = {
      {{untested}, "etcd 3.6 is not installed on the monitor's machine. No stored backup"},
      {{record(1, kPending), untested, record(9, kRestored)}, "The last backup that passed"},
      {{record(1, kRestored), untested}, ""},
      {{untested}, "", false},
      {{record(1, kNotVerified, "took longer than `backup.timeout`")}, ""},
      {{}, ""},
  };
  for (const auto& row : table) {
    const auto text = text_of_findings(find_unverified(
        {.cluster = "prod", .backups = row.backups}, {.enabled = row.is_enabled, .etcd_dir = {}}));
    EXPECT_EQ(text.empty(), row.says.empty()) << &row - table;
    EXPECT_THAT(text, testing::HasSubstr(row.says));
  }
}

}  // namespace
}  // namespace etcdmon::archiver
