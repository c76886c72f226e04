#include "bench/load/rate_search.hpp"

#include <gtest/gtest.h>

namespace etcdmon::bench {
namespace {

// The result for a cluster that sustains up to `capacity`, and the number of steps.
std::pair<std::optional<double>, int> find(Search search, double capacity) {
  RateSearch rates(search);
  int steps = 0;
  while (const auto rate = rates.next()) {
    rates.report(*rate <= capacity);
    if (++steps > 100) break;
  }
  return {rates.best(), steps};
}

TEST(RateSearch, FindsTheCapacity) {
  for (const double capacity : {3.0, 999.0, 1'000.0, 12'345.0, 700'000.0}) {
    const auto [best, steps] = find({.from = 1'000, .precision = 0.05}, capacity);
    ASSERT_TRUE(best) << capacity;
    EXPECT_LE(*best, capacity);
    EXPECT_GE(*best, capacity * 0.94) << capacity;
    EXPECT_LE(steps, 20) << capacity;
  }
}

TEST(RateSearch, StopsAtTheHighestAndLowestRate) {
  const auto [most, steps] = find({.from = 1'000, .max = 5'000}, 1e9);
  EXPECT_EQ(most, 5'000);
  EXPECT_EQ(steps, 4);
  EXPECT_EQ(find({.from = 1'000}, 0.5).first, std::nullopt);
}

TEST(RateSearch, CheckStep) {
  constexpr std::uint64_t kMs = 1'000'000;
  const struct {
    const char* about;
    std::uint64_t served;
    std::uint64_t p99;
    ClientStats client;
    bool sustained;
    bool clients_limit;
  } cases[] = {
      {"good", 1'000, 50 * kMs, {}, true, false},
      {"good, with a busy client", 1'000, 50 * kMs, {.busy = 0.99}, true, false},
      {"too slow", 1'000, 150 * kMs, {}, false, false},
      {"throughput too low", 900, 50 * kMs, {}, false, false},
      {"dropped operations", 1'000, 50 * kMs, {.dropped = 1}, false, false},
      {"a busy client", 900, 50 * kMs, {.busy = 0.99}, false, true},
      {"slow because the client sent late",
       1'000,
       110 * kMs,
       {.lateness_p99 = 20 * kMs},
       false,
       true},
      {"slower than the lateness explains",
       1'000,
       150 * kMs,
       {.lateness_p99 = 20 * kMs},
       false,
       false},
  };
  for (const auto& each : cases) {
    RunResult measured;
    measured.measured = std::chrono::seconds(1);
    measured.succeeded = each.served;
    measured.latency.record(each.p99, each.served);
    measured.client = each.client;
    const auto step = check_step(measured, 1'000, {.p99 = Milliseconds(100)});
    EXPECT_EQ(step.sustained, each.sustained) << each.about << ": " << step.why_not;
    EXPECT_EQ(step.clients_limit, each.clients_limit) << each.about << ": " << step.why_not;
  }
}

}  // namespace
}  // namespace etcdmon::bench
