// store/retention_clock.hpp: the time by which old data is deleted.
#pragma once

#include <optional>

#include "base/clock.hpp"

namespace etcdmon::store {

/// Follows the wall clock, but after a jump forward it runs at most twice as fast as time passes.
/// Otherwise a clock that is months ahead would delete all history at once.
class RetentionClock {
 public:
  /// `last` is at() of the previous process; nullopt: there is no data yet.
  RetentionClock(std::optional<WallTime> last, Now now)
      : time_(last.value_or(now.wall)), updated_(now.steady) {}

  WallTime at(Now now);
  /// How much longer than configured data is kept now.
  Duration lag(Now now) { return now.wall - at(now); }

 private:
  WallTime time_;
  SteadyTime updated_;
};

}  // namespace etcdmon::store
