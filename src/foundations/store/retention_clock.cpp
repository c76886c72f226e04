#include "store/retention_clock.hpp"

#include <algorithm>

namespace etcdmon::store {

WallTime RetentionClock::at(Now now) {
  const auto passed = now.steady - updated_;
  updated_ = now.steady;
  time_ = std::max(time_, std::min(now.wall, time_ + 2 * passed));
  return std::min(time_, now.wall);
}

}  // namespace etcdmon::store
