// What operators and other monitors ask of the repairs of a cluster.
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "repair/facts.hpp"
#include "repair/repair_loop.hpp"

namespace etcdmon::repair {

namespace {

// `repair move-leader` polls twice a second.
constexpr std::chrono::seconds kClientSilentAfter{2};
constexpr std::chrono::seconds kClientGoneAfter{10};

Error refused(std::string message) {
  return {ErrorCode::kFailedPrecondition, std::move(message)};
}

}  // namespace

Result<Plan> RepairLoop::handle(Request request) {
  if (request.kind == Request::Kind::kMoveLeader) {
    if (request.id.empty()) request.id = new_repair_id();
    auto plan = move_leader(request);
    if (plan && request.needs_keep_alive)
      client_ = Client{.repair = request.id, .name = request.by, .last_seen = clock_.now().steady};
    return plan;
  }
  const auto& current = memory().current;
  if (!current || current->id != request.id)
    return refused(fmt::format("repair {} has ended", request.id));
  return request.kind == Request::Kind::kApprove ? approve(request) : reject(request);
}

void RepairLoop::keep_alive(std::string_view id) {
  if (client_ && client_->repair == id) client_->last_seen = clock_.now().steady;
}

bool RepairLoop::is_client_silent() const {
  return client_ && memory().current && memory().current->id == client_->repair &&
         clock_.now().steady - client_->last_seen > kClientSilentAfter;
}

void RepairLoop::withdraw_abandoned_request() {
  if (!is_client_silent() || clock_.now().steady - client_->last_seen < kClientGoneAfter) return;
  // If it cannot be passed to the monitor with the lock, the next evaluation tries again.
  const auto rejected = reject({.kind = Request::Kind::kReject,
                                .id = client_->repair,
                                .by = client_->name,
                                .reason = "the command was interrupted"});
  if (rejected) client_.reset();
}

Result<Plan> RepairLoop::approve(const Request& request) {
  const auto& plan = *memory().current;
  if (plan.state != Plan::State::kProposed)
    return refused(fmt::format("repair {} has already started", plan.id));
  if (!is_active(settings_.mode))
    return refused(
        fmt::format("remediation.mode of {} is {}, not approve", name_, name_of(settings_.mode)));
  if (auto why = cluster_.stop_reason(); !why.empty()) return refused(std::move(why));
  if (!decides()) {
    if (auto asked = ask_other(request); !asked) return std::move(asked).error();
    return plan;
  }
  journal_.approve(request);
  changed_.set();
  return plan;
}

Result<Plan> RepairLoop::reject(const Request& request) {
  if (is_rejected())
    return refused(fmt::format("{} has already rejected repair {}, which ends after this step",
                               memory().current->rejected_by, request.id));
  if (!decides()) {
    if (auto asked = ask_other(request); !asked) return std::move(asked).error();
    return *memory().current;
  }
  journal_.reject(request);
  next_steps_.clear();
  if (step_runs_) return *memory().current;
  journal_.end_rejected("Rejected");
  changed_.set();
  return memory().ended.back();
}

Result<Plan> RepairLoop::move_leader(const Request& request) {
  if (!is_active(settings_.mode))
    return refused(fmt::format("remediation.mode of {} is {}, not approve or auto", name_,
                               name_of(settings_.mode)));
  if (auto why = cluster_.stop_reason(); !why.empty()) return refused(std::move(why));
  const auto view = cluster_.view();
  if (!view) return refused("the cluster has not been evaluated yet");
  ETCDMON_TRY(auto plan,
              plan_requested_move(state_of(*view), request.member, request.by, clock_.now().wall));
  plan.id = request.id;
  plan.cluster = name_;
  const auto& current = memory().current;
  if (current && current->state == Plan::State::kRunning)
    return refused(fmt::format("repair {} is running", current->id));
  if (!decides()) {
    if (auto asked = ask_other(request); !asked) return std::move(asked).error();
    return plan;
  }
  if (current) journal_.end(Plan::State::kCancelled, "An operator requested a different repair.");
  journal_.begin(plan);
  changed_.set();
  return plan;
}

Result<void> RepairLoop::resume(const Request& request) {
  if (!decides()) return ask_other(request);
  journal_.resume(request);
  // The answer to this request precedes the next evaluation.
  if (waiting_.reason == Wait::kPause) wait_for(std::nullopt);
  changed_.set();
  return {};
}

Result<void> RepairLoop::ask_other(const Request& request) {
  if (lock_->holder().empty()) return refused(lock_->obstacle());
  lock_->ask(to_json(request));
  return {};
}

Task<> RepairLoop::share() {
  while (true) {
    if (uses_lock())
      co_await synchronize();
    else if (!step_runs_)
      co_await lock_->release();
    co_await lock_->wait();
  }
}

Task<> RepairLoop::release() {
  // After an interrupted step, the other monitors wait until the lock has ended.
  if (lock_ && !step_runs_) co_await lock_->release();
}

Task<> RepairLoop::synchronize() {
  const bool was_held = decides();
  const auto state = co_await lock_->renew();
  if (!state) co_return;
  if (!step_runs_ && (!state->is_held || !was_held)) adopt(*state);
  for (const auto& request : state->requests) handle_shared(request);
  if (!state->is_held || journal_.is_shared()) co_return;
  journal_.set_shared(true);
  const auto written = co_await lock_->write(to_json(memory()));
  if (!written) journal_.set_shared(false);
}

void RepairLoop::adopt(const store::LockState& state) {
  if (state.is_held) logger_.info("this monitor is now responsible for repairing the cluster");
  const auto adopted = journal_.adopt(state);
  if (!adopted)
    logger_.error("the repairs of another monitor cannot be read",
                  {{"why", adopted.error().message}});
  else if (*adopted)
    changed_.set();
}

void RepairLoop::handle_shared(const std::string& text) {
  const auto request = parse_request(text);
  if (request && request->kind == Request::Kind::kResume) {
    journal_.resume(*request);
    changed_.set();
    return;
  }
  const auto done = request ? handle(*request) : Result<Plan>(request.error());
  if (done) return;
  logger_.warn("a repair request was refused", {{"why", done.error().message}});
  if (!request || request->kind != Request::Kind::kMoveLeader) return;
  // The operator waits at another monitor, which shows this record.
  const auto now = clock_.now().wall;
  add_ended(journal_.memory(),
            {.id = request->id,
             .cluster = name_,
             .kind = Kind::kMoveLeader,
             .reason = fmt::format("{} asked to move leadership away from {}.", request->by,
                                   request->member),
             .created = now,
             .approved_by = request->by,
             .requested = true},
            Plan::State::kCancelled,
            fmt::format("The request was refused: {}.", done.error().message), now);
  journal_.save();
}

}  // namespace etcdmon::repair
