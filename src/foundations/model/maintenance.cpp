#include "model/maintenance.hpp"

#include <array>

namespace etcdmon::model {

std::string_view name_of(MaintainedMember::State state) {
  constexpr std::array<std::string_view, 4> kNames{"waits", "stopped", "catches_up", "done"};
  return kNames.at(static_cast<std::size_t>(state));
}

std::string_view name_of(StopObstacle obstacle) {
  constexpr std::array<std::string_view, 14> kNames{
      "none",          "quorum_lost",   "data_differs",   "two_leaders",       "database_full",
      "no_leader",     "not_known",     "member_stopped", "member_catches_up", "member_down",
      "member_unwell", "network_split", "other_work",     "too_few_members"};
  return kNames.at(static_cast<std::size_t>(obstacle));
}

}  // namespace etcdmon::model
