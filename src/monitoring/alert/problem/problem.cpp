#include "alert/problem/problem.hpp"

#include <chrono>

#include "alert/rules/reported.hpp"

namespace etcdmon::alert {

using model::Impact;
using model::Severity;

Problem problem_of(std::string_view rule, std::string_view subject, Severity severity,
                   WallTime since) {
  const auto* const built_in = find_rule(rule);
  Problem problem{.kind = kind_of(rule, subject),
                  .rule = std::string(rule),
                  .subject = std::string(subject),
                  .meaning = built_in == nullptr ? nullptr : &built_in->meaning,
                  .severity = severity,
                  .since = since,
                  .is_data_at_risk = rule == kDataLost};
  if (!subject.empty()) problem.members.push_back(member_in(subject));
  return problem;
}

void add_past_state(model::State state, Problem& problem) {
  using enum HeadlineKind;
  if (problem.kind != kMemberDown && problem.kind != kOneMoreFailure) return;
  problem.member_state = state;
  if (state == model::State::kOutOfReach) problem.kind = kMonitorCutOff;
  problem.is_unproven = state == model::State::kUnknown;
}

WallTime estimated_end(std::string_view rule, WallTime resolved_at) {
  const auto* const built_in = find_rule(rule);
  return built_in == nullptr ? resolved_at : resolved_at - built_in->tuning.keep;
}

ProblemRef ref_of(const Problem& problem) {
  return ref_of(problem.rule, problem.subject, problem.since.value_or(WallTime()), problem.until,
                problem.alert_id);
}

bool has_root_cause(const Problem& problem) {
  return problem.confirmed_cause && !model::is_symptom(problem.confirmed_cause->kind);
}

bool causes_differ(const Problem& one, const Problem& other) {
  return has_root_cause(one) && has_root_cause(other) &&
         !one.confirmed_cause->agrees_with(*other.confirmed_cause);
}

bool is_next_fault(const Problem& current, const Problem& earlier, WallTime now) {
  // The cause of a missing member, or the content of a database, changes while it is repaired.
  const bool has_many_causes = kinds::kSymptoms.has(ref_of(current).kind);
  return causes_differ(current, earlier) && earlier.since < now - kCorrectedWithin &&
         (has_many_causes || current.confirmed_cause->members != earlier.confirmed_cause->members);
}

bool is_proposal(std::string_view rule) {
  return ref_of(rule, {}).kind == ProblemKind::kProposedRepair;
}

bool is_loss(const Problem& problem) {
  return kinds::kLosses.has(ref_of(problem).kind);
}

Impact level_of(const Problem& problem) {
  return impact_of(problem.kind, problem.meaning);
}

}  // namespace etcdmon::alert
