#include "repair/testing/simulated_cluster.hpp"

#include <algorithm>
#include <memory>

#include <fmt/format.h>

#include "etcd/defragmentation.hpp"
#include "repair/testing/clusters.hpp"
#include "repair/testing/views.hpp"

namespace etcdmon::repair::test {

namespace {

constexpr std::int64_t kDataAfterCompaction = 10 * kMiB;
constexpr std::int64_t kRevisionsPerSecond = 10;

etcd::ClusterState cluster_in_need_of(Kind need) {
  auto state = fragmented(need == Kind::kPromote ? 4 : 3);
  if (need == Kind::kPromote) state.members[3].learner = true;
  if (need == Kind::kDisarm || need == Kind::kRecoverSpace)
    state.alarms = {{MemberId{2}, model::AlarmType::kNospace}};
  if (need == Kind::kRecoverSpace)
    for (auto& member : state.members)
      member.db_size = member.db_size_in_use = member.db_size_quota = 64 * kMiB;
  return state;
}

Duration duration_of(const Step& step) {
  // Longer than another monitor waits for the lock.
  return step.kind == Step::Kind::kDefragment ? 90s : 4s;
}

}  // namespace

ManualClock::ManualClock() : now_{SteadyTime(24h), test::now()} {}

void ManualClock::advance(Duration duration) {
  now_.steady += duration;
  now_.wall += duration;
}

SimulatedCluster::SimulatedCluster(Kind need)
    : state_(cluster_in_need_of(need)), has_slow_leader_(need == Kind::kMoveLeader) {}

RemediationSettings SimulatedCluster::settings_for(Kind need) {
  auto options = settings(Mode::kAuto);
  options.repairs = {need};
  options.compact = {.after = 1min, .keep = 10s, .min_revisions = 100};
  options.move_leader.window = 1min;
  return options;
}

void SimulatedCluster::advance(Duration duration) {
  clock_.advance(duration);
  for (auto& member : state_.members)
    member.revision +=
        kRevisionsPerSecond * std::chrono::floor<std::chrono::seconds>(duration).count();
  const auto now = clock_.now().steady;
  for (const auto& change : changes_)
    if (change.done <= now) complete(change.step);
  std::erase_if(changes_, [now](const Change& change) { return change.done <= now; });
}

void SimulatedCluster::begin(const Step& step) {
  check(step);
  steps_.push_back(step);
  changes_.push_back({step, clock_.now().steady + duration_of(step)});
}

bool SimulatedCluster::is_blocked(MemberId id) const {
  return std::ranges::any_of(changes_, [id](const Change& change) {
    return change.step.kind == Step::Kind::kDefragment && change.step.member == id;
  });
}

const etcd::MemberState* SimulatedCluster::blocked_member() const {
  const auto found = std::ranges::find_if(
      state_.members, [this](const auto& member) { return is_blocked(member.id); });
  return found == state_.members.end() ? nullptr : &*found;
}

// Written without the functions that the repairs use.
void SimulatedCluster::check(const Step& step) {
  const auto harm = [this, &step](std::string_view why) {
    harms_.push_back(fmt::format("{}: {}", to_text(step), why));
  };
  const auto* const member = state_.find(step.member);
  if (step.kind == Step::Kind::kDefragment) check_defragmentation(*member);
  if (step.kind == Step::Kind::kMoveLeader &&
      (member->learner || !member->up || is_blocked(member->id)))
    harm("this member cannot lead");
  if (step.kind == Step::Kind::kPromote && !member->learner) harm("it votes already");
  if (step.kind == Step::Kind::kCompact && step.revision > state_.members.front().revision)
    harm("this revision does not exist yet");
  for (const auto& each : state_.members)
    if (step.kind == Step::Kind::kDisarm && each.up && each.db_size + 2 * kMiB > each.db_size_quota)
      harm("there is no space yet");
}

void SimulatedCluster::check_defragmentation(const etcd::MemberState& member) {
  const auto harm = [this, &member](std::string_view why) {
    harms_.push_back(fmt::format("defragment {}: {}", member.name, why));
  };
  std::size_t voters = 0;
  std::size_t left = 0;
  for (const auto& each : state_.members) {
    if (is_blocked(each.id)) harm(each.name + " does not respond either");
    if (each.learner) continue;
    ++voters;
    if (each.id != member.id && each.up && !is_blocked(each.id)) ++left;
  }
  if (2 * left <= voters) harm("the others have no quorum");
  if (member.learner || !member.up) harm("it does not accept the request");
  if (member.leader) harm("it leads the cluster");
  if (member.db_size == member.db_size_in_use) harm("it has no free space");
}

void SimulatedCluster::complete(const Step& step) {
  if (step.kind == Step::Kind::kCompact) compacted_ = std::max(compacted_, step.revision);
  if (step.kind == Step::Kind::kDisarm) state_.alarms.clear();
  if (step.kind == Step::Kind::kMoveLeader) last_election_ = clock_.now().steady;
  for (auto& member : state_.members) {
    if (!member.up) continue;
    const bool is_target = member.id == step.member;
    if (step.kind == Step::Kind::kCompact)
      member.db_size_in_use = std::min(member.db_size_in_use, kDataAfterCompaction);
    if (step.kind == Step::Kind::kDefragment && is_target) member.db_size = member.db_size_in_use;
    if (step.kind == Step::Kind::kPromote && is_target) member.learner = false;
    if (step.kind != Step::Kind::kMoveLeader) continue;
    member.leader = is_target;
    member.follows = step.member;
  }
}

model::ClusterViewPtr SimulatedCluster::view() const {
  auto view = view_of(state_, clock_.now());
  if (last_election_ != SteadyTime{})
    view.assessment.leader.history = {
        {.to = state_.members.front().follows, .at_steady = last_election_}};
  for (std::size_t i = 0; i < state_.members.size(); ++i) {
    auto& metrics = *view.observation.members[i].metrics;
    metrics.defrag_inflight = is_blocked(state_.members[i].id);
    metrics.compact_revision = static_cast<double>(compacted_);
    // All syncs are in one narrow bucket.
    const float sync = has_slow_leader_ && i == 0 ? 0.5F : 0.01F;
    view.members.push_back(
        {.durations = std::make_shared<const model::Durations>(model::Durations{
             {model::Timed::kWalFsync, 0.999F * sync, 0}, {model::Timed::kWalFsync, sync, 60}})});
  }
  adjust_view(view);
  return std::make_shared<const model::ClusterView>(std::move(view));
}

std::string SimulatedCluster::summary() const {
  std::string text = fmt::format("compacted: {}, alarms: {}", compacted_ > 0, state_.alarms.size());
  for (const auto& member : state_.members)
    text += fmt::format(", {}: {} MiB{}{}", member.name, member.db_size / kMiB,
                        member.leader ? ", leader" : "", member.learner ? ", learner" : "");
  return text;
}

}  // namespace etcdmon::repair::test
