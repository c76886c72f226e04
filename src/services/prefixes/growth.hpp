// prefixes/growth.hpp: finds prefixes that grow faster than before.
#pragma once

#include <vector>

#include "alert/rules/prefix_growth.hpp"
#include "prefixes/history.hpp"

namespace etcdmon::prefixes {

/// Prefixes that are out of line, compared with the measurement of a day before the newest one and
/// with the two weeks before that. `quota`: of the smallest database, in bytes.
std::vector<alert::PrefixGrowth> find_unusual_growth(const UsageHistory& history, double quota);

}  // namespace etcdmon::prefixes
