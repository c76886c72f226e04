// Snapshots and the databases of members may be damaged: they are refused, or both readers find the
// same keys in them.
#include <cstdint>
#include <set>
#include <string_view>

#include "base/assert.hpp"
#include "snapshot/key_log.hpp"
#include "snapshot/snapshot_contents.hpp"

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using etcdmon::etcd::KeyRange;
  using namespace etcdmon::snapshot;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  std::set<std::string_view> expected;
  const auto contents =
      read_snapshot(bytes, [&expected](std::string_view key) { expected.insert(key); });
  const auto log = KeyLog::read(bytes);
  if (!log) return 0;
  std::size_t entries = 0;
  std::size_t old = 0;
  const auto visited = log->visit(KeyRange::all(), [&entries](const KeyEntry&) { ++entries; });
  const auto keys = log->keys_at(KeyRange::all(), 0, [&old](const KeyEntry&) { ++old; });
  ETCDMON_ASSERT(visited && keys && keys->size() + old == entries);
  std::set<std::string_view> found;
  for (const auto key : *keys) found.insert(log->at(key).key);
  ETCDMON_ASSERT(found.size() == keys->size());
  ETCDMON_ASSERT(log->keys_at(KeyRange::all(), log->compact_revision()).has_value());
  if (!contents) return 0;
  ETCDMON_ASSERT(found == expected && log->revision() == contents->revision());
  ETCDMON_ASSERT(kv_hash(bytes, log->revision(), log->compact_revision()).has_value());
  return 0;
}
