#include "repair/repair_loop.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "repair/facts.hpp"

namespace etcdmon::repair {

namespace {

using namespace std::chrono_literals;
using What = Decision::What;

constexpr auto kEvaluateEvery = 5s;
// Until the monitor has seen what a step has changed.
constexpr auto kAfterStep = 3s;
// On a very slow disk, each commit of the database blocks reads for some seconds.
constexpr auto kMaxReadOfSlowLeader = 10s;
// A backup may wait for its storage for much longer.
constexpr auto kMaxOtherWork = 3min;
// Consequences of a step last no longer.
constexpr auto kAfterEffects = 5min;

}  // namespace

RepairLoop::RepairLoop(std::string name, const Parts& parts)
    : name_(std::move(name)),
      cluster_(parts.cluster),
      clock_(parts.clock),
      logger_(parts.logger.with({"cluster", name_})),
      journal_(name_, cluster_, clock_,
               parts.lock == nullptr ? nullptr : &lock_.emplace(*parts.lock, clock_)) {}

void RepairLoop::restore(const std::string& saved) {
  if (const auto restored = journal_.restore(saved); !restored)
    logger_.error("the saved repairs cannot be read", {{"why", restored.error().message}});
}

void RepairLoop::configure(RemediationSettings settings, bool reads_disks) {
  settings_ = std::move(settings);
  collector_.configure(reads_disks, clock_.now().steady);
  access_ = {};
  changed_.set();
  if (lock_) lock_->renew_now();
}

Task<> RepairLoop::run() {
  while (true) {
    changed_.reset();
    co_await evaluate();
    co_await cluster_.disconnect();
    if (settings_.mode == Mode::kOff && !memory().current) {
      co_await changed_.wait();
    } else {
      const auto next = std::chrono::steady_clock::now() + kEvaluateEvery;
      static_cast<void>(co_await changed_.wait_until(next));
    }
  }
}

Task<> RepairLoop::evaluate() {
  withdraw_abandoned_request();
  auto view = cluster_.view();
  if (!view) co_return;
  co_await check_access(*view);
  view = cluster_.view();
  if (!view) co_return;
  // Also while another monitor repairs the cluster, since this one may have to continue.
  collector_.add(*view, memory(), settings_.move_leader, clock_.now().steady);
  if (!decides()) {
    journal_.reset_pause();
    show_repair_of_other(*view);
    co_return;
  }
  // The monitor was stopped during the last step.
  if (is_rejected()) journal_.end_rejected("Stopped");
  if (auto why = cluster_.stop_reason(); !why.empty()) {
    stay_stopped(std::move(why));
    show_next_steps(find_facts(*view));
    co_return;
  }
  if (collector_.update(journal_.memory(), *view, settings_, clock_.now().wall)) journal_.save();
  auto facts = find_facts(*view);
  limit_other_work(facts);
  auto decision = decide_now(facts);
  if (decision.what != What::kWait) {
    // The members may have changed since the last check: what counts is their state now.
    const auto& current = memory().current;
    co_await update_state(facts, current ? current->kind : decision.plan.kind);
    if (!decides()) co_return;
    decision = decide_now(facts);
  }
  apply(decision);
  const bool is_step = decision.what == What::kStep;
  if (is_step && decision.step.kind == Step::Kind::kCompact && memory().current->backup.empty())
    co_await back_up(decision.step.revision);
  else if (is_step)
    co_await run_step(std::move(decision.step), std::move(facts));
  else
    show_next_steps(facts);
}

void RepairLoop::stay_stopped(std::string why) {
  if (memory().current) journal_.end(Plan::State::kCancelled, fmt::format("{}.", why));
  wait_for(settings_.mode == Mode::kOff ? std::nullopt
                                        : std::optional(Obstacle{Wait::kStopped, std::move(why)}));
}

void RepairLoop::wait_for(std::optional<Obstacle> obstacle) {
  waiting_ = obstacle ? Waiting{std::move(obstacle->text), obstacle->reason} : Waiting();
}

Task<> RepairLoop::check_access(const model::ClusterView& view) {
  // A login needs a quorum.
  if (!is_active(settings_.mode) || view.assessment.quorum.has_quorum == false ||
      !access_.is_due(clock_.now().steady))
    co_return;
  const auto checked = co_await cluster_.check_access();
  access_.record(checked, clock_.now().steady);
}

Obstacles RepairLoop::find_obstacles() const {
  const auto now = clock_.now().steady;
  const auto view = cluster_.view();
  auto found = view ? repair::find_obstacles(*view, now)
                    : Obstacles{{Wait::kNotReady, "the cluster has not been evaluated yet"}};
  const auto add = [&found](Wait reason, std::string text) {
    if (!text.empty()) found.push_back({reason, std::move(text)});
  };
  add(Wait::kStopped, cluster_.stop_reason());
  add(Wait::kNoAccess, access_.refusal());
  if (const auto name = cluster_.other_name(); !name.empty())
    add(Wait::kOtherMonitor,
        fmt::format("this is the same cluster as {}, which is repaired under that name", name));
  if (uses_lock())
    add(lock_->holder().empty() ? Wait::kNoLock : Wait::kOtherMonitor, lock_->obstacle());
  if (now - journal_.last_step_ended() < kAfterStep)
    add(Wait::kSettling, "the last step has just ended");
  if (is_client_silent()) add(Wait::kSettling, "the command that requested it is not responding");
  if (view && view->maintenance)
    add(Wait::kMaintenance,
        fmt::format("{} is doing maintenance on the cluster", view->maintenance->by));
  add(Wait::kOtherWork, cluster_.other_work());
  for (auto& obstacle : cluster_.other_obstacles()) found.push_back(std::move(obstacle));
  return found;
}

std::vector<Preview> RepairLoop::preview() const {
  const auto view = cluster_.view();
  if (!view) return {};
  auto previews = repair::preview(settings_, memory(), find_facts(*view), clock_.now().wall);
  for (auto& each : previews)
    if (memory().current && memory().current->kind == each.kind) {
      each.steps = next_steps_;
      each.waits_for = waiting_.why;
    }
  return previews;
}

Duration RepairLoop::paused() const {
  return clock_.now().steady - std::max(journal_.progress(), needed_operator_);
}

ClusterFacts RepairLoop::find_facts(const model::ClusterView& view) const {
  auto facts = collector_.facts(view, memory(), settings_, clock_.now());
  facts.obstacles = find_obstacles();
  facts.paused = paused();
  auto filling = cluster_.filling();
  facts.filled_by = std::move(filling.text);
  facts.live_bytes = filling.live_bytes;
  return facts;
}

void RepairLoop::limit_other_work(const ClusterFacts& facts) {
  const auto now = clock_.now().steady;
  const bool delays = is_active(settings_.mode) && !cluster_.other_work().empty() &&
                      facts.state.has_alarm(model::AlarmType::kNospace);
  if (!delays)
    delayed_since_.reset();
  else if (!delayed_since_)
    delayed_since_ = now;
  else if (now - *delayed_since_ >= kMaxOtherWork)
    cluster_.end_other_work();
}

Task<> RepairLoop::back_up(std::int64_t revision) {
  const auto id = memory().current->id;
  wait_for(Obstacle{Wait::kOtherWork, "a backup is being taken before the history is deleted"});
  auto backup = co_await cluster_.back_up(revision);
  // Meanwhile, an operator may have rejected the repair, or another monitor may have taken over.
  if (!decides() || !memory().current || memory().current->id != id) co_return;
  journal_.record_backup(std::move(backup));
  changed_.set();
}

Decision RepairLoop::decide_now(const ClusterFacts& facts) const {
  return decide(settings_, memory(), facts, clock_.now().wall);
}

Task<> RepairLoop::update_state(ClusterFacts& facts, Kind kind) {
  const auto patience = kind == Kind::kMoveLeader ? kMaxReadOfSlowLeader : kMaxRead;
  auto state = co_await cluster_.read_state(patience);
  if (!state) access_.record(state.error(), clock_.now().steady);
  facts.obstacles = find_obstacles();
  if (!state) {
    facts.obstacles.push_back(
        {Wait::kNotReady, fmt::format("cannot query the members: {}", state.error().message)});
  } else {
    if (const auto view = cluster_.view()) add_missing_quotas(*state, *view);
    facts.state = *std::move(state);
  }
  // The settings may have changed too, and an operator may have approved or rejected the repair.
  facts.paused = paused();
}

void RepairLoop::apply(Decision& decision) {
  waiting_ = decision.what == What::kWait ? Waiting{decision.why, decision.reason} : Waiting();
  if (decision.what == What::kPropose) {
    if (decision.plan.id.empty()) decision.plan.id = new_repair_id();
    decision.plan.cluster = name_;
    journal_.begin(std::move(decision.plan));
    if (memory().current->state == Plan::State::kRunning) changed_.set();
  }
  if (decision.what == What::kOutcome) {
    journal_.record_outcome(std::move(decision.plan), decision.why);
    changed_.set();
  }
  if (decision.what == What::kEnd) journal_.end(decision.end, std::move(decision.why));
  const auto now = clock_.now().steady;
  if (decision.reason == Wait::kNoRoom || decision.reason == Wait::kApproval)
    needed_operator_ = now;
  if (decision.what == What::kWait && now - journal_.progress() > kAfterEffects &&
      journal_.expire_silence())
    journal_.save();
}

void RepairLoop::show_next_steps(const ClusterFacts& facts) {
  next_steps_.clear();
  if (const auto& current = memory().current; current && !is_rejected())
    for (const auto& step : remaining_steps(settings_, *current, facts))
      next_steps_.push_back(to_text(step));
  // Monitors that share a queue send each alert once.
  cluster_.update_alerts(settings_, memory(),
                         find_readiness(settings_, memory(), facts, clock_.now().wall),
                         next_steps_);
}

void RepairLoop::show_repair_of_other(const model::ClusterView& view) {
  wait_for(lock_->holder().empty() ? std::optional(Obstacle{Wait::kNoLock, lock_->obstacle()})
                                   : std::nullopt);
  show_next_steps(find_facts(view));
}

Task<> RepairLoop::run_step(Step step, ClusterFacts facts) {
  step_runs_ = true;
  journal_.begin_step(step, facts.state);
  show_next_steps(facts);
  auto obstacle = co_await find_last_obstacle(facts);
  if (obstacle || is_rejected() || !is_allowed(settings_, *memory().current)) {
    journal_.cancel_step();
    if (obstacle) facts.obstacles.push_back(*obstacle);
    wait_for(std::move(obstacle));
    show_next_steps(facts);
  } else {
    cluster_.publish(model::EventKind::kRepairStep, model::Severity::kInfo,
                     fmt::format("Repair {}: {}", memory().current->id, to_text(step)));
    const auto done = co_await cluster_.run_step(std::move(step), std::move(facts.state));
    journal_.end_step(done);
  }
  step_runs_ = false;
  if (!is_rejected()) co_return;
  journal_.end_rejected("Stopped");
  changed_.set();
}

Task<std::optional<Obstacle>> RepairLoop::find_last_obstacle(ClusterFacts facts) {
  // Otherwise a restart would not know of this step.
  const auto saved = co_await cluster_.saved();
  if (!saved)
    co_return Obstacle{Wait::kNotSaved,
                       fmt::format("the next step cannot be saved: {}", saved.error().message)};
  if (uses_lock()) {
    const auto written = co_await lock_->write(to_json(memory()));
    if (!written) co_return Obstacle{Wait::kNoLock, written.error().message};
  }
  const auto view = cluster_.view();
  if (!view) co_return Obstacle{Wait::kNotReady, "the cluster has not been evaluated yet"};
  // That may have taken seconds, in which a member may have died.
  facts.obstacles = find_obstacles();
  facts.down = find_down_members(*view);
  for (auto& member : facts.state.members)
    if (std::ranges::find(facts.down, member.id) != facts.down.end()) member.up = false;
  auto [blockers, risks] = find_objections(settings_, memory(), facts, *memory().current);
  if (!blockers.empty()) co_return std::move(blockers.front());
  if (!risks.empty()) co_return std::move(risks.front());
  co_return std::nullopt;
}

}  // namespace etcdmon::repair
