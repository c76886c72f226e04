// etcd/concurrency.hpp: locks and elections, compatible with those of etcd's own clients.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "async/event.hpp"
#include "async/task.hpp"
#include "async/task_scope.hpp"
#include "etcd/kv.hpp"
#include "etcd/lease.hpp"
#include "etcd/watch.hpp"

namespace etcdmon::etcd {

/// A lease that is renewed while this object is open. Keys attached to it, such as locks, disappear
/// when it ends.
///
/// Threads:  the loop only.
/// Lifetime: the connection must outlive it; close() must have completed before destruction.
class LeaseSession {
 public:
  LeaseSession(Executor executor, ClusterConnection& connection);

  Task<Result<void>> open(std::chrono::seconds ttl, Deadline deadline);
  LeaseId id() const { return id_; }
  /// Ends when the lease expired or was revoked by another client: all locks are lost.
  Task<> lost() { return lost_.wait(); }
  /// Revokes the lease; if no endpoint can be reached by `deadline`, it expires by itself.
  /// Cannot be cancelled.
  Task<> close(Deadline deadline);

 private:
  Task<> renew();

  ClusterConnection* connection_;
  LeaseKeepAlive keep_alive_;
  async::TaskScope scope_;
  async::Event lost_;
  LeaseId id_ = 0;
};

/// Each client that wants a lock creates the key NAME/LEASE. The client with the oldest key holds
/// the lock.
struct HeldLock {
  std::string key{};
  std::int64_t create_revision = 0;
  std::int64_t revision = 0;  ///< of the cluster when the lock was acquired
};

struct LockOptions {
  std::string name{};
  std::string value{};  ///< the proposal of an election; empty for a lock
  LeaseId lease = 0;
};

/// Creates the client's key and waits until it is the oldest one. Idempotent for the same lease.
/// Errors: kNotFound: the lease has ended; those of ClusterConnection::call.
/// Cancel: the key remains until its lease ends or release_lock() is called.
Task<Result<HeldLock>> acquire_lock(ClusterConnection& connection, LockOptions options,
                                    Deadline deadline);
/// Deletes the client's key. Does nothing if the lock was lost and another client created the key.
Task<Result<void>> release_lock(ClusterConnection& connection, HeldLock lock, Deadline deadline);

/// Observes who holds a lock or leads an election.
///
/// Threads:  the loop only.
/// Lifetime: the connection must outlive it.
class LockHolderWatch {
 public:
  LockHolderWatch(ClusterConnection& connection, const std::string& name);
  ~LockHolderWatch();

  /// The key of the next holder, or of the same one when its value changes. Waits while there is no
  /// holder.
  Task<Result<wire::RangeResponse>> next();

 private:
  Task<Result<wire::RangeResponse>> first();

  ClusterConnection* connection_;
  KeyRange range_;
  std::unique_ptr<Watch> watch_;
};

}  // namespace etcdmon::etcd
