// collect/stopwatch.hpp: times a request to a member, without the monitor's own delay.
#pragma once

#include <chrono>
#include <deque>
#include <memory>
#include <optional>
#include <utility>

#include "base/clock.hpp"
#include "base/result.hpp"
#include "model/member.hpp"

namespace etcdmon::collect {

/// How long requests and their answers wait inside the monitor.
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

/// If the monitor itself takes more of a request's timeout, the timeout proves nothing.
inline constexpr std::chrono::milliseconds kMaxOwnDelay{225};

/// A request that has ended.
struct TimedRequest {
  /// Its `finished` is earlier by the time that the request waited inside the monitor.
  model::ProbeOutcome outcome;
  /// The request timed out, but the member may not have had its time.
  bool is_void = false;
  /// The monitor took less time than the member, so the latency is worth keeping.
  bool is_measured = true;
};

/// Schedule::time_request() starts it. The beats of OwnDelay continue while any stopwatch exists.
class Stopwatch {
 public:
  Stopwatch(std::shared_ptr<const OwnDelay> delay, SteadyTime now, Duration timeout, Duration slack)
      : delay_(std::move(delay)), sent_(now), timeout_(timeout), slack_(slack) {}

  SteadyTime sent() const { return sent_; }
  Deadline deadline() const { return sent_ + timeout_ + slack_; }

  TimedRequest stop(std::optional<Error> error,
                    SteadyTime now = std::chrono::steady_clock::now()) const;
  template <class T>
  TimedRequest stop(const Result<T>& result) const {
    return stop(result ? std::nullopt : std::optional(result.error()));
  }

 private:
  std::shared_ptr<const OwnDelay> delay_;
  SteadyTime sent_;
  Duration timeout_;
  Duration slack_;
};

}  // namespace etcdmon::collect
