// What monitors conclude when PostgreSQL has an older state than they have.
#include <chrono>

#include <gtest/gtest.h>

#include "store/fleet/lease.hpp"

namespace etcdmon::store {
namespace {

constexpr SteadyTime kFirstRead{std::chrono::hours(1)};

TEST(OwnerWatch, GivesARunningOwnerTimeToStoreWhatWasLost) {
  using enum OwnerWatch::Finding;
  const OwnerRow old{.holder = "a1", .beat = 20};
  const struct {
    const char* name;
    OwnerRow last;
    OwnerWatch::Finding finding;
  } table[] = {{"it has taken the lease again", {.holder = "b1.1", .beat = 101}, kWorks},
               {"it is gone", old, kFailed}};
  for (const auto& [name, last, finding] : table) {
    OwnerWatch watch("c1", {});
    EXPECT_EQ(watch.add({.holder = "b1", .beat = 100}, kFirstRead), kWorks) << name;
    for (int second = 1; second < 6; ++second)
      EXPECT_EQ(watch.add(old, kFirstRead + std::chrono::seconds(second)), kWentBack) << name;
    EXPECT_EQ(watch.add(last, kFirstRead + std::chrono::seconds(6)), finding) << name;
  }
}

TEST(OwnerWatch, WatchesWithoutPostgresSoonerIfItHasWatchedBefore) {
  const struct {
    OwnerWatch::LocalState local;
    int seconds;
    const char* holder;
  } table[] = {{{}, 30, "a2"}, {{.is_fork = true}, 10, "a2"}, {{.holders = {"a1"}}, 10, "a1"}};
  for (const auto& [local, seconds, holder] : table) {
    OwnerWatch watch("a2", local);
    const auto due = kFirstRead + std::chrono::seconds(seconds);
    EXPECT_FALSE(watch.without_database(false, kFirstRead, due - std::chrono::seconds(1)));
    const auto lease = watch.without_database(false, due, due);
    ASSERT_TRUE(lease) << seconds;
    EXPECT_EQ(lease->row().holder, holder);
    EXPECT_FALSE(watch.without_database(true, due, due));
  }
}

TEST(OwnerWatch, AYieldingMonitorGivesStandbysTwiceTheirTime) {
  OwnerWatch watch("a2", {.holders = {"a1"}, .yields = true});
  for (int read = 1; read <= 12; ++read)
    EXPECT_EQ(watch.add({.holder = "a1", .beat = 100}, kFirstRead + std::chrono::seconds(read)),
              read < 12 ? OwnerWatch::Finding::kYields : OwnerWatch::Finding::kResumes);
}

TEST(OwnerWatch, SlowReadsDoNotDelayTheFirstLease) {
  OwnerWatch watch("a1", {});
  EXPECT_EQ(watch.add({}, kFirstRead), OwnerWatch::Finding::kWorks);
  EXPECT_EQ(watch.add({}, kFirstRead + std::chrono::seconds(6)), OwnerWatch::Finding::kResumes);
}

TEST(HeldLease, AMonitorWithoutTheLeaseNeverTakesItWhileItWatches) {
  HeldLease lease({.holder = "b1"}, {}, kFirstRead);
  for (const std::int64_t beat : {0, 20, 200})
    EXPECT_EQ(lease.on_refused({.holder = "a1", .beat = beat}), HeldLease::Refusal::kReplaced);
}

TEST(HeldLease, IsTakenAgainIfItWasReleasedBeforeTheOutage) {
  HeldLease lease({.holder = "a1"}, {"a1"}, kFirstRead);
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
