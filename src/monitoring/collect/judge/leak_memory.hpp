// collect/judge/leak_memory.hpp: what the judgement remembers about the growth of what clients
// hold.
#pragma once

#include <array>
#include <optional>
#include <string>

#include "base/clock.hpp"

namespace etcdmon::collect {

/// A series of steps by which a number has grown (clients.cpp).
struct SteadyGrowth {
  std::optional<double> from;  ///< before the first step; nullopt: not counted yet
  SteadyTime since;            ///< when it was last at `from`
  double level = 0;            ///< at the last step
  SteadyTime stepped_at;
  int steps = 0;
};

struct LeakMemory {
  std::array<SteadyGrowth, 3> growth{};  ///< of watchers, leases and connections
  SteadyTime next_count{};
  std::string summary{};  ///< of the verdict; empty: there is none
};

}  // namespace etcdmon::collect
