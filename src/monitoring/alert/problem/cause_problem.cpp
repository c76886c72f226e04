#include "alert/problem/cause_problem.hpp"

#include <algorithm>
#include <memory>
#include <string>

#include "alert/cause/cause_of.hpp"

namespace etcdmon::alert {

std::string_view rule_for_cause(const model::Diagnosis& cause) {
  static const auto kSlowRule = rule_for(HeadlineKind::kReadsSlow);
  switch (cause.kind) {
    case CauseKind::kDefragmentation:
      return name_of(model::Check::kDefragmenting);
    case CauseKind::kLeader:
      return rule_for(ProblemKind::kElections);
    case CauseKind::kMemory:
      return rule_for(ProblemKind::kCrashLoop);
    case CauseKind::kQuota:
      return rule_for(ProblemKind::kLittleSpace);
    default:
      return kSlowRule;
  }
}

Problem problem_of(const model::Diagnosis& cause) {
  return {.rule = std::string(rule_for_cause(cause)),
          .subject = cause.member,
          .members = cause.members,
          .summary = std::string(cause.statement()),
          .fires = false,
          .cause = std::make_shared<const model::Diagnosis>(cause)};
}

void add_implied_problems(std::span<const model::RecordedCause> causes, WallTime at,
                          std::vector<Problem>& problems) {
  for (const auto& record : causes) {
    const bool is_of_notice = !record.alerts.empty() && record.severity == model::Severity::kInfo;
    const auto& cause = record.diagnosis;
    if (!record.is_cause() || is_of_notice || correction_of(record, causes) != nullptr ||
        !sustains(cause.key(), rule_for_cause(cause), cause.member))
      continue;
    const bool has_problem = std::ranges::any_of(problems, [&](const Problem& problem) {
      if (!record.overlaps(problem.since.value_or(at), problem.until.value_or(WallTime::max())))
        return false;
      if (problem.cause) return problem.cause->key().agrees_with(cause.key());
      return can_produce(cause.key(), problem.rule, problem.subject);
    });
    if (has_problem) continue;
    auto& problem = problems.emplace_back(problem_of(cause));
    problem.since = record.since;
    problem.until = record.until;
  }
}

bool slows_requests(const model::Diagnosis& cause) {
  using enum CauseKind;
  if (cause.kind == kNetwork) return cause.culprit != model::culprits::kMonitorLink;
  return cause.kind != kSnapshot && cause.kind != kMemory && cause.kind != kQuota;
}

}  // namespace etcdmon::alert
