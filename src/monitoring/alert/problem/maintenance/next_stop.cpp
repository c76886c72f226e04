#include "alert/problem/maintenance/next_stop.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "base/short_text.hpp"
#include "model/texts.hpp"

namespace etcdmon::alert {

using model::Check;
using model::ClusterView;
using model::MaintainedMember;
using model::NextStop;
using model::StopObstacle;

namespace {

constexpr std::size_t kLongestReason = 90;

/// A finding that concerns the whole cluster, and what it means for planned work.
struct ClusterDanger {
  Check check;
  StopObstacle obstacle;
  std::string_view reason;
};
constexpr auto kDangers = std::to_array<ClusterDanger>({
    {Check::kQuorumLost, StopObstacle::kQuorumLost, "Quorum is lost."},
    {Check::kAlarmCorrupt, StopObstacle::kDataDiffers, "Members have different data."},
    {Check::kDataDivergence, StopObstacle::kDataDiffers, "Members have different data."},
    {Check::kRevisionDivergence, StopObstacle::kDataDiffers, "Members have different data."},
    {Check::kClusterIdMismatch, StopObstacle::kDataDiffers, "Members belong to two clusters."},
    {Check::kSplitBrain, StopObstacle::kTwoLeaders, "There are two leaders."},
    {Check::kAlarmNospace, StopObstacle::kDatabaseFull, "The database is full."},
    {Check::kNoLeader, StopObstacle::kNoLeader, "The cluster has no leader."},
    {Check::kLeaderDisputed, StopObstacle::kNoLeader, "Two members claim to be the leader."},
});

/// `text` names the members as `{}`.
NextStop blocked(StopObstacle obstacle, std::string_view text,
                 const std::vector<std::string>& names = {}) {
  const auto room = kLongestReason - std::min(kLongestReason, count_characters(text));
  return {.member = {},
          .obstacle = obstacle,
          .reason = fmt::format(fmt::runtime(text), join_to_fit(names, room))};
}

std::vector<std::string> names_in(std::span<const MaintainedMember> members,
                                  MaintainedMember::State state) {
  std::vector<std::string> names;
  for (const auto& member : members) {
    if (member.state == state) names.push_back(member.name);
  }
  return names;
}

// The members of the maintenance that are not in use again.
NextStop find_unfinished(std::span<const MaintainedMember> members) {
  if (const auto stopped = names_in(members, MaintainedMember::State::kStopped); !stopped.empty())
    return blocked(StopObstacle::kMemberStopped,
                   stopped.size() == 1 ? "{} is stopped." : "{} are stopped.", stopped);
  if (const auto behind = names_in(members, MaintainedMember::State::kCatchesUp); !behind.empty())
    return blocked(StopObstacle::kMemberCatchesUp,
                   behind.size() == 1 ? "{} has not caught up yet." : "{} have not caught up yet.",
                   behind);
  return {.obstacle = StopObstacle::kNone};
}

// Members that cannot replace the one to be stopped.
NextStop find_unwell(const ClusterView& view) {
  std::vector<std::string> down;
  std::vector<std::string> unseen;
  std::vector<std::string> unwell;
  const auto& members = view.assessment.members;
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto& state = members[i].state;
    if (state == model::State::kDown &&
        !view.assessment.has_verdict(Check::kMemberUnstarted, members[i].id))
      down.push_back(members[i].name);
    else if (!state.responds() &&
             (state == model::State::kOutOfReach || state == model::State::kUnknown))
      unseen.push_back(members[i].name);
    else if (!has_caught_up(view, i))
      unwell.push_back(members[i].name);
  }
  if (!down.empty())
    return blocked(StopObstacle::kMemberDown, down.size() == 1 ? "{} is down." : "{} are down.",
                   down);
  if (!unseen.empty())
    return blocked(StopObstacle::kNotKnown, "The monitor cannot reach {}.", unseen);
  if (!unwell.empty())
    return blocked(StopObstacle::kMemberUnwell,
                   unwell.size() == 1 ? "{} is unhealthy or behind the leader."
                                      : "{} are unhealthy or behind the leader.",
                   unwell);
  return {.obstacle = StopObstacle::kNone};
}

bool is_learner(const ClusterView& view, MemberId id) {
  const auto& members = view.assessment.members;
  const auto found = std::ranges::find(members, id, &model::MemberAssessment::id);
  return found != members.end() && !found->voter;
}

std::string describe_safety(std::span<const MaintainedMember> members) {
  const MaintainedMember* last = nullptr;
  for (const auto& member : members) {
    if (member.state == MaintainedMember::State::kWaits && member.back_at)
      return blocked(StopObstacle::kNone, "{} was restarted, but still runs the old version.",
                     {member.name})
          .reason;
    if (member.state == MaintainedMember::State::kDone &&
        (last == nullptr || member.done_at > last->done_at))
      last = &member;
  }
  if (last == nullptr) return "All members are up and have caught up.";
  return blocked(StopObstacle::kNone, "{} is back and has caught up.", {last->name}).reason;
}

NextStop judge(const ClusterView& view, std::span<const MaintainedMember> members,
               const MaintainedMember* next, std::string_view other_work) {
  const auto& assessment = view.assessment;
  const auto& quorum = assessment.quorum;
  if (assessment.is_data_at_risk())
    return blocked(StopObstacle::kDataDiffers, "The cluster has lost data.");
  for (const auto& danger : kDangers) {
    if (assessment.has_verdict(danger.check)) return blocked(danger.obstacle, danger.reason);
  }
  if (auto unfinished = find_unfinished(members); !unfinished.is_safe()) return unfinished;
  const bool is_known = assessment.healthy && quorum.has_quorum == true && quorum.voters > 0 &&
                        !view.observation.round_void;
  if (!is_known || std::ranges::any_of(assessment.members, [](const auto& member) {
        return member.state.contact == model::Contact::kUntried;
      }))
    return blocked(StopObstacle::kNotKnown, "The state of the cluster is not known yet.");
  if (auto unwell = find_unwell(view); !unwell.is_safe()) return unwell;
  if (!assessment.leader.leader)
    return blocked(StopObstacle::kNoLeader, "The cluster has no leader.");
  if (is_cut(assessment.partition) || assessment.partition.suspected)
    return blocked(StopObstacle::kNetworkSplit, "Some members may be unable to reach each other.");
  if (!other_work.empty())
    return blocked(StopObstacle::kOtherWork, "{}.", {std::string(other_work)});
  if (next != nullptr && quorum.failures_tolerated == 0 && !is_learner(view, next->id)) {
    return quorum.voters < 3
               ? blocked(StopObstacle::kTooFewMembers, "Applications cannot write without {}.",
                         {next->name})
               : blocked(StopObstacle::kMemberUnwell, "One more failure stops the cluster.");
  }
  return {.obstacle = StopObstacle::kNone, .reason = describe_safety(members)};
}

}  // namespace

bool has_caught_up(const ClusterView& view, std::size_t index) {
  const auto& member = view.assessment.members[index];
  if (!member.state.serves() || member.healthy == false) return false;
  // Without the permission, the monitor knows only that it answers.
  if (!member.state.has_status())
    return member.state == model::State::kServing && member.state.settled;
  const auto& status = view.observation.members[index].status;
  return status && !status->leader.none() && member.lag && *member.lag <= model::kCaughtUp;
}

NextStop find_next_stop(const ClusterView& view, std::span<const MaintainedMember> members,
                        std::string_view other_work) {
  const auto next =
      std::ranges::find(members, MaintainedMember::State::kWaits, &MaintainedMember::state);
  const auto* const waiting = next == members.end() ? nullptr : &*next;
  auto decision = judge(view, members, waiting, other_work);
  if (waiting != nullptr) decision.member = waiting->name;
  return decision;
}

}  // namespace etcdmon::alert
