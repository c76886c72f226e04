// When alerts end.
#include <algorithm>

#include "alert/engine/end_evidence.hpp"
#include "alert/engine/engine.hpp"
#include "alert/rules/about_monitor.hpp"
#include "alert/rules/ended.hpp"
#include "alert/rules/explains.hpp"
#include "alert/rules/impact.hpp"

namespace etcdmon::alert {

using model::Alert;
using model::AlertEvent;
using model::AlertState;
using model::Evidence;
using model::Severity;

namespace {

// How long an alert keeps firing without data: a restarting member is not healthy yet.
constexpr std::chrono::minutes kUnread{10};

// The problem of a removed member cannot return.
constexpr std::chrono::seconds kAfterRemoval{30};

// After a restart, most rules need some pages of /metrics to find their problem again. A member's
// first answer shows that it is back, and the first health check that an outage is over.
bool can_judge_at_once(const Rule& rule, const RuleInput& input) {
  const auto& assessment = input.assessment;
  // The start has loaded the configuration. A broken channel that is still in it stays broken.
  if (rule.name == kReloadRefused || rule.name == kChannelBroken) return true;
  if (rule.problem == ProblemKind::kNoQuorum)
    return assessment.quorum.has_quorum == true && assessment.leader.leader;
  // The judgement continues these after a restart, so they are missing only if they have ended.
  if (rule.name == "DataLost" || rule.name == "DataRolledBack")
    return assessment.quorum.has_quorum == true;
  return rule.absence || (rule.check == model::Check::kAlarmNospace && input.seen.alarms);
}

// Whether the problem of a pending alert from before a restart is known to be over.
bool is_refuted(const Alert& alert, const Rule& rule, const model::Assessment& assessment) {
  if (const auto* const member = assessment.find_member(alert.subject);
      member != nullptr && rule.absence)
    return member->state.responds();
  return assessment.healthy == true && impact_of(alert.rule, alert.subject) > model::Impact::kSlow;
}

// The rule does not find the problem in this step.
void note_cleared(AlertRecord& record, Now now) {
  auto& alert = record.alert;
  if (alert.cleared_at) return;
  alert.cleared_at = record.unobserved_since.value_or(
      now.wall - (now.steady - record.last_true + record.end_delay));
  if (record.unobserved_since) alert.is_end_unobserved = true;
}

// How long a rule has to find its problem again after an obstacle. A member that is busy for a
// moment hides nothing.
Duration time_after_obstacle(const Alert& alert, Duration keep, const model::Assessment& assessment,
                             Now now) {
  constexpr std::chrono::seconds kMoment{10};
  const auto* const member = assessment.find_member(alert.subject);
  const bool is_brief = member != nullptr &&
                        assessment.has_verdict(model::Check::kBackendBusy, member->id) &&
                        now.steady - member->since < kMoment;
  return is_brief ? std::min<Duration>(keep, kMoment) : keep;
}

// Another rule may report the rest of an outage, or the last failure of a member that flaps. But
// readers were notified by this one.
bool continues_elsewhere(const Alert& alert, const Rule& rule,
                         const model::Assessment& assessment) {
  if (rule.problem == ProblemKind::kNoQuorum)
    return assessment.quorum.has_quorum == false && !assessment.leader.leader;
  // The alarm of another member has followed this one.
  if (rule.problem == ProblemKind::kFullDatabase)
    return assessment.has_verdict(model::Check::kAlarmNospace);
  // The monitor itself may be cut off.
  if (assessment.healthy != false) return false;
  const auto* const member = assessment.find_member(alert.subject);
  return kinds::kLostMember.has(rule.problem) && rule.recurs() && member != nullptr &&
         !member->state.responds() && member->healthy == false;
}

void note_missing(AlertRecord& record, const Rule& rule, bool has_obstacle,
                  const model::Assessment& assessment, Now now) {
  if (has_obstacle && continues_elsewhere(record.alert, rule, assessment)) {
    record.last_true = now.steady;
    record.alert.cleared_at.reset();
    record.unobserved_since.reset();
  } else {
    note_cleared(record, now);
  }
}

std::string resolved_summary(const Alert& alert, const ActiveRule& active, const RuleInput& input,
                             bool has_values) {
  auto ending = ending_of(alert);
  ending.has_values = has_values;
  return active.user ? ended_user_text(alert, ending, active.user->has_summary())
                     : ended_text(input, alert, ending);
}

}  // namespace

// Whether the alert's subject still exists although the rule that was just measured has no value
// for it.
bool Engine::is_unread(const Alert& alert, const RuleInput& input) const {
  const auto& members = input.seen.members;
  auto about = Reading::kCluster;
  if (!alert.subject.empty()) {
    const auto member = std::ranges::find_if(members, [&alert](const model::MemberFacts& facts) {
      return subject_of(facts) == alert.subject;
    });
    if (member == members.end()) return false;
    about = static_cast<std::size_t>(member - members.begin());
  }
  return std::ranges::find(readings_, about, &Reading::member) == readings_.end();
}

// Whether the problem may continue although its rule does not find it.
bool Engine::may_continue(AlertRecord& record, const Slot& slot, const RuleInput& input) {
  if (slot.active.user) return false;
  auto& alert = record.alert;
  const auto obstacle = end_evidence(alert, {input.seen, input.members, input.assessment}).obstacle;
  const bool has_obstacle = obstacle != Obstacle::kNone;
  if (has_obstacle)
    alert.evidence = obstacle == Obstacle::kUnobserved ? Evidence::kAssumed : Evidence::kHidden;
  // An end that was seen before still counts.
  if (alert.evidence == Evidence::kAssumed) record.last_true = input.seen.at.steady;
  record.obstacle = obstacle;
  return has_obstacle;
}

// Whether an alert that explains this one is about to fire. Reads through a member with a slow disk
// are fast again as soon as applications write less, for example.
bool Engine::has_pending_cause(const Alert& alert) const {
  // That requests succeed again is news at once.
  if (impact_of(alert.rule, alert.subject) > model::Impact::kSlow) return false;
  if (find_rule(alert.rule) == nullptr) return false;
  const auto effect = ref_of(alert.rule, alert.subject);
  // What clients do ends regardless of the state of the members.
  if (effect.kind == ProblemKind::kSlowWatchers) return false;
  for (const auto& slot : std::span(slots_).first(built_in_)) {
    for (const auto* const record : slot.records) {
      const auto& other = record->alert;
      if (other.state != AlertState::kPending || other.severity == Severity::kInfo ||
          record->last_true < last_step_)
        continue;
      const auto cause = ref_of(other.rule, other.subject);
      // An early sign that must last for minutes is pending long after most faults, and never
      // fires.
      const auto wait = slot.active.tuning.wait[static_cast<std::size_t>(other.severity)];
      if (cause.kind == ProblemKind::kEarlySign && wait > std::chrono::minutes(5)) continue;
      const bool continues = other.rule == alert.rule ? is_same_problem(cause, effect)
                                                      : joins_its_effect(cause, effect);
      if (continues && !yields(slot, other)) return true;
    }
    // Causes are declared before their effects.
    if (slot.active.rule->name == alert.rule) break;
  }
  return false;
}

void Engine::resolve(AlertRecord& record, std::string summary, Now now, Events& events) {
  auto& alert = record.alert;
  alert.state = AlertState::kResolved;
  alert.resolved_at = now.wall;
  if (!alert.cleared_at) alert.cleared_at = now.wall;
  alert.summary = std::move(summary);
  alert.summary_after_outage.clear();
  alert.detail.clear();
  events.push_back({AlertEvent::What::kResolved, alert, now.wall});
}

// Alerts that were not found in this step: pending ones are dropped at once, firing ones after
// `keep`.
void Engine::resolve_missing(Slot& slot, Now now, const RuleInput& input, Events& events) {
  const bool is_in_grace = now.steady < grace_until_;
  // Their records must outlive this loop, in which has_pending_cause() reads `slot.records`.
  std::vector<std::string> ended;
  std::erase_if(slot.records, [&](AlertRecord* record) {
    auto& alert = record->alert;
    // An obstacle also moves `last_found`, and one observation may be evaluated twice.
    if (record->last_found == now.steady && record->held_since[0] != AlertRecord::kNotHeld) {
      // Values that cover minutes may exceed the limit although the last minute did not.
      alert.evidence = record->last_true < now.steady ? Evidence::kEnding : Evidence::kFound;
      if (alert.evidence == Evidence::kEnding) note_cleared(*record, now);
      return false;
    }
    if (alert.evidence != Evidence::kHidden) alert.evidence = Evidence::kEnding;
    const bool firing = alert.state == AlertState::kFiring;
    // An alert whose rule cannot be evaluated yet does not resolve.
    if (is_in_grace && record->remembered &&
        !(firing ? can_judge_at_once(*slot.active.rule, input)
                 : is_refuted(alert, *slot.active.rule, input.assessment))) {
      if (firing) (void)may_continue(*record, slot, input);
      due_.built_in = std::min(due_.built_in, grace_until_);
      return false;
    }
    record->held_since.fill(AlertRecord::kNotHeld);
    auto keep = slot.active.tuning.keep;
    if (firing && record->remembered) keep = std::max(keep, look_back_of(slot.active));
    const bool unread = firing && slot.active.rule->measures() && is_unread(alert, input);
    if (unread) keep = std::max<std::chrono::seconds>(keep, kUnread);
    if (firing && !slot.active.user && has_left(alert, input.seen))
      keep = std::min(keep, kAfterRemoval);
    const bool has_obstacle = firing && may_continue(*record, slot, input);
    if (alert.evidence != Evidence::kAssumed)
      note_missing(*record, *slot.active.rule, has_obstacle, input.assessment, now);
    if (has_obstacle) {
      const auto left = time_after_obstacle(alert, keep, input.assessment, now);
      record->last_found = std::max<SteadyTime>(record->last_found, now.steady + left - keep);
      return false;
    }
    const auto over_at = record->last_found + keep;
    if (firing && now.steady < over_at) {
      due_.built_in = std::min<SteadyTime>(due_.built_in, over_at);
      return false;
    }
    if (firing && has_pending_cause(alert)) return false;
    if (firing) {
      alert.is_end_seen = !unread && !slot.active.user;
      resolve(*record, resolved_summary(alert, slot.active, input, !unread), now, events);
    }
    reorder();
    ended.emplace_back(alert.id);
    return true;
  });
  for (const auto& id : ended) state_.erase(id);
  // The headline of the view says whether the problem is over.
  for (auto* const record : slot.records) {
    if (record->shown && record->shown->evidence != record->alert.evidence) touch(*record);
  }
}

std::vector<AlertEvent> Engine::end_all(Now now) {
  Events events;
  for (auto& [id, record] : state_) {
    if (record.alert.state == AlertState::kFiring)
      resolve(record, unwatched_text(record.alert), now, events);
  }
  state_.clear();
  reorder();
  set_rules({});
  return events;
}

}  // namespace etcdmon::alert
