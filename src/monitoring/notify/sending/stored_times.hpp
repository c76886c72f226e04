// notify/sending/stored_times.hpp: the times in the records about notifications.
#pragma once

#include <algorithm>
#include <cstdint>

#include "base/clock.hpp"

namespace etcdmon::notify {

inline std::int64_t count_of(WallTime time) {
  return time.time_since_epoch().count();
}

inline WallTime time_of(std::int64_t count) {
  return WallTime(Duration(count));
}

/// Its steady time is never after `now`.
inline Now moment_of(WallTime wall, Now now) {
  return {now.steady - std::max(Duration(0), now.wall - wall), wall};
}

}  // namespace etcdmon::notify
