// model/equal_hashes.hpp: whether the data behind a CORRUPT alarm has been repaired.
#pragma once

#include "base/clock.hpp"
#include "model/observation.hpp"
#include "model/verdict.hpp"

namespace etcdmon::model {

/// Whether there are several voters, and all have returned the same hash of their present data
/// after an alarm was noticed at `since`. False if that is unknown.
bool have_equal_hashes(const Observation& seen, SteadyTime since);

/// Whether a CORRUPT alarm is active although the voters have the same data.
bool is_corruption_repaired(const Observation& seen, const Assessment& assessment);

}  // namespace etcdmon::model
