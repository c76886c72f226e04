// week/generator.hpp: random sequences of faults that overlap, and the part of one that matters.
#pragma once

#include <functional>

#include "week/faults.hpp"

namespace etcdmon::week {

/// The same for the same seed on each machine.
Steps random_steps(unsigned seed);
/// The same faults, and an outage soon after the repair of another one. Meanwhile the monitor
/// restarts, loses its state, and gets other destinations.
Steps disturbed_steps(unsigned seed);

/// The same faults, and an outage that returns once or twice before its end can be sent. Operators
/// may have acknowledged it, and a member may have been down before.
Steps relapsing_steps(unsigned seed);

/// Leaves out steps, and makes pauses shorter, while `fails` is true.
Steps shrink(Steps steps, const std::function<bool(const Steps&)>& fails);

}  // namespace etcdmon::week
