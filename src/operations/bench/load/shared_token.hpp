// bench/load/shared_token.hpp: the auth token that all load workers of a run use.
#pragma once

#include <cstdint>
#include <mutex>
#include <string>
#include <utility>

namespace etcdmon::bench {

/// Each login is a raft proposal, so a worker whose token was rejected does not log in itself: it
/// requests a new token and waits until set() provides it.
///
/// Threads: any.
class SharedToken {
 public:
  struct Current {
    std::string token;
    std::uint64_t generation = 0;
  };
  Current current() const {
    const std::lock_guard lock(mutex_);
    return {token_, generation_};
  }
  /// No effect if the token of `generation` has already been replaced.
  void request_new(std::uint64_t generation) {
    const std::lock_guard lock(mutex_);
    new_requested_ = new_requested_ || generation == generation_;
  }
  bool new_requested() const {
    const std::lock_guard lock(mutex_);
    return new_requested_;
  }
  void set(std::string token) {
    const std::lock_guard lock(mutex_);
    token_ = std::move(token);
    ++generation_;
    new_requested_ = false;
  }

 private:
  mutable std::mutex mutex_;
  std::string token_;
  std::uint64_t generation_ = 0;
  bool new_requested_ = false;
};

}  // namespace etcdmon::bench
