#include "backup/restore/snapshot_search.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "backup/testing/records.hpp"

namespace etcdmon::backup {
namespace {

struct SearchedFile {
  std::string path;
  std::int64_t revision = 0;
  bool has_checksum = true;
  std::uint64_t member = 1;
  std::int64_t keys = 50;
  std::uint64_t bytes = 0;
};

std::vector<model::MemberEntry> one_member(std::uint64_t id) {
  return {{.id = MemberId{id}}};
}

// `files`: the most recently written first.
SnapshotSearch search_of(const std::vector<SearchedFile>& files) {
  SnapshotSearch search("/d", "");
  auto time = test::kNow;
  for (const auto& file : files) {
    const BackupRecord record{.bytes = file.bytes,
                              .revision = file.revision,
                              .keys = file.keys,
                              .members = one_member(file.member)};
    const RestoreSource source{.contents = {.record = record, .has_checksum = file.has_checksum},
                               .file = file.path};
    EXPECT_TRUE(search.add({.path = file.path, .changed = time}, true, source));
    time -= std::chrono::hours(1);
  }
  return search;
}

bool is_named_copy(const RestoreSource& /*later*/, const RestoreSource& earlier) {
  return earlier.file == "copy";
}

TEST(SnapshotSearch, ChoosesByClusterAndRevision) {
  const SearchedFile real{"real", 100};
  const CurrentMembers first{.members = one_member(1)}, second{.members = one_member(2)};
  const struct {
    std::vector<SearchedFile> files;
    CurrentMembers current;
    std::string chosen;  // empty: the user must decide
    std::string text;    // in the notes or the error
  } table[] = {
      {{real, {"old", 20}}, {}, "real", "1 other file was compared"},
      {{{"rehearsal", 20, false, 2}, real},
       {},
       "real",
       "rehearsal (50 keys, revision 20) was not chosen: it has no checksum"},
      {{{"bumped", 9000, false, 2}, real},
       {},
       "real",
       "higher revision and different members, but no checksum"},
      {{{"db", 101, false}, real}, first, "real", "run `backup restore-plan db`"},
      {{{"emptied", 1, false, 1, 0}, real}, first, "real", "it is from an empty etcd"},
      {{{"emptied", 1, true, 2, 0}, real}, second, "real", "None of the snapshot's member ids"},
      {{{"emptied", 1, true, 1, 0}}, first, "emptied", ""},
      {{{"db", 101, false}}, first, "", "db (50 keys, revision 101) has no checksum"},
      {{{"copy", 20}, real}, {}, "real", "copy (50 keys, revision 20) was not chosen: its data"},
      {{{"copy", 20}, real}, {.revision = 20}, "", "revision went back"},
      {{{"copy", 20}, {"diverged", 30}, real}, {}, "", "restore-plan diverged`"},
      {{{"diverged", 80}, real},
       {.revision = 120},
       "",
       "`backup restore-plan real`\n  `backup restore-plan diverged`"},
      {{{"deleted", 101, true, 1, 3}, real}, first, "", "lost keys"},
      {{{"restored", 80, true, 2}, real}, second, "", "different members"},
      {{{"bumped", 9000, true, 2}, real},
       second,
       "bumped",
       "real (50 keys, revision 100) was not chosen: it is from a cluster with different members"},
      {{{"foreign", 9000, true, 2}, real}, first, "", "different members"},
      {{{"foreign", 80, true, 2}, real}, first, "real", "foreign (50 keys, revision 80) was not"},
  };
  for (const auto& row : table) {
    SCOPED_TRACE(&row - table);
    const auto source = search_of(row.files).choose(row.current, is_named_copy);
    EXPECT_EQ(source ? source->file : "", row.chosen);
    EXPECT_TRUE(source || source.error().code == ErrorCode::kFailedPrecondition);
    EXPECT_THAT(source ? fmt::format("{}", fmt::join(source->notes, " ")) : source.error().message,
                testing::HasSubstr(row.text));
  }
}

TEST(SnapshotSearch, DoesNotSkipAnIntactFile) {
  const struct {
    bool is_valid;
    ErrorCode code;
    bool ends, is_reported;
  } table[] = {
      {false, ErrorCode::kInvalidArgument, false, false},
      {false, ErrorCode::kDataLoss, false, true},
      {false, ErrorCode::kPermissionDenied, false, true},
      {true, ErrorCode::kInvalidArgument, false, true},
      {true, ErrorCode::kResourceExhausted, true, false},
  };
  for (const auto& row : table) {
    SnapshotSearch search("/d", "");
    EXPECT_NE(search.add({}, row.is_valid, Error{row.code, "why"}).has_value(), row.ends);
    EXPECT_EQ(search.choose({}, is_named_copy).error().message,
              std::string("/d contains no usable snapshot") + (row.is_reported ? "\n- why" : ""));
  }
}

TEST(SnapshotSearch, NamesNewerFilesThatItCannotUse) {
  constexpr std::chrono::hours kHour{1};
  SnapshotSearch search("/d", "trouble");
  const RestoreSource source{.contents = {.record = {.revision = 2}}};
  ASSERT_TRUE(
      search.add({.changed = test::kNow + kHour}, false, Error{ErrorCode::kDataLoss, "why"}));
  ASSERT_TRUE(search.add({.changed = test::kNow}, true, source));
  ASSERT_TRUE(
      search.add({.changed = test::kNow - kHour}, true, Error{ErrorCode::kResourceExhausted}));
  search.set_unread(3);
  const auto chosen = search.choose({}, is_named_copy);
  ASSERT_TRUE(chosen);
  EXPECT_EQ(chosen->contents.record.taken_at, test::kNow);
  EXPECT_THAT(
      chosen->notes,
      testing::ElementsAre("A newer file cannot be used: why.",
                           testing::HasSubstr("3 of the files in /d were not read"), "trouble"));
}

TEST(SnapshotSearch, ComparesAtLeastTwoSnapshots) {
  const SearchedFile small{"small", 9},
      large{.path = "large", .revision = 9, .bytes = 8'000'000'000};
  auto database = large;
  database.has_checksum = false;
  EXPECT_FALSE(search_of({small, small, small}).has_read_enough());
  EXPECT_FALSE(search_of({database, large}).has_read_enough());
  EXPECT_TRUE(search_of({small, large}).has_read_enough());
}

TEST(SnapshotSearch, NamesNewerDataThanThatOfAStoredBackup) {
  const BackupRecord stored{.revision = 50, .members = one_member(1)};
  EXPECT_THAT(search_of({{"same", 50}, {"foreign", 90, true, 2}}).notes_for(stored),
              testing::IsEmpty());
  EXPECT_THAT(search_of({{"a", 60}, {"b", 70}}).notes_for(stored),
              testing::ElementsAre(testing::EndsWith("run `backup restore-plan b`.")));
}

TEST(SnapshotSearch, DoesNotChooseASnapshotWithACorruptAlarm) {
  SnapshotSearch search("/d", "");
  const RestoreSource newer{.contents = {.record = {.revision = 9}, .has_corrupt_alarm = true},
                            .file = "new"};
  const RestoreSource older{.contents = {.record = {.revision = 5}}, .file = "old"};
  ASSERT_TRUE(search.add({.path = "new", .changed = test::kNow}, true, newer));
  ASSERT_TRUE(
      search.add({.path = "old", .changed = test::kNow - std::chrono::hours(1)}, true, older));
  const auto chosen = search.choose({}, is_named_copy);
  ASSERT_TRUE(chosen);
  EXPECT_EQ(chosen->file, "old");
  EXPECT_THAT(chosen->notes, testing::Contains(testing::HasSubstr("new is doubtful")));
}

}  // namespace
}  // namespace etcdmon::backup
