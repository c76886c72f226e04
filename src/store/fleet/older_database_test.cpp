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

TEST(OwnerWatch, AForkWinsOnlyIfNoOtherMonitorHasContinued) {
  using enum OwnerWatch::Finding;
  const struct {
    const char* name;
    std::int64_t changed;
    int renewals;  // in each second
    OwnerWatch::Finding after_six_reads;
  } table[] = {{"the owner is gone", 90, 0, kIsNewest},
               {"it had stored more", 95, 0, kFailed},
               {"it is alive", 90, 1, kWorks}};
  for (const auto& [name, changed, renewals, after_six_reads] : table) {
    OwnerWatch watch("b2", {.beat = 90, .is_fork = true});
    auto finding = kIsOwner;
    for (int second = 0; second < 6; ++second)
      finding = watch.add({.holder = "a1", .beat = 100 + second * renewals},
                          kFirstRead + std::chrono::seconds(second), changed);
    EXPECT_EQ(finding, after_six_reads) << name;
  }
}

TEST(OwnerWatch, AYieldingMonitorGivesStandbysTwiceTheirTime) {
  OwnerWatch watch("a2", {.holders = {"a1"}, .beat = 90, .yields = true});
  for (int read = 1; read <= 12; ++read)
    EXPECT_EQ(watch.add({.holder = "a1", .beat = 100}, kFirstRead + std::chrono::seconds(read)),
              read < 12 ? OwnerWatch::Finding::kYields : OwnerWatch::Finding::kIsNewest);
}

TEST(OwnerWatch, SlowReadsDoNotDelayTheFirstLease) {
  OwnerWatch watch("a1", {});
  EXPECT_EQ(watch.add({}, kFirstRead), OwnerWatch::Finding::kWorks);
  EXPECT_EQ(watch.add({}, kFirstRead + std::chrono::seconds(6)), OwnerWatch::Finding::kIsNewest);
}

TEST(HeldLease, AMonitorWithoutTheLeaseNeverTakesItWhileItWatches) {
  HeldLease lease({.holder = "b1"}, {}, kFirstRead, 100);
  for (const std::int64_t beat : {0, 20, 200})
    EXPECT_EQ(lease.on_refused({.holder = "a1", .beat = beat}), HeldLease::Refusal::kReplaced);
}

TEST(HeldLease, IsTakenAgainIfItWasReleasedBeforeTheOutage) {
  HeldLease lease({.holder = "a1"}, {"a1"}, kFirstRead, 90);
  EXPECT_EQ(lease.on_refused({.holder = "a1", .beat = 100, .released = true}),
            HeldLease::Refusal::kWritesLost);
}

TEST(HeldLease, IsNotReplacedByAnOwnerOfThePast) {
  HeldLease lease({.holder = "b1", .beat = 100}, {"b1"}, kFirstRead);
  EXPECT_EQ(lease.on_refused({.holder = "a1", .beat = 20}), HeldLease::Refusal::kWritesLost);
  EXPECT_EQ(lease.on_refused({.holder = "a2", .beat = 101}), HeldLease::Refusal::kReplaced);
}

}  // namespace
}  // namespace etcdmon::store
