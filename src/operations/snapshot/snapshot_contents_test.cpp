#include "snapshot/snapshot_contents.hpp"

#include <cstring>
#include <functional>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/stable_hash.hpp"
#include "snapshot/bolt_file.hpp"
#include "snapshot/key_log.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::snapshot {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

constexpr std::size_t kPage = 1024;
constexpr std::uint16_t kBranch = 1;
constexpr std::uint16_t kLeaf = 2;
constexpr std::uint16_t kMeta = 4;

template <class T>
void put(std::string& bytes, std::size_t at, T value) {
  std::memcpy(bytes.data() + at, &value, sizeof(T));
}

struct Entry {
  std::string key;
  std::string value;
  bool bucket = false;
};

// A leaf page that is as long as its elements.
std::string leaf(std::uint64_t id, const std::vector<Entry>& entries) {
  std::string page(16 + 16 * entries.size(), '\0');
  put(page, 0, id);
  put(page, 8, kLeaf);
  put(page, 10, static_cast<std::uint16_t>(entries.size()));
  for (std::size_t i = 0; i < entries.size(); ++i) {
    const auto at = 16 + 16 * i;
    put(page, at, std::uint32_t{entries[i].bucket ? 1U : 0U});
    put(page, at + 4, static_cast<std::uint32_t>(page.size() - at));
    put(page, at + 8, static_cast<std::uint32_t>(entries[i].key.size()));
    put(page, at + 12, static_cast<std::uint32_t>(entries[i].value.size()));
    (page += entries[i].key) += entries[i].value;
  }
  return page;
}

std::string branch(std::uint64_t id,
                   const std::vector<std::pair<std::string, std::uint64_t>>& children) {
  std::string page(16 + 16 * children.size(), '\0');
  put(page, 0, id);
  put(page, 8, kBranch);
  put(page, 10, static_cast<std::uint16_t>(children.size()));
  for (std::size_t i = 0; i < children.size(); ++i) {
    const auto at = 16 + 16 * i;
    put(page, at, static_cast<std::uint32_t>(page.size() - at));
    put(page, at + 4, static_cast<std::uint32_t>(children[i].first.size()));
    put(page, at + 8, children[i].second);
    page += children[i].first;
  }
  return page;
}

std::string meta(std::uint64_t id, std::uint64_t pages, std::uint64_t transaction) {
  std::string page(80, '\0');
  put(page, 0, id);
  put(page, 8, kMeta);
  put(page, 16, std::uint32_t{0xED0CDAED});
  put(page, 20, std::uint32_t{2});
  put(page, 24, static_cast<std::uint32_t>(kPage));
  put(page, 32, std::uint64_t{3});
  put(page, 56, pages);
  put(page, 64, transaction);
  put(page, 72, fnv1a(std::string_view(page).substr(16, 56)));
  return page;
}

std::string header(std::uint64_t root) {
  std::string value(16, '\0');
  put(value, 0, root);
  return value;
}

std::string revision(std::uint64_t main, bool deleted = false) {
  std::string key(17, '\0');
  key[7] = static_cast<char>(main);
  key[8] = '_';
  return deleted ? key + "t" : key;
}

std::string pair(const std::string& key, const std::string& value = "v") {
  wire::KeyValue kv;
  kv.set_key(key);
  kv.set_create_revision(300);
  kv.set_value(value);
  return kv.SerializeAsString();
}

// `pages`: from page 3 on.
std::string file_of(const std::vector<std::string>& pages) {
  std::string bytes;
  const auto add = [&bytes](std::string page) {
    page.resize(kPage);
    bytes += page;
  };
  add(meta(0, 3 + pages.size(), 7));
  add(meta(1, 3 + pages.size(), 8));
  add("");
  for (const auto& page : pages) add(page);
  return bytes;
}

constexpr const char* kInfra1 =
    R"({"id":7,"peerURLs":["http://10.0.0.1:2380"],"name":"infra1","clientURLs":["http://10.0.0.1:2379"]})";

