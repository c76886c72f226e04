#include "repair/space_repair.hpp"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "repair/disk_room.hpp"
#include "repair/facts.hpp"
#include "repair/interruption.hpp"
#include "repair/needs.hpp"

namespace etcdmon::repair {

namespace {

using What = Decision::What;
using Remedy = alert::SpacePlan::Remedy;

// A command checks the members far more often than a monitor, and writes may be failing.
constexpr std::chrono::seconds kViewFollows{1};

// plan_space() selects the members, so the limits of routine defragmentations do not apply.
RemediationSettings settings_of_request() {
  RemediationSettings settings;
  settings.mode = Mode::kApprove;
  settings.repairs = {Kind::kRecoverSpace, Kind::kDisarm};
  settings.defragment.min_free_percent = 0;
  settings.defragment.min_size = Bytes{0};
  return settings;
}

bool is_full(const ClusterFacts& facts) {
  return facts.state.has_alarm(model::AlarmType::kNospace);
}

std::vector<MemberId> running_voters(const etcd::ClusterState& state) {
  std::vector<MemberId> voters;
  for (const auto& member : state.members)
    if (member.up && !member.learner) voters.push_back(member.id);
  return voters;
}

// A monitor remembers a failed defragmentation. A command only sees the member that has crashed.
void suspect_full_disks(ClusterFacts& facts) {
  const auto& members = facts.state.members;
  const auto down = std::ranges::find_if(
      members, [](const etcd::MemberState& member) { return !member.up && !member.learner; });
  if (down == members.end() || std::ranges::count(facts.down, down->id) == 0 || !is_full(facts) ||
      space_plan_of(facts).remedy != Remedy::kReclaim ||
      describe_unknown_room(facts, running_voters(facts.state)).empty())
    return;
  facts.obstacles.push_back(
      {Wait::kFault,
       fmt::format("{0} is down. If a defragmentation has filled its disk, the other members would "
                   "stop too: make room on all disks, and start {0} first",
                   name_or_id(*down))});
}

// The routine repairs that do what plan_space() advises for a database without an alarm.
void plan_for_nearly_full(const ClusterFacts& facts, SpaceProposal& proposal) {
  const auto space = alert::plan_space(space_facts_of(facts));
  if (!space.is_nearly_full) return;
  Plan defragment{.kind = Kind::kDefragment,
                  .reason = "The database is nearly full.",
                  .members = running_voters(facts.state)};
  std::erase_if(defragment.members, [&space](MemberId id) { return space.skips(id); });
  if (space.remedy == Remedy::kLessData || defragment.members.empty()) {
    proposal.objections.blockers.push_back(
        {Wait::kTooMuchData, "compacting and defragmenting would free little space"});
    return;
  }
  if (const auto room = describe_unknown_room(facts, defragment.members); !room.empty())
    defragment.reason += " " + room;
  if (space.compacts)
    proposal.plans.push_back({.kind = Kind::kCompact, .reason = defragment.reason});
  proposal.plans.push_back(std::move(defragment));
}

Decision stop(std::string why) {
  return {.what = What::kEnd, .why = std::move(why), .end = Plan::State::kCancelled};
}

}  // namespace

const Step* SpaceProposal::find(Step::Kind kind) const {
  const auto found = std::ranges::find(steps, kind, &Step::kind);
  return found == steps.end() ? nullptr : &*found;
}

SpaceRepair::SpaceRepair(ChangedCluster& cluster, const Clock& clock, bool reads_disks)
    : cluster_(cluster), clock_(clock), settings_(settings_of_request()) {
  collector_.configure(reads_disks, clock_.now().steady);
}

Task<ClusterFacts> SpaceRepair::read_facts() {
  auto state = co_await cluster_.read_state(kMaxRead);
  const auto view = cluster_.view();
  const auto now = clock_.now();
  collector_.add(*view, memory_, settings_.move_leader, now.steady);
  auto facts = collector_.facts(*view, memory_, settings_, now);
  facts.obstacles = find_obstacles(*view, now.steady);
  if (state) {
    add_missing_quotas(*state, *view);
    facts.state = *std::move(state);
  } else {
    facts.obstacles.push_back({Wait::kNotReady, std::move(state).error().message});
  }
  auto filling = cluster_.filling();
  facts.filled_by = std::move(filling.text);
  facts.live_bytes = filling.live_bytes;
  suspect_full_disks(facts);
  co_return facts;
}

Task<SpaceProposal> SpaceRepair::propose() {
  auto facts = co_await read_facts();
  SpaceProposal proposal{.state = facts.state};
  if (is_full(facts))
    proposal.plans.push_back(needed_repairs(settings_, facts).front());
  else
    plan_for_nearly_full(facts, proposal);
  if (const auto* const leader = facts.state.leader()) facts.compactable = leader->revision;
  for (auto& plan : proposal.plans) {
    plan.requested = true;
    plan.created = clock_.now().wall;
    // A compaction changes the room that a later plan needs.
    const auto found = &plan == &proposal.plans.front()
                           ? find_objections_now(settings_, memory_, facts, plan, plan.created)
                           : find_objections(settings_, memory_, facts, plan);
    for (const auto* const list : {&found.blockers, &found.risks})
      for (const auto& obstacle : *list) proposal.objections.add(plan, obstacle);
    std::ranges::move(remaining_steps(settings_, plan, facts), std::back_inserter(proposal.steps));
  }
  co_return proposal;
}

void SpaceRepair::accept(SpaceProposal proposal) {
  accepted_ = std::move(proposal);
  begin_next_plan();
}

void SpaceRepair::begin_next_plan() {
  auto& plan = memory_.current.emplace(accepted_.plans.at(begun_++));
  plan.state = Plan::State::kRunning;
  plan.created = clock_.now().wall;
  plan.begun = plan.created;
  for (const auto& risk : accepted_.objections.risks) plan.risks.push_back(risk.reason);
  progress_ = clock_.now().steady;
}

Decision SpaceRepair::limit_to_consent(Decision decision, const ClusterFacts& facts) const {
  // The ID is unknown if the members could not be asked, and then no step begins.
  if (!facts.state.id.none() && facts.state.id != accepted_.state.id)
    return stop("Another cluster now answers at these endpoints.");
  if (decision.reason == Wait::kNoRoom)
    return stop(fmt::format("The repair cannot continue: {}.", decision.why));
  const auto kind = decision.step.kind;
  const bool is_final = kind == Step::Kind::kCompact || kind == Step::Kind::kPromote;
  if (decision.what == What::kPropose ||
      (decision.what == What::kStep && is_final && accepted_.find(kind) == nullptr))
    return stop("The cluster has changed, so the plan needs a new confirmation.");
  // A full database still accepts deletions, which a later revision would make final.
  if (decision.what == What::kStep && kind == Step::Kind::kCompact)
    decision.step.revision = std::min(decision.step.revision, accepted_.find(kind)->revision);
  return decision;
}

Task<Decision> SpaceRepair::advance() {
  if (clock_.now().steady < settled_) co_return Decision();
  auto facts = co_await read_facts();
  facts.paused = clock_.now().steady - progress_;
  const auto* const compaction = accepted_.find(Step::Kind::kCompact);
  if (compaction != nullptr && facts.compacted < compaction->revision)
    facts.compactable = compaction->revision;
  auto decision = limit_to_consent(decide(settings_, memory_, facts, clock_.now().wall), facts);
  if (decision.what == What::kEnd && decision.end == Plan::State::kDone &&
      begun_ < accepted_.plans.size()) {
    begin_next_plan();
    co_return Decision();
  }
  if (decision.what != What::kStep) co_return decision;
  if (decision.step.kind == Step::Kind::kCompact && memory_.current->backup.empty()) {
    memory_.current->backup = co_await cluster_.back_up(decision.step.revision);
    // The backup may have taken minutes, which is no reason for the request to expire.
    memory_.current->created = clock_.now().wall;
    progress_ = clock_.now().steady;
    co_return Decision();
  }
  co_await run_step(decision.step, std::move(facts.state));
  const auto& last = memory_.current->steps.back();
  if (last.succeeded()) co_return decision;
  co_return Decision{.what = What::kEnd,
                     .why = fmt::format("Could not {}: {}.", to_text(last.step), last.error),
                     .step = last.step,
                     .end = Plan::State::kFailed};
}

Task<> SpaceRepair::run_step(Step step, etcd::ClusterState state) {
  auto record = record_step(step, state, clock_.now().wall);
  const auto done = co_await cluster_.run_step(std::move(step), std::move(state));
  if (!done) record.error = done.error().message;
  record.ended = clock_.now().wall;
  memory_.current->steps.push_back(std::move(record));
  progress_ = clock_.now().steady;
  settled_ = progress_ + kViewFollows;
}

}  // namespace etcdmon::repair
