#include "async/timeout.hpp"

#include <boost/asio/experimental/awaitable_operators.hpp>

namespace etcdmon::async::detail {

Task<bool> run_until(Task<> task, std::chrono::steady_clock::time_point deadline) {
  using namespace asio::experimental::awaitable_operators;  // NOLINT(google-build-using-namespace)
  auto race = std::move(task) || sleep_until(deadline);
  const auto first = co_await std::move(race);
  co_return first.index() == 0;
}

}  // namespace etcdmon::async::detail