// The bucket "key" is a tree with two leaves; the bucket "meta" is small and stored in the root.
std::string database() {
  return file_of(
      {leaf(3, {{"key", header(4), true},
                {"members", header(7), true},
                {"meta", header(0) + leaf(0, {{"storageVersion", "3.6.0"}}), true}}),
       branch(4, {{revision(2), 5}, {revision(4), 6}}),
       leaf(5, {{revision(2), pair("a")}, {revision(3), pair("b")}}),
       leaf(6,
            {{revision(4), pair("a")}, {revision(5, true), pair("b")}, {revision(6), pair("c")}}),
       leaf(7, {{"0000000000000007", kInfra1}})});
}

TEST(SnapshotContents, NameTheVersionOfTheCluster) {
  const auto contents = read_snapshot(
      file_of({leaf(3, {{"cluster", header(0) + leaf(0, {{"clusterVersion", "3.5.0"}}), true}})}));
  ASSERT_TRUE(contents) << contents.error().message;
  EXPECT_EQ(contents->cluster_version, "3.5.0");
}

TEST(SnapshotContents, AreCounted) {
  const auto contents = read_snapshot(database());
  ASSERT_TRUE(contents) << contents.error().message;
  EXPECT_EQ(contents->newest_entry, 6);
  EXPECT_EQ(contents->entries, 7);
  EXPECT_EQ(contents->keys, 2);
  EXPECT_EQ(contents->size, static_cast<std::int64_t>(8 * kPage));
  EXPECT_EQ(contents->storage_version, "3.6.0");
  EXPECT_FALSE(contents->has_kubernetes_keys);
  EXPECT_FALSE(contents->has_authentication);
  const model::MemberEntry infra1{.id = MemberId{7},
                                  .name = "infra1",
                                  .peer_urls = {"http://10.0.0.1:2380"},
                                  .client_urls = {"http://10.0.0.1:2379"}};
  EXPECT_THAT(contents->members, testing::ElementsAre(infra1));
}

TEST(SnapshotContents, MarkerOfARaisedRevisionIsNoKey) {
  const auto bytes = file_of({leaf(3, {{"key", header(4), true}}),
                              leaf(4, {{revision(2), pair("a")}, {revision(100), ""}})});
  std::vector<std::string> keys;
  const auto contents = read_snapshot(bytes, [&](std::string_view key) { keys.emplace_back(key); });
  ASSERT_TRUE(contents) << contents.error().message;
  EXPECT_EQ(contents->keys, 1);
  EXPECT_THAT(keys, testing::ElementsAre("a"));
  EXPECT_EQ(contents->revision(), 100);
  EXPECT_TRUE(contents->has_bump_marker);
}

TEST(SnapshotContents, VisitsTheKeysThatExist) {
  std::vector<std::string> keys;
  ASSERT_TRUE(read_snapshot(database(), [&keys](std::string_view key) { keys.emplace_back(key); }));
  EXPECT_THAT(keys, testing::UnorderedElementsAre("a", "c"));
}

TEST(SnapshotContents, RecognisesKubernetesBelowAnyPrefix) {
  using namespace std::string_literals;
  const struct {
    std::string key;
    std::string value;
    bool is_kubernetes;
  } table[] = {{"/registry/pods/default/web", "{}", true},
               {"/kubernetes.io/pods/default/web", "{}", true},
               {"/openshift.io/routes/default/web", "{}", true},
               {"/team-a/namespaces/default", "k8s\0\n\x0f"s, true},
               {"/team-a/secrets/default/login", "k8s:enc:aescbc:v1:key1:...", true},
               {"/team-a/namespaces/default", "k8s", false},
               {"/shop/orders/1", "v", false}};
  for (const auto& [key, value, is_kubernetes] : table) {
    const auto contents = read_snapshot(
        file_of({leaf(3, {{"key", header(4), true}}), leaf(4, {{revision(2), pair(key, value)}})}));
    ASSERT_TRUE(contents) << contents.error().message;
    EXPECT_EQ(contents->has_kubernetes_keys, is_kubernetes) << key << " = " << value;
  }
}

