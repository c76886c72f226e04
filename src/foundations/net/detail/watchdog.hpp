// net/detail/watchdog.hpp: calls a function at a deadline.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "async/task.hpp"
#include "base/clock.hpp"

namespace etcdmon::net::detail {

/// Calls one function at a given time, unless it was disarmed or armed again. Uses one timer and no
/// coroutine, which is far cheaper than racing a task against a timer.
///
/// Threads:  the loop only. Lifetime: the function is not called after destruction, even if the
/// time has already come.
class Watchdog {
 public:
  Watchdog(Executor executor, std::function<void()> action);
  ~Watchdog();
  Watchdog(const Watchdog&) = delete;
  Watchdog& operator=(const Watchdog&) = delete;

  /// SteadyTime::max() is never.
  void arm(SteadyTime when);
  void disarm();
  /// Whether the function was called since the last arm().
  bool fired() const { return state_->fired; }

 private:
  // Shared with the timer's handler, which may already be queued when the watchdog is disarmed or
  // destroyed.
  struct State {
    std::function<void()> action;
    std::uint64_t generation = 0;
    bool fired = false;
  };

  Timer timer_;
  std::shared_ptr<State> state_;
};

}  // namespace etcdmon::net::detail
