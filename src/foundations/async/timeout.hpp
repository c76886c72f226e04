// async/timeout.hpp: a deadline for tasks that do not take one.
#pragma once

#include <chrono>
#include <optional>
#include <utility>

#include "async/keep_value.hpp"
#include "async/task.hpp"

namespace etcdmon::async {

namespace detail {

/// Cancels `task` at `deadline`. Returns when the task has ended: true if it ended before.
Task<bool> run_until(Task<> task, std::chrono::steady_clock::time_point deadline);

}  // namespace detail

/// The value of `task`. nullopt at `deadline`, after the task was cancelled and has ended.
/// Costs two coroutines and a timer (4 to 6 µs), so rpc, etcd and bench do not use it: their
/// connections manage deadlines themselves.
template <class T>
Task<std::optional<T>> with_deadline(Task<T> task, std::chrono::steady_clock::time_point deadline) {
  std::optional<T> value;
  auto kept = keep_value(std::move(task), value);
  const bool in_time = co_await detail::run_until(std::move(kept), deadline);
  if (!in_time) value.reset();  // a cancelled task may still return a value
  co_return value;
}

}  // namespace etcdmon::async
