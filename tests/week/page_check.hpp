// week/page_check.hpp: checks that each outage rang, and that no page was left open.
#pragma once

#include <vector>

#include "week/simulation.hpp"

namespace etcdmon::week {

/// The person on call acknowledges each page at once, so only a page that is opened anew rings.
/// Call it when everything is repaired, and all messages were sent.
std::vector<Mistake> page_mistakes(const Simulation& week);

}  // namespace etcdmon::week
