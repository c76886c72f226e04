#include "collect/probe_budget.hpp"

#include <functional>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;

TEST(ProbeBudget, IsSharedByTheMembersOfAllClusters) {
  ProbeBudget budget;
  std::size_t before = 0;
  for (const auto& [members, rate] : std::vector<std::pair<std::size_t, double>>{
           {3, 2}, {20, 2}, {40, 1}, {100, 0.4}, {101, 0}, {1'000, 0}, {5, 2}, {0, 0}}) {
    budget.resize(std::exchange(before, members), members);
    EXPECT_DOUBLE_EQ(budget.rate(), rate) << members;
  }
  budget.resize(0, 30);
  budget.resize(0, 50);
  EXPECT_DOUBLE_EQ(budget.rate(), 0.5);
}

struct AllowanceCase {
  const char* name;
  std::function<int(int)> client_writes;  // in each second; negative: the cluster stalls
  int allowed;                            // from second 10 to second 20
};

TEST(WriteAllowance, FollowsTheWritesOfClients) {
  const std::vector<AllowanceCase> table = {
      {"idle", [](int) { return 0; }, 0},
      {"few writes", [](int) { return 3; }, 0},
      {"half of the clients' writes", [](int) { return 6; }, 30},
      {"no more than the budget", [](int) { return 1'000; }, 60},
      {"short bursts", [](int second) { return second % 3 == 0 ? 500 : 0; }, 0},
      {"the load has ended", [](int second) { return second < 10 ? 1'000 : 0; }, 0},
      {"a stall", [](int second) { return second < 12 ? 1'000 : -1; }, 60},
  };
  for (const auto& row : table) {
    WriteAllowance allowance;
    std::int64_t revision = 1'000'000;
    int allowed = 0;
    for (int second = 0; second < 20; ++second) {
      if (const int writes = row.client_writes(second); writes >= 0) {
        revision += writes;
        allowance.on_read(revision, SteadyTime(second * 1s));
      }
      for (int turn = 0; turn < 6; ++turn) {
        if (allowance.take_turn(6) && second >= 10) ++allowed;
      }
    }
    EXPECT_EQ(allowed, row.allowed) << row.name;
  }
}

TEST(WriteAllowance, ARestoredClusterIsIdle) {
  WriteAllowance allowance;
  for (int second = 0; second < 5; ++second)
    allowance.on_read(std::int64_t{100} * second, SteadyTime(second * 1s));
  ASSERT_TRUE(allowance.is_open());
  ASSERT_TRUE(allowance.take_turn(6));
  allowance.on_read(1, SteadyTime(5s));
  EXPECT_FALSE(allowance.is_open());
  EXPECT_FALSE(allowance.take_turn(6));
}

}  // namespace
}  // namespace etcdmon::collect
