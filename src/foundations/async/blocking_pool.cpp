#include "async/blocking_pool.hpp"

#include <algorithm>
#include <condition_variable>
#include <deque>
#include <mutex>

#include <boost/asio/post.hpp>
#include <fmt/format.h>

#include "async/event.hpp"
#include "base/assert.hpp"
#include "os/process.hpp"
#include "os/signals.hpp"

namespace etcdmon::async {

struct BlockingPool::Shared {
  struct Job {
    Executor executor;
    std::shared_ptr<Call> call;
  };

  Shared(std::string pool_name, std::size_t queue) : name(std::move(pool_name)), limit(queue) {}

  const std::string name;
  const std::size_t limit;
  Event ended;  // the loop only

  mutable std::mutex mutex;  // guards what follows
  std::condition_variable changed;
  std::deque<Job> waiting;
  std::vector<std::shared_ptr<Call>> running;
  std::size_t serving = 0;
  bool closing = false;
  bool abandoned = false;  // the loop may no longer exist: do not post to it
  std::optional<Executor> closer;
};

namespace {

Error closed(std::string_view name) {
  return Error{ErrorCode::kUnavailable, fmt::format("{} is closing", name), Cause::kLocal};
}

}  // namespace

void BlockingPool::serve(std::shared_ptr<Shared> shared) {
  os::name_this_thread(shared->name);
  std::unique_lock lock(shared->mutex);
  for (;;) {
    shared->changed.wait(lock, [&] { return shared->closing || !shared->waiting.empty(); });
    if (shared->closing) break;
    const Shared::Job job = std::move(shared->waiting.front());
    shared->waiting.pop_front();
    shared->running.push_back(job.call);
    lock.unlock();
    try {
      if (!job.call->cancelled) job.call->work();
    } catch (const std::exception&) {
      job.call->exception = std::current_exception();
    }
    lock.lock();
    std::erase(shared->running, job.call);
    if (!shared->abandoned) asio::post(job.executor, [call = job.call] { call->ended.set({}); });
  }
  --shared->serving;
  if (shared->serving == 0 && shared->closer && !shared->abandoned) {
    asio::post(*shared->closer, [shared] { shared->ended.set(); });
  }
}

BlockingPool::BlockingPool(Options options)
    : shared_(std::make_shared<Shared>(std::move(options.name), options.queue)) {
  ETCDMON_ASSERT(options.threads > 0);
  const os::SignalsBlocked blocked;
  shared_->serving = options.threads;
  for (std::size_t i = 0; i < options.threads; ++i) threads_.emplace_back(serve, shared_);
}

BlockingPool::~BlockingPool() {
  bool idle = false;
  {
    const std::lock_guard lock(shared_->mutex);
    shared_->closing = true;
    shared_->abandoned = true;
    idle = shared_->running.empty();
  }
  shared_->changed.notify_all();
  // Idle threads end at once. Detached threads might still run when the process exits.
  for (auto& thread : threads_) idle ? thread.join() : thread.detach();
}

Result<void> BlockingPool::enqueue(Executor executor, std::shared_ptr<Call> call) {
  {
    const std::lock_guard lock(shared_->mutex);
    if (shared_->closing) return closed(shared_->name);
    if (shared_->waiting.size() >= shared_->limit) {
      return Error{ErrorCode::kResourceExhausted,
                   fmt::format("{}: the queue is full ({} jobs)", shared_->name, shared_->limit),
                   Cause::kLocal};
    }
    shared_->waiting.push_back({executor, std::move(call)});
  }
  shared_->changed.notify_one();
  return {};
}

Task<Result<void>> BlockingPool::wait_for(std::shared_ptr<Call> call) {
  struct CancelAtEnd {
    Call& call;
    ~CancelAtEnd() { call.cancelled = true; }
  };
  const auto executor = co_await asio::this_coro::executor;
  auto queued = enqueue(executor, call);
  if (!queued) co_return queued;
  const CancelAtEnd cancel_at_end{*call};
  auto refusal = co_await call->ended.wait();
  if (refusal) co_return *std::move(refusal);
  if (call->exception) std::rethrow_exception(call->exception);
  co_return Result<void>();
}

Task<bool> BlockingPool::close(Deadline deadline) {
  const auto executor = co_await asio::this_coro::executor;
  std::deque<Shared::Job> refused;
  bool serving = false;
  {
    const std::lock_guard lock(shared_->mutex);
    shared_->closing = true;
    shared_->closer = executor;
    refused.swap(shared_->waiting);
    serving = shared_->serving > 0;
  }
  shared_->changed.notify_all();
  for (const auto& job : refused) job.call->ended.set(closed(shared_->name));
  if (serving) serving = !co_await shared_->ended.wait_until(deadline);
  if (serving) {
    std::vector<std::shared_ptr<Call>> left;
    {
      const std::lock_guard lock(shared_->mutex);
      shared_->abandoned = true;
      left = shared_->running;
    }
    for (const auto& call : left) call->ended.set(closed(shared_->name));
  }
  for (auto& thread : threads_) serving ? thread.detach() : thread.join();
  threads_.clear();
  co_return !serving;
}

std::size_t BlockingPool::queued() const {
  const std::lock_guard lock(shared_->mutex);
  return shared_->waiting.size();
}

}  // namespace etcdmon::async
