#include "membership/plan.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "etcd/address_book.hpp"
#include "model/etcd_release.hpp"

namespace etcdmon::membership {

namespace {

using etcd::ClusterState;
using etcd::MemberState;
using NextStep = Result<std::optional<Step>>;

// More steps than any change has.
constexpr std::size_t kMaxSteps = 10;

Error refusal(std::string message) {
  return Error{ErrorCode::kFailedPrecondition, std::move(message)};
}

Error outdated(std::string_view change, const ClusterState& state) {
  return Error{ErrorCode::kAborted,
               fmt::format("{} since the plan was made (now {}); run the command again for a new "
                           "plan",
                           change, etcd::quorum_summary(state.voters(), state.voters_up()))};
}

// What an operator confirms. Moving the leadership and waiting for a learner to answer change
// nothing about the quorum.
std::vector<std::pair<std::string, std::string>> promises_of(const Plan& plan) {
  std::vector<std::pair<std::string, std::string>> promises;
  for (const auto& [step, quorum] : plan.steps)
    if (step.kind != Step::Kind::kMoveLeader && step.kind != Step::Kind::kStart)
      promises.emplace_back(step.text, quorum);
  return promises;
}

const MemberState* find_joining(const Goal& goal, const ClusterState& state) {
  const auto found = std::ranges::find_if(state.members, [&goal](const MemberState& member) {
    // In a plan, the new member has no id yet.
    return (member.id.none() || member.id != goal.leaving) &&
           std::ranges::is_permutation(member.peer_urls, goal.joining->peer_urls);
  });
  return found == state.members.end() ? nullptr : &*found;
}

// A voter that is down, besides `leaving`.
const MemberState* find_failed_voter(const ClusterState& state, MemberId leaving) {
  const auto found = std::ranges::find_if(state.members, [leaving](const MemberState& member) {
    return !member.learner && !member.up && member.id != leaving;
  });
  return found == state.members.end() ? nullptr : &*found;
}

// Fewer entries are sent within moments.
constexpr std::uint64_t kFarBehind = 5'000;

// A voter that could not confirm writes soon after `leaving` is gone.
const MemberState* find_lagging_voter(const ClusterState& state, MemberId leaving) {
  const auto newest = state.newest_applied_index();
  const auto found = std::ranges::find_if(state.members, [&](const MemberState& member) {
    return !member.learner && member.up && member.id != leaving &&
           newest - member.applied_index > kFarBehind;
  });
  return found == state.members.end() ? nullptr : &*found;
}

// Members that follow it reach it, so it is up, and only this machine does not reach it.
bool leads_unreached(const MemberState& member, const ClusterState& state) {
  return !member.up && std::ranges::any_of(state.members, [&member](const MemberState& other) {
    return other.up && other.follows == member.id;
  });
}

Error refuse_while_silent(std::string_view rule, const MemberState& silent) {
  auto error = refusal(
      fmt::format("{}, and {} is unreachable from this machine: start it, or use a machine that "
                  "can reach it. If it "
                  "is lost, remove it: etcd-monitor member remove {}",
                  rule, silent.title(), silent.name.empty() ? to_hex(silent.id) : silent.name));
  error.reason = ErrorReason::kEndsWithCommand;
  return error;
}

NextStep remove(const MemberState& member, const ClusterState& state) {
  const auto voters = state.voters();
  if (!member.learner && voters == 1)
    return refusal(
        fmt::format("{} is the only voter: removing it would destroy the cluster", member.title()));
  const auto* const failed = find_failed_voter(state, member.id);
  if (!member.learner && member.up && failed != nullptr)
    return refuse_while_silent("a running member cannot be removed until all others are up",
                               *failed);
  const auto* const lagging = find_lagging_voter(state, member.id);
  if (!member.learner && member.up && lagging != nullptr) {
    return refusal(fmt::format("{} is {} entries behind: wait until it has caught up",
                               lagging->title(),
                               state.newest_applied_index() - lagging->applied_index));
  }
  if (leads_unreached(member, state)) {
    return refusal(fmt::format(
        "{} is the leader, but is not responding at {}, which must be reachable from this machine",
        member.title(), fmt::join(member.client_urls, ",")));
  }
  if (member.leader) {
    const MemberState* successor = nullptr;
    for (const auto& other : state.members) {
      const bool can_lead = !other.learner && other.up && other.id != member.id;
      if (can_lead && (successor == nullptr || other.applied_index > successor->applied_index))
        successor = &other;
    }
    if (successor != nullptr)
      return Step{
          Step::Kind::kMoveLeader, successor->id,
          fmt::format("Move leadership from {} to {}.", member.title(), successor->title())};
  }
  return Step{Step::Kind::kRemove, member.id,
              fmt::format("Remove {}{}.", member.title(), member.up ? "" : ", which is down")};
}

// Of the members that answer. Unknown releases have the strictest rules.
model::Release oldest_release(const ClusterState& state) {
  std::optional<model::Release> oldest;
  for (const auto& member : state.members) {
    if (!member.up) continue;
    const auto release = model::parse_release(member.version).value_or(model::Release{});
    oldest = std::min(oldest.value_or(release), release);
  }
  return oldest.value_or(model::Release{});
}

// `snapshot restore` without further flags gives its member the peer URL http://localhost:2380.
Error refuse_local_peer(const NewMember& joining, const MemberState& local) {
  return refusal(fmt::format(
      "{} has the peer URL {}, which {} cannot reach from another host. First give it the URL at "
      "which it listens for peers: etcd-monitor ctl member update {} --peer-urls=URL",
      local.title(), fmt::join(local.peer_urls, ","), joining.name, to_hex(local.id)));
}

bool are_local(const std::vector<std::string>& urls) {
  return !urls.empty() && std::ranges::all_of(urls, etcd::is_local_address);
}

NextStep add(const NewMember& joining, const ClusterState& state) {
  const auto local = std::ranges::find_if(state.members, are_local, &MemberState::peer_urls);
  if (local != state.members.end() && !are_local(joining.peer_urls))
    return refuse_local_peer(joining, *local);
  const auto release = oldest_release(state);
  const auto needed = model::voters_needed_to_add(release, state.voters());
  const auto* const failed = find_failed_voter(state, {});
  if (failed != nullptr && state.voters_up() < needed) {
    const auto rule =
        needed == state.voters()
            ? std::string("etcd does not add a member until all voters are up")
            : fmt::format("etcd only adds a member while at least {} of {} voters are up", needed,
                          state.voters());
    return refuse_while_silent(rule, *failed);
  }
  const auto learner = std::ranges::find(state.members, true, &MemberState::learner);
  if (learner != state.members.end() && !model::may_have_several_learners(release)) {
    return refusal(fmt::format(
        "{} is a learner, and etcd before 3.6 allows only one: promote it (etcd-monitor ctl "
        "member promote {}), or "
        "remove it",
        learner->title(), to_hex(learner->id)));
  }
  return Step{Step::Kind::kAdd,
              {},
              fmt::format("Add {} at {} as a learner (a non-voting member).", joining.name,
                          fmt::join(joining.peer_urls, ","))};
}

NextStep join(const Goal& goal, const ClusterState& state) {
  const auto& joining = *goal.joining;
  const auto* const member = find_joining(goal, state);
  if (member == nullptr) return add(joining, state);
  if (!member->up)
    return Step{Step::Kind::kStart, member->id,
                fmt::format("Start etcd for {}, and wait until it responds.", joining.name)};
  if (member->learner)
    return Step{
        Step::Kind::kPromote, member->id,
        fmt::format("Wait until {} has caught up, and promote it to a voter.", joining.name)};
  return std::nullopt;
}

// The state after the step has succeeded.
void apply(const Step& step, const Goal& goal, ClusterState& state) {
  const auto member = std::ranges::find(state.members, step.member, &MemberState::id);
  switch (step.kind) {
    case Step::Kind::kAdd:
      state.members.push_back({.peer_urls = goal.joining->peer_urls, .learner = true});
      return;
    case Step::Kind::kMoveLeader:
      for (auto& each : state.members) each.leader = each.id == step.member;
      return;
    case Step::Kind::kRemove:
      state.members.erase(member);
      return;
    case Step::Kind::kStart:
      member->up = true;
      member->name = goal.joining->name;
      return;
    case Step::Kind::kPromote:
      member->learner = false;
      member->applied_index = state.newest_applied_index();
      return;
  }
}

}  // namespace

std::string_view name_of(Step::Kind kind) {
  switch (kind) {
    case Step::Kind::kMoveLeader:
      return "move_leader";
    case Step::Kind::kRemove:
      return "remove";
    case Step::Kind::kAdd:
      return "add";
    case Step::Kind::kStart:
      return "start";
    case Step::Kind::kPromote:
      return "promote";
  }
  return "unknown";
}

std::vector<MemberId> staying_voters(const Goal& goal, const ClusterState& state) {
  const auto* const joining = goal.joining ? find_joining(goal, state) : nullptr;
  std::vector<MemberId> ids;
  for (const auto& member : state.members)
    if (!member.learner && member.id != goal.leaving && &member != joining)
      ids.push_back(member.id);
  std::ranges::sort(ids);
  return ids;
}

NextStep next_step(const Goal& goal, const ClusterState& state) {
  if (goal.staying && *goal.staying != staying_voters(goal, state))
    return outdated("another client has added or removed a voter", state);
  const auto voters = state.voters();
  if (state.voters_up() < etcd::quorum_of(voters)) {
    return refusal(
        fmt::format("the cluster has no quorum ({} of {} voters up), so its membership cannot be "
                    "changed: start "
                    "the voters that are down; if they are running, use a machine that can reach "
                    "them; if they are lost, "
                    "restore a backup",
                    state.voters_up(), voters));
  }
  const auto* const leaving = goal.leaving.none() ? nullptr : state.find(goal.leaving);
  if (leaving != nullptr && goal.leaving_is_down) {
    if (!leaving->up || !goal.joining) return remove(*leaving, state);
    return refusal(fmt::format("{} is responding again: run the command again for a new plan",
                               leaving->title()));
  }
  if (goal.joining) {
    auto step = join(goal, state);
    if (!step || *step) return step;
  }
  if (leaving != nullptr) return remove(*leaving, state);
  return std::nullopt;
}

Plan make_plan(const Goal& goal, const ClusterState& state) {
  Plan plan;
  auto expected = state;
  while (plan.steps.size() < kMaxSteps) {
    const auto next = next_step(goal, expected);
    if (!next) {
      plan.refusal = next.error().message;
      plan.refusal_reason = next.error().reason;
      break;
    }
    if (!*next) break;
    const auto& step = **next;
    if (step.kind == Step::Kind::kStart) plan.at_start = expected;
    apply(step, goal, expected);
    plan.steps.push_back({step, etcd::quorum_summary(expected.voters(), expected.voters_up())});
  }
  return plan;
}

Result<void> check_plan(const Plan& confirmed, const Goal& goal, const ClusterState& state) {
  const auto next = next_step(goal, state);
  if (!next && next.error().code == ErrorCode::kAborted) return next.error();
  const auto plan = make_plan(goal, state);
  // The first steps may be done by now, for example the start of the new member.
  const auto left = promises_of(plan);
  const auto all = promises_of(confirmed);
  if (plan.refusal.empty() && left.size() <= all.size() &&
      std::equal(left.rbegin(), left.rend(), all.rbegin()))
    return {};
  return outdated("the state of the members has changed", state);
}

}  // namespace etcdmon::membership
