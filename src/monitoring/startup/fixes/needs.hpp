// startup/fixes/needs.hpp: what has to be known before a step is printed, and the choice of a fix.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "startup/situation.hpp"

namespace etcdmon::startup {

/// The first candidate whose needs are all known to hold. If there is none, the result has no step
/// that changes anything: it says what the last candidate lacks, and how to find that out.
///
/// diagnose_start() passes every fix through this, so a rule calls it only to offer alternatives.
Fix choose_fix(const Situation& situation, std::vector<Fix> candidates);

/// A sentence on why the action may not be taken now. nullopt: all its needs are known to hold.
std::optional<std::string> find_unmet_need(const Situation& situation, const Subject& subject,
                                           Action action);

}  // namespace etcdmon::startup
