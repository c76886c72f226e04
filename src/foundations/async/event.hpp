// async/event.hpp: an event that coroutines can wait for.
#pragma once

#include <chrono>
#include <vector>

#include "async/task.hpp"

namespace etcdmon::async {

/// set() wakes all waiters. Later waits return at once until reset() is called.
///
/// Threads:  the loop only.
/// Lifetime: must outlive its waiters.
/// Cancel:   wait() ends with operation_aborted.
class Event {
 public:
  void set();
  void reset() { set_ = false; }
  bool is_set() const { return set_; }

  Task<> wait();
  /// False if the event was not set before `when`.
  Task<bool> wait_until(std::chrono::steady_clock::time_point when);

 private:
  std::vector<Timer*> waiters_;
  bool set_ = false;
};

}  // namespace etcdmon::async
