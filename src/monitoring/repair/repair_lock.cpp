#include "repair/repair_lock.hpp"

#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "async/timeout.hpp"

namespace etcdmon::repair {

namespace {

using namespace std::chrono_literals;

constexpr auto kRenewEvery = 2s;
// While an operator waits for the answer of the other monitor.
constexpr auto kRenewForAnswer = 500ms;
constexpr auto kMaxAnswer = 15s;
constexpr auto kMaxRelease = 300ms;
// Redis may have lost the lock of another monitor, whose step still runs.
constexpr auto kAfterTaking = store::RedisLocks::kLease;
// Meanwhile, an operator may have stopped all repairs at another monitor: see StopSwitch.
constexpr auto kAfterOutage = 6s;

}  // namespace

std::string RepairLock::obstacle() const {
  if (!error_.empty())
    return fmt::format("Redis is unavailable, so another monitor may be repairing the cluster: {}",
                       error_);
  if (!is_held())
    return holder_.empty()
               ? "it is not known yet which monitor is responsible for repairs"
               : fmt::format("monitor {} is responsible for repairing this cluster", holder_);
  if (clock_.now().steady - taken_ < kAfterTaking)
    return "this monitor has just taken over repairs for the cluster";
  if (clock_.now().steady < outage_ended_ + kAfterOutage)
    return "Redis has just become available again";
  return {};
}

void RepairLock::update(const store::LockState& state, SteadyTime asked) {
  if (!error_.empty()) outage_ended_ = clock_.now().steady;
  error_.clear();
  holder_ = state.is_held ? std::string() : state.holder;
  if (!state.is_held) {
    valid_until_ = {};
    return;
  }
  if (asked >= valid_until_) taken_ = asked;
  // Redis counts from a later moment.
  valid_until_ = asked + store::RedisLocks::kLease;
}

void RepairLock::on_error(const Error& error) {
  error_ = error.message;
  holder_.clear();
}

Task<Result<store::LockState>> RepairLock::renew() {
  const auto asked = clock_.now().steady;
  std::erase_if(requests_, [asked](const Request& request) { return request.until <= asked; });
  while (!requests_.empty()) {
    const auto sent = co_await lock_.ask(requests_.front().text);
    if (!sent) break;
    requests_.erase(requests_.begin());
  }
  auto state = co_await lock_.take();
  if (state)
    update(*state, asked);
  else
    on_error(state.error());
  co_return state;
}

Task<Result<void>> RepairLock::write(std::string record) {
  const auto asked = clock_.now().steady;
  const auto state = co_await lock_.write(std::move(record));
  if (!state) {
    on_error(state.error());
    co_return Error{state.error().code, obstacle()};
  }
  update(*state, asked);
  if (state->is_held) co_return Result<void>{};
  co_return Error{ErrorCode::kFailedPrecondition, obstacle()};
}

void RepairLock::ask(std::string request) {
  const auto now = clock_.now().steady;
  requests_.push_back({std::move(request), now + store::RedisLocks::kLease});
  answer_until_ = now + kMaxAnswer;
  due_.set();
}

Task<> RepairLock::wait() {
  const bool expects_answer = clock_.now().steady < answer_until_;
  const Duration pause = expects_answer ? Duration(kRenewForAnswer) : Duration(kRenewEvery);
  static_cast<void>(co_await due_.wait_until(std::chrono::steady_clock::now() + pause));
  due_.reset();
}

Task<> RepairLock::release() {
  if (!is_held()) co_return;
  valid_until_ = {};
  auto releasing = lock_.release();
  // Without Redis, the lock ends by itself.
  static_cast<void>(co_await async::with_deadline(std::move(releasing),
                                                  std::chrono::steady_clock::now() + kMaxRelease));
}

}  // namespace etcdmon::repair
