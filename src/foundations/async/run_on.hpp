// async/run_on.hpp: runs a coroutine on a loop and blocks until it returns.
#pragma once

#include <optional>
#include <utility>

#include "async/keep_value.hpp"
#include "async/task.hpp"

namespace etcdmon {

/// Other work of the loop only runs during this call. An exception of `task` is thrown here.
void run_on(Loop& loop, Task<> task);

/// Returns the value of `task`.
template <class T>
T run_on(Loop& loop, Task<T> task) {
  std::optional<T> value;
  run_on(loop, async::keep_value(std::move(task), value));
  return *std::move(value);
}

}  // namespace etcdmon
