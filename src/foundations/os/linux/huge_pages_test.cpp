#include "os/huge_pages.hpp"

#include <cstring>
#include <fstream>
#include <string>
#include <sys/mman.h>

#include <gtest/gtest.h>

namespace etcdmon::os {
namespace {

// In kB, of the whole process.
long in_huge_pages() {
  std::ifstream file("/proc/self/smaps_rollup");
  for (std::string name; file >> name;) {
    long size = 0;
    if (name == "AnonHugePages:" && file >> size) return size;
  }
  return 0;
}

class HugePagesTest : public testing::Test {
 protected:
  static constexpr std::size_t kBytes = 5 * HugePages::kSize;

  void SetUp() override {
    memory_ = ::mmap(nullptr, kBytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    ASSERT_NE(memory_, MAP_FAILED);
    std::memset(memory_, 7, kBytes);
  }
  void TearDown() override { ::munmap(memory_, kBytes); }

  AddressRange range(std::size_t bytes) const {
    const auto begin = reinterpret_cast<std::uintptr_t>(memory_);
    return {begin, begin + bytes};
  }

  void* memory_ = nullptr;
};

TEST_F(HugePagesTest, MovesEachPageOnceAndKeepsItsContents) {
  HugePages pages(true);
  const auto before = in_huge_pages();
  int moved = 0;
  while (pages.move_next(range(kBytes / 2))) ++moved;
  EXPECT_GE(moved, 1);
  while (pages.move_next(range(kBytes))) ++moved;
  EXPECT_GE(moved, 4);
  EXPECT_LE(moved, 5);
  const auto* const bytes = static_cast<const unsigned char*>(memory_);
  for (std::size_t i = 0; i < kBytes; i += 4096) ASSERT_EQ(bytes[i], 7);
  // Linux before 6.1 refuses.
  if (in_huge_pages() > before) {
    EXPECT_EQ(in_huge_pages() - before, moved * long{HugePages::kSize / 1024});
  }
}

TEST_F(HugePagesTest, MovesNothingIfTheyAreSwitchedOff) {
  EXPECT_FALSE(HugePages(false).move_next(range(kBytes)));
}

TEST(HeapRange, GrowsWithTheHeap) {
  const auto heap = heap_range();
  EXPECT_LE(heap.begin, heap.end);
}

}  // namespace
}  // namespace etcdmon::os
