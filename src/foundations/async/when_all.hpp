// async/when_all.hpp: runs several tasks at the same time and waits for all.
#pragma once

#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

#include "async/keep_value.hpp"
#include "async/task.hpp"

namespace etcdmon::async {

/// Errors: rethrows the first exception after all tasks have ended.
/// Cancel: cancels every task.
Task<> when_all(std::vector<Task<>> tasks);

/// The same for tasks with a value. Returns the values in the order of the tasks.
template <class T>
Task<std::vector<T>> when_all(std::vector<Task<T>> tasks) {
  std::vector<std::optional<T>> kept(tasks.size());
  std::vector<Task<>> all;
  all.reserve(tasks.size());
  for (std::size_t i = 0; i < tasks.size(); ++i)
    all.push_back(keep_value(std::move(tasks[i]), kept[i]));
  co_await when_all(std::move(all));
  std::vector<T> values;
  values.reserve(kept.size());
  for (auto& value : kept) values.push_back(*std::move(value));
  co_return values;
}

}  // namespace etcdmon::async
