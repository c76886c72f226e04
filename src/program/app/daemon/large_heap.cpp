#include "app/daemon/large_heap.hpp"

#include <chrono>
#include <utility>

namespace etcdmon::app {

namespace {

constexpr std::size_t kLarge = 32U << 20U;
constexpr std::chrono::milliseconds kBetweenPages{50};
constexpr std::chrono::milliseconds kUntilHeapGrows{10'000};

}  // namespace

Task<> LargeHeap::run() {
  while (true) {
    const auto heap = os::heap_range();
    bool has_moved = false;
    if (heap.end - heap.begin >= kLarge) {
      if (!pool_) pool_.emplace(async::BlockingPool::Options{.name = "huge pages", .threads = 1});
      auto move = [pages = pages_, heap] { return pages->move_next(heap); };
      has_moved = (co_await pool_->run(std::move(move))).value_or(false);
    }
    co_await async::sleep_for(has_moved ? kBetweenPages : kUntilHeapGrows);
  }
}

}  // namespace etcdmon::app
