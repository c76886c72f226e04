#include "async/interruptible.hpp"

#include <chrono>
#include <exception>

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>

namespace etcdmon {

void run_interruptible(Loop& loop, Task<> task, const std::atomic<bool>& stop, Deadline deadline) {
  constexpr std::chrono::milliseconds kPoll{50};
  std::exception_ptr failure;
  bool ended = false;
  asio::cancellation_signal cancel;
  auto done = [&ended, &failure, &loop](std::exception_ptr exception) {
    ended = true;
    loop.stop();
    failure = std::move(exception);
  };
  asio::co_spawn(loop, std::move(task),
                 asio::bind_cancellation_slot(cancel.slot(), std::move(done)));
  bool cancelled = false;
  while (!ended) {
    loop.run_for(kPoll);
    loop.restart();
    if (cancelled || ended || (!stop && std::chrono::steady_clock::now() < deadline)) continue;
    cancelled = true;
    cancel.emit(asio::cancellation_type::terminal);
  }
  if (failure && !cancelled) std::rethrow_exception(failure);
}

}  // namespace etcdmon
