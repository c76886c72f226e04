#include "bench/load/worker_threads.hpp"

#include <chrono>

namespace etcdmon::bench {

namespace {

constexpr std::chrono::milliseconds kTickInterval{100};

}  // namespace

WorkerThreads::WorkerThreads(std::size_t size) {
  for (std::size_t i = 0; i < size; ++i) threads_.emplace_back([this, i] { work(i); });
}

WorkerThreads::~WorkerThreads() {
  {
    const std::lock_guard lock(mutex_);
    stopped_ = true;
  }
  changed_.notify_all();
  for (auto& thread : threads_) thread.join();
}

void WorkerThreads::run(const std::function<void(std::size_t)>& job,
                        const std::function<void()>& on_tick) {
  std::unique_lock lock(mutex_);
  job_ = &job;
  running_ = threads_.size();
  ++job_number_;
  changed_.notify_all();
  while (running_ > 0) {
    changed_.wait_for(lock, kTickInterval, [this] { return running_ == 0; });
    if (running_ == 0 || !on_tick) continue;
    lock.unlock();
    on_tick();
    lock.lock();
  }
}

void WorkerThreads::work(std::size_t index) {
  std::size_t last_job = 0;
  std::unique_lock lock(mutex_);
  for (;;) {
    changed_.wait(lock, [this, last_job] { return stopped_ || job_number_ != last_job; });
    if (stopped_) return;
    last_job = job_number_;
    const auto* job = job_;
    lock.unlock();
    (*job)(index);
    lock.lock();
    if (--running_ == 0) changed_.notify_all();
  }
}

}  // namespace etcdmon::bench
