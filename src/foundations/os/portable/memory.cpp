// Only Linux takes hints about the heap.
#include "os/memory.hpp"

#include "os/huge_pages.hpp"

namespace etcdmon::os {

void keep_freed_memory(int /*bytes*/) {}

AddressRange heap_range() {
  return {};
}

HugePages::HugePages() : is_allowed_(false) {}

bool HugePages::move_next(AddressRange /*range*/) {
  return false;
}

}  // namespace etcdmon::os