// A compaction deletes the newest entry if that is a deletion.
TEST(SnapshotContents, RevisionIsAtLeastTheCompactedOne) {
  const struct {
    std::int64_t newest;
    std::int64_t compacted;
    std::int64_t revision;
  } table[] = {{0, 0, 1}, {6, 0, 6}, {6, 5, 6}, {6, 9, 9}};
  for (const auto& [newest, compacted, revision] : table) {
    const SnapshotContents contents{.newest_entry = newest, .compact_revision = compacted};
    EXPECT_EQ(contents.revision(), revision);
  }
}

// Entries: 2 a, 3 b, 4 a, 5 deletes b, 6 c.
TEST(KvHash, IgnoresWhatACompactionMayHaveDeleted) {
  const auto bytes = database();
  const auto hash = [&bytes](std::int64_t revision, std::int64_t compacted) {
    return kv_hash(bytes, revision, compacted).value_or(0);
  };
  EXPECT_NE(hash(6, 0), hash(5, 0)) << "another revision";
  EXPECT_NE(hash(6, 0), hash(6, 2)) << "the first value of a was replaced";
  EXPECT_NE(hash(6, 2), hash(6, 3)) << "b was deleted";
  EXPECT_EQ(hash(6, 3), hash(6, 4)) << "the last value of a exists";
}

TEST(SnapshotContents, UsesTheNewestValidMetaPage) {
  auto bytes = database();
  bytes[40] ^= 1;
  EXPECT_TRUE(read_snapshot(bytes));
  bytes[kPage + 40] ^= 1;
  EXPECT_EQ(read_snapshot(bytes).error().message, "not a bbolt file: no valid meta page");
}

std::string with_entries(const std::vector<Entry>& entries, std::uint64_t compacted = 0) {
  const auto meta_bucket = header(0) + leaf(0, {{"finishedCompactRev", revision(compacted)}});
  return file_of(
      {leaf(3, {{"key", header(4), true}, {"meta", meta_bucket, true}}), leaf(4, entries)});
}

TEST(KeyLog, FindsTheKeysOfARevision) {
  auto second_change = revision(4);
  second_change.back() = 1;
  const auto bytes = with_entries({{revision(2), pair("a", "1")},
                                   {revision(3), pair("b", "2")},
                                   {revision(4), pair("a", "3")},
                                   {second_change, pair("a", "4")},
                                   {revision(5, true), pair("b", "")},
                                   {revision(6), pair("c", "5")},
                                   {revision(7), ""}},
                                  3);
  const auto log = KeyLog::read(bytes);
  ASSERT_TRUE(log) << log.error().message;
  const struct {
    etcd::KeyRange range;
    std::int64_t revision;
    std::vector<std::string> keys;
    int old;
  } table[] = {
      {etcd::KeyRange::all(), 0, {"a=4", "c=5"}, 4}, {etcd::KeyRange::all(), 3, {"a=1", "b=2"}, 0},
      {etcd::KeyRange::all(), 4, {"a=4", "b=2"}, 2}, {etcd::KeyRange::one("b"), 0, {}, 2},
      {etcd::KeyRange::from("b"), 0, {"c=5"}, 2},    {etcd::KeyRange{"a", "c"}, 0, {"a=4"}, 4}};
  for (const auto& row : table) {
    int old = 0;
    const auto found = log->keys_at(row.range, row.revision, [&old](const KeyEntry&) { ++old; });
    ASSERT_TRUE(found) << found.error().message;
    std::vector<std::string> keys;
    for (const auto key : *found)
      keys.push_back(fmt::format("{}={}", log->at(key).key, log->at(key).value));
    EXPECT_THAT(keys, testing::UnorderedElementsAreArray(row.keys)) << row.revision;
    EXPECT_EQ(old, row.old) << row.revision;
  }
  EXPECT_EQ(log->keys_at(etcd::KeyRange::all(), 2).error().message,
            "revision 2 has been compacted: the file has revisions 3 to 7");
  EXPECT_THAT(log->keys_at(etcd::KeyRange::all(), 8).error().message, HasSubstr("future"));
}

