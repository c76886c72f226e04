// week/last_word.hpp: checks that the newest message about a cluster is true. It compares the
// simulated faults with the impact in the fields of each message, and reads no text.
#pragma once

#include <string>
#include <vector>

#include "week/message_check.hpp"

namespace etcdmon::week {

class Simulation;

/// If applications are worse off than the newest message to `channel` said, for longer than the
/// wait of the rule, another message must have been sent. At a pager, all open pages count.
std::vector<Mistake> untrue_last_words(const Simulation& week, const std::string& channel);

}  // namespace etcdmon::week
