#include "alert/rules/leader_changes.hpp"

#include <algorithm>
#include <cmath>
#include <span>

#include <fmt/format.h>

namespace etcdmon::alert {

using namespace std::chrono_literals;
using model::LeaderChange;

namespace {

// A leader is stable when it has lasted twice as long as any since the changes began, within these
// limits.
constexpr Duration kStableAtLeast = 2min;
constexpr Duration kStable = 10min;
// Members hand over their leadership before they stop, and hosts may restart in between.
constexpr std::chrono::minutes kRestartTakes{10};
constexpr std::chrono::seconds kClocksDiffer{10};

// Whether the old leader is down, has left the cluster, or was restarted at that time.
bool has_stopped(const RuleInput& input, const LeaderChange& change) {
  if (change.from.none()) return false;
  const auto& members = input.seen.members;
  const auto old = std::ranges::find(
      members, change.from, [](const model::MemberFacts& facts) { return facts.entry.id; });
  if (old == members.end()) return true;
  const auto& judged = input.assessment.members[static_cast<std::size_t>(old - members.begin())];
  // A member that only answers too late at times must not change the count each time.
  const bool was_lost_then = judged.since <= change.at_steady + kClocksDiffer;
  if (!judged.state.responds() && (was_lost_then || judged.state == model::State::kDown))
    return true;
  if (!old->metrics || !old->metrics->process_start_time) return false;
  const WallTime started{std::chrono::seconds(std::llround(*old->metrics->process_start_time))};
  return started + kClocksDiffer >= change.at && started <= change.at + kRestartTakes;
}

}  // namespace

std::vector<SteadyTime> unplanned_changes(const RuleInput& input, SteadyTime from) {
  const auto& history = input.assessment.leader.history;
  const auto first = std::ranges::find_if(
      history, [from](const LeaderChange& change) { return change.at_steady >= from; });
  const std::span<const LeaderChange> all(first, history.end());
  std::vector<SteadyTime> times;
  for (const auto& change : all) {
    const bool is_planned = std::ranges::count(all, change.from, &LeaderChange::from) == 1 &&
                            has_stopped(input, change);
    if (!is_planned && !change.ends_outage && change.is_requested == false)
      times.push_back(change.at_steady);
  }
  return times;
}

std::vector<SteadyTime> current_changes(const RuleInput& input, std::chrono::minutes window) {
  const auto now = input.seen.at.steady;
  auto times = unplanned_changes(input, now - window - kStable);
  if (times.empty()) return {};
  std::erase_if(times, [from = times.back() - window](SteadyTime at) { return at < from; });
  Duration longest{0};
  for (std::size_t i = 1; i < times.size(); ++i)
    longest = std::max(longest, times[i] - times[i - 1]);
  if (now - times.back() >= std::clamp(2 * longest, kStableAtLeast, kStable)) return {};
  return times;
}

std::string describe_changes(const std::vector<SteadyTime>& changes) {
  if (changes.size() == 1) return "once";
  const auto took = std::chrono::ceil<std::chrono::minutes>(changes.back() - changes.front());
  return fmt::format("{} times within {}", changes.size(),
                     took <= 1min ? "a minute"
                     : took >= 1h ? "an hour"
                                  : fmt::format("{} minutes", took.count()));
}

}  // namespace etcdmon::alert
