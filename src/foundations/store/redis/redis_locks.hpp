// store/redis/redis_locks.hpp: locks in Redis, so that only one of several monitors changes a
// cluster.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "async/task.hpp"
#include "base/result.hpp"
#include "net/stream.hpp"
#include "store/redis_outbox.hpp"

namespace etcdmon::store {

/// A lock, and the record that belongs to it.
struct LockState {
  bool is_held = false;                 ///< by this process
  std::string holder{};                 ///< empty: no monitor has the lock
  std::string record{};                 ///< as its last holder wrote it
  std::vector<std::string> requests{};  ///< from other monitors; take() returns each once
};

/// A lock ends `kLease` after its holder last renewed it. Every operation is one Lua script
/// (store/redis/lock.lua).
///
/// Threads: the loop only.
/// Errors:  those of Redis. It is then unknown who has the lock.
class RedisLocks {
 public:
  static constexpr std::chrono::seconds kLease{30};

  /// `options` are those of the queue; `monitor` names this one in holder().
  RedisLocks(net::Resolver& resolver, const RedisOutboxOptions& options);
  ~RedisLocks();

  /// Takes a lock that is free, or renews it.
  Task<Result<LockState>> take(std::string name);
  /// Renews the lock, and writes its record. Changes nothing if another monitor has the lock.
  Task<Result<LockState>> write(std::string name, std::string record);
  /// Sends a request to the holder of the lock. It is lost if it is not read within `kLease`.
  Task<Result<LockState>> ask(std::string name, std::string request);
  Task<Result<void>> release(std::string name);

 private:
  struct State;
  Task<Result<LockState>> run(std::string action, std::string name, std::string text);

  std::unique_ptr<State> state_;
};

}  // namespace etcdmon::store
