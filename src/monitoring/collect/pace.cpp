#include "collect/pace.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

#include "collect/stopwatch.hpp"

namespace etcdmon::collect {

namespace {

using namespace std::chrono_literals;

constexpr std::array<Slowdown, 8> kLadder{
    {{1, 1}, {1, 2}, {1, 3}, {2, 3}, {3, 4}, {4, 6}, {6, 8}, {10, 12}}};
// How long the pace must be kept before the next try, by the number of tries that have failed.
constexpr std::array<Duration, 5> kCalmBeforeTry{10s, 30s, 90s, 5min, 10min};
constexpr auto kTryTakes = 30s;
constexpr auto kFactsAreReplacedAfter = 2min;

// A CPU limit stops a process for less than 100 ms at a time, unless its work piles up.
constexpr auto kLateJob = 125ms;
constexpr auto kPacePeriod = 2s;
constexpr std::size_t kWakeUpsOfPeriod = 8;
// A process that was suspended wakes up late only once.
constexpr std::size_t kLateWakeUps = 3;
constexpr std::size_t kJobsForEachLateOne = 5;
constexpr Duration kLongestSlack = 5s;

}  // namespace

bool Pace::on_wake_up(std::size_t jobs, Duration lag, SteadyTime now) {
  if (!period_.began) period_.began = now;
  ++period_.wake_ups;
  period_.jobs += jobs;
  if (lag > kLateJob) {
    ++period_.late_wake_ups;
    period_.late_jobs += jobs;
  }
  period_.longest_lag = std::max(period_.longest_lag, lag);
  if (now - *period_.began < kPacePeriod || period_.wake_ups < kWakeUpsOfPeriod) return false;

  const auto ended = std::exchange(period_, {.began = now});
  choose_step(
      ended.late_wake_ups >= kLateWakeUps && kJobsForEachLateOne * ended.late_jobs > ended.jobs,
      now);
  const bool has_old_facts = !sped_up_at_ || now - *sped_up_at_ < kFactsAreReplacedAfter;
  step_of_windows_ = has_old_facts ? std::max(step_, step_of_windows_) : step_;
  is_overloaded_ = step_ > 0 || (sped_up_at_ && now - *sped_up_at_ < kTryTakes);
  // The slack shrinks slowly, since a calm period may be followed by another burst.
  const auto needed = std::max(OwnDelay::kPasses * ended.longest_lag, slack_ * 3 / 4);
  slack_ = is_overloaded_ ? std::min(needed, kLongestSlack) : Duration(0);
  return true;
}

void Pace::choose_step(bool was_late, SteadyTime now) {
  const bool is_trying = sped_up_at_ && now - *sped_up_at_ < kTryTakes;
  if (was_late) {
    if (is_trying) failed_ = {step_, std::min(failed_.count + 1, kCalmBeforeTry.size() - 1)};
    step_ = std::min(step_ + 1, kLadder.size() - 1);
    changed_at_ = now;
    sped_up_at_.reset();
    return;
  }
  if (sped_up_at_ && !is_trying && step_ <= failed_.step) failed_ = {};
  // While its backlog drains, the monitor slows down too much. It soon takes that back.
  const auto calm = kCalmBeforeTry.at(step_ == failed_.step + 1 ? failed_.count : 0);
  if (step_ == 0 || now - changed_at_ < calm) return;
  --step_;
  changed_at_ = now;
  sped_up_at_ = now;
}

Slowdown Pace::requests() const {
  return kLadder.at(step_);
}

Slowdown Pace::windows() const {
  return kLadder.at(step_of_windows_);
}

MonitoringOptions Pace::achieved(MonitoringOptions configured) const {
  const auto slowdown = windows();
  if (configured.pulse_interval > 0ms) {
    configured.pulse_interval *= slowdown.pulse;
    configured.pulse_interval += std::chrono::ceil<std::chrono::milliseconds>(slack_);
  }
  configured.metrics_interval *= slowdown.others;
  configured.health_check_interval *= slowdown.others;
  return configured;
}

}  // namespace etcdmon::collect
