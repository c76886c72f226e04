#include "async/semaphore.hpp"

#include <optional>

#include <boost/asio/cancellation_state.hpp>
#include <boost/asio/this_coro.hpp>

namespace etcdmon::async {

struct Semaphore::Waiter {
  Waiter(Semaphore& owner, Executor executor, Deadline deadline)
      : places(owner),
        timer(executor, deadline),
        position(places.waiters_.insert(places.waiters_.end(), this)) {}
  ~Waiter() {
    if (position) places.waiters_.erase(*position);
  }
  Waiter(const Waiter&) = delete;
  Waiter& operator=(const Waiter&) = delete;

  Semaphore& places;
  Timer timer;
  std::optional<std::list<Waiter*>::iterator> position;  // nullopt: it has got its permit
  Permit permit;  // stored here when granted, so that cancellation cannot lose it
};

Task<Semaphore::Permit> Semaphore::acquire(Deadline deadline) {
  if (available_ > 0) {
    --available_;
    co_return Permit(this);
  }
  Waiter waiter(*this, co_await asio::this_coro::executor, deadline);
  co_await waiter.timer.async_wait(as_result);
  // Granting a permit also cancels the timer, so the state shows whether we were cancelled.
  const asio::cancellation_state state = co_await asio::this_coro::cancellation_state;
  if (state.cancelled() != asio::cancellation_type::none) {
    throw boost::system::system_error(asio::error::operation_aborted);
  }
  co_return std::move(waiter.permit);
}

void Semaphore::return_permit() {
  if (waiters_.empty()) {
    ++available_;
    return;
  }
  Waiter* next = waiters_.front();
  waiters_.pop_front();
  next->position.reset();
  next->permit = Permit(this);
  next->timer.cancel();
}

}  // namespace etcdmon::async
