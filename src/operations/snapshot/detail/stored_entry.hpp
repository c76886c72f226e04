// snapshot/detail/stored_entry.hpp: how etcd encodes revisions and changes of keys in its database.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "snapshot/key_log.hpp"

namespace etcdmon::snapshot {

inline constexpr std::string_view kKeyBucket = "key";

/// Of an encoded revision, such as a key of kKeyBucket.
std::int64_t main_revision(std::string_view revision);

/// The compacted revision that an item of the bucket "meta" records; 0: it is another item.
std::int64_t compaction_in(std::string_view key, std::string_view value);

/// Decodes an item of kKeyBucket without copying it. Errors: kDataLoss.
Result<KeyEntry> parse_key_entry(std::string_view revision, std::string_view message);

/// A key of a bucket and its value, byte for byte as etcd writes them.
struct StoredItem {
  std::string key{};
  std::string value{};

  /// An item of kKeyBucket. Reuses the memory of the previous one.
  void set_change(const KeyEntry& entry, std::int64_t sub_revision);
};
/// The value of the items of the bucket "meta" that record a compaction.
std::string stored_revision(std::int64_t revision);
/// An item of the bucket "lease".
StoredItem stored_lease(std::int64_t id, std::int64_t ttl_seconds);

}  // namespace etcdmon::snapshot
