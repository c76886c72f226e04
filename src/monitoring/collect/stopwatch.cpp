#include "collect/stopwatch.hpp"

#include <algorithm>

namespace etcdmon::collect {

namespace {

// Timers of an idle process are late by less than this.
constexpr std::chrono::milliseconds kLongestGapOnTime{OwnDelay::kBeat.count() + 3};
// Longer than any timeout of a request.
constexpr std::chrono::minutes kGapsKept{1};

}  // namespace

bool OwnDelay::start(SteadyTime now) {
  if (last_) return false;
  last_ = now;
  return true;
}

void OwnDelay::beat(SteadyTime now, bool continues) {
  if (last_ && now - *last_ > kLongestGapOnTime) gaps_.push_back({*last_, now});
  while (!gaps_.empty() && gaps_.front().to < now - kGapsKept) gaps_.pop_front();
  last_ = continues ? std::optional(now) : std::nullopt;
}

Duration OwnDelay::waited(SteadyTime sent, SteadyTime now) const {
  SteadyTime answered = last_.value_or(now);
  // The gap that is still open counts if its beat is overdue.
  const bool is_overdue = now - answered > kLongestGapOnTime;
  const SteadyTime last_beat = answered;
  auto last = gaps_.rbegin();
  for (int pass = 0; pass < kPasses && last != gaps_.rend(); ++pass, ++last) {
    if (last->to != answered || last->to <= sent) break;
    answered = last->from;
  }
  if (answered == last_beat && !is_overdue) answered = now;

  SteadyTime left = sent;
  auto first = std::ranges::upper_bound(gaps_, sent, {}, &Gap::to);
  for (int pass = 0; pass < kPasses && first != gaps_.end() && first->from <= left; ++pass, ++first)
    left = first->to;
  return (now - sent) - std::max(answered - left, Duration(0));
}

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
