#include "backup/record.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "backup/testing/records.hpp"

namespace etcdmon::backup {
namespace {

using namespace std::chrono_literals;

TEST(BackupRecordText, IsDamagedOnlyOnEvidenceAboutTheFile) {
  using enum Verification::State;
  const struct {
    std::string why;
    Verification::State state;
  } table[] = {
      {"etcdutl snapshot restore: \tetcdutl/main.go:27 +0x13", kPending},
      {"etcdctl snapshot restore: Error: mkdir data: read-only file system", kPending},
      {"m1 exited during startup, exit code 2: gs 0x0", kPending},
      {"etcdutl snapshot restore: panic: invalid database", kFailed},
      {"a.db has changed since it was written: its SHA-256 differs", kFailed},
      {"6 keys were restored, not 5", kFailed},
  };
  for (const auto& [why, state] : table) {
    const BackupRecord stored{.verification = {.state = kFailed, .why = why}};
    EXPECT_EQ(parse_record(to_json_text(stored)).value().verification.state, state) << why;
  }
}

TEST(BackupRecordText, IsReadAgain) {
  BackupRecord record{
      .cluster = "prod",
      .name = "prod-20251125T160000Z-r7.db",
      .taken_at = test::kNow,
      .took = 1500ms,
      .member = "infra2",
      .etcd_version = "3.5.16",
      .bytes = 24'608,
      .sha256 = "ab12",
      .revision = 7,
      .keys = 2,
      .members = {{.id = MemberId{7}, .name = "infra1", .peer_urls = {"http://a:2380"}}},
      .has_kubernetes_keys = true,
      .distribution = "k3s"};
  EXPECT_EQ(parse_record(to_json_text(record)).value_or(BackupRecord()), record);
  record.verification = {
      .state = Verification::State::kRestored, .at = test::kNow + 1h, .restore_time = 250ms};
  record.newest_entry = 5;
  record.cluster_id = ClusterId{0xcdf818194e3a8c32};
  record.has_namespaces = false;
  record.lacks_v2_data = true;
  record.is_hash_confirmed = true;
  record.began_empty = true;
  record.loss_after = "the revision fell from 7 to 1";
  record.uptime = {.boot = "9c1b", .time = 90s};
  record.encryption = Encryption{.recipients = {"age1"}, .bytes = 24'900, .sha256 = "cd34"};
  EXPECT_EQ(parse_record(to_json_text(record)).value_or(BackupRecord()), record);
}

// Earlier releases accept only format 1.
TEST(BackupRecordText, HasANewFormatOnlyIfTheBackupIsCompressed) {
  auto record = test::record(1, Verification::State::kPending);
  EXPECT_NE(to_json_text(record).find(R"("format": 1)"), std::string::npos);
  record.compression = Compression{.bytes = 900, .sha256 = "ef56"};
  EXPECT_NE(to_json_text(record).find(R"("format": 2)"), std::string::npos);
  EXPECT_EQ(parse_record(to_json_text(record)).value_or(BackupRecord()), record);
  EXPECT_EQ(record.file_name(), "1h.db.gz");
  record.encryption = Encryption{.recipients = {"age1"}, .bytes = 1'100};
  EXPECT_EQ(record.file_name(), "1h.db.gz.age");
  EXPECT_EQ(record.file_bytes(), 1'100U);
  record.compression->format = CompressionFormat::kZstd;
  EXPECT_EQ(record.file_name(), "1h.db.zst.age");
  EXPECT_EQ(parse_record(to_json_text(record)).value_or(BackupRecord()), record);
}

TEST(BackupRecordText, KeepsWhatIsKnownAboutACorruptAlarm) {
  auto record = test::record(1, Verification::State::kPending);
  record.has_majority = true;
  record.verification = doubtful();
  EXPECT_EQ(parse_record(to_json_text(record)).value_or(BackupRecord()), record);
}

TEST(BackupRecordText, HasTheCorrectedTimeAfterTheClockWasSetBack) {
  const auto earlier = test::record(5, Verification::State::kRestored);
  auto record = test::record(3, Verification::State::kPending);
  correct_time(record, {earlier});
  EXPECT_EQ(record.corrected_time, std::nullopt);
  record.taken_at = test::kNow - 99h;
  correct_time(record, {earlier});
  EXPECT_EQ(record.order_time(), earlier.taken_at + 1s);
  EXPECT_EQ(parse_record(to_json_text(record)).value_or(BackupRecord()), record);
}

TEST(BackupRecordText, OfOtherProgramsIsRejected) {
  for (const auto* text : {"", "{}", "[1]", "null", R"({"format": 1})", R"({"format": 2})",
                           R"({"format": 1, "cluster": 5})"}) {
    EXPECT_FALSE(parse_record(text)) << text;
  }
}

TEST(BackupRecords, FromTheFutureAreNotTheNewest) {
  using State = Verification::State;
  std::vector backups{test::record(-72, State::kRestored), test::record(9, State::kRestored),
                      test::record(1, State::kPending)};
  sort_by_age(backups, test::kNow);
  std::vector<std::string> names;
  for (const auto& backup : backups) names.push_back(backup.name);
  EXPECT_THAT(names, testing::ElementsAre("1h.db", "9h.db", "-72h.db"));
}

TEST(BackupRecords, FromTheFutureBecomeOlder) {
  const auto now = test::kNow;
  EXPECT_EQ(time_for_age(now - 9h, now - 3h, now), now - 9h);
  EXPECT_EQ(time_for_age(now + 72h, std::nullopt, now), now);
  EXPECT_EQ(time_for_age(now + 72h, now - 3h, now), now - 3h);
  EXPECT_EQ(time_for_age(now + 72h, now + 72h, now), now);
}

TEST(BackupName, SortsByTime) {
  EXPECT_EQ(backup_name("prod", WallTime(1'760'000'000s), 48'211),
            "prod-20251009T085320Z-r48211.db");
}

}  // namespace
}  // namespace etcdmon::backup
