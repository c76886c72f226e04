// app/daemon/large_heap.hpp: moves the heap of a monitor of many members into huge pages.
#pragma once

#include <memory>
#include <optional>

#include "async/blocking_pool.hpp"
#include "os/huge_pages.hpp"

namespace etcdmon::app {

/// The system may search for free memory, so the pages are moved by a thread of their own. It is
/// started only for large heaps: smaller ones gain nothing, and huge pages take more memory.
///
/// Threads:  the loop only.
/// Lifetime: that of BlockingPool.
class LargeHeap {
 public:
  /// Until it is cancelled.
  Task<> run();

 private:
  std::shared_ptr<os::HugePages> pages_ = std::make_shared<os::HugePages>();
  std::optional<async::BlockingPool> pool_;
};

}  // namespace etcdmon::app
