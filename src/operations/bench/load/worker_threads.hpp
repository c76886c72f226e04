// bench/load/worker_threads.hpp: a fixed number of threads that run the same job at the same time.
#pragma once

#include <condition_variable>
#include <cstddef>
#include <functional>
#include <mutex>
#include <thread>
#include <vector>

namespace etcdmon::bench {

/// Thread i runs job(i) of every run(): what a load worker allocates stays in the allocator of its
/// thread.
class WorkerThreads {
 public:
  explicit WorkerThreads(std::size_t size);
  ~WorkerThreads();
  WorkerThreads(const WorkerThreads&) = delete;
  WorkerThreads& operator=(const WorkerThreads&) = delete;

  std::size_t size() const { return threads_.size(); }

  /// Returns when all threads have finished the job. Meanwhile, calls `on_tick` on the calling
  /// thread every 100 ms.
  void run(const std::function<void(std::size_t)>& job, const std::function<void()>& on_tick = {});

 private:
  void work(std::size_t index);

  std::mutex mutex_;
  std::condition_variable changed_;
  const std::function<void(std::size_t)>* job_ = nullptr;
  std::size_t job_number_ = 0;
  std::size_t running_ = 0;
  bool stopped_ = false;
  std::vector<std::thread> threads_;
};

}  // namespace etcdmon::bench
