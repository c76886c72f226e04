// alert/rules/leader_changes.hpp: the changes of leader that rules count.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "alert/rules/rule_input.hpp"

namespace etcdmon::alert {

/// Times of the changes since `from`, oldest first. Those of an upgrade are left out: it takes the
/// leadership from each member once, by a restart. So are those that end an outage, and those
/// that a client may have asked for.
std::vector<SteadyTime> unplanned_changes(const RuleInput& input, SteadyTime from);

/// Those within `window` before the last one. Empty if the leader has been stable since then.
std::vector<SteadyTime> current_changes(const RuleInput& input, std::chrono::minutes window);

/// "6 times within 9 minutes"
std::string describe_changes(const std::vector<SteadyTime>& changes);

}  // namespace etcdmon::alert
