// recovery/detail/past_keys.hpp: collects versions of keys from the revisions that a cluster has
// not compacted.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "etcd/kv.hpp"
#include "etcd/member_connections.hpp"
#include "snapshot/key_log.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::recovery {

/// Threads:  the loop only.
/// Lifetime: the connections must outlive it.
/// Errors:   kResourceExhausted: a snapshot costs less; kOutOfRange: etcd has compacted meanwhile;
///           those of Kv and Watch.
class PastKeys {
 public:
  explicit PastKeys(etcd::MemberConnections& cluster) : cluster_(cluster) {}

  /// Call it first. Cost: a read without keys for each bit of the revision.
  Task<Result<void>> find_revisions();
  std::int64_t revision() const { return revision_; }
  /// The oldest revision that can be read: 1 if the cluster was never compacted.
  std::int64_t oldest() const { return oldest_; }

  // These do not collect what they read.
  Task<Result<wire::RangeResponse>> get(etcd::GetOptions options);
  Task<Result<std::int64_t>> count(etcd::KeyRange range, std::int64_t revision);
  /// In read-only transactions. Calls `visit` for each response, in order.
  using ResponseVisitor = std::function<Result<void>(wire::RangeResponse&)>;
  Task<Result<void>> get_each(const std::vector<etcd::GetOptions>& reads,
                              const ResponseVisitor& visit);

  /// A version of 0 is a deletion.
  Result<void> add(wire::KeyValue kv);
  Task<Result<void>> add_range(etcd::GetOptions options);
  Task<Result<void>> add_each(const std::vector<etcd::GetOptions>& reads);
  /// The changes of `range` after oldest(), also of keys that have come and gone since. Unlike a
  /// watch, it neither reads other keys nor makes writes wait.
  /// Cost: a count of the range for each revision, its keys for each revision that changed it, and
  /// the new values.
  Task<Result<void>> add_changes_of(etcd::KeyRange range);
  /// The changes of all keys after oldest(). Cost: one watch, of at most kMaxWatchBacklog
  /// revisions.
  Task<Result<void>> add_all_changes();

  /// In the order in which they were added. Lifetime: views of this object.
  const std::vector<snapshot::KeyEntry>& entries() const { return entries_; }

 private:
  using ModRevisions = std::map<std::string, std::int64_t>;

  Task<Result<bool>> is_compacted(std::int64_t revision);
  Task<Result<std::vector<std::int64_t>>> count_at_each_revision(etcd::KeyRange range);
  Task<Result<ModRevisions>> list_keys(etcd::KeyRange range, std::int64_t revision);

  etcd::MemberConnections& cluster_;
  std::int64_t revision_ = 0;
  std::int64_t oldest_ = 1;
  std::size_t reads_per_request_ = 128;  ///< the default of etcd's --max-txn-ops
  std::deque<wire::KeyValue> kvs_;
  std::vector<snapshot::KeyEntry> entries_;
  std::size_t bytes_ = 0;
};

/// The error with which reading single keys is given up.
Error snapshot_costs_less();

}  // namespace etcdmon::recovery
