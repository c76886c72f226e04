// collect/own_delay.hpp: how long requests and their answers wait inside the monitor.
#pragma once

#include <chrono>
#include <deque>
#include <optional>

#include "base/clock.hpp"

namespace etcdmon::collect {

/// While requests are in flight, a timer beats on the event loop. A beat that is on time proves
/// that nothing was waiting for the loop at that moment. So only the late beats at the start of a
/// request can have delayed it, and only those at its end can have delayed its answer. Pure.
class OwnDelay {
 public:
  /// The time between two beats, and so the shortest delay that is noticed.
  static constexpr std::chrono::milliseconds kBeat{10};
  /// A request and its answer each pass the loop's queue at most this often.
  static constexpr int kPasses = 4;

  /// Starts the beats. False: they are already running.
  bool start(SteadyTime now);
  /// SteadyTime::max(): the beats have stopped.
  SteadyTime next_beat() const { return last_ ? *last_ + kBeat : SteadyTime::max(); }
  /// Call it from next_beat() on. `continues`: requests are still in flight.
  void beat(SteadyTime now, bool continues);

  /// The longest time that a request of this period can have waited inside the monitor.
  Duration waited(SteadyTime sent, SteadyTime now) const;

 private:
  /// The time between two beats, of which the second was late.
  struct Gap {
    SteadyTime from;
    SteadyTime to;
  };

  std::optional<SteadyTime> last_{};
  std::deque<Gap> gaps_{};  ///< oldest first
};

}  // namespace etcdmon::collect
