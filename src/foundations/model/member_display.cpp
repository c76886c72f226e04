#include "model/member_display.hpp"

#include <array>

namespace etcdmon::model {

std::string_view name_of(DisplayedState state) {
  constexpr auto kNames = std::to_array<std::string_view>(
      {"unknown",   "starting",     "out_of_reach",  "unreachable",    "suspect",
       "hung",      "backend_busy", "defragmenting", "not_authorised", "mis_addressed",
       "unstarted", "cut_off",      "no_leader",     "slow",           "failing",
       "unhealthy", "over_quota",   "alerting",      "recovered",      "up",
       "reachable"});
  static_assert(kNames.size() == static_cast<std::size_t>(DisplayedState::kReachable) + 1);
  return kNames.at(static_cast<std::size_t>(state));
}

}  // namespace etcdmon::model
