#include <array>
#include <cstdint>
#include <string>
#include <thread>
#include <vector>

#include <gtest/gtest.h>

namespace etcdmon::os {

namespace {

TEST(ThreadLocals, AreIntactInTheirDestructors) {
  using Values = std::array<std::int64_t, 8>;
  static Values seen;
  struct Local {
    Values values{1, 2, 3, 4, 5, 6, 7, 8};
    ~Local() {
      const std::vector<std::string> reuses_freed_memory(20, std::string(sizeof values + 8, 'x'));
      seen = values;
    }
  };
  std::thread([] { thread_local Local local; }).join();
  EXPECT_EQ(seen, (Values{1, 2, 3, 4, 5, 6, 7, 8}));
}

}  // namespace

}  // namespace etcdmon::os
