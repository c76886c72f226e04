#include "collect/stopwatch.hpp"

#include <algorithm>

namespace etcdmon::collect {

TimedRequest Stopwatch::stop(std::optional<Error> error, SteadyTime now) const {
  const bool has_timed_out = error && error->cause == Cause::kTimeout;
  // The end of a connection has no latency, and must keep its place among the connection's events.
  if (error && !has_timed_out && error->cause != Cause::kNone)
    return {.outcome = {sent_, now, std::move(error)}};
  const auto waited = delay_->waited(sent_, now);
  const auto took = now - sent_ - waited;
  // No request takes no time, and a beat is too short to make a member look slow.
  const auto finished = std::max(sent_ + took, std::min(now, sent_ + OwnDelay::kBeat));
  return {.outcome = {sent_, finished, std::move(error)},
          .is_void = has_timed_out && waited > kMaxOwnDelay && took < timeout_ - kMaxOwnDelay,
          .is_measured = waited <= took};
}

}  // namespace etcdmon::collect
