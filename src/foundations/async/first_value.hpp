// async/first_value.hpp: runs several tasks at the same time until one of them has a value.
#pragma once

#include <optional>
#include <utility>
#include <vector>

#include "async/task.hpp"

namespace etcdmon::async {

namespace detail {

/// Cancels the remaining tasks when one ends and `done` is true. Returns when all have ended.
Task<> run_until_done(std::vector<Task<>> tasks, const bool& done);

template <class T>
Task<> keep_first(Task<std::optional<T>> task, std::optional<T>& first, bool& done) {
  auto value = co_await std::move(task);
  if (value && !std::exchange(done, true)) first = std::move(value);
}

}  // namespace detail

/// The first value that a task returns; nullopt if none returns one. The other tasks are cancelled,
/// so they must not change anything.
///
/// Errors: rethrows the first exception after all tasks have ended.
/// Cancel: cancels every task.
template <class T>
Task<std::optional<T>> first_value(std::vector<Task<std::optional<T>>> tasks) {
  std::optional<T> first;
  bool done = false;
  std::vector<Task<>> all;
  all.reserve(tasks.size());
  for (auto& task : tasks) all.push_back(detail::keep_first(std::move(task), first, done));
  co_await detail::run_until_done(std::move(all), done);
  co_return first;
}

}  // namespace etcdmon::async
