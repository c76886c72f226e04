// async/keep_value.hpp: keeps the value of a task in a variable.
#pragma once

#include <optional>
#include <utility>

#include "async/task.hpp"

namespace etcdmon::async {

/// What starts, races or collects tasks needs to know only Task<> then. Each type of value that
/// Asio's co_spawn is compiled for costs a second.
template <class T>
Task<> keep_value(Task<T> task, std::optional<T>& value) {
  value = co_await std::move(task);
}

}  // namespace etcdmon::async
