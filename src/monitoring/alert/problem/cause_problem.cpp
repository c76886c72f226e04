#include "alert/problem/cause_problem.hpp"

#include <algorithm>
#include <memory>
#include <string>

#include <fmt/format.h>

#include "alert/words/headline/names.hpp"

namespace etcdmon::alert {

namespace {

struct CauseProblem {
  std::string_view text;
  std::string_view impact;
  std::string_view rule;
  bool slows_requests = false;
};

CauseProblem problem_of_cause(const model::Diagnosis& cause) {
  using enum CauseKind;
  static const auto kSlowRule = rule_for(HeadlineKind::kReadsSlow);
  if (cause.kind == kNetwork && cause.culprit == model::culprits::kMonitorLink)
    return {"The monitor's own link to etcd is slow.",
            "Applications work. The monitor's probes do not show their latency.", kSlowRule};
  switch (cause.kind) {
    case kDisk:
      if (!cause.is_confident())
        return {"A disk may be slow.", "The disk of {} may be delaying writes.", kSlowRule, true};
      return {"A disk is slow.", "The disk of {} is delaying writes.", kSlowRule, true};
    case kDefragmentation:
      return {"A member is being defragmented.", "Requests to it wait until it has finished.",
              name_of(model::Check::kDefragmenting), true};
    case kLeader:
      return {"The leader keeps changing.", "Writes wait during each election.",
              rule_for(ProblemKind::kElections), true};
    case kSnapshot:
      return {"A member is catching up.", kApplicationsWork, kSlowRule};
    case kMemory:
      return {"A member keeps restarting.", "Requests to it fail during each restart.",
              rule_for(ProblemKind::kCrashLoop)};
    case kQuota:
      return {"A member is close to its quota.",
              "Applications work. When its database is full, all writes fail.",
              rule_for(ProblemKind::kLittleSpace)};
    default:
      return {"Some requests are slow.", "Applications work, but with delays.", kSlowRule, true};
  }
}

}  // namespace

model::Headline describe_cause(const model::Diagnosis& cause) {
  constexpr std::size_t kRoomForNames = 50;
  const auto problem = problem_of_cause(cause);
  const auto names =
      cause.members.empty() ? std::string("a member") : join_to_fit(cause.members, kRoomForNames);
  return {.text = std::string(problem.text),
          .impact = fmt::format(fmt::runtime(problem.impact), names),
          .tone = model::Tone::kNotice};
}

std::string_view rule_for_cause(const model::Diagnosis& cause) {
  return problem_of_cause(cause).rule;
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
  return problem_of_cause(cause).slows_requests;
}

}  // namespace etcdmon::alert
