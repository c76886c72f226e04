// alert/rules/names.hpp: how the texts of rules name things.
#pragma once

#include <string>
#include <string_view>

#include <fmt/format.h>

#include "alert/rule.hpp"
#include "base/units.hpp"

namespace etcdmon::alert {

/// "infra1": the member that was measured.
inline std::string short_name(const RuleInput& input, const Reading& reading) {
  return subject_of(input.seen.members[reading.member]);
}

/// "infra1 of prod"
inline std::string full_name(const RuleInput& input, const Reading& reading) {
  return fmt::format("{} of {}", short_name(input, reading), input.seen.cluster);
}

/// "1 watcher", "12 watchers"
inline std::string counted(double count, std::string_view thing) {
  return fmt::format("{} {}{}", human_number(count), thing, count == 1 ? "" : "s");
}

}  // namespace etcdmon::alert
