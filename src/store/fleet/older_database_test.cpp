// What monitors conclude when PostgreSQL has an older state than they have.
#include <chrono>

#include <gtest/gtest.h>

#include "store/fleet/lease.hpp"

namespace etcdmon::store {
namespace {

constexpr SteadyTime kFirstRead{std::chrono::hours(1)};

TEST(OwnerWatch, NeverCopiesAnOlderState) {
  using enum OwnerWatch::Finding;
  const OwnerRow old{.holder = "a1", .beat = 20};
  const OwnerRow refilling{.holder = "b2", .beat = 101, .is_incomplete = true};
  const struct {
    const char* name;
    OwnerWatch::LocalState local;
    OwnerRow row;
    OwnerWatch::Finding first;
    OwnerWatch::Finding after_six_reads;
  } table[] = {{"the last owner", {.holders = {"b1"}, .beat = 100}, old, kIsNewest, kIsNewest},
               {"a standby", {.beat = 100}, old, kIsBehind, kIsNewest},
               {"a standby that lost nothing", {.beat = 20}, old, kWorks, kFailed},
               {"while the owner stores it again", {.beat = 100}, refilling, kIsBehind, kIsNewest},
               {"a new monitor", {}, refilling, kWorks, kFailed}};
  for (const auto& [name, local, row, first, after_six_reads] : table) {
    OwnerWatch watch("c1", local);
    EXPECT_EQ(watch.add(row, kFirstRead), first) << name;
    for (int second = 1; second < 5; ++second)
      watch.add(row, kFirstRead + std::chrono::seconds(second));
    EXPECT_EQ(watch.add(row, kFirstRead + std::chrono::seconds(5)), after_six_reads) << name;
  }
}

TEST(HeldLease, IsNotReplacedByAnOwnerOfThePast) {
  HeldLease lease({.holder = "b1", .beat = 100}, {"b1"}, kFirstRead);
  EXPECT_EQ(lease.on_refused({.holder = "a1", .beat = 20}), HeldLease::Refusal::kWritesLost);
  EXPECT_EQ(lease.on_refused({.holder = "a2", .beat = 101}), HeldLease::Refusal::kReplaced);
}

}  // namespace
}  // namespace etcdmon::store
