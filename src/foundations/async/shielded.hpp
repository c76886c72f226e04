// async/shielded.hpp: protects a task from the cancellation of its caller.
#pragma once

#include <utility>

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/this_coro.hpp>

#include "async/task.hpp"

namespace etcdmon::async {

/// Runs `task` to its end even if the caller is cancelled. For work such as writing the audit log
/// or revoking a lease. The task needs its own deadline.
template <class T>
Task<T> shielded(Task<T> task) {
  const auto executor = co_await asio::this_coro::executor;
  auto unbound = asio::bind_cancellation_slot(asio::cancellation_slot{}, use_task);
  co_return co_await asio::co_spawn(executor, std::move(task), std::move(unbound));
}

}  // namespace etcdmon::async
