#include "archiver/archive_findings.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::archiver {
namespace {

using namespace std::chrono_literals;

std::string text_of_findings(const std::vector<alert::Finding>& findings) {
  std::string text;
  for (const auto& finding : findings) text += finding.summary + " " + finding.detail;
  return text;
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

}  // namespace
}  // namespace etcdmon::archiver
