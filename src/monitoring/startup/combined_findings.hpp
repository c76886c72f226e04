// startup/combined_findings.hpp: turns the findings of single members into one list to follow.
#pragma once

#include <vector>

#include "startup/situation.hpp"

namespace etcdmon::startup {

/// Members with the same cause and the same kind of fix get one finding. Only the first fix may
/// change the member list, since each was made for the list as it is now. Sets `Fix::undo`.
std::vector<StartFinding> combine_findings(const Situation& situation,
                                           std::vector<StartFinding> findings);

}  // namespace etcdmon::startup
