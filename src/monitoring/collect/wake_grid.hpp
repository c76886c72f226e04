// collect/wake_grid.hpp: the moments at which the requests of all clusters start.
#pragma once

#include <chrono>

#include "base/clock.hpp"

namespace etcdmon::collect {

/// Each wake-up begins with cold processor caches, so clusters share them. With a coarser grid,
/// requests would wait for each other, and that time would count as latency.
inline constexpr std::chrono::milliseconds kWakeGrid{20};

inline SteadyTime next_wake_up(SteadyTime earliest) {
  return earliest + kWakeGrid - earliest.time_since_epoch() % kWakeGrid;
}

}  // namespace etcdmon::collect
