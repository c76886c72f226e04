#include "membership/change.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/units.hpp"
#include "etcd/auth.hpp"
#include "etcd/defragmentation.hpp"
#include "etcd/errors.hpp"
#include "etcd/leader_calls.hpp"
#include "etcd/membership.hpp"
#include "wire/auth.pb.h"
#include "wire/rpc.pb.h"

namespace etcdmon::membership {

namespace {

using namespace std::chrono_literals;
using std::chrono::steady_clock;

constexpr auto kPoll = 500ms;
constexpr auto kReportInterval = 5s;
// Longer than etcd needs to accept a new member after the others have connected.
constexpr auto kStepTimeout = 30s;

template <class Reply>
Result<void> without_value(const Result<Reply>& reply) {
  if (!reply) return reply.error();
  return {};
}

Error not_yet(std::string message) {
  return Error{ErrorCode::kUnavailable, std::move(message)};
}

// A member that is being defragmented confirms no writes, but may answer status requests.
Task<Result<void>> check_others_work(etcd::MemberConnections& connections, MemberId leaving,
                                     etcd::ClusterState state) {
  std::erase_if(state.members, [leaving](const auto& member) { return member.id == leaving; });
  const auto blocked = co_await etcd::find_blocked_member(connections, state);
  if (blocked.empty()) co_return Result<void>{};
  co_return not_yet(fmt::format("{} is not responding to reads and may be defragmenting", blocked));
}

Task<Result<void>> add(etcd::MemberConnections& connections, NewMember joining) {
  etcd::Membership membership(connections.cluster());
  etcd::MemberAddOptions options{.peer_urls = std::move(joining.peer_urls), .learner = true};
  const auto reply = co_await membership.add(std::move(options), connections.deadline());
  if (!reply && reply.error().reason == ErrorReason::kUnhealthyCluster)
    co_return not_yet("etcd only adds a member after the voters have been connected for 5 s");
  if (!reply && reply.error().reason == ErrorReason::kTooManyLearners) {
    co_return Error{ErrorCode::kFailedPrecondition,
                    "the cluster has as many learners as --max-learners allows: promote or remove "
                    "one, or start all members with a higher limit"};
  }
  co_return without_value(reply);
}

// `state` is the cluster before the request.
Result<void> explain_promotion(const Result<void>& promoted, MemberId id,
                               const etcd::ClusterState& state) {
  const bool is_behind = !promoted && promoted.error().reason == ErrorReason::kLearnerBehind;
  const auto* const learner = state.find(id);
  if (!is_behind || learner == nullptr) return promoted;
  return not_yet(fmt::format("{} has applied {} of {} entries", learner->title(),
                             learner->applied_index, state.newest_applied_index()));
}

std::string describe_start(const NewMember& joining, const etcd::MemberState* member) {
  if (member == nullptr || member->client_urls.empty())
    return fmt::format("{} has not joined yet", joining.name);
  return fmt::format(
      "{} has joined, but is not responding at {}, which must be reachable from this machine",
      joining.name, fmt::join(member->client_urls, ","));
}

// The effect is verified by reading the state again.
Task<Result<void>> take(etcd::MemberConnections& connections, const Goal& goal, const Step& step,
                        const etcd::ClusterState& state, const ConfirmDownOptions& confirm) {
  if (step.kind == Step::Kind::kMoveLeader || step.kind == Step::Kind::kRemove) {
    const auto others_work = co_await check_others_work(connections, goal.leaving, state);
    if (!others_work) co_return others_work.error();
  }
  const auto leader = std::ranges::find(state.members, true, &etcd::MemberState::leader);
  const bool needs_leader =
      step.kind == Step::Kind::kMoveLeader || step.kind == Step::Kind::kPromote;
  if (needs_leader && leader == state.members.end()) co_return not_yet("the cluster has no leader");
  switch (step.kind) {
    case Step::Kind::kMoveLeader:
      co_return co_await etcd::move_leader(connections, leader->endpoint, step.member,
                                           connections.deadline());
    case Step::Kind::kRemove: {
      const auto* const member = state.find(step.member);
      if (member != nullptr && !member->up) {
        const auto confirmed = co_await confirm_down(state, step.member, confirm);
        if (!confirmed) co_return confirmed.error();
      }
      etcd::Membership membership(connections.cluster());
      const auto reply = co_await membership.remove(step.member, connections.deadline());
      co_return without_value(reply);
    }
    case Step::Kind::kAdd:
      co_return co_await add(connections, *goal.joining);
    case Step::Kind::kStart:
      co_return not_yet(describe_start(*goal.joining, state.find(step.member)));
    case Step::Kind::kPromote: {
      const auto promoted = co_await etcd::promote_learner(connections, leader->endpoint,
                                                           step.member, connections.deadline());
      co_return explain_promotion(promoted, step.member, state);
    }
  }
  co_return Result<void>{};
}

bool is_login_insufficient(const Error& error) {
  return etcd::is_not_authorised(error) || etcd::is_unknown_user(error);
}

// Asks for something that etcd allows only to root: the leadership must not be moved for a removal
// that is refused afterwards.
Task<Result<void>> check_permission(etcd::MemberConnections& connections) {
  etcd::Auth auth(connections.cluster());
  const auto users = co_await auth.user_list(connections.deadline());
  if (users || !is_login_insufficient(users.error())) co_return Result<void>{};
  co_return Error{
      ErrorCode::kPermissionDenied,
      fmt::format("{}: membership changes require a user with the root role: --user=root "
                  "--password-file=FILE",
                  users.error().message)};
}

// Waiting does not help.
bool is_permanent(const Error& error) {
  return is_login_insufficient(error) || error.code == ErrorCode::kInvalidArgument ||
         error.code == ErrorCode::kAborted || error.cause == Cause::kTls;
}

/// Knows how long the current step has taken.
class StepWatch {
 public:
  explicit StepWatch(const ChangeOptions& options) : options_(options) {}

