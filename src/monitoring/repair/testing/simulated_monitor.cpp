#include "repair/testing/simulated_monitor.hpp"

#include <array>
#include <utility>

#include "async/testing/run.hpp"

namespace etcdmon::repair::test {

namespace {

constexpr auto kTick = std::chrono::seconds(5);

Error disconnected() {
  return {ErrorCode::kUnavailable, "the connection was reset", Cause::kReset};
}

}  // namespace

std::string_view name_of(Moment moment) {
  constexpr std::array<std::string_view, 7> kMoments{
      "read_state", "back_up", "save", "share", "before_step", "during_step", "after_step"};
  return kMoments.at(static_cast<std::size_t>(moment));
}

SimulatedMonitor::SimulatedMonitor(std::string name, SimulatedCluster& cluster,
                                   RemediationSettings settings, SimulatedRedis* redis)
    : name_(std::move(name)), cluster_(cluster), settings_(std::move(settings)), redis_(redis) {
  restart();
}

void SimulatedMonitor::restart() {
  loop_ = std::make_unique<RepairLoop>(
      "prod",
      RepairLoop::Parts{
          .cluster = *this, .lock = redis_ == nullptr ? nullptr : this, .clock = cluster_.clock()});
  newest_ = state_db_;
  if (!state_db_.empty()) loop_->restore(state_db_);
  loop_->configure(settings_, reads_disks_);
}

void SimulatedMonitor::configure(RemediationSettings settings, bool reads_disks) {
  settings_ = std::move(settings);
  reads_disks_ = reads_disks;
  loop_->configure(settings_, reads_disks_);
}

void SimulatedMonitor::evaluate() {
  is_idle_ = false;
  try {
    synchronize();
    Loop loop;
    async::test::run(loop, loop_->evaluate());
  } catch (const Killed&) {
    restart();
  }
  is_idle_ = true;
}

void SimulatedMonitor::synchronize() {
  if (redis_ == nullptr) return;
  Loop loop;
  async::test::run(loop, loop_->synchronize());
}

Task<Result<etcd::ClusterState>> SimulatedMonitor::read_state(std::chrono::seconds /*patience*/) {
  if (!at_moment(Moment::kReadState)) co_return disconnected();
  if (const auto* const member = cluster_.blocked_member())
    co_return Error{ErrorCode::kUnavailable, member->name + " does not answer reads"};
  co_return cluster_.state();
}

Task<Result<void>> SimulatedMonitor::run_step(Step step, etcd::ClusterState /*state*/) {
  if (!at_moment(Moment::kBeforeStep)) co_return disconnected();
  cluster_.begin(step);
  if (!at_moment(Moment::kDuringStep)) co_return disconnected();
  while (cluster_.is_changing()) {
    cluster_.advance(kTick);
    synchronize();
    meanwhile();
  }
  if (!at_moment(Moment::kAfterStep)) co_return disconnected();
  co_return Result<void>{};
}

Task<std::string> SimulatedMonitor::back_up(std::int64_t /*revision*/) {
  const bool is_made = at_moment(Moment::kBackUp);
  for (int tick = 0; tick < 10; ++tick) {
    cluster_.advance(kTick);
    synchronize();
    meanwhile();
  }
  co_return is_made ? "A backup was made." : "No backup was made.";
}

void SimulatedMonitor::save(std::string record) {
  newest_ = std::move(record);
  if (!saves_late) state_db_ = newest_;
}

Task<Result<void>> SimulatedMonitor::saved() {
  if (!at_moment(Moment::kSave)) co_return disconnected();
  state_db_ = newest_;
  co_return Result<void>{};
}

Result<store::LockState> SimulatedMonitor::lock_state(bool takes) {
  if (!has_redis) return disconnected();
  const auto now = cluster_.clock().now().steady;
  if (redis_->held_until <= now) redis_->holder = takes ? name_ : std::string();
  const bool is_held = redis_->holder == name_;
  if (is_held) redis_->held_until = now + store::RedisLocks::kLease;
  return store::LockState{.is_held = is_held,
                          .holder = redis_->holder,
                          .record = redis_->record,
                          .requests = is_held && takes ? std::exchange(redis_->requests, {})
                                                       : std::vector<std::string>()};
}

Task<Result<store::LockState>> SimulatedMonitor::take() {
  co_return lock_state(true);
}

Task<Result<store::LockState>> SimulatedMonitor::write(std::string record) {
  if (!at_moment(Moment::kShare)) co_return disconnected();
  auto state = lock_state(false);
  if (state && state->is_held) redis_->record = std::move(record);
  co_return state;
}

Task<Result<store::LockState>> SimulatedMonitor::ask(std::string request) {
  if (has_redis) redis_->requests.push_back(std::move(request));
  co_return lock_state(false);
}

Task<Result<void>> SimulatedMonitor::release() {
  redis_->held_until = {};
  co_return Result<void>{};
}

}  // namespace etcdmon::repair::test
