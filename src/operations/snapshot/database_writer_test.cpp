// Cases with a number are the failures in the tracker of Gardener's etcd-backup-restore, which
// replays changes through etcd's API. backup/changes/extraction_test.cpp has the others.
#include "snapshot/database_writer.hpp"

#include <cstring>
#include <random>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "snapshot/snapshot_contents.hpp"
#include "snapshot/testing/model_store.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::snapshot {
namespace {

using test::Buckets;
using test::ModelStore;

struct Rewritten {
  std::string file{};
  WrittenDatabase written{};
  std::int64_t keys = 0;
};

// Applies all revisions of `store` after `base`, in segments of `length`.
Result<Rewritten> rewrite(const std::string& base, const ModelStore& store, std::int64_t length = 3,
                          std::int64_t base_revision = 0) {
  ETCDMON_TRY(const auto log, KeyLog::read(base));
  const auto oldest = (base_revision > 0 ? base_revision : log.revision()) + 1;
  Rewritten result;
  DatabaseWriter writer(store.revision(), test::append_to(result.file));
  for (auto last = store.revision(); last >= oldest; last -= length) {
    const auto first = std::max(oldest, last - length + 1);
    // As after a take-over, it begins a little early.
    const auto segment = store.segment(std::max<std::int64_t>(2, first - 1), last);
    if (const auto added = writer.add(segment, first, last); !added) return added.error();
  }
  ETCDMON_TRY(result.written, writer.finish(log));
  result.file.replace(0, result.written.meta_pages.size(), result.written.meta_pages);
  result.keys = writer.replay().keys();
  return result;
}

void expect_state_of(const ModelStore& store, const Result<Rewritten>& result) {
  ASSERT_TRUE(result) << result.error().message;
  auto expected = store.buckets(result->written.compact_revision);
  auto found = test::buckets_in(result->file);
  // Leases without keys do not matter: they expire by themselves.
  expected.erase("lease");
  found.erase("lease");
  EXPECT_TRUE(found == expected);
  EXPECT_EQ(result->keys, store.keys());
  EXPECT_EQ(KeyLog::read(result->file).value().revision(), store.revision());
}

TEST(StoredItem, HasTheBytesOfProtobuf) {
  wire::KeyValue message;
  message.set_key("k");
  message.set_create_revision(300);
  message.set_mod_revision(0x1234);
  message.set_version(2);
  message.set_lease(-5);
  StoredItem item;
  item.set_change(
      {.key = "k", .revision = 0x1234, .create_revision = 300, .version = 2, .lease = -5}, 1);
  EXPECT_EQ(item.value, message.SerializeAsString());
  EXPECT_EQ(item.key, std::string("\0\0\0\0\0\0\x12\x34_\0\0\0\0\0\0\0\x01", 17));
}

TEST(BoltWriter, WritesTreesOfEverySize) {
  // Keys of 1,300 bytes leave three in a page, so that the tree gets deep.
  for (std::size_t count = 0; count < 90; ++count) {
    Buckets buckets{{"empty", {}}, {"tree", {}}};
    for (std::size_t i = 0; i < count; ++i)
      buckets["tree"][fmt::format("{:01300}", i)] = std::string(i % 7 == 0 ? 9000 : 0, 'v');
    const auto file = test::database_of(buckets);
    EXPECT_TRUE(test::buckets_in(file) == buckets) << count;
    for (std::size_t page = 0; page < file.size(); page += 4096) {
      std::array<std::uint16_t, 2> flags_and_count{};
      std::memcpy(flags_and_count.data(), file.data() + page + 8, 4);
      EXPECT_FALSE(flags_and_count[0] == 1 && flags_and_count[1] < 2) << "a branch with one child";
    }
  }
}

TEST(BoltWriter, WastesLittleWhateverTheSizeOfValues) {
  for (const std::size_t size : {100U, 1400U, 2100U, 4100U, 30'000U}) {
    Buckets buckets;
    for (std::size_t i = 0; i < 1'000'000 / size; ++i)
      buckets["key"][fmt::format("{:017}", i)] = std::string(size, 'v');
    EXPECT_LT(test::database_of(buckets).size(), buckets["key"].size() * (size + 33) * 6 / 5)
        << size;
  }
}

TEST(DatabaseWriter, EqualsTheCompactedSourceAfterRandomWrites) {
  for (unsigned seed = 0; seed < 60; ++seed) {
    SCOPED_TRACE(seed);
    std::mt19937 random(seed);
    const auto below = [&random](std::int64_t limit) {
      return static_cast<std::int64_t>(random() % static_cast<unsigned>(limit));
    };
    ModelStore store;
    const auto write = [&](std::int64_t count) {
      for (; count > 0; --count) {
        const auto key = fmt::format("{}/{}", below(4), below(30));
        const auto kind = below(12);
        if (kind == 0) store.delete_prefix(key.substr(0, 2));
        if (kind == 1) store.expire(1 + below(3));
        if (kind == 2) store.commit({{key}, {key + "x", ""}, {key + "y", "y"}});
        if (kind > 2)
          store.put(key, std::string(static_cast<std::size_t>(below(900)), 'v'), below(4));
      }
    };
    write(seed % 10 == 0 ? 0 : below(100));
    const auto base = store.snapshot(seed % 4 == 0 ? store.revision() : below(store.revision()));
    write(seed % 7 == 0 ? 0 : below(150));
    expect_state_of(store, rewrite(base, store, 1 + below(20)));
  }
}

TEST(DatabaseWriter, KeepsTheWriteAfterALeaseThatExpired1045) {
  ModelStore store;
  store.grant(7, 1);
  store.put("session", "a", 7);
  const auto base = store.snapshot();
  store.put("before", "b");
  store.expire(7);
  store.put("after", "c");
  expect_state_of(store, rewrite(base, store));
}

TEST(DatabaseWriter, GivesEveryKeyItsLeaseEvenIfThatIsGone583And1046) {
  ModelStore store;
  store.grant(1, 10);
  const auto base = store.snapshot();
  store.grant(1, 99);
  store.grant(2, 20);
  store.grant(4, 40);
  for (const std::int64_t lease : {1, 2, 3}) store.put(fmt::to_string(lease), "v", lease);
  const auto result = rewrite(base, store);
  expect_state_of(store, result);
  std::map<std::string, std::string> expected;
  for (const auto& item : {stored_lease(1, 10), stored_lease(2, 20), stored_lease(3, 60)})
    expected[item.key] = item.value;
  EXPECT_EQ(test::buckets_in(result->file)["lease"], expected);
  EXPECT_EQ(expected.begin()->second, "\x08\x01\x10\x0a");
  EXPECT_EQ(result->written.guessed_leases, 1);
}

TEST(DatabaseWriter, TakesTransactionsOfAnySize282) {
  ModelStore store;
  const auto base = store.snapshot();
  std::vector<ModelStore::Write> writes;
  for (int i = 0; i < 5000; ++i) writes.push_back({fmt::format("{}/{}", i % 2, i), "v"});
  store.commit(writes);
  store.delete_prefix("1/");
  const auto result = rewrite(base, store);
  expect_state_of(store, result);
  EXPECT_EQ(read_snapshot(result->file).value().newest_entry, 3) << "etcdutl prints this revision";
}

TEST(DatabaseWriter, ALongHistoryDoesNotFillTheQuota668) {
  ModelStore store;
  const auto base = store.snapshot();
  for (int i = 0; i < 500; ++i) store.put("hot", std::string(4000, 'v'));
  const auto result = rewrite(base, store, 50);
  expect_state_of(store, result);
  EXPECT_LT(result->file.size(), 50'000U);
}

TEST(DatabaseWriter, RefusesASnapshotThatIsNewerThanExpected844And1044) {
  ModelStore store;
  for (const auto* const key : {"a", "b"}) store.put(key, "v");
  const auto base = store.snapshot();
  store.put("c", "v");
  const auto result = rewrite(base, store, 3, 2);
  ASSERT_FALSE(result);
  EXPECT_EQ(result.error().message,
            "the snapshot has revision 3, but the changes continue revision 2");
}

TEST(DatabaseWriter, RefusesChangesOfAnotherHistory) {
  using Writes = std::vector<ModelStore::Write>;
  const std::vector<std::pair<Writes, std::string>> others{
      {{{"b", "1"}, {"c", "1"}, {"a", "2"}}, "the key "},    // creates a key that exists
      {{{"x", "1"}, {"b", "1"}, {"x"}}, "does not exist"},   // deletes one that does not
      {{{"a", "1"}, {"b", "other"}, {"a", "2"}}, "key b "},  // differs where both overlap
  };
  ModelStore store;
  store.put("a", "1");
  store.put("b", "1");
  for (const auto& [writes, expected] : others) {
    ModelStore other;
    for (const auto& write : writes) other.commit({write});
    const auto result = rewrite(store.snapshot(), other);
    ASSERT_FALSE(result) << expected;
    EXPECT_EQ(result.error().code, ErrorCode::kDataLoss);
    EXPECT_THAT(result.error().message, testing::HasSubstr(expected));
  }
}

TEST(DatabaseWriter, RefusesAnUnknownStorageVersion) {
  const ModelStore store;
  auto buckets = store.buckets();
  for (const std::string version : {"3.6.0", "3.7.0", "3.8.0", "4.0.0", "next"}) {
    buckets["meta"]["storageVersion"] = version;
    const auto result = rewrite(test::database_of(buckets), store);
    EXPECT_EQ(result ? ErrorCode::kOk : result.error().code,
              version < "3.8" ? ErrorCode::kOk : ErrorCode::kUnimplemented)
        << version;
  }
}

}  // namespace
}  // namespace etcdmon::snapshot
