#include "backup/expiry.hpp"

#include <algorithm>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "backup/testing/records.hpp"

namespace etcdmon::backup {
namespace {

using namespace std::chrono_literals;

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
    std::vector<BackupRecord> records;
    ExpiredBackups deletion;
    for (int hours = 40 * 24; hours >= 0; hours -= 6) {
      auto made = test::record(hours, Verification::State::kRestored);
      made.uptime = {"boot", 1'000h - std::chrono::hours(hours)};
      records.insert(records.begin(), made);
      deletion = backups_to_delete(records, Error{row.code, "refused"}, settings, made.taken_at,
                                   made.uptime);
      for (const auto& expired : deletion.backups) std::erase(records, expired);
      ASSERT_LE(records.size(), row.most);
    }
    const auto of_week = std::ranges::count_if(
        records, [](const auto& each) { return test::kNow - each.taken_at <= 7 * 24h; });
    EXPECT_EQ(of_week == 4 * 7 + 1, row.keeps_week);
    EXPECT_THAT(deletion.warning, testing::HasSubstr(row.warning));
    EXPECT_EQ(deletion.warning.empty(), *row.warning == '\0');
  }
}

}  // namespace
}  // namespace etcdmon::backup