TEST(KeyLog, NoticesAGapAfterTheCompaction) {
  const std::vector<Entry> entries{{revision(2), pair("a")}, {revision(5), pair("b")}};
  for (const auto& [compacted, missing] : {std::pair{0U, 3}, {3U, 4}, {4U, 0}, {9U, 0}}) {
    const auto bytes = with_entries(entries, compacted);
    EXPECT_EQ(KeyLog::read(bytes)->missing_revision(), missing) << compacted;
  }
}

TEST(KeyLog, RefusesOtherDatabasesAndUnreadableEntries) {
  EXPECT_THAT(KeyLog::read(file_of({leaf(3, {})})).error().message,
              StartsWith("not an etcd database"));
  EXPECT_EQ(KeyLog::read(with_entries({{revision(2), pair("a") + "\x2a\x7f"}})).error().message,
            "damaged: unreadable entry at revision 2");
}

struct Damage {
  const char* name;
  std::function<void(std::string&)> harm;
  std::string message;
  friend std::ostream& operator<<(std::ostream& os, const Damage& d) { return os << d.name; }
};

class DamagedSnapshot : public testing::TestWithParam<Damage> {};

TEST_P(DamagedSnapshot, IsRejected) {
  auto bytes = database();
  GetParam().harm(bytes);
  const auto contents = read_snapshot(bytes);
  ASSERT_FALSE(contents);
  EXPECT_THAT(contents.error().message, HasSubstr(GetParam().message));
  const auto log = KeyLog::read(bytes);
  ASSERT_FALSE(log);
  EXPECT_THAT(log.error().message, HasSubstr(GetParam().message));
}

INSTANTIATE_TEST_SUITE_P(
    Table, DamagedSnapshot,
    testing::Values(
        Damage{"Empty", [](std::string& b) { b.clear(); }, "no valid meta page"},
        Damage{"Text", [](std::string& b) { b = std::string(9000, 'x'); }, "no valid meta page"},
        Damage{"CutOff", [](std::string& b) { b.resize(5 * kPage); }, "do not fit"},
        Damage{"ChildBeyond", [](std::string& b) { put(b, 4 * kPage + 24, std::uint64_t{99}); },
               "there is no page 99"},
        Damage{"Circle", [](std::string& b) { put(b, 4 * kPage + 24, std::uint64_t{4}); },
               "page 4 is referenced twice"},
        Damage{"WrongId", [](std::string& b) { put(b, 5 * kPage, std::uint64_t{9}); },
               "page 5 says it is page 9"},
        Damage{"WrongKind", [](std::string& b) { put(b, 5 * kPage + 8, std::uint16_t{16}); },
               "page 5 is neither branch nor leaf"},
        Damage{"TooLong", [](std::string& b) { put(b, 5 * kPage + 12, std::uint32_t{1U << 31U}); },
               "page 5 extends past the end of the file"},
        Damage{"ManyElements", [](std::string& b) { put(b, 5 * kPage + 10, std::uint16_t{65535}); },
               "page 5"},
        Damage{"ElementOutside",
               [](std::string& b) { put(b, 5 * kPage + 20, std::uint32_t{5000}); },
               "element 0 of page 5 extends past the end of the page"},
        Damage{"Disorder", [](std::string& b) { b[5 * kPage + 16 + 32 + 7] = 9; },
               "keys of page 5 are out of order"}),
    testing::PrintToStringParamName());

}  // namespace
}  // namespace etcdmon::snapshot
