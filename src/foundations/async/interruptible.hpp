// async/interruptible.hpp: runs a coroutine that Ctrl-C can cancel.
#pragma once

#include <atomic>
#include <optional>
#include <utility>

#include "async/keep_value.hpp"
#include "async/task.hpp"
#include "base/clock.hpp"

namespace etcdmon {

/// Blocks until `task` has ended. Cancels it when `stop` is set or `deadline` has passed.
void run_interruptible(Loop& loop, Task<> task, const std::atomic<bool>& stop, Deadline deadline);

/// nullopt: `task` was cancelled.
template <class T>
std::optional<T> run_interruptible(Loop& loop, Task<T> task, const std::atomic<bool>& stop,
                                   Deadline deadline) {
  std::optional<T> value;
  run_interruptible(loop, async::keep_value(std::move(task), value), stop, deadline);
  return value;
}

}  // namespace etcdmon
