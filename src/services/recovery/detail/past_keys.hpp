// recovery/detail/past_keys.hpp: collects versions of keys from the revisions that a cluster has
// not compacted.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "etcd/kv.hpp"
#include "etcd/member_connections.hpp"
#include "snapshot/key_log.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::recovery {

/// All commands that look into the past read the cluster through this class, so its limits protect
/// etcd from each of them.
///
/// Threads:  the loop only.
/// Lifetime: the connections must outlive it.
/// Errors:   kResourceExhausted: a snapshot costs less; kOutOfRange: etcd has compacted meanwhile;
///           those of Kv and Watch.
class PastKeys {
 public:
  struct Options {
    std::string any_key{};          ///< one that the user may read
    bool has_transactions = false;  ///< see is_read_only_txn_safe()
    bool is_only_way = false;       ///< the user may not take a snapshot, whatever that would save
    /// While it goes through the revisions. May be empty.
    std::function<void(std::int64_t done, std::int64_t total)> on_progress{};
  };

  PastKeys(etcd::MemberConnections& cluster, Options options)
      : cluster_(cluster), options_(std::move(options)) {}

  /// Call it first. Cost: a read without keys for each bit of the revision.
  Task<Result<void>> find_revisions();
  std::int64_t revision() const { return revision_; }
  /// The oldest revision that can be read: 1 if the cluster was never compacted.
  std::int64_t oldest() const { return oldest_; }
  /// The changes after this revision are collected: oldest(), unless skip_until() was called.
  std::int64_t start() const { return std::max(oldest_, skipped_until_); }
  void skip_until(std::int64_t revision) { skipped_until_ = revision; }
  /// Makes it both start() and revision(), so that there are no changes to collect.
  void limit_to(std::int64_t revision) { skipped_until_ = revision_ = revision; }
  /// What a snapshot would cost. Without it, the database counts as empty.
  void set_database_bytes(std::int64_t bytes) { database_bytes_ = bytes; }
  /// Whether counting keys at each revision after start() costs less than a snapshot.
  bool can_count() const { return can_afford(revision_ - start()); }

  // These do not collect what they read.
  Task<Result<wire::RangeResponse>> get(etcd::GetOptions options);
  Task<Result<std::int64_t>> count(etcd::KeyRange range, std::int64_t revision);
  /// Many at a time. Calls `visit` for each response, in order.
  using ResponseVisitor = std::function<Result<void>(wire::RangeResponse&)>;
  Task<Result<void>> get_each(const std::vector<etcd::GetOptions>& reads,
                              const ResponseVisitor& visit);
  /// A revision before the deletions in `range`; revision(): none was seen. It sees only the keys
  /// that exist at one of sampled_revisions(), so it is a guess that the caller must prove.
  /// Cost: a count of the range for each sample, and its keys for each sample that shows a
  /// deletion.
  Task<Result<std::int64_t>> find_quiet_revision(etcd::KeyRange range);

  /// A version of 0 is a deletion.
  Result<void> add(wire::KeyValue kv);
  Task<Result<void>> add_range(etcd::GetOptions options);
  Task<Result<void>> add_each(const std::vector<etcd::GetOptions>& reads);
  /// The changes of `range` after start(), also of keys that have come and gone since. Unlike a
  /// watch, it neither reads other keys nor makes writes wait.
  /// Cost: a count of the range for each revision, its keys for each revision that changed it, and
  /// the new values.
  Task<Result<void>> add_changes_of(etcd::KeyRange range);
  /// The version of `key` at start(), and its changes since. Writes do not wait for it either.
  /// Cost: at most one read of the key for each revision, and few while the key is unchanged.
  Task<Result<void>> add_versions_of(std::string key);
  /// The changes of all keys after start(). Cost: one watch, if WatchBacklog allows it.
  Task<Result<void>> add_all_changes();

  /// In the order in which they were added. Lifetime: views of this object.
  const std::vector<snapshot::KeyEntry>& entries() const { return entries_; }

 private:
  struct KeyRevisions {
    std::int64_t created = 0;
    std::int64_t modified = 0;
  };
  using ListedKeys = std::map<std::string, KeyRevisions>;

  bool can_afford(std::int64_t reads) const;
  Task<Result<bool>> is_compacted(std::int64_t revision);
  Task<Result<std::size_t>> get_in_transaction(std::span<const etcd::GetOptions> reads,
                                               const ResponseVisitor& visit);
  Task<Result<std::size_t>> get_separately(std::span<const etcd::GetOptions> reads,
                                           const ResponseVisitor& visit);
  Task<Result<std::vector<std::int64_t>>> count_at(etcd::KeyRange range,
                                                   const std::vector<std::int64_t>& revisions);
  Task<Result<ListedKeys>> list_keys(etcd::KeyRange range, std::int64_t revision);

  etcd::MemberConnections& cluster_;
  Options options_;
  std::int64_t revision_ = 0;
  std::int64_t oldest_ = 1;
  std::int64_t skipped_until_ = 0;
  std::int64_t database_bytes_ = 0;
  std::size_t reads_per_request_ = 128;  ///< the default of etcd's --max-txn-ops
  std::deque<wire::KeyValue> kvs_;
  std::vector<snapshot::KeyEntry> entries_;
  std::size_t bytes_ = 0;
};

/// What etcd reads for a watch from a past revision, while writes wait.
struct WatchBacklog {
  std::int64_t revisions = 0;
  std::int64_t older_versions = 0;  ///< the other versions of keys in the database
  std::int64_t database_bytes = 0;

  /// etcd does not tell the size of the changes, so they are assumed to be as large as the rest.
  bool is_too_large() const;
};

/// The error with which reading single keys is given up.
Error snapshot_costs_less();

/// Before 3.4.23, and from 3.5.0 to 3.5.6, a member can panic if a read-only transaction is
/// cancelled (etcd pull requests 14178, 14899 and 14900). False also for an unknown version.
bool is_read_only_txn_safe(std::string_view version);

/// The revisions before `newest`, the newest first and down to `oldest`. The distance between two
/// is at most a sixteenth of their age, or 1.
std::vector<std::int64_t> sampled_revisions(std::int64_t oldest, std::int64_t newest);

}  // namespace etcdmon::recovery
