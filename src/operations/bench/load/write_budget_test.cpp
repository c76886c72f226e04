#include "bench/load/write_budget.hpp"

#include <gtest/gtest.h>

namespace etcdmon::bench {
namespace {

TEST(WriteBudget, CountsAWriteUntilASizeIncludesIt) {
  const struct {
    const char* name;
    bool is_answered;
    int sizes_read;
    bool has_room;
  } table[] = {{"no size was read since", true, 0, false},
               {"its batch may not be committed yet", true, 1, false},
               {"the size includes it", true, 2, true},
               {"etcd may still apply it", false, 5, false}};
  for (const auto& row : table) {
    WriteBudget budget;
    budget.set_room(100);
    ASSERT_TRUE(budget.take(60));
    if (row.is_answered) budget.settle(60);
    for (int i = 0; i < row.sizes_read; ++i) budget.set_room(70);
    EXPECT_EQ(budget.take(60), row.has_room) << row.name;
    EXPECT_EQ(budget.is_exhausted(), !row.has_room) << row.name;
  }
}

}  // namespace
}  // namespace etcdmon::bench
