#include "collect/alarm_check.hpp"

#include <algorithm>

namespace etcdmon::collect {

using std::chrono::seconds;
using std::chrono::steady_clock;

namespace {

constexpr seconds kAlarmInterval{300};
constexpr seconds kShortestAlarmInterval{10};
constexpr seconds kAlarmTimeout{3};
constexpr double kShareNearQuota = 0.9;
// etcd raises the alarm when the next request would not fit, and accepts 1.5 MiB by default.
constexpr double kLargestRequest = 1.5 * 1024 * 1024;

bool refuses_status(const model::MemberFacts& facts) {
  return facts.pulse && facts.pulse->error && etcd::is_not_authorised(*facts.pulse->error);
}

bool is_safe(const std::vector<WatchPtr>& watches) {
  return std::ranges::none_of(watches, [](const WatchPtr& watch) {
    const auto& status = watch->facts().status;
    return status && etcd::is_alarm_list_unsafe(status->version);
  });
}

// Where the monitor's user may not call Status, a linearizable read proves that there is a leader.
// So does one that is denied, because etcd checks the permission after it has found the quorum.
bool can_answer(const MemberWatch& watch) {
  const auto& facts = watch.facts();
  const auto& read = facts.linearizable_read;
  const bool has_leader = facts.status && !refuses_status(facts)
                              ? !facts.status->leader.none()
                              : read && (read->ok() || etcd::is_not_authorised(*read->error));
  return watch.answering() && has_leader && !facts.entry.learner;
}

}  // namespace

std::optional<bool> shows_alarm(const std::vector<const model::MemberFacts*>& cluster) {
  std::optional<bool> shown;
  for (const auto* member : cluster) {
    // The last answer of a dead member may name alarms that were cleared since.
    if (!member->status || member->missed != 0 || refuses_status(*member)) continue;
    shown = shown.value_or(false) || !etcd::alarms_from_status(member->status->errors).empty();
  }
  return shown;
}

bool may_reach_quota(const model::MemberView& member) {
  const auto size = member.values.get(model::Metric::kDbSize);
  const auto quota = member.values.get(model::Metric::kDbQuota);
  return !size || !quota || *size + kLargestRequest >= *quota * kShareNearQuota;
}

bool AlarmCheck::is_due(const std::vector<WatchPtr>& watches) const {
  if (asked_at_) return steady_clock::now() - *asked_at_ >= kAlarmInterval;
  return std::ranges::any_of(
      watches, [](const WatchPtr& watch) { return watch->answering() && !watch->facts().status; });
}

bool AlarmCheck::is_outdated(const std::vector<WatchPtr>& watches) const {
  if (running_) return false;
  if (asked_at_ && steady_clock::now() - *asked_at_ < kShortestAlarmInterval) return false;
  const bool listed = alarms_ && !alarms_->empty();
  if (const auto shown = shows_alarm(facts_of(watches))) return *shown != listed;
  if (std::ranges::none_of(watches, [](const WatchPtr& watch) { return can_answer(*watch); }))
    return false;
  const auto now = SystemClock{}.now();
  return std::ranges::any_of(watches, [&](const WatchPtr& watch) {
    return refuses_status(watch->facts()) &&
           (!asked_at_ || listed || may_reach_quota(watch->view(now)));
  });
}

Task<bool> AlarmCheck::run(std::vector<WatchPtr> watches) {
  if (running_ || !is_safe(watches)) co_return false;
  running_ = true;
  asked_at_ = steady_clock::now();
  const auto voter =
      std::ranges::find_if(watches, [](const WatchPtr& watch) { return can_answer(*watch); });
  if (voter != watches.end()) {
    auto reply = co_await (*voter)->alarms(false, steady_clock::now() + kAlarmTimeout);
    // Some releases of etcd list the alarms only for the root role.
    if (!reply && etcd::is_not_authorised(reply.error()))
      reply = co_await (*voter)->alarms(true, steady_clock::now() + kAlarmTimeout);
    // A timeout does not show that the permission was granted.
    if (reply || etcd::is_not_authorised(reply.error())) not_authorised_ = !reply;
    if (reply) {
      alarms_ = reply->alarms;
      received_at_ = steady_clock::now();
    }
  }
  running_ = false;
  co_return true;
}

void AlarmCheck::forget() {
  alarms_.reset();
  received_at_.reset();
  asked_at_.reset();
}

void AlarmCheck::describe(model::Observation& observation) const {
  observation.alarms = alarms_;
  observation.alarms_at = received_at_;
  observation.alarms_not_authorised = not_authorised_;
}

}  // namespace etcdmon::collect
