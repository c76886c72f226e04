// snapshot/detail/stored_entry.hpp: how etcd encodes revisions and changes of keys in its database.
#pragma once

#include <cstdint>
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

}  // namespace etcdmon::snapshot
