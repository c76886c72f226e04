#include "repair/decision.hpp"

#include <algorithm>
#include <chrono>
#include <limits>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "etcd/defragmentation.hpp"
#include "repair/disk_room.hpp"
#include "repair/interruption.hpp"
#include "repair/needs.hpp"
#include "repair/pauses.hpp"

namespace etcdmon::repair {

namespace {

using namespace std::chrono_literals;
using etcd::ClusterState;
using etcd::MemberState;
using model::AlarmType;
using Remedy = alert::SpacePlan::Remedy;

// A plan that cannot continue for so long ends: by then the cluster needs an operator.
constexpr auto kMaxPause = 1h;
// While a full database waits for room, an operator may delete keys. That makes the data smaller
// only after a compaction.
constexpr auto kCompactAgain = 30min;
// An operator who waits for a repair needs an answer.
constexpr auto kMaxPauseOfRequest = 2min;
// A risk that appears during a repair, such as a member that restarts, may pass by itself.
constexpr auto kAskAfter = 1min;
// A risk that has just passed may return. Each new proposal would be another notification.
constexpr auto kWithoutRisk = 30s;
// Elections between the steps may make the leader move again.
constexpr std::ptrdiff_t kMaxLeaderMoves = 3;
// The steps may be the reason why the monitor is stopped again and again.
constexpr std::ptrdiff_t kMaxInterruptions = 3;

constexpr auto* kWouldNotHelp = "It would not help: the live keys do not fit in the quota.";
constexpr auto* kOtherMembers = "The members that it was planned for are no longer in the cluster.";

// A restore gives all members new IDs. An approval does not carry over to that cluster.
bool has_lost_its_members(const Plan& plan, const ClusterState& state) {
  const auto is_member = [&state](MemberId id) { return state.find(id) != nullptr; };
  return defragments(plan.kind) && !plan.members.empty() &&
         std::ranges::none_of(plan.members, is_member);
}

Decision wait(Obstacle obstacle) {
  return {.why = std::move(obstacle.text), .reason = obstacle.reason};
}

Decision end(Plan::State state, std::string result) {
  return {.what = Decision::What::kEnd, .why = std::move(result), .end = state};
}

Decision begin(Step step) {
  return {.what = Decision::What::kStep, .step = std::move(step)};
}

bool has_succeeded(const Plan& plan, Step::Kind kind) {
  return std::ranges::any_of(plan.steps, [kind](const StepRecord& record) {
    return record.step.kind == kind && record.succeeded();
  });
}

// When the last step ended, or the plan began.
WallTime last_progress(const Plan& plan) {
  return plan.steps.empty() ? plan.begun.value_or(plan.created)
                            : plan.steps.back().ended.value_or(plan.steps.back().started);
}

bool is_defragmented(const Plan& plan, const MemberState& member) {
  return std::ranges::any_of(plan.steps, [&member](const StepRecord& record) {
    const auto& step = record.step;
    if (step.kind != Step::Kind::kDefragment || step.member != member.id) return false;
    return record.succeeded();
  });
}

// All members have the same data. After a compaction, a member reports the old size until it writes
// again, so the smallest size is the current one.
std::int64_t size_of_data(const ClusterState& state) {
  std::int64_t size = std::numeric_limits<std::int64_t>::max();
  for (const auto& member : state.members)
    if (member.up && !member.learner) size = std::min(size, member.db_size_in_use);
  return size;
}

alert::SpacePlan space_plan_after(const Plan& plan, const ClusterFacts& facts) {
  return space_plan_of(facts, has_succeeded(plan, Step::Kind::kCompact));
}

bool has_to_be_defragmented(const RemediationSettings& settings, const Plan& plan,
                            const ClusterFacts& facts, const MemberState& member) {
  if (!member.up || is_defragmented(plan, member)) return false;
  // Not only the members of the plan: one that joins during a recovery gets a copy of a full file.
  if (plan.kind == Kind::kRecoverSpace) {
    const auto space = space_plan_after(plan, facts);
    return space.remedy != Remedy::kDisarm && !space.skips(member.id);
  }
  // An operator or an earlier repair may have defragmented it.
  return std::ranges::find(plan.members, member.id) != plan.members.end() &&
         is_worth_defragmenting(with_margin(settings).defragment, member);
}

// The step also brings the sizes up to date, if the history is compacted already.
bool is_compacted_next(const Plan& plan, const ClusterFacts& facts) {
  if (plan.kind != Kind::kRecoverSpace) return false;
  const auto space = space_plan_after(plan, facts);
  return space.remedy != Remedy::kDisarm && (space.compacts || space.has_outdated_sizes);
}

std::optional<Obstacle> find_first_without_room(const RemediationSettings& settings,
                                                const Plan& plan, const ClusterFacts& facts,
                                                bool is_compacted_first) {
  if (!defragments(plan.kind)) return std::nullopt;
  for (const auto& member : facts.state.members) {
    if (!has_to_be_defragmented(settings, plan, facts, member)) continue;
    if (auto missing = find_missing_room(facts, member, is_compacted_first)) return missing;
  }
  return std::nullopt;
}

std::string list_risks(const Obstacles& risks) {
  std::vector<std::string_view> texts;
  for (const auto& risk : risks) texts.push_back(risk.text);
  return fmt::format("{}", fmt::join(texts, "; "));
}

// Proposes the plan with these further risks, or begins it if it needs no approval.
Decision offer(const RemediationSettings& settings, Plan plan, const Obstacles& risks,
               WallTime now) {
  for (const auto& risk : risks) plan.risks.push_back(risk.reason);
  if (!risks.empty())
    plan.reason += fmt::format(" Before you approve it, note that {}.", list_risks(risks));
  const bool begins = settings.mode == Mode::kAuto && risks.empty();
  plan.state = begins ? Plan::State::kRunning : Plan::State::kProposed;
  if (begins && !plan.begun) plan.begun = now;
  return {.what = Decision::What::kPropose, .plan = std::move(plan)};
}

// The most urgent repair that may begin.
Decision propose(const RemediationSettings& settings, const Memory& memory,
                 const ClusterFacts& facts, WallTime now) {
  if (settings.mode == Mode::kOff) return {};
  std::optional<Obstacle> first;
  for (auto& plan : needed_repairs(settings, facts)) {
    auto objections = find_objections_now(settings, memory, facts, plan, now);
    plan.created = now;
    if (objections.blockers.empty()) return offer(settings, std::move(plan), objections.risks, now);
    if (!first) first = std::move(objections.blockers.front());
  }
  return first ? wait(*std::move(first)) : Decision();
}

// The members of a defragmentation may change while it waits for an approval.
bool is_same_repair(const Plan& one, const Plan& other) {
  return one.kind == other.kind && (defragments(one.kind) || one.members == other.members);
}

Decision review_proposal(const RemediationSettings& settings, const Memory& memory,
                         const ClusterFacts& facts, WallTime now) {
  using enum Plan::State;
  auto plan = *memory.current;
  if (settings.mode == Mode::kOff) return end(kCancelled, "Repairs were turned off.");
  if (!ends_nospace(plan.kind) && facts.state.has_alarm(AlarmType::kNospace))
    return end(kCancelled, "A NOSPACE alarm was raised, which requires a different repair.");
  auto objections = find_objections(settings, memory, facts, plan);
  if (objections.is_blocked_by(Wait::kTooMuchData)) return end(kCancelled, kWouldNotHelp);
  auto& [blockers, risks] = objections;
  if (!blockers.empty()) return wait(std::move(blockers.front()));
  if (has_lost_its_members(plan, facts.state)) return end(kCancelled, kOtherMembers);
  const auto needed = needed_repairs(with_margin(settings), facts);
  const bool is_needed = std::ranges::any_of(
      needed, [&plan](const Plan& other) { return is_same_repair(plan, other); });
  const bool may_be_needed = plan.kind == Kind::kMoveLeader && facts.compares_members;
  if (!is_needed && !may_be_needed) return end(kCancelled, "It is no longer needed.");
  // A new id keeps an operator from approving what the old notification did not mention.
  for (const auto& risk : risks)
    if (std::ranges::find(plan.risks, risk.reason) == plan.risks.end())
      return end(kCancelled, fmt::format("There is a new risk: {}.", risk.text));
  if (settings.mode == Mode::kAuto && risks.empty()) {
    if (facts.paused < kWithoutRisk)
      return wait({Wait::kSettling, "its risk has only just passed"});
    if (plan.steps.empty()) return end(kCancelled, "It no longer requires approval.");
    // A new repair would have to wait for the pause after this one.
    plan.risks.clear();
    return offer(settings, std::move(plan), {}, now);
  }
  if (auto missing = find_member_without_room(settings, plan, facts))
    return wait(*std::move(missing));
  if (settings.mode == Mode::kObserve) return {.why = "`mode: observe` changes nothing"};
  return wait(approval_of(risks));
}

// nullopt: all members of the plan are done.
std::optional<Decision> next_defragmentation(const RemediationSettings& settings, const Plan& plan,
                                             const ClusterFacts& facts) {
  const MemberState* leader = nullptr;
  const MemberState* done = nullptr;
  const MemberState* other = nullptr;
  for (const auto& member : facts.state.members) {
    if (member.learner || !member.up) continue;
    const bool open = has_to_be_defragmented(settings, plan, facts, member);
    if (open && !member.leader)
      return begin(
          {.kind = Step::Kind::kDefragment, .member = member.id, .name = name_or_id(member)});
    if (open) leader = &member;
    if (member.leader) continue;
    (is_defragmented(plan, member) ? done : other) = &member;
  }
  if (leader == nullptr) return std::nullopt;
  // An operator has approved that the only voter does not respond for a while.
  if (done == nullptr && other == nullptr)
    return begin(
        {.kind = Step::Kind::kDefragment, .member = leader->id, .name = name_or_id(*leader)});
  const auto moves = std::ranges::count_if(plan.steps, [](const StepRecord& record) {
    return record.step.kind == Step::Kind::kMoveLeader && record.succeeded();
  });
  if (moves >= kMaxLeaderMoves)
    return end(Plan::State::kFailed,
               fmt::format("{} was repeatedly re-elected as leader.", name_or_id(*leader)));
  const auto& successor = done != nullptr ? *done : *other;
  return begin(
      {.kind = Step::Kind::kMoveLeader, .member = successor.id, .name = name_or_id(successor)});
}

// The member that is farthest ahead. An operator who asks for another leader needs no faster one.
const MemberState* find_successor(const RemediationSettings& settings, const Plan& plan,
                                  const ClusterFacts& facts) {
  const auto active = with_margin(settings).move_leader;
  const MemberState* successor = nullptr;
  for (const auto& member : facts.state.members) {
    const bool can_lead = !member.learner && member.up && !member.leader &&
                          (plan.requested || is_faster_leader(active, facts, member.id));
    if (can_lead && (successor == nullptr || member.applied_index > successor->applied_index))
      successor = &member;
  }
  return successor;
}

Decision next_of_move(const RemediationSettings& settings, const Plan& plan,
                      const ClusterFacts& facts) {
  using enum Plan::State;
  const auto* const leader = facts.state.leader();
  const auto* const successor = find_successor(settings, plan, facts);
  if (leader->id != plan.members.front())
    return end(kDone, fmt::format("{} is now the leader.", name_or_id(*leader)));
  if (has_succeeded(plan, Step::Kind::kMoveLeader))
    return end(kFailed, fmt::format("{} became the leader again.", name_or_id(*leader)));
  if (successor == nullptr && plan.requested)
    return end(kCancelled, "No other member can lead the cluster.");
  if (successor == nullptr && facts.compares_members)
    return wait(
        {Wait::kSettling,
         "the monitor has recently started and is still measuring which members are faster"});
  if (successor == nullptr)
    return end(kCancelled,
               "There is no longer a member that is known to be faster than the leader.");
  return begin(
      {.kind = Step::Kind::kMoveLeader, .member = successor->id, .name = name_or_id(*successor)});
}

Decision next_of_promotion(const Plan& plan, const ClusterState& state) {
  using enum Plan::State;
  const auto* const learner = state.find(plan.members.front());
  if (learner == nullptr) return end(kCancelled, "The learner is no longer in the cluster.");
  if (!learner->learner) return end(kDone, fmt::format("{} is now a voter.", name_or_id(*learner)));
  return begin({.kind = Step::Kind::kPromote, .member = learner->id, .name = name_or_id(*learner)});
}

Decision next_of_compaction(const Plan& plan, const ClusterFacts& facts) {
  using enum Plan::State;
  if (has_succeeded(plan, Step::Kind::kCompact)) return end(kDone, "The history was compacted.");
  if (facts.compactable == 0) return end(kDone, "The history was compacted in the meantime.");
  return begin({.kind = Step::Kind::kCompact, .revision = facts.compactable});
}

Decision next_of_disarming(const Plan& plan, const ClusterState& state) {
  using enum Plan::State;
  if (!state.has_alarm(AlarmType::kNospace))
    return end(kDone, "The NOSPACE alarm is disarmed, and etcd accepts writes.");
  if (has_succeeded(plan, Step::Kind::kDisarm))
    return end(kFailed, "etcd raised the NOSPACE alarm again.");
  if (const auto full = etcd::find_full_member(state); !full.empty())
    return end(kCancelled, fmt::format("The database is full again: {}.", full));
  return begin({.kind = Step::Kind::kDisarm});
}

// Why a database stays full even if all members are defragmented.
std::string find_full_data(ClusterState state) {
  const auto size = size_of_data(state);
  for (auto& member : state.members) member.db_size = size;
  return etcd::find_full_member(state);
}

Decision next_of_recovery(const RemediationSettings& settings, const Plan& plan,
                          const ClusterFacts& facts) {
  const auto& state = facts.state;
  using enum Plan::State;
  if (!state.has_alarm(AlarmType::kNospace))
    return end(kDone, "The NOSPACE alarm is disarmed, and etcd accepts writes.");
  if (has_succeeded(plan, Step::Kind::kDisarm))
    return end(kFailed, "etcd raised the NOSPACE alarm again.");
  if (is_compacted_next(plan, facts))
    return begin({.kind = Step::Kind::kCompact, .revision = state.leader()->revision});
  const auto space = space_plan_after(plan, facts);
  if (space.remedy == Remedy::kReclaim) {
    if (!space.promoted.empty()) {
      const auto& learner = *state.find(space.promoted.front());
      return begin(
          {.kind = Step::Kind::kPromote, .member = learner.id, .name = name_or_id(learner)});
    }
    if (auto next = next_defragmentation(settings, plan, facts)) return *std::move(next);
  }
  if (const auto full =
          space.remedy == Remedy::kLessData ? find_full_data(state) : etcd::find_full_member(state);
      !full.empty())
    return end(kFailed,
               fmt::format("The data does not fit in the quota: {}. {}{}Delete keys, or raise "
                           "--quota-backend-bytes.",
                           full, facts.filled_by, facts.filled_by.empty() ? "" : " "));
  return begin({.kind = Step::Kind::kDisarm});
}

Decision next_step_of(const RemediationSettings& settings, const Plan& plan,
                      const ClusterFacts& facts) {
  switch (plan.kind) {
    case Kind::kRecoverSpace:
      return next_of_recovery(settings, plan, facts);
    case Kind::kMoveLeader:
      return next_of_move(settings, plan, facts);
    case Kind::kPromote:
      return next_of_promotion(plan, facts.state);
    case Kind::kDisarm:
      return next_of_disarming(plan, facts.state);
    case Kind::kCompact:
    case Kind::kDefragment:
      break;
  }
  if (facts.state.has_alarm(AlarmType::kNospace))
    return end(Plan::State::kCancelled,
               "A NOSPACE alarm was raised, which requires a different repair.");
  if (plan.kind == Kind::kCompact) return next_of_compaction(plan, facts);
  return next_defragmentation(settings, plan, facts)
      .value_or(end(Plan::State::kDone, "All members were defragmented."));
}

Decision pause(const Plan& plan, const ClusterFacts& facts, Obstacle obstacle) {
  using enum Plan::State;
  if (plan.requested && facts.paused >= kMaxPauseOfRequest)
    return end(kCancelled, fmt::format("The repair could not run: {}.", obstacle.text));
  if (facts.paused < kMaxPause) return wait(std::move(obstacle));
  return end(kFailed, fmt::format("The repair was blocked for an hour: {}.", obstacle.text));
}

// Missing room is no failure: only an operator can make room, and a full database needs the repair
// whenever that is.
Decision wait_for_room(const RemediationSettings& settings, const Plan& plan,
                       const ClusterFacts& facts, Obstacle missing, WallTime now) {
  const auto pause = now - last_progress(plan);
  if (plan.kind != Kind::kRecoverSpace && pause >= kMaxPause)
    return end(Plan::State::kCancelled,
               fmt::format("There was not enough disk space for an hour: {}.", missing.text));
  if (plan.kind == Kind::kRecoverSpace && pause >= kCompactAgain &&
      !find_first_without_room(settings, plan, facts, true))
    return begin({.kind = Step::Kind::kCompact, .revision = facts.state.leader()->revision});
  return wait(std::move(missing));
}

// What the interrupted step has changed.
Decision record_outcome(const Plan& plan, const ClusterState& state, WallTime now) {
  Decision decision{.what = Decision::What::kOutcome, .plan = with_outcome(plan, state, now)};
  const auto& record = decision.plan.steps.back();
  decision.why = fmt::format(
      "the monitor was stopped during the step \"{}\", {}", to_text(record.step),
      record.succeeded() ? "which etcd has completed" : "which will be repeated if needed");
  return decision;
}

bool was_interrupted_too_often(const Plan& plan) {
  return std::ranges::count(plan.steps, true, &StepRecord::interrupted) >= kMaxInterruptions;
}

// Why a repair that has begun ends without its next step, although nothing has failed.
std::string find_reason_to_yield(const Plan& plan, const ClusterFacts& facts,
                                 const Objections& objections, WallTime now) {
  // The command of the operator has given up by now.
  if (plan.requested && plan.steps.empty() && now - plan.created >= kMaxPauseOfRequest)
    return objections.blockers.empty()
               ? "The request has expired."
               : fmt::format("The repair could not run: {}.", objections.blockers.front().text);
  if (plan.has_open_step() && objections.blockers.size() > 1) return {};
  if (objections.is_blocked_by(Wait::kTooMuchData)) return kWouldNotHelp;
  // The maintenance waits for the end of this repair.
  if (objections.is_blocked_by(Wait::kMaintenance)) return "Maintenance has started.";
  // What blocks this repair may not block the recovery.
  if (!objections.blockers.empty() && !plan.has_open_step() && !plan.requested &&
      !ends_nospace(plan.kind) && facts.state.has_alarm(AlarmType::kNospace))
    return "A NOSPACE alarm was raised, which requires a different repair.";
  return {};
}

Decision continue_plan(const RemediationSettings& settings, const Memory& memory,
                       const ClusterFacts& facts, WallTime now) {
  using enum Plan::State;
  const auto& plan = *memory.current;
  if (!is_allowed(settings, plan)) return end(kCancelled, "Repairs were turned off.");
  const bool is_interrupted = plan.has_open_step();
  if (!plan.steps.empty() && !is_interrupted && !plan.steps.back().succeeded() &&
      !plan.steps.back().interrupted)
    return end(kFailed,
               fmt::format("{}: {}.", to_text(plan.steps.back().step), plan.steps.back().error));
  // The former leader may stay too busy for any other step.
  if (const auto* const leader = facts.state.leader();
      plan.kind == Kind::kMoveLeader && leader != nullptr && leader->id != plan.members.front()) {
    if (is_interrupted) return record_outcome(plan, facts.state, now);
    if (has_succeeded(plan, Step::Kind::kMoveLeader))
      return end(kDone, fmt::format("{} is now the leader.", name_or_id(*leader)));
  }
  auto objections = find_objections(settings, memory, facts, plan);
  if (auto why = find_reason_to_yield(plan, facts, objections, now); !why.empty())
    return end(kCancelled, std::move(why));
  if (!objections.blockers.empty())
    return pause(plan, facts, std::move(objections.blockers.front()));
  if (is_interrupted) return record_outcome(plan, facts.state, now);
  if (has_lost_its_members(plan, facts.state)) return end(kCancelled, kOtherMembers);
  auto next = next_step_of(settings, plan, facts);
  if (next.what != Decision::What::kStep) return next;
  if (was_interrupted_too_often(plan))
    return end(kFailed, fmt::format("The monitor was stopped during {} steps of this repair.",
                                    kMaxInterruptions));
  if (!objections.risks.empty())
    return facts.paused < kAskAfter ? wait(std::move(objections.risks.front()))
                                    : offer(settings, plan, objections.risks, now);
  auto missing = find_member_without_room(settings, plan, facts);
  return missing ? wait_for_room(settings, plan, facts, *std::move(missing), now) : next;
}

// The cluster after a successful step.
void apply(const Step& step, ClusterState& state) {
  for (auto& member : state.members) {
    switch (step.kind) {
      case Step::Kind::kCompact:
        member.db_size_in_use = 0;
        break;
      case Step::Kind::kDefragment:
        if (member.id == step.member) member.db_size = member.db_size_in_use;
        break;
      case Step::Kind::kMoveLeader:
        member.leader = member.id == step.member;
        member.follows = step.member;
        break;
      case Step::Kind::kDisarm:
        state.alarms.clear();
        break;
      case Step::Kind::kPromote:
        if (member.id == step.member) member.learner = false;
        break;
    }
  }
}

}  // namespace

std::optional<Obstacle> find_member_without_room(const RemediationSettings& settings,
                                                 const Plan& plan, const ClusterFacts& facts) {
  return find_first_without_room(settings, plan, facts, is_compacted_next(plan, facts));
}

Objections find_objections_now(const RemediationSettings& settings, const Memory& memory,
                               const ClusterFacts& facts, const Plan& plan, WallTime now) {
  auto objections = find_objections(settings, memory, facts, plan);
  if (auto missing = find_member_without_room(settings, plan, facts))
    objections.add(plan, *std::move(missing));
  if (plan.begun) return objections;
  if (const auto pause = find_pause(settings, memory, plan.kind, now))
    objections.add(plan, {Wait::kPause, describe(*pause, now)});
  if (plan.kind != Kind::kDefragment) return objections;
  // The settings were checked when the configuration was read.
  if (const auto window = settings.defragment.window(); !window || !window->contains(now))
    objections.add(plan,
                   {Wait::kOutsideTimes, "the current time is outside the configured window"});
  return objections;
}

Obstacle approval_of(const Obstacles& risks) {
  return {Wait::kApproval, fmt::format("an operator has to approve it{}{}",
                                       risks.empty() ? "" : ", because ", list_risks(risks))};
}

Decision decide(const RemediationSettings& settings, const Memory& memory,
                const ClusterFacts& facts, WallTime now) {
  if (!memory.current) return propose(settings, memory, facts, now);
  return memory.current->state == Plan::State::kProposed
             ? review_proposal(settings, memory, facts, now)
             : continue_plan(settings, memory, facts, now);
}

bool is_allowed(const RemediationSettings& settings, const Plan& plan) {
  return is_active(settings.mode) && (plan.requested || settings.allows(plan.kind));
}

std::vector<Step> remaining_steps(const RemediationSettings& settings, Plan plan,
                                  ClusterFacts facts) {
  auto active = settings;
  active.mode = Mode::kAuto;
  plan.state = Plan::State::kRunning;
  for (const auto& each : all_waits()) plan.risks.push_back(each.reason);
  facts.obstacles.clear();
  facts.paused = {};
  facts.disks.clear();
  facts.awaits_disks = false;
  const auto now = plan.created;
  if (plan.has_open_step()) {
    apply(plan.steps.back().step, facts.state);
    plan.steps.back().ended = now;
  }
  std::vector<Step> steps;
  while (true) {
    auto next = decide(active, {.current = plan}, facts, now);
    if (next.what != Decision::What::kStep) return steps;
    apply(next.step, facts.state);
    plan.steps.push_back({.step = next.step, .started = now, .ended = now});
    steps.push_back(std::move(next.step));
  }
}

Result<Plan> plan_requested_move(const ClusterState& state, std::string_view name, std::string by,
                                 WallTime now) {
  const auto member = std::ranges::find_if(state.members, [name](const MemberState& each) {
    return each.name == name || to_hex(each.id) == name;
  });
  if (member == state.members.end())
    return Error{ErrorCode::kInvalidArgument, fmt::format("there is no member \"{}\"", name)};
  return Plan{
      .kind = Kind::kMoveLeader,
      .state = Plan::State::kRunning,
      .reason = fmt::format("{} asked to move leadership away from {}.", by, name_or_id(*member)),
      .members = {member->id},
      .created = now,
      .begun = now,
      .approved_by = std::move(by),
      .requested = true};
}

}  // namespace etcdmon::repair
