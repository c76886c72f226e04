#include "repair/testing/simulated_week.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "async/testing/run.hpp"
#include "repair/testing/clusters.hpp"
#include "repair/testing/plans.hpp"
#include "repair/testing/simulated_monitor.hpp"
#include "repair/testing/views.hpp"

namespace etcdmon::repair::test {

namespace {

constexpr Duration kWeek = 7 * 24h;
constexpr std::int64_t kQuota = 2'048 * kMiB;
constexpr std::int64_t kDefragmentedPerTick = 500 * kMiB;
constexpr std::size_t kNone = SIZE_MAX;

}  // namespace

SimulatedWeek::SimulatedWeek(unsigned seed, Mode mode)
    : mode_(mode), random_(seed), end_(clock_.now().steady + kWeek) {
  data_.has_auto_compaction = seed % 3 == 0;
  const std::uint64_t members = seed % 4 == 1 ? 5 : 3;
  state_ = fragmented(members);
  for (auto& member : state_.members) member.db_size = member.db_size_in_use = data_.live;
  machines_.resize(members);
  for (auto& machine : machines_)
    machine.disk = static_cast<std::int64_t>(3'000 + random_() % 4'000) * kMiB;
  data_.writes = static_cast<std::int64_t>(10 + random_() % 60) * 1'024;
  add_faults();
  seen_ = state_;
  start_monitor();
}

void SimulatedWeek::add_faults() {
  const auto below = [this](unsigned limit) { return static_cast<unsigned>(random_() % limit); };
  const auto minutes = [&](unsigned limit) { return std::chrono::minutes(1 + below(limit)); };
  for (unsigned count = 60 + below(60); count > 0; --count) {
    Fault fault{.at = clock_.now().steady + std::chrono::seconds(below(7 * 24 * 3'600)),
                .member = below(static_cast<unsigned>(machines_.size()))};
    const auto kind = below(10);
    fault.kind = kind < 4   ? Kind::kCrash
                 : kind < 5 ? Kind::kSlowDisk
                 : kind < 7 ? Kind::kWrites
                 : kind < 9 ? Kind::kDeletions
                            : Kind::kMonitorKilled;
    fault.length = fault.kind == Kind::kCrash ? minutes(below(4) == 0 ? 240 : 5) : minutes(60);
    fault.bytes = (50 + std::int64_t{below(400)}) * kMiB;
    faults_.push_back(fault);
  }
  std::ranges::sort(faults_, std::greater(), &Fault::at);
}

void SimulatedWeek::start_monitor() {
  loop_ =
      std::make_unique<RepairLoop>("prod", RepairLoop::Parts{.cluster = *this, .clock = clock_});
  if (!saved_.empty()) loop_->restore(saved_);
  auto settings = all_repairs(mode_);
  // A new voter raises the quorum, which an operator has to want.
  std::erase(settings.repairs, repair::Kind::kPromote);
  loop_->configure(std::move(settings), true);
}

std::vector<SimulatedWeek::Tick> SimulatedWeek::run() {
  constexpr std::size_t kRelaxed = 6;
  while (clock_.now().steady < end_) {
    try {
      const bool is_due = loop_->memory().current || ticks_.size() % kRelaxed == 0;
      if (mode_ != Mode::kOff && is_due) evaluate();
      advance();
    } catch (const Killed&) {
      start_monitor();
    }
  }
  return std::move(ticks_);
}

void SimulatedWeek::evaluate() {
  Loop loop;
  async::test::run(loop, loop_->evaluate());
}

std::size_t SimulatedWeek::leader() const {
  for (std::size_t i = 0; i < machines_.size(); ++i)
    if (state_.members[i].leader && state_.members[i].up) return i;
  return kNone;
}

void SimulatedWeek::advance() {
  seen_ = state_;
  clock_.advance(kTick);
  const bool is_killed = apply_faults();
  const auto now = clock_.now().steady;
  for (std::size_t i = 0; i < machines_.size(); ++i)
    state_.members[i].up = machines_[i].down_until <= now;
  elect();
  const auto leads = leader();
  const bool has_quorum = state_.voters_up() >= etcd::quorum_of(state_.voters());
  // A follower confirms entries of the log also while it is defragmented.
  const bool accepts = has_quorum && leads != kNone && !is_blocked(leads) && state_.alarms.empty();
  if (accepts) write();
  update_files();
  ticks_.push_back({.voters_up = state_.voters_up(),
                    .accepts_writes = accepts,
                    .has_blocked_leader = leads != kNone && is_blocked(leads)});
  if (is_killed && mode_ != Mode::kOff) throw Killed();
}

bool SimulatedWeek::apply_faults() {
  bool is_killed = false;
  const auto now = clock_.now().steady;
  for (; !faults_.empty() && faults_.back().at <= now; faults_.pop_back()) {
    const auto& fault = faults_.back();
    auto& machine = machines_[fault.member];
    if (fault.kind == Kind::kCrash) {
      machine.down_until = std::max(machine.down_until, now + fault.length);
      machine.blocked_until = {};
    }
    if (fault.kind == Kind::kSlowDisk) machine.slow_until = now + fault.length;
    if (fault.kind == Kind::kWrites && state_.alarms.empty()) data_.live += fault.bytes;
    if (fault.kind == Kind::kDeletions) data_.live = std::max(50 * kMiB, data_.live - fault.bytes);
    is_killed = is_killed || fault.kind == Kind::kMonitorKilled;
  }
  return is_killed;
}

void SimulatedWeek::elect() {
  if (leader() != kNone) return;
  for (auto& member : state_.members) member.leader = false;
  const auto now = clock_.now().steady;
  if (state_.voters_up() < etcd::quorum_of(state_.voters())) return;
  const auto first = static_cast<std::size_t>(now.time_since_epoch() / kTick) % machines_.size();
  for (std::size_t i = 0; i < machines_.size(); ++i) {
    auto& candidate = state_.members[(first + i) % machines_.size()];
    if (!candidate.up) continue;
    candidate.leader = true;
    for (auto& member : state_.members) member.follows = candidate.id;
    last_election_ = now;
    return;
  }
}

void SimulatedWeek::write() {
  data_.history += data_.writes;
  for (auto& member : state_.members) member.revision += 50, member.applied_index += 50;
  if (data_.has_auto_compaction && ticks_.size() % 720 == 0) {
    data_.history = 0;
    data_.compacted = state_.members.front().revision;
  }
}

void SimulatedWeek::update_files() {
  for (auto& member : state_.members) {
    if (!member.up) continue;
    member.db_size_in_use = std::min(data_.live + data_.history, kQuota);
    member.db_size = std::max(member.db_size, member.db_size_in_use);
    const bool is_full = member.db_size >= kQuota;
    if (is_full && state_.alarms.empty()) state_.alarms = {{member.id, model::AlarmType::kNospace}};
  }
}

model::ClusterViewPtr SimulatedWeek::view() const {
  auto view = view_of(seen_, clock_.now());
  auto& judged = view.assessment;
  judged.quorum.has_quorum = seen_.voters_up() >= etcd::quorum_of(seen_.voters());
  const auto now = clock_.now().steady;
  if (last_election_ != SteadyTime{})
    judged.leader.history = {{.to = seen_.members.front().follows, .at_steady = last_election_}};
  for (std::size_t i = 0; i < machines_.size(); ++i) {
    auto& metrics = *view.observation.members[i].metrics;
    metrics.defrag_inflight = is_blocked(i);
    metrics.compact_revision = static_cast<double>(data_.compacted);
    const float sync = machines_[i].slow_until > now ? 0.5F : 0.01F;
    auto& member = view.members.emplace_back(model::MemberView{
        .durations = std::make_shared<const model::Durations>(model::Durations{
            {model::Timed::kWalFsync, 0.999F * sync, 0}, {model::Timed::kWalFsync, sync, 60}})});
    member.values.set(model::Metric::kDiskFree,
                      static_cast<double>(machines_[i].disk - seen_.members[i].db_size));
  }
  return std::make_shared<const model::ClusterView>(std::move(view));
}

Task<Result<etcd::ClusterState>> SimulatedWeek::read_state(std::chrono::seconds /*patience*/) {
  for (std::size_t i = 0; i < machines_.size(); ++i)
    if (is_blocked(i))
      co_return Error{ErrorCode::kUnavailable, state_.members[i].name + " does not answer reads"};
  co_return state_;
}

Task<std::string> SimulatedWeek::back_up(std::int64_t /*revision*/) {
  for (int tick = 0; tick < 12; ++tick) advance();
  co_return "A backup was made.";
}

Task<Result<void>> SimulatedWeek::run_step(Step step, etcd::ClusterState /*state*/) {
  ++steps_;
  const auto failed = Error{ErrorCode::kUnavailable, "the connection was reset"};
  const auto at = std::ranges::find(state_.members, step.member, &etcd::MemberState::id);
  const auto member = static_cast<std::size_t>(at - state_.members.begin());
  if (step.kind == Step::Kind::kCompact) {
    data_.history = 0;
    data_.compacted = step.revision;
    advance();
  } else if (step.kind == Step::Kind::kDisarm) {
    state_.alarms.clear();
    advance();
  } else if (step.kind == Step::Kind::kMoveLeader) {
    if (!at->up) co_return failed;
    for (auto& each : state_.members)
      each.leader = each.id == step.member, each.follows = step.member;
    last_election_ = clock_.now().steady;
    advance();
  } else {
    if (!at->up) co_return failed;
    auto& machine = machines_[member];
    if (machine.disk - at->db_size < at->db_size_in_use) {
      // etcd crashes, and an operator has to make room first.
      machine.down_until = clock_.now().steady + 6h;
      co_return failed;
    }
    const auto ticks = 1 + at->db_size_in_use / kDefragmentedPerTick;
    machine.blocked_until = clock_.now().steady + ticks * kTick;
    while (is_blocked(member)) advance();
    if (!at->up) co_return failed;
    at->db_size = at->db_size_in_use;
  }
  co_return Result<void>{};
}

}  // namespace etcdmon::repair::test
