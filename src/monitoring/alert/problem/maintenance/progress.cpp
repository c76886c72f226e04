#include "alert/problem/maintenance/progress.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include <fmt/format.h>

#include "alert/problem/maintenance/expected_alerts.hpp"
#include "alert/problem/maintenance/next_stop.hpp"
#include "alert/rules/rule_input.hpp"
#include "model/texts.hpp"

namespace etcdmon::alert {

using model::ClusterView;
using model::MaintainedMember;
using model::Maintenance;
using model::StopObstacle;
using namespace std::chrono_literals;

namespace {

using State = MaintainedMember::State;

// Seconds. Corrections of a host's clock move the start time slightly.
constexpr double kSameStart = 2.0;
// The clocks of two hosts may differ by this much.
constexpr auto kClocksDiffer = 10s;

std::optional<double> process_start_of(const ClusterView& view, std::size_t index) {
  const auto& metrics = view.observation.members[index].metrics;
  return metrics ? metrics->process_start_time : std::nullopt;
}

// "infra10" comes after "infra9".
auto natural_key(std::string_view name) {
  const auto digits = name.size() - std::min(name.size(), name.find_last_not_of("0123456789") + 1);
  const auto stem = name.substr(0, name.size() - digits);
  return std::tuple(stem, digits, name);
}

void sort(const ClusterView& view, std::vector<MaintainedMember>& members) {
  const auto key = [&view](const MaintainedMember& member) {
    const bool waits = member.state == State::kWaits;
    const bool leads = waits && view.assessment.leader.leader == member.id;
    return std::tuple(waits, waits ? WallTime() : member.stopped_at.value_or(WallTime()), leads,
                      natural_key(member.name));
  };
  std::ranges::stable_sort(members,
                           [&key](const auto& a, const auto& b) { return key(a) < key(b); });
}

// A restart may end before a request fails.
std::optional<WallTime> unseen_restart(const MaintainedMember& member, WallTime since,
                                       std::optional<double> process_start) {
  if (!process_start || !member.process_start) return std::nullopt;
  const WallTime started{
      std::chrono::duration_cast<Duration>(std::chrono::duration<double>(*process_start))};
  const bool is_new = std::abs(*process_start - *member.process_start) > kSameStart;
  return is_new && started + kClocksDiffer >= since ? std::optional(started) : std::nullopt;
}

void mark_down(WallTime at, State state, MaintainedMember& member) {
  member.state = state;
  member.stopped_at = at;
  member.back_at.reset();
  member.done_at.reset();
}

// The member that may be stopped: the one that is being worked on, or else the next one.
MemberId find_turn(const std::vector<MaintainedMember>& members) {
  auto turn = std::ranges::find_if(members, [](const MaintainedMember& member) {
    return member.state == State::kStopped || member.state == State::kCatchesUp;
  });
  if (turn == members.end())
    turn = std::ranges::find(members, State::kWaits, &MaintainedMember::state);
  return turn == members.end() ? MemberId() : turn->id;
}

// Empty: unknown.
std::string_view version_of(const ClusterView& view, MemberId id) {
  const auto& judged = view.assessment.members;
  const auto found = std::ranges::find(judged, id, &model::MemberAssessment::id);
  if (found == judged.end() || !found->state.has_status()) return {};
  const auto& status =
      view.observation.members[static_cast<std::size_t>(found - judged.begin())].status;
  return status ? std::string_view(status->version) : std::string_view();
}

// The work is an upgrade as soon as one member runs another version. From then on, a member that
// came back with its old version is not done.
void reopen_outdated(const ClusterView& view, std::vector<MaintainedMember>& members) {
  std::vector<std::string_view> targets;
  for (const auto& member : members) {
    const auto version = version_of(view, member.id);
    if (!version.empty() && !member.version_before.empty() && version != member.version_before)
      targets.push_back(version);
  }
  for (auto& member : members) {
    const auto version = version_of(view, member.id);
    const bool is_outdated = !targets.empty() && !version.empty() &&
                             std::ranges::find(targets, version) == targets.end();
    if (member.state != State::kDone || !is_outdated) continue;
    member.state = State::kWaits;
    member.done_at.reset();
    member.process_start.reset();
  }
}

// The reads that measure pauses succeed during an alarm, and show a pause only after its end.
std::optional<model::WritePause> find_ongoing_pause(const ClusterView& view, WallTime starts_at) {
  const auto& service = view.assessment.service;
  if (service.writes != false) return std::nullopt;
  const auto& now = view.assessment.at;
  const auto since = std::max<WallTime>(now.wall - (now.steady - service.since), starts_at);
  if (since >= now.wall) return std::nullopt;
  return model::WritePause{.length = now.wall - since, .at = since};
}

void follow_member(const ClusterView& view, std::size_t index, WallTime since, MemberId turn,
                   MaintainedMember& member) {
  const auto& judged = view.assessment.members[index];
  const auto& now = view.assessment.at;
  const auto process_start = process_start_of(view, index);
  if (view.assessment.has_verdict(model::Check::kMemberUnstarted, member.id)) return;
  if (judged.state == model::State::kOutOfReach) {
    // It looked stopped until its peers reported. If it was restarted, its start time will show
    // that.
    if (member.state == State::kStopped) member.state = State::kWaits;
    if (member.state == State::kWaits) member.stopped_at.reset();
    return;
  }
  if (judged.state.is_silent()) {
    if (member.state == State::kStopped || is_down_out_of_turn(member)) return;
    const auto at = now.wall - (now.steady - judged.since);
    // The work may be about a member that was down before.
    mark_down(at, member.id == turn || at < since ? State::kStopped : State::kWaits, member);
    return;
  }
  // A connection that has just ended is not judged yet.
  if (!judged.state.responds() || (!judged.state.has_status() && !judged.state.settled)) return;
  if (is_down_out_of_turn(member)) member.state = State::kStopped;
  if (member.state == State::kWaits) {
    if (const auto restarted = unseen_restart(member, since, process_start))
      mark_down(std::min(*restarted, now.wall), State::kStopped, member);
  }
  if (member.state == State::kStopped) {
    member.state = State::kCatchesUp;
    member.back_at = now.wall;
  }
  if (member.state == State::kCatchesUp && has_caught_up(view, index)) {
    member.state = State::kDone;
    member.done_at = now.wall;
  }
  if (!member.process_start) member.process_start = process_start;
}

// Texts contain it, so that it must not change with every view.
Duration round_up(Duration wait) {
  constexpr std::array<std::chrono::seconds, 9> kSteps{5s,   10s,  20s,   30s,  60s,
                                                       2min, 5min, 10min, 20min};
  const auto step = std::ranges::lower_bound(kSteps, wait);
  return step == kSteps.end() ? std::chrono::ceil<std::chrono::hours>(wait) : Duration(*step);
}

// How long the members before took from their stop until they had caught up.
std::optional<Duration> estimate_wait(const Maintenance& maintenance, WallTime now) {
  std::optional<Duration> longest;
  std::optional<WallTime> stopped;
  for (const auto& member : maintenance.members) {
    if (member.state == State::kDone && member.stopped_at && member.done_at)
      longest = std::max(longest.value_or(Duration(0)), *member.done_at - *member.stopped_at);
    const bool is_unfinished = member.state == State::kStopped || member.state == State::kCatchesUp;
    if (is_unfinished) stopped = std::max(stopped, member.stopped_at);
  }
  if (!longest || !stopped) return std::nullopt;
  const auto left = *longest - (now - *stopped);
  return left > Duration(0) ? std::optional(round_up(left)) : std::nullopt;
}

// A member whose state is still unknown counts too: it may be the second one that is missing.
bool may_be_missing(const model::MemberAssessment& member) {
  return member.state.is_silent() && member.state != model::State::kOutOfReach;
}

}  // namespace

Result<std::vector<MaintainedMember>> choose_members(const ClusterView& view,
                                                     const std::vector<std::string>& names) {
  const auto& judged = view.assessment.members;
  const auto& seen = view.observation.members;
  std::vector<MaintainedMember> chosen;
  for (std::size_t i = 0; i < judged.size(); ++i) {
    if (judged[i].id.none()) continue;
    auto name = subject_of(seen[i]);
    const bool is_wanted = names.empty() || std::ranges::any_of(names, [&](const auto& wanted) {
                             return wanted == name || wanted == to_hex(judged[i].id);
                           });
    if (!is_wanted) continue;
    chosen.push_back({.id = judged[i].id,
                      .name = std::move(name),
                      .version_before = seen[i].status ? seen[i].status->version : std::string(),
                      .process_start = process_start_of(view, i)});
  }
  if (judged.empty() || (names.empty() && chosen.empty()))
    return Error{ErrorCode::kUnavailable,
                 fmt::format("the members of {} are not known yet", view.cluster)};
  for (const auto& wanted : names) {
    const bool is_known = std::ranges::any_of(chosen, [&wanted](const MaintainedMember& member) {
      return wanted == member.name || wanted == to_hex(member.id);
    });
    if (is_known) continue;
    std::vector<std::string> known;
    for (const auto& member : seen) known.push_back(subject_of(member));
    std::ranges::sort(known, {}, natural_key);
    return Error{ErrorCode::kInvalidArgument, fmt::format("no member \"{}\"; the members are {}",
                                                          wanted, model::join_names(known))};
  }
  sort(view, chosen);
  return chosen;
}

void follow(const ClusterView& view, std::string_view other_work, Maintenance& maintenance) {
  const auto& judged = view.assessment.members;
  const auto now = view.assessment.at.wall;
  const auto turn = find_turn(maintenance.members);
  for (auto& member : maintenance.members) {
    const auto found = std::ranges::find(judged, member.id, &model::MemberAssessment::id);
    if (found != judged.end())
      follow_member(view, static_cast<std::size_t>(found - judged.begin()), maintenance.starts_at,
                    turn, member);
    else if (!judged.empty() && !view.observation.membership.members.empty())
      member.state = State::kDone;  // it was removed from the cluster
  }
  reopen_outdated(view, maintenance.members);
  sort(view, maintenance.members);
  // The present measurement began after a restart of the monitor.
  for (const auto& pause :
       {view.observation.longest_pause, find_ongoing_pause(view, maintenance.starts_at)}) {
    if (pause && pause->at >= maintenance.starts_at &&
        (!maintenance.longest_pause || pause->length > maintenance.longest_pause->length))
      maintenance.longest_pause = pause;
  }
  maintenance.has_unplanned_loss =
      std::ranges::any_of(judged, [&](const model::MemberAssessment& member) {
        // After a restart of the monitor, it is not known at once who does not answer.
        return !member.id.none() && may_be_missing(member) &&
               !is_excused(maintenance, member.id, now);
      });
  auto next = find_next_stop(view, maintenance.members, other_work);
  if (next.obstacle == StopObstacle::kMemberStopped ||
      next.obstacle == StopObstacle::kMemberCatchesUp)
    next.wait = estimate_wait(maintenance, now);
  maintenance.next = std::move(next);
}

}  // namespace etcdmon::alert
