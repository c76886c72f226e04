// collect/judge/outage_memory.hpp: the short failures of a member (stability.cpp).
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "base/clock.hpp"

namespace etcdmon::collect {

/// A time of less than a minute in which a member did not work.
struct ShortOutage {
  SteadyTime began;
  std::optional<SteadyTime> ended;
  bool refused = false;  ///< its host refused connections, so its process had ended
  bool silent = false;   ///< it did not close its connection, so its process had not ended
};

/// How long a stall counts.
inline constexpr std::chrono::minutes kStallWindow{2};

/// Times of some seconds in which a member ran, but could not serve requests.
struct StallMemory {
  std::vector<SteadyTime> recent;  ///< when they were noticed, oldest first
  bool continues = false;          ///< the last one has not ended
  std::uint64_t applied = 0;
  std::optional<SteadyTime> behind_since;  ///< when another member had applied more than that
  std::optional<double> long_syncs_total;  ///< on its last page
  std::vector<SteadyTime> long_syncs;      ///< the pages that counted them, oldest first
  /// It was flapping before a restart of the monitor. Until this time, one stall continues that.
  SteadyTime flaps_until;
};

}  // namespace etcdmon::collect
