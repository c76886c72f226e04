#include "backup/restore/source.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "backup/testing/records.hpp"

namespace etcdmon::backup {
namespace {

RestoreSource source_with(std::int64_t revision, std::int64_t keys) {
  const BackupRecord record{
      .name = "b.db", .revision = revision, .keys = keys, .cluster_id = ClusterId{1}};
  return {.contents = {.record = record}, .file = "/b/b.db", .backups = {record}};
}

Survivor survivor_at(std::int64_t revision, std::uint64_t cluster = 1) {
  return {"m1", SourceMember{.revision = revision, .cluster_id = ClusterId{cluster}}};
}

TEST(RestoreSource, IsTheSurvivorIfItMayHaveNewerData) {
  const auto stored = source_with(100, 50);
  const RestoreSource foreign{.contents = {.record = {.revision = 100}}, .file = "/a b.db"};
  const RestoreSource replaced{
      .contents = {.record = {.revision = 100, .members = {{.id = MemberId{1}}}}}};
  const Survivor restored{"m1", SourceMember{.revision = 99, .members = {{.id = MemberId{2}}}}};
  const Error none{ErrorCode::kNotFound, "none"};
  const struct {
    std::optional<Survivor> survivor;
    Result<RestoreSource> stored;
    std::string name, directory, text;
  } table[] = {
      {std::nullopt, stored, "", "/s", "<stored>"},
      {survivor_at(101), stored, "b.db", "/s", "<stored>"},
      {survivor_at(101), stored, "", "/s", "<survivor>"},
      {survivor_at(100), stored, "", "", "<stored>"},
      {survivor_at(99), stored, "", "/s", "<stored>"},
      {survivor_at(99, 2), stored, "", "/s", "<survivor>"},
      {survivor_at(100, 2), stored, "", "/s", "<stored>"},
      {survivor_at(99, 2), foreign, "", "/s", "<stored>"},
      {restored, replaced, "", "/s", "<survivor>"},
      {survivor_at(1, 2), stored, "", "/s", "<stored>"},
      {survivor_at(1), none, "", "/s", "<stored>"},
      {survivor_at(2), none, "", "/s", "<survivor>"},
      {survivor_at(101), stored, "", "", "at revision 101. To restore its data, add --scripts"},
      {survivor_at(101), stored, "", "", "`backup restore-plan b.db`"},
      {survivor_at(101), foreign, "", "", "`backup restore-plan '/a b.db'`"},
      {survivor_at(101), none, "", "", "No backup can be used: none"},
      {Survivor{"m1"}, stored, "", "/s", "m1 is still running. It cannot send a snapshot"},
  };
  for (const auto& row : table) {
    SCOPED_TRACE(&row - table);
    const auto prefers = prefers_survivor(row.survivor, row.stored, row.name, row.directory);
    if (prefers) {
      EXPECT_EQ(*prefers ? "<survivor>" : "<stored>", row.text);
    } else {
      EXPECT_EQ(prefers.error().code, ErrorCode::kFailedPrecondition);
      EXPECT_THAT(prefers.error().message, testing::HasSubstr(row.text));
    }
  }
}

TEST(RestoreSource, IsNotASurvivorThatLacksData) {
  const Error error{ErrorCode::kUnavailable, "reset"};
  const struct {
    Result<RestoreSource> saved, stored;
    std::string text;
  } table[] = {
      {source_with(101, 50), source_with(100, 50), "uses 101, lists 100"},
      {source_with(101, 0), error, "uses 101"},
      {source_with(101, 3), source_with(100, 50), "it has 3 keys, but the backup has 50"},
      {source_with(99, 50), source_with(100, 50), "seems to have lost data"},
      {error, source_with(100, 50), "cannot send a snapshot (reset)"},
  };
  for (const auto& [saved, stored, text] : table) {
    const auto source = accept_survivor(survivor_at(101), saved, stored);
    const auto found = source ? fmt::format("uses {}, lists {}", source->contents.record.revision,
                                            source->backups.at(0).revision)
                              : source.error().message;
    EXPECT_THAT(found, testing::HasSubstr(text));
  }
}

TEST(RestoreSource, IsNotAFileThatFailedVerification) {
  const std::pair<Result<BackupRecord>, std::string> table[] = {
      {Error{ErrorCode::kNotFound}, ""},
      {test::record(1, Verification::State::kPending), ""},
      {test::record(1, Verification::State::kFailed, "why"), "/b is damaged: why"},
  };
  for (const auto& [record, text] : table) {
    const auto accepted = refuse_known_damage(record, "/b");
    EXPECT_EQ(accepted ? "" : accepted.error().message, text);
  }
}

TEST(RestoreSource, MustMatchItsRecord) {
  const BackupRecord found{.sha256 = "aa",
                           .newest_entry = 3,
                           .keys = 7,
                           .has_kubernetes_keys = true,
                           .distribution = "k3s",
                           .has_namespaces = true};
  for (const std::string hash : {"", "aa", "bb"}) {
    const auto merged = merge_with_record({.record = found}, {.name = "b", .sha256 = hash}, "/b");
    ASSERT_EQ(merged.has_value(), hash != "bb");
    auto expected = found;
    expected.name = "b";
    expected.sha256 = hash;
    EXPECT_TRUE(merged ? merged->record == expected : is_damage(merged.error()));
  }
}

TEST(RestoreSource, SkipsOnlyDamagedBackups) {
  const std::pair<ErrorCode, bool> table[] = {
      {ErrorCode::kDataLoss, true},
      {ErrorCode::kInvalidArgument, true},
      {ErrorCode::kResourceExhausted, false},
      {ErrorCode::kCancelled, false},
  };
  for (const auto& [code, is_skipped] : table) {
    std::vector<BackupRecord> backups{{.name = "a"}, {.name = "b"}};
    EXPECT_EQ(mark_if_damaged(backups, "b", {code, "why"}), is_skipped);
    EXPECT_FALSE(backups[0].is_bad());
    EXPECT_EQ(backups[1].is_bad(), is_skipped);
  }
}

TEST(RestoreSource, SaysWhyItIsFromTheBackupDirectory) {
  const Error stored{ErrorCode::kUnavailable, "the bucket is down"};
  EXPECT_TRUE(allows_fallback(stored));
  EXPECT_FALSE(allows_fallback({ErrorCode::kFailedPrecondition, "the cluster lost data"}));
  EXPECT_EQ(as_fallback(Error{ErrorCode::kNotFound, "none"}, stored).error(),
            (Error{stored.code, "the bucket is down; none"}));
  EXPECT_EQ(as_fallback(Error{ErrorCode::kFailedPrecondition, "choose"}, stored).error().message,
            "choose\n`backup_directory` was searched because the bucket is down");
  EXPECT_THAT(as_fallback(RestoreSource{}, stored)->notes,
              testing::ElementsAre(testing::EndsWith("because the bucket is down.")));
}

TEST(RestoreSource, SaysIfItMayLackV2Data) {
  const std::pair<BackupRecord, bool> table[] = {
      {{.cluster_version = "3.5.0"}, true},
      {{.etcd_version = "3.4.23"}, true},
      {{}, true},
      {{.cluster_version = "3.6.0"}, false},
      {{.cluster_version = "3.5.0", .has_kubernetes_keys = true}, false},
      {{.etcd_version = "3.5.16", .lacks_v2_data = false}, false},
      {{.etcd_version = "3.5.16", .lacks_v2_data = true}, false},
  };
  for (const auto& row : table)
    EXPECT_EQ(!about_unknown_v2_data(row.first).empty(), row.second) << &row - table;
}

TEST(RestoreSource, IsMovedIfItWasFetchedForAScript) {
  const struct {
    bool is_copy, is_encrypted;
    Delivery without_scripts, with_scripts;
  } table[] = {
      {false, false, Delivery::kInPlace, Delivery::kInPlace},
      {true, false, Delivery::kDownload, Delivery::kMove},
      {false, true, Delivery::kDownload, Delivery::kDownload},
      {true, true, Delivery::kDownload, Delivery::kMove},
  };
  for (const auto& row : table) {
    RestoreSource source{.is_copy = row.is_copy};
    if (row.is_encrypted) source.contents.record.encryption.emplace();
    EXPECT_EQ(delivery_of(source, ""), row.without_scripts);
    EXPECT_EQ(delivery_of(source, "/s"), row.with_scripts);
  }
}

TEST(RestoreSource, IsUnpackedUnderAnotherName) {
  const struct {
    std::string directory, file, download;
  } table[] = {
      {"/s", "/s/a b.gz.unpacked.db", ""},
      {"", "/var/tmp/a b.gz.unpacked.db",
       "etcd-monitor backup fetch '/a b.gz' >'/var/tmp/a b.gz.unpacked.db'"},
  };
  for (const auto& [directory, file, download] : table) {
    const auto copy = as_unpacked_copy({.file = "/a b.gz"}, directory);
    EXPECT_EQ(copy.file, file);
    EXPECT_EQ(copy.download, download);
    EXPECT_EQ(copy.contents.record.name, "a b.gz.unpacked.db");
    EXPECT_TRUE(copy.is_copy);
  }
}

}  // namespace
}  // namespace etcdmon::backup
