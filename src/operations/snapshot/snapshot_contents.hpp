// snapshot/snapshot_contents.hpp: hashes, revision, keys and members in a snapshot file.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "model/member.hpp"

namespace etcdmon::snapshot {

struct SnapshotContents {
  std::uint32_t hash = 0;             ///< as printed by `etcdutl snapshot status`
  std::int64_t newest_entry = 0;      ///< revision of the newest entry
  std::int64_t compact_revision = 0;  ///< older revisions are deleted, or will be at the next start
  std::int64_t entries = 0;           ///< in all buckets
  std::int64_t keys = 0;              ///< that exist
  std::int64_t size = 0;              ///< of the database in bytes
  std::string storage_version{};      ///< from 3.6 on
  std::string cluster_version{};      ///< "3.5.0" for every 3.5; empty: no member was started yet
  /// Up to 3.5 they may lack client URLs, and members that were added later their name.
  std::vector<model::MemberEntry> members{};
  bool has_kubernetes_keys = false;
  bool has_encrypted_values = false;  ///< Kubernetes has encrypted them at rest
  bool has_authentication = false;    ///< enabled
  /// An entry without a key, which a restore with --bump-revision leaves. No client can read it.
  bool has_bump_marker = false;

  /// The revision of a member that starts with this database: 1 if it is empty. A compaction may
  /// have deleted the newest entry.
  std::int64_t revision() const {
    return std::max({std::int64_t{1}, newest_entry, compact_revision});
  }
};

using KeyVisitor = std::function<void(std::string_view key)>;

/// Reads the whole file, and calls `visit_key` for each key that exists, in any order.
/// Errors: kDataLoss: damaged; kInvalidArgument: not a database.
Result<SnapshotContents> read_snapshot(std::string_view bytes, const KeyVisitor& visit_key = {});

using LeaseVisitor = std::function<void(std::string_view key, bool has_lease)>;

/// read_snapshot() without `hash`, the only field that needs every byte of the values.
Result<SnapshotContents> read_snapshot_keys(std::string_view bytes, const LeaseVisitor& visit_key);

/// What a member with these data answers to HashKV for `revision`, if it was compacted at
/// `compact_revision`. Errors: the same.
Result<std::uint32_t> kv_hash(std::string_view bytes, std::int64_t revision,
                              std::int64_t compact_revision);

}  // namespace etcdmon::snapshot
