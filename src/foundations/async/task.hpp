// async/task.hpp: the coroutine type, and the Asio types that the rest of the program uses.
#pragma once

#include <chrono>

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/basic_waitable_timer.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "base/result.hpp"

namespace etcdmon {

namespace asio = boost::asio;

using Loop = asio::io_context;
using Executor = asio::io_context::executor_type;

/// A coroutine on the event loop. The executor type is concrete because any_io_executor doubles the
/// cost of each suspension.
template <class T = void>
using Task = asio::awaitable<T, Executor>;

/// Completion tokens for Asio operations in a Task. use_task throws errors, as_result returns them
/// in a tuple.
inline constexpr asio::use_awaitable_t<Executor> use_task{};
inline constexpr asio::as_tuple_t<asio::use_awaitable_t<Executor>> as_result{use_task};

using Timer = asio::basic_waitable_timer<std::chrono::steady_clock,
                                         asio::wait_traits<std::chrono::steady_clock>, Executor>;

namespace async {

/// The executor of the running coroutine.
Task<Executor> this_executor();

/// Cancel: ends at once with operation_aborted.
Task<> sleep_for(std::chrono::nanoseconds duration);
Task<> sleep_until(std::chrono::steady_clock::time_point when);
/// For routine checks: sleeps until the next multiple of `interval` on the steady clock, so that
/// they wake the loop together. Wake-ups are most of the CPU time of an idle monitor.
Task<> sleep_until_tick(std::chrono::nanoseconds interval);

/// Lets the loop do other work. Call it at least every 2 ms in long computations.
Task<> yield();

/// True if the exception only reports a cancellation, which is not an error.
bool is_cancelled(const std::exception_ptr& exception);

}  // namespace async
}  // namespace etcdmon
