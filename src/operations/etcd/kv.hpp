// etcd/kv.hpp: reads, writes and deletes keys; transactions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "etcd/client.hpp"

namespace etcdmon::wire {
class DeleteRangeResponse;
class HeaderResponse;
class PutResponse;
class RequestOp;
class RangeResponse;
class TxnRequest;
class TxnResponse;
}  // namespace etcdmon::wire

namespace etcdmon::etcd {

class ClusterConnection;
enum class Idempotency : std::uint8_t;

/// The keys from `key` up to, but not including, `end`. An empty `end` means only `key`; one zero
/// byte means no upper bound.
struct KeyRange {
  std::string key;
  std::string end{};

  static KeyRange one(std::string key) { return {std::move(key)}; }
  static KeyRange prefix(std::string prefix);  ///< "" means all keys
  static KeyRange from(std::string key);
  static KeyRange all() { return prefix({}); }

  bool is_all() const;
};

enum class Order : std::uint8_t { kNone, kAscending, kDescending };
enum class SortBy : std::uint8_t { kKey, kVersion, kCreate, kModify, kValue };

struct GetOptions {
  KeyRange range{};
  std::int64_t limit = 0;     ///< 0: no limit
  std::int64_t revision = 0;  ///< 0: the latest
  Consistency consistency = Consistency::kLinearizable;
  Order order = Order::kNone;
  SortBy sort_by = SortBy::kKey;
  bool keys_only = false;
  bool count_only = false;
  std::int64_t min_mod_revision = 0;
  std::int64_t max_mod_revision = 0;
  std::int64_t min_create_revision = 0;
  std::int64_t max_create_revision = 0;
};
struct PutOptions {
  std::string key{};
  std::string value{};
  std::int64_t lease = 0;
  bool previous = false;  ///< return the key-value pair that was replaced
  bool keep_value = false;
  bool keep_lease = false;
};
struct DeleteOptions {
  KeyRange range{};
  bool previous = false;  ///< return the deleted key-value pairs
};
struct CompactOptions {
  std::int64_t revision = 0;
  bool physical = false;  ///< wait until the old revisions are removed from the database
};

/// The same requests as operations of a transaction.
wire::RequestOp operation(GetOptions options);
wire::RequestOp operation(PutOptions options);
wire::RequestOp operation(DeleteOptions options);

/// The only typed calls to etcd's keys.
///
/// Threads:  the loop only.
/// Lifetime: the connection or client must outlive it and its calls.
/// Errors:   as ClusterConnection::call, or as Client. Reads are idempotent calls, changes are not.
class Kv {
 public:
  /// Calls fail over between the endpoints.
  explicit Kv(ClusterConnection& cluster) : cluster_(&cluster) {}
  /// Calls go only to this member.
  explicit Kv(Client& member) : member_(&member) {}

  Task<Result<wire::RangeResponse>> get(GetOptions options, Deadline deadline);
  Task<Result<wire::PutResponse>> put(PutOptions options, Deadline deadline);
  /// Puts only if the key still has this mod_revision; 0: only if it does not exist.
  Task<Result<wire::TxnResponse>> put_if(PutOptions options, std::int64_t mod_revision,
                                         Deadline deadline);
  Task<Result<wire::DeleteRangeResponse>> del(DeleteOptions options, Deadline deadline);
  /// Idempotent only if all operations are reads.
  Task<Result<wire::TxnResponse>> txn(wire::TxnRequest request, Deadline deadline);
  /// For a transaction that changes keys and is idempotent all the same.
  Task<Result<wire::TxnResponse>> idempotent_txn(wire::TxnRequest request, Deadline deadline);
  Task<Result<wire::HeaderResponse>> compact(CompactOptions options, Deadline deadline);

 private:
  template <class Response, class Request>
  Task<Result<Response>> send(std::string_view method, Idempotency idempotency, Request request,
                              Deadline deadline);

  // Exactly one is set.
  ClusterConnection* cluster_ = nullptr;
  Client* member_ = nullptr;
};

}  // namespace etcdmon::etcd
