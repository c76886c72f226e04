#include "backup/restore/verification.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::backup {
namespace {

TEST(TestRestore, FailsOnlyForFaultsOfTheBackup) {
  const BackupRecord record{.name = "b", .bytes = 1000, .sha256 = "aa", .revision = 9, .keys = 5};
  const DatabaseFile packed{.record = record, .unpacked = std::make_shared<std::string>("/u")};
  const Error damaged{ErrorCode::kDataLoss, "why"}, invalid{ErrorCode::kInvalidArgument, "why"};
  const Error denied{ErrorCode::kPermissionDenied, "why"}, down{ErrorCode::kUnavailable, "why"};
  const struct {
    std::optional<Verification> result;
    std::string text;
  } table[] = {
      {judge_storage_error(damaged), "failed: why"},
      {judge_storage_error(invalid), "not verified: why"},
      {judge_file(record, "/b", DatabaseFile{record}), "continues"},
      {judge_file({}, "/b", DatabaseFile{record}), "continues"},
      {judge_file(record, "/b", DatabaseFile{}), "failed: b has changed"},
      {judge_file(record, "/b", packed), "failed: /b was compressed"},
      {judge_file(record, "/b", damaged), "failed: why"},
      {judge_file(record, "/b", invalid), "failed: why"},
      {judge_file(record, "/b", denied), "not verified: why"},
      {judge_tool_failure("panic: invalid page type"), "failed: panic: invalid page type"},
      {judge_tool_failure("panic: failed to open database"), "not verified"},
      {judge_tool_failure("fatal error: out of memory"), "not verified"},
      {judge_tool_failure("write: No space left on device"), "not verified"},
      {judge_tool_failure("write: read-only file system"), "not verified"},
      {judge_tool_failure("killed by SIGKILL"), "not verified"},
      {judge_tool_failure("m1 did not join its cluster in time"), "not verified"},
      {judge_read_error(denied), "not verified: authentication is enabled"},
      {judge_read_error(down), "not verified: the restored etcd is not responding: why"},
      {judge_restored_keys(record, 9, 5), "continues"},
      {judge_restored_keys(record, 10, 5), "continues"},
      {judge_restored_keys(record, 8, 5), "failed: the restored revision is 8, not 9"},
      {judge_restored_keys(record, 9, 6), "failed: 6 keys were restored, not 5"},
      {judge_restored_hash(1U, 1), "restored"},
      {judge_restored_hash(1U, 2), "failed: the hash of the restored keys is 00000002, not"},
      {judge_restored_hash(damaged, 1), "failed: why"},
  };
  for (const auto& row : table) {
    SCOPED_TRACE(&row - table);
    EXPECT_THAT(row.result ? to_string(*row.result) : "continues", testing::StartsWith(row.text));
  }
}

TEST(TestRestore, ExpectsTheContentsOfTheFile) {
  const BackupRecord found{.cluster_version = "3.5.0", .bytes = 1000, .keys = 5};
  const auto expected = expected_from_file({.etcd_version = "3.6.1", .keys = 6}, found);
  EXPECT_EQ(expected, (BackupRecord{.etcd_version = "3.6.1", .bytes = 1000, .keys = 5}));
  EXPECT_EQ(quota_for_verification(expected), 200'002'000U);
  EXPECT_EQ(expected_from_file({}, found).etcd_version, "3.5.0");
}

TEST(TestRestore, UsesTheNamedOrTheNewestBackup) {
  const std::vector<BackupRecord> two{{.name = "new"}, {.name = "old"}};
  const struct {
    std::vector<BackupRecord> backups;
    std::string name, text;
  } table[] = {
      {two, "", "new"},
      {two, "old", "old"},
      {two, "x", "backup x not found in /b"},
      {{}, "x", "no backups found in /b"},
  };
  for (const auto& [backups, name, text] : table) {
    const auto chosen = choose_for_verification(backups, name, "/b");
    EXPECT_EQ(chosen ? chosen->name : chosen.error().message, text);
  }
}

TEST(TestRestore, KeepsASuccessThatCouldNotBeRepeated) {
  using State = Verification::State;
  const struct {
    State earlier, now;
    bool keeps;
  } table[] = {
      {State::kRestored, State::kNotVerified, true}, {State::kRestored, State::kFailed, false},
      {State::kRestored, State::kRestored, false},   {State::kFailed, State::kNotVerified, true},
      {State::kFailed, State::kRestored, false},     {State::kPending, State::kNotVerified, false},
  };
  for (const auto& [earlier, now, keeps] : table)
    EXPECT_EQ(keeps_earlier_result({.verification = {.state = earlier}}, {.state = now}), keeps);
}

}  // namespace
}  // namespace etcdmon::backup
