#include "async/with_cleanup.hpp"

#include <exception>
#include <utility>

#include <boost/asio/this_coro.hpp>

#include "async/shielded.hpp"

namespace etcdmon::async {

Task<> with_cleanup(Task<> task, Task<> cleanup) {
  std::exception_ptr failure;
  try {
    co_await std::move(task);
  } catch (const std::exception&) {
    failure = std::current_exception();
  }
  // Otherwise each co_await of a cancelled coroutine throws before its task starts.
  co_await asio::this_coro::throw_if_cancelled(false);
  co_await shielded(std::move(cleanup));
  co_await asio::this_coro::throw_if_cancelled(true);
  if (failure) std::rethrow_exception(failure);
}

}  // namespace etcdmon::async
