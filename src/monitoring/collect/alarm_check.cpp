#include "collect/alarm_check.hpp"

#include <algorithm>

namespace etcdmon::collect {

using std::chrono::seconds;
using std::chrono::steady_clock;

namespace {

constexpr seconds kAlarmInterval{300};
constexpr seconds kShortestAlarmInterval{10};

bool is_safe(const std::vector<WatchPtr>& watches) {
  return std::ranges::none_of(watches, [](const WatchPtr& watch) {
    const auto& status = watch->facts().status;
    return status && etcd::is_alarm_list_unsafe(status->version);
  });
}

// Where the monitor's user may not call Status, a linearizable read proves that there is a leader.
bool can_answer(const MemberWatch& watch) {
  const auto& facts = watch.facts();
  const auto& read = facts.linearizable_read;
  const bool has_leader = facts.status ? !facts.status->leader.none() : read && read->ok();
  return watch.answering() && has_leader && !facts.entry.learner;
}

}  // namespace

std::optional<bool> shows_alarm(const std::vector<const model::MemberFacts*>& cluster) {
  std::optional<bool> shown;
  for (const auto* member : cluster) {
    // The last answer of a dead member may name alarms that were cleared since.
    if (!member->status || member->missed != 0) continue;
    shown = shown.value_or(false) || !etcd::alarms_from_status(member->status->errors).empty();
  }
  return shown;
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
  return shows_alarm(facts_of(watches)).value_or(listed) != listed;
}

Task<bool> AlarmCheck::run(std::vector<WatchPtr> watches) {
  if (running_ || !is_safe(watches)) co_return false;
  running_ = true;
  asked_at_ = steady_clock::now();
  const auto voter =
      std::ranges::find_if(watches, [](const WatchPtr& watch) { return can_answer(*watch); });
  if (voter != watches.end()) {
    const auto reply = co_await (*voter)->alarms(steady_clock::now() + seconds(3));
    not_authorised_ = !reply && etcd::is_not_authorised(reply.error());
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
