// os/detail/duplicate_signals.hpp: recognises one request to stop that arrives as two signals.
#pragma once

#include <atomic>
#include <chrono>
#include <csignal>

namespace etcdmon::os {

/// `timeout` sends SIGTERM to its child and then to its whole process group. The child must not
/// take the second one for a demand to skip its cleanup. A second Ctrl-C always counts.
///
/// Threads: any, and signal handlers.
class DuplicateSignals {
 public:
  using Time = std::chrono::steady_clock::time_point;

  /// Whether this is a SIGTERM within a second of the last one that counted.
  bool is_duplicate(int signal, Time now = std::chrono::steady_clock::now()) {
    if (signal != SIGTERM) return false;
    auto until = ignored_until_.load();
    return now < until ||
           !ignored_until_.compare_exchange_strong(until, now + std::chrono::seconds(1));
  }

 private:
  static_assert(std::atomic<Time>::is_always_lock_free);
  std::atomic<Time> ignored_until_{Time::min()};
};

}  // namespace etcdmon::os
