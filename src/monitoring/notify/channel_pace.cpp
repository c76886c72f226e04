#include "notify/channel_pace.hpp"

#include <algorithm>

namespace etcdmon::notify {

namespace {

using namespace std::chrono_literals;
using std::chrono::milliseconds;

constexpr milliseconds kLongestPause = 30s;
// A service may ask for an hour, which is too long for a critical alert.
constexpr std::chrono::seconds kLongestForCritical = 5min;
constexpr std::size_t kDifferentProbes = 8;
// Another monitor may have delivered a message, which is then never removed.
constexpr std::size_t kMostRemembered = 1'000;

}  // namespace

std::size_t ChannelPace::claim_size(std::size_t parallel) const {
  return is_failing() ? 1 + probes_ % kDifferentProbes : parallel;
}

void ChannelPace::start_attempt(SteadyTime now, milliseconds min_interval) {
  next_attempt_ = now + min_interval;
  if (is_failing()) ++probes_;
}

void ChannelPace::note_delivered(const std::string& message_id) {
  forget(message_id);
  failing_since_.reset();
}

milliseconds ChannelPace::note_failed(const std::string& message_id, const Outcome& outcome,
                                      bool is_critical, SteadyTime now) {
  auto for_critical = outcome;
  if (outcome.retry_after)
    for_critical.retry_after = std::min(*outcome.retry_after, kLongestForCritical);
  const auto& asked = is_critical ? for_critical : outcome;
  // If all messages fail, the pause of the channel is enough.
  constexpr RetryOptions kNoBackoff{.first = 0ms, .longest = 0ms};
  auto wait = backoff(kNoBackoff, 1, asked, random_);
  if (!is_failing()) {
    failing_since_ = now;
    probes_ = 0;
    if (failures_.size() >= kMostRemembered) failures_.clear();
    wait = backoff(options_, ++failures_[message_id], asked, random_);
  }
  // The next message may be critical.
  const auto until = now + std::max<milliseconds>(pause(now - *failing_since_),
                                                  for_critical.retry_after.value_or(0s));
  next_attempt_ = std::max(next_attempt_, until);
  return wait;
}

// Random, so that several monitors do not probe at the same moments.
milliseconds ChannelPace::pause(Duration failing_for) {
  const auto longest = std::min(options_.longest, kLongestPause);
  const auto quarter = std::chrono::duration_cast<milliseconds>(failing_for / 4);
  const auto most = std::clamp(quarter, std::min(options_.first, longest), longest);
  return std::uniform_int_distribution<milliseconds::rep>(most.count() / 2, most.count())(random_) *
         1ms;
}

}  // namespace etcdmon::notify
