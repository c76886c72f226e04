#include "async/run_on.hpp"

#include <exception>

#include <boost/asio/co_spawn.hpp>

namespace etcdmon {

void run_on(Loop& loop, Task<> task) {
  std::exception_ptr failure;
  asio::co_spawn(loop, std::move(task), [&](std::exception_ptr exception) {
    failure = std::move(exception);
    loop.stop();
  });
  loop.run();
  loop.restart();
  if (failure) std::rethrow_exception(failure);
}

}  // namespace etcdmon
