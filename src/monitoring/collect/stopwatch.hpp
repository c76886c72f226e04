// collect/stopwatch.hpp: times a request to a member, without the monitor's own delay.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <utility>

#include "base/result.hpp"
#include "collect/own_delay.hpp"
#include "model/member.hpp"

namespace etcdmon::collect {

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
