#include "async/first_value.hpp"

#include <exception>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/deferred.hpp>
#include <boost/asio/experimental/parallel_group.hpp>
#include <boost/asio/this_coro.hpp>

namespace etcdmon::async::detail {

Task<> run_until_done(std::vector<Task<>> tasks, const bool& done) {
  if (tasks.empty()) co_return;
  const auto executor = co_await asio::this_coro::executor;
  using Operation = decltype(asio::co_spawn(executor, std::move(tasks.front()), asio::deferred));
  std::vector<Operation> operations;
  operations.reserve(tasks.size());
  for (auto& task : tasks)
    operations.push_back(asio::co_spawn(executor, std::move(task), asio::deferred));
  auto group = asio::experimental::make_parallel_group(std::move(operations));
  const auto cancel_if_done = [&done](const std::exception_ptr&) {
    return done ? asio::cancellation_type::terminal : asio::cancellation_type::none;
  };
  const auto [order, exceptions] = co_await group.async_wait(cancel_if_done, use_task);
  for (const auto& exception : exceptions) {
    if (exception && !(done && is_cancelled(exception))) std::rethrow_exception(exception);
  }
}

}  // namespace etcdmon::async::detail
