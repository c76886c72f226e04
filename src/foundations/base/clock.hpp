// base/clock.hpp: clocks and points in time. Domain code gets a Now as an argument and reads no
// clock.
#pragma once

#include <chrono>
#include <optional>
#include <string>

namespace etcdmon {

using SteadyTime = std::chrono::steady_clock::time_point;
using WallTime = std::chrono::sys_time<std::chrono::nanoseconds>;
using Duration = std::chrono::nanoseconds;

/// The current time on both clocks. Durations and deadlines use `steady`; `wall`, which can jump,
/// is only for storing and displaying.
struct Now {
  SteadyTime steady;
  WallTime wall;
};

/// Threads: now() may be called from any thread.
class Clock {
 public:
  virtual ~Clock() = default;
  virtual Now now() const = 0;
};

/// Reads the system's clocks.
class SystemClock final : public Clock {
 public:
  Now now() const override;
};

/// The time by which a call must finish. Passed by value as the last parameter; a callee may use an
/// earlier one, never a later one.
using Deadline = SteadyTime;

/// RFC 3339 in UTC, with milliseconds unless they are zero: "2026-11-23T15:00:00.250Z".
std::string to_rfc3339(WallTime time);

}  // namespace etcdmon
