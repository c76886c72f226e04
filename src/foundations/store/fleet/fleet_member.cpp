#include "store/fleet/fleet_member.hpp"

#include <algorithm>

namespace etcdmon::store {

std::vector<FleetMember> newest_processes(std::vector<FleetMember> members) {
  const auto all = members;
  std::erase_if(members, [&all](const FleetMember& member) {
    const auto& facts = member.report.facts;
    return std::ranges::any_of(all, [&](const FleetMember& other) {
      return other.report.facts.host == facts.host &&
             other.report.facts.directory == facts.directory &&
             other.reported_ago < member.reported_ago;
    });
  });
  return members;
}

}  // namespace etcdmon::store
