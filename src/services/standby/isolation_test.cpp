#include "standby/isolation.hpp"

#include <optional>
#include <vector>

#include <gtest/gtest.h>

namespace etcdmon::standby {
namespace {

TEST(Isolation, NeedsAFailingChannelAndNoWorkingOne) {
  const WallTime since{std::chrono::hours(2)};
  const notify::ChannelHealth failing{.failing_since = since};
  const notify::ChannelHealth idle{.last_delivered = since - std::chrono::hours(1)};
  const notify::ChannelHealth working{.last_delivered = since};
  const struct {
    const char* name;
    std::vector<notify::ChannelHealth> channels;
    bool is_isolated;
  } table[] = {{"no channel", {}, true},
               {"not tried", {idle}, false},
               {"the only one that was tried fails", {failing, idle}, true},
               {"another one works", {failing, working}, false}};
  for (const auto& [name, channels, is_isolated] : table)
    EXPECT_EQ(reaches_no_channel(channels, since), is_isolated) << name;
}

TEST(Isolation, OnlyAStandbyThatGetsFurtherTakesOver) {
  using enum store::Connectivity;
  const struct {
    const char* name;
    store::Connectivity own;
    std::optional<store::Connectivity> standby;
    bool is_ready;
    bool hands_over;
  } table[] = {{"it reaches etcd", kNone, kConnected, true, true},
               {"it reaches the hosts of stopped members", kNone, kRefused, true, true},
               {"the members are stopped", kRefused, kRefused, true, false},
               {"the members hang", kConnected, kConnected, true, false},
               {"the hosts are lost", kNone, kNone, true, false},
               {"it has not measured", kNone, std::nullopt, true, false},
               {"it is not ready", kNone, kConnected, false, false}};
  for (const auto& [name, own, standby, is_ready, hands_over] : table) {
    const std::vector<store::FleetMember> members{
        {.report = {.facts = {.connectivity = standby}, .is_ready = is_ready}}};
    EXPECT_EQ(find_better_standby(members, own) != nullptr, hands_over) << name;
  }
}

}  // namespace
}  // namespace etcdmon::standby
