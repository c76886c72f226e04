// async/blocking_pool.hpp: threads for work that would block the loop, such as files and password
// hashes.
#pragma once

#include <atomic>
#include <concepts>
#include <cstddef>
#include <exception>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <type_traits>
#include <utility>
#include <vector>

#include <boost/asio/this_coro.hpp>

#include "async/one_shot.hpp"
#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"

namespace etcdmon::async {

/// Runs jobs in the order of the calls and returns their values on the loop.
///
/// Threads:  the loop only; jobs run on the pool's threads.
/// Lifetime: must outlive the loop's last run() call. Destroying a pool that is not closed leaves
///           running jobs to finish alone and discards their values.
class BlockingPool {
 public:
  struct Options {
    std::string name = "pool";  ///< of the threads; the system shows 15 bytes
    std::size_t threads = 2;
    std::size_t queue = 256;  ///< the most jobs that wait for a thread
  };

  explicit BlockingPool(Options options);
  ~BlockingPool();
  BlockingPool(const BlockingPool&) = delete;
  BlockingPool& operator=(const BlockingPool&) = delete;

  /// Runs `job` on a thread of the pool and returns its value as a Result. Rethrows its exceptions.
  /// Errors: those of the job; kResourceExhausted if the queue is full; kUnavailable after close().
  /// Cancel: ends at once. A queued job is skipped; the value of a running job is discarded.
  template <std::invocable Job>
  auto run(Job job);

  /// Rejects new and queued jobs, then waits for the running ones. Returns false if jobs still run
  /// at `deadline`; their callers get kUnavailable.
  Task<bool> close(Deadline deadline);

  std::size_t queued() const;

 private:
  struct Shared;

  // One job and its caller. Both hold a reference, because either may end first.
  //
  // Each lambda is a type of its own, and a coroutine or a shared_ptr for each would be expensive
  // to compile. So only WorkOf depends on the job, and the rest at most on the type of its value.
  class Call {
   public:
    virtual ~Call() = default;
    virtual void work() = 0;  // on a thread of the pool

    std::atomic<bool> cancelled = false;  // the caller no longer waits
    std::exception_ptr exception;         // of work()
    OneShot<std::optional<Error>> ended;  // set on the loop; with an Error if the pool refused
  };
  template <class Value>
  struct Work;
  template <class Value, class Job>
  class WorkOf;
  template <class Value>
  struct CallFor;

  template <class Value>
  Task<Value> value_of(std::unique_ptr<Work<Value>> work);
  Task<Result<void>> wait_for(std::shared_ptr<Call> call);

  static void serve(std::shared_ptr<Shared> shared);
  Result<void> enqueue(Executor executor, std::shared_ptr<Call> call);

  std::shared_ptr<Shared> shared_;
  std::vector<std::thread> threads_;
};

namespace detail {
template <class T>
struct AsResult {
  using Type = Result<T>;
};
template <class T>
struct AsResult<Result<T>> {
  using Type = Result<T>;
};
}  // namespace detail

template <class Value>
struct BlockingPool::Work {
  virtual ~Work() = default;
  virtual Value run() = 0;
};

template <class Value, class Job>
class BlockingPool::WorkOf final : public Work<Value> {
 public:
  explicit WorkOf(Job job) : job_(std::move(job)) {}

  Value run() override {
    if constexpr (std::is_void_v<std::invoke_result_t<Job>>) {
      job_();
      return {};
    } else {
      return job_();
    }
  }

 private:
  Job job_;
};

template <class Value>
struct BlockingPool::CallFor final : Call {
  void work() override {
    const auto taken = std::move(job);  // its captures are destroyed on this thread
    value = taken->run();
  }

  std::unique_ptr<Work<Value>> job;
  Value value;
};

template <class Value>
Task<Value> BlockingPool::value_of(std::unique_ptr<Work<Value>> work) {
  const auto call = std::make_shared<CallFor<Value>>();
  call->job = std::move(work);
  auto waiting = wait_for(call);
  auto ran = co_await std::move(waiting);
  if (!ran) co_return std::move(ran).error();
  co_return std::move(call->value);
}

template <std::invocable Job>
auto BlockingPool::run(Job job) {
  using Value = typename detail::AsResult<std::invoke_result_t<Job>>::Type;
  // This is not a coroutine, so that the job is moved before the first suspension.
  return value_of(std::unique_ptr<Work<Value>>(new WorkOf<Value, Job>(std::move(job))));
}

}  // namespace etcdmon::async