  void begin(const Step& step, const etcd::ClusterState& state) {
    if (step_ == step) return;
    step_ = step;
    has_succeeded_ = false;
    begun_ = reported_ = steady_clock::now();
    if (options_.on_step) options_.on_step(step, state);
  }

  /// False if the step had succeeded before, so that its effect is missing.
  bool succeeds_first() { return !std::exchange(has_succeeded_, true); }

  /// The error that ends the change; nullopt: try again.
  std::optional<Error> wait_or_fail(const Error& error) {
    const auto now = steady_clock::now();
    const bool waits_for_member =
        step_ && (step_->kind == Step::Kind::kStart || step_->kind == Step::Kind::kPromote);
    const auto limit =
        waits_for_member ? options_.patience : std::chrono::nanoseconds(kStepTimeout);
    if (is_permanent(error)) return error;
    if (now - begun_ >= limit) {
      if (error.code == ErrorCode::kFailedPrecondition) return error;
      return Error{ErrorCode::kDeadlineExceeded,
                   fmt::format("gave up after {}: {}", human_duration(limit), error.message),
                   Cause::kNone, error.reason};
    }
    if (options_.on_wait && now - reported_ >= kReportInterval && error.message != last_report_) {
      reported_ = now;
      last_report_ = error.message;
      options_.on_wait(error.message);
    }
    return std::nullopt;
  }

 private:
  const ChangeOptions& options_;
  std::optional<Step> step_;
  bool has_succeeded_ = false;
  steady_clock::time_point begun_ = steady_clock::now();
  steady_clock::time_point reported_ = begun_;
  std::string last_report_;
};

}  // namespace

Task<Result<etcd::ClusterState>> read_state(etcd::MemberConnections& connections) {
  auto state = co_await etcd::read_cluster_state(connections);
  const bool has_no_answer = !state && (state.error().code == ErrorCode::kUnavailable ||
                                        state.error().code == ErrorCode::kDeadlineExceeded);
  if (!has_no_answer || state.error().cause == Cause::kTls) co_return state;
  auto error = std::move(state).error();
  error.message = fmt::format(
      "the cluster is not responding ({}): if it has lost quorum, start the members that are "
      "down",
      error.message);
  co_return error;
}

Task<Result<void>> change_members(etcd::MemberConnections& connections, Goal goal,
                                  ChangeOptions options, ConfirmDownOptions confirm) {
  const auto permitted = co_await check_permission(connections);
  if (!permitted) co_return permitted.error();
  confirm.on_wait = options.on_wait;
  confirm.should_stop = options.should_stop;
  StepWatch watch(options);
  while (!options.should_stop || !options.should_stop()) {
    const auto state = co_await read_state(connections);
    auto next = state ? next_step(goal, *state) : Result<std::optional<Step>>(state.error());
    if (next && !*next) co_return Result<void>{};
    std::optional<Error> error;
    if (next) {
      watch.begin(**next, *state);
      const auto taken = co_await take(connections, goal, **next, *state, confirm);
      if (taken && watch.succeeds_first()) continue;
      error = taken ? not_yet("etcd has accepted the change, but it has not taken effect yet")
                    : taken.error();
    } else {
      error = next.error();
    }
    if (auto failure = watch.wait_or_fail(*error)) co_return *std::move(failure);
    co_await async::sleep_for(kPoll);
  }
  co_return Error{ErrorCode::kCancelled, "stopped before the change was complete"};
}

}  // namespace etcdmon::membership
