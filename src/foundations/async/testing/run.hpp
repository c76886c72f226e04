// async/testing/run.hpp: runs a coroutine on an event loop, for unit tests.
#pragma once

#include <optional>
#include <utility>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_future.hpp>

#include "async/keep_value.hpp"
#include "async/task.hpp"

namespace etcdmon::async::test {

/// Runs the loop until it has no work left. An exception of `task` is thrown here.
inline void run(Loop& loop, Task<> task) {
  auto end = asio::co_spawn(loop, std::move(task), asio::use_future);
  loop.restart();
  loop.run();
  end.get();
}

/// Returns the value of `task`.
template <class T>
T run(Loop& loop, Task<T> task) {
  std::optional<T> value;
  run(loop, keep_value(std::move(task), value));
  return *std::move(value);
}

}  // namespace etcdmon::async::test
