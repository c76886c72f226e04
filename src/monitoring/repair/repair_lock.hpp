// repair/repair_lock.hpp: lets only one of several monitors repair a cluster.
#pragma once

#include <string>
#include <vector>

#include "async/event.hpp"
#include "async/task.hpp"
#include "base/clock.hpp"
#include "store/redis/redis_locks.hpp"

namespace etcdmon::repair {

/// The lock of one cluster that several monitors share, and the record that belongs to it: see
/// store::RedisLocks.
class SharedLock {
 public:
  virtual ~SharedLock() = default;

  virtual Task<Result<store::LockState>> take() = 0;
  virtual Task<Result<store::LockState>> write(std::string record) = 0;
  virtual Task<Result<store::LockState>> ask(std::string request) = 0;
  virtual Task<Result<void>> release() = 0;
};

/// What this monitor knows about the lock. A monitor that dies loses the lock after
/// RedisLocks::kLease; another one then continues.
///
/// Threads:  the loop only.
/// Lifetime: `lock` and `clock` outlive it.
class RepairLock {
 public:
  RepairLock(SharedLock& lock, const Clock& clock) : lock_(lock), clock_(clock) {}

  /// Whether this monitor decides about the cluster's repairs.
  bool is_held() const { return clock_.now().steady < valid_until_; }
  /// Why this monitor may begin no step. Empty: it may.
  std::string obstacle() const;
  /// The other monitor that has the lock; empty: this one, or it is unknown.
  const std::string& holder() const { return holder_; }

  /// Takes or renews the lock, and sends the requests of ask().
  Task<Result<store::LockState>> renew();
  /// Writes the record before a step begins. Errors: it is not certain that this monitor has the
  /// lock.
  Task<Result<void>> write(std::string record);
  /// Sends a request to the monitor that has the lock, at the next renew(). It is dropped if Redis
  /// is unavailable for longer than RedisLocks::kLease.
  void ask(std::string request);
  /// Returns when renew() is due.
  Task<> wait();
  void renew_now() { due_.set(); }
  /// So that another monitor need not wait for the end of the lease.
  Task<> release();

 private:
  struct Request {
    std::string text;
    SteadyTime until;  ///< the operator no longer expects it afterwards
  };

  void update(const store::LockState& state, SteadyTime asked);
  void on_error(const Error& error);

  SharedLock& lock_;
  const Clock& clock_;
  SteadyTime valid_until_{};
  SteadyTime taken_{};
  std::string holder_{};
  std::string error_{};  ///< why Redis did not answer; empty: it did
  SteadyTime outage_ended_{};
  std::vector<Request> requests_{};
  SteadyTime answer_until_{};  ///< until then, the other monitor may answer a request
  async::Event due_{};
};

}  // namespace etcdmon::repair
