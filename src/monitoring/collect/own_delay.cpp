#include "collect/own_delay.hpp"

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

}  // namespace etcdmon::collect
