#include "os/memory.hpp"

#include <algorithm>
#include <bit>
#include <charconv>
#include <fstream>
#include <string>
#include <sys/mman.h>
#include <unistd.h>

#include <malloc.h>

#include "os/huge_pages.hpp"

namespace etcdmon::os {

namespace {

// MADV_COLLAPSE, which the headers of glibc 2.36 lack.
constexpr int kCollapse = 25;

bool is_never() {
  std::ifstream file("/sys/kernel/mm/transparent_hugepage/enabled");
  std::string choices;
  return !std::getline(file, choices) || choices.find("[never]") != std::string::npos;
}

std::uintptr_t find_heap() {
  std::ifstream maps("/proc/self/maps");
  for (std::string line; std::getline(maps, line);) {
    std::uintptr_t begin = 0;
    if (!line.ends_with("[heap]")) continue;
    std::from_chars(line.data(), line.data() + line.size(), begin, 16);
    return begin;
  }
  return 0;
}

}  // namespace

void keep_freed_memory(int bytes) {
  ::mallopt(M_TRIM_THRESHOLD, bytes);
}

AddressRange heap_range() {
  static const auto kBegin = find_heap();
  if (kBegin == 0) return {};
  return {kBegin, reinterpret_cast<std::uintptr_t>(::sbrk(0))};
}

HugePages::HugePages() : is_allowed_(!is_never()) {}

bool HugePages::move_next(AddressRange range) {
  const auto first = (range.begin + kSize - 1) / kSize * kSize;
  const auto next = std::max(first, std::min(moved_until_, range.end));
  if (!is_allowed_ || next + kSize > range.end) return false;
  // A page that cannot be moved stays as it is.
  ::madvise(std::bit_cast<void*>(next), kSize, kCollapse);
  moved_until_ = next + kSize;
  return true;
}

}  // namespace etcdmon::os
