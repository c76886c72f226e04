#include "alert/problem/problem_change.hpp"

#include <algorithm>
#include <utility>

#include "alert/problem/present_problems.hpp"
#include "alert/rules/impact.hpp"

namespace etcdmon::alert {

namespace {

ProblemChange change_of(ProblemChange::Kind kind, const model::Alert& alert) {
  ProblemChange change{.kind = kind, .alert = &alert, .problem = problem_of(alert, nullptr)};
  auto& problem = change.problem;
  problem.fires = true;
  problem.until = alert.cleared_at;
  // A silent host and disks that pause are never confirmed, but they tell faults apart.
  if (const auto& cause = alert.cause;
      cause && (cause->culprit == model::culprits::kHost ||
                (cause->kind == CauseKind::kDisk && ref_of(problem).kind == kinds::kFlapping)))
    problem.confirmed_cause = cause->key();
  if (stops_writes(alert.rule))
    change.outage_since = alert.returned_at.value_or(alert.pending_since);
  return change;
}

// A diagnosis may fade before its problem does, and the next fault does not take over an incident.
// A host that returns refuses connections at first.
void continue_problem(const Problem& earlier, WallTime now, ProblemChange& change) {
  auto& problem = change.problem;
  const auto& known = earlier.confirmed_cause;
  change.has_later_cause = is_next_fault(problem, earlier, now);
  if (known && (!problem.confirmed_cause || known->culprit == model::culprits::kHost ||
                change.has_later_cause))
    problem.confirmed_cause = known;
  problem.since = std::min(problem.since, earlier.since);
}

}  // namespace

std::vector<ProblemChange> FiringProblems::follow(std::span<const model::AlertEvent> events,
                                                  const EngineState& alerts, Now now) {
  using enum ProblemChange::Kind;
  std::vector<ProblemChange> changes;
  changes.reserve(events.size());
  for (const auto& event : events) {
    const auto& alert = event.alert;
    if (alert.state == model::AlertState::kFiring) note_firing(kFires, alert, now, changes);
    if (alert.state == model::AlertState::kResolved)
      changes.push_back(end(kResolves, alert, alert.cleared_at.value_or(now.wall)));
  }
  std::vector<const model::Alert*> changed;
  for (const auto& [id, known] : firing_) {
    const auto record = alerts.find(id);
    if (record == alerts.end()) continue;
    const auto& alert = record->second.alert;
    const auto& shown = record->second.shown;
    if (alert.state == model::AlertState::kFiring &&
        (!shown || shown->cleared_at != alert.cleared_at))
      changed.push_back(&alert);
  }
  for (const auto* const alert : changed) note_firing(kContinues, *alert, now, changes);
  return changes;
}

std::vector<ProblemChange> FiringProblems::resume(const EngineState& alerts, Now now) {
  std::vector<const model::Alert*> firing;
  for (const auto& [id, record] : alerts) {
    if (record.alert.state == model::AlertState::kFiring) firing.push_back(&record.alert);
  }
  // The oldest alert opens the incident of those that release 0.1.0 saved without one.
  std::ranges::stable_sort(firing, {}, [](const model::Alert* alert) {
    return alert->firing_since.value_or(alert->pending_since);
  });
  std::vector<ProblemChange> changes;
  for (const auto* const alert : firing)
    note_firing(ProblemChange::Kind::kFires, *alert, now, changes);
  return changes;
}

void FiringProblems::note_firing(ProblemChange::Kind kind, const model::Alert& alert, Now now,
                                 std::vector<ProblemChange>& changes) {
  auto change = change_of(kind, alert);
  if (const auto known = firing_.find(alert.id); known == firing_.end()) {
    change.kind = ProblemChange::Kind::kFires;
  } else if (known->second.fired_at < alert.firing_since) {
    changes.push_back(end(ProblemChange::Kind::kIsReplaced, alert, alert.pending_since));
    change.kind = ProblemChange::Kind::kFires;
  } else {
    continue_problem(known->second.problem, now.wall, change);
  }
  if (change.problem.meaning != nullptr)
    firing_.insert_or_assign(alert.id, Firing{change.problem, alert.firing_since});
  changes.push_back(std::move(change));
}

ProblemChange FiringProblems::end(ProblemChange::Kind kind, const model::Alert& alert,
                                  WallTime until) {
  auto change = change_of(kind, alert);
  auto& problem = change.problem;
  if (const auto known = firing_.extract(alert.id)) {
    problem.since = known.mapped().problem.since;
    problem.severity = known.mapped().problem.severity;
    problem.confirmed_cause = known.mapped().problem.confirmed_cause;
  }
  problem.until = until;
  problem.fires = false;
  problem.is_hidden = false;
  return change;
}

}  // namespace etcdmon::alert
