// os/huge_pages.hpp: moves the heap into huge pages.
#pragma once

#include <cstddef>
#include <cstdint>

namespace etcdmon::os {

struct AddressRange {
  std::uintptr_t begin = 0;
  std::uintptr_t end = 0;
};

/// The heap from which malloc serves the main thread; empty: unknown.
AddressRange heap_range();

/// Programs that read hundreds of megabytes again and again spend an eighth of their time with
/// finding small pages. Linux 6.1 moves memory on request; older ones refuse, which changes
/// nothing.
///
/// Threads: any, one at a time.
class HugePages {
 public:
  static constexpr std::size_t kSize = 2U << 20U;

  /// Does nothing if the administrator has switched huge pages off.
  HugePages();
  explicit HugePages(bool is_allowed) : is_allowed_(is_allowed) {}

  /// Moves the next huge page of `range`, which may have grown since the last call. Blocks for less
  /// than a millisecond, or longer if the system has to free memory. False: nothing is left.
  bool move_next(AddressRange range);

 private:
  [[maybe_unused]] bool is_allowed_;
  [[maybe_unused]] std::uintptr_t moved_until_ = 0;
};

}  // namespace etcdmon::os
