#include "store/leader_changes.hpp"

#include <gtest/gtest.h>

namespace etcdmon::store {
namespace {

using namespace std::chrono_literals;

TEST(LeaderChanges, OfTheLastHourAreReadByTheNextProcess) {
  const auto store = StateStore::open({.path = ":memory:"}).value();
  EXPECT_TRUE(load_leader_changes(*store).value().empty()) << "release 0.1.0 saved none";
  const auto change = [](std::chrono::minutes at, std::uint64_t term) {
    return model::LeaderChange{.from = MemberId{1},
                               .to = MemberId{0xfedcba9876543210},
                               .term = term,
                               .at = WallTime(1'000h + at),
                               .at_steady = SteadyTime(at),
                               .reason = "old leader \xff unreachable",
                               .ends_outage = term == 4};
  };
  ASSERT_TRUE(store->save(
      save_leader_changes("prod", {change(5min, 2), change(10min, 3), change(70min, 4)})));
  const auto all = load_leader_changes(*store).value();
  ASSERT_EQ(all.size(), 1U);
  const auto& saved = all.at("prod");
  ASSERT_EQ(saved.size(), 2U);
  EXPECT_EQ(saved[0].term, 3U);
  EXPECT_EQ(saved[1].at, WallTime(1'000h + 70min));
  EXPECT_FALSE(saved[0].ends_outage);
  EXPECT_TRUE(saved[1].ends_outage);
  EXPECT_EQ(saved[1].from, MemberId{1});
  EXPECT_EQ(saved[1].to, MemberId{0xfedcba9876543210});
}

}  // namespace
}  // namespace etcdmon::store
