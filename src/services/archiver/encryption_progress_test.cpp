#include "archiver/encryption_progress.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "backup/testing/records.hpp"

namespace etcdmon::archiver {
namespace {

using backup::PlainFiles;
using testing::HasSubstr;

backup::BackupRecord backup_for(int hours, std::vector<std::string> recipients) {
  auto record = backup::test::record(hours, backup::Verification::State::kRestored);
  if (!recipients.empty()) record.encryption = {.recipients = std::move(recipients)};
  return record;
}

TEST(EncryptionProgress, RunsAgainOnlyForAReason) {
  using enum PlainFiles::State;
  const struct {
    Result<PlainFiles> result;
    bool at_once;
    bool after_an_hour;
  } table[] = {{PlainFiles{}, false, false},
               {PlainFiles{{}, 3, kUntestedKey}, false, false},
               {PlainFiles{{}, 3, kInProgress}, true, true},
               {PlainFiles{{}, 3, kFailed}, false, true},
               {Error{ErrorCode::kUnavailable, "down"}, false, true}};
  const std::vector backups{backup_for(1, {"key"})};
  const SteadyTime now{};
  for (const auto& row : table) {
    EncryptionProgress progress;
    EXPECT_TRUE(progress.is_due(backups, now));
    progress.note_run(row.result, backups, now);
    EXPECT_EQ(progress.is_due(backups, now), row.at_once);
    EXPECT_EQ(progress.is_due(backups, now + std::chrono::hours(1)), row.after_an_hour);
    EXPECT_TRUE(progress.is_due({}, now));
  }
}

TEST(EncryptionProgress, NamesABackupThatTestsTheConfiguredKey) {
  const struct {
    std::vector<backup::BackupRecord> backups;
    const char* command;
  } table[] = {{{backup_for(1, {"key"}), backup_for(2, {})}, "backup verify --"},
               {{backup_for(1, {}), backup_for(2, {"key"})}, "backup verify 2h.db --"},
               {{backup_for(1, {"old"}), backup_for(2, {})}, "backup now --"}};
  for (const auto& row : table) {
    EncryptionProgress progress;
    progress.note_run(PlainFiles{{"2h.db"}, 3, PlainFiles::State::kUntestedKey}, row.backups, {});
    const auto found =
        progress.findings({.cluster = "prod", .location = "/b", .backups = row.backups},
                          {.enabled = true, .recipients = {"key"}}, {});
    ASSERT_EQ(found.size(), 1U);
    EXPECT_THAT(found[0].summary, HasSubstr("1 backup and 3 files of the change log in /b."));
    EXPECT_THAT(found[0].next.value().command, HasSubstr(row.command));
  }
}

TEST(EncryptionProgress, ReportsPlainBackupsIfTheCommandFails) {
  EncryptionProgress progress;
  progress.note_run(Error{ErrorCode::kUnavailable, "the bucket is down"}, {backup_for(2, {})}, {});
  EXPECT_THAT(progress.findings({}, {}, {}).at(0).detail, HasSubstr("the bucket is down"));
}

}  // namespace
}  // namespace etcdmon::archiver
