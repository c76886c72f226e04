// Finds the problems at the time in question, each with its recorded cause.
#include <algorithm>
#include <chrono>
#include <functional>
#include <iterator>
#include <utility>

#include "alert/cause/explains.hpp"
#include "alert/headline/cause_problem.hpp"
#include "alert/headline/failed_requests.hpp"
#include "alert/headline/recorded_order.hpp"
#include "insight/explain/occurrences.hpp"

namespace etcdmon::insight {

namespace {

using alert::Problem;

// The rules of users may have thousands of alerts.
constexpr std::size_t kMostProblems = 20;

// A typed time includes all of its last unit: 03:12 also means a problem that began at 03:12:40.
// The moment does not move past the end of a problem, since that may be the one in question.
WallTime moment_meant(const RecordedPast& past, const std::vector<Problem>& problems) {
  const bool is_minute =
      !past.has_seconds && past.at == std::chrono::floor<std::chrono::minutes>(past.at);
  auto end = past.at + std::chrono::seconds(is_minute ? 60 : 1);
  for (const auto& problem : problems) {
    if (problem.fires && problem.since <= past.at && problem.until > past.at &&
        !alert::is_loss(problem))
      end = std::min(end, *problem.until);
  }
  auto at = past.at;
  for (const auto& problem : problems) {
    if (problem.since > at && problem.since < end) at = *problem.since;
  }
  return at;
}

// Problems that ended before their alerts fired are only in the metrics, or in a diagnosis.
std::vector<Problem> all_problems(const RecordedPast& past) {
  auto all = past.problems;
  for (const auto& failed : past.failures) {
    auto& problem = all.emplace_back(
        alert::problem_of(alert::error_ratio_rule(), {}, model::Severity::kWarning, failed.since));
    problem.until = failed.until;
    problem.summary = failed.text();
    problem.fires = false;
  }
  for (const auto& record : past.causes) {
    const bool is_of_notice = !record.alerts.empty() && record.severity == model::Severity::kInfo;
    const auto& cause = record.diagnosis;
    if (!record.is_cause() || is_of_notice ||
        alert::correction_of(record, past.causes) != nullptr ||
        !alert::sustains(cause.key(), alert::rule_for_cause(cause), cause.member))
      continue;
    const bool has_problem = std::ranges::any_of(all, [&](const Problem& problem) {
      if (!record.overlaps(problem.since.value_or(past.at),
                           problem.until.value_or(WallTime::max())))
        return false;
      if (problem.cause) return problem.cause->key().agrees_with(cause.key());
      return alert::can_produce(cause.key(), problem.rule, problem.subject);
    });
    if (has_problem) continue;
    auto& problem = all.emplace_back(alert::problem_of(cause));
    problem.since = record.since;
    problem.until = record.until;
  }
  return all;
}

std::string text_of_problem(const Problem& problem) {
  if (problem.cause) return alert::describe_cause(*problem.cause).text;
  return problem.summary.empty() ? alert::describe(problem).text : problem.summary;
}

bool is_listed_as(const ExplainedProblem& listed, const Problem& problem) {
  return !problem.cause && listed.since <= problem.until.value_or(WallTime::max()) &&
         problem.since <= listed.until.value_or(WallTime::max()) &&
         alert::is_same_problem(alert::ref_of(listed.rule, listed.subject),
                                alert::ref_of(problem.rule, problem.subject));
}

model::Diagnosis cause_at(std::optional<WallTime> at, const Problem& problem,
                          const std::vector<Problem>& all, const RecordedPast& past) {
  if (problem.cause) return *problem.cause;
  // Requests that fail during an outage have its cause, even if that is not known.
  const auto outage = std::ranges::find_if(all, [&problem](const Problem& other) {
    return !problem.fires && problem.rule == alert::error_ratio_rule() &&
           alert::kinds::kOutages.has(ref_of(other).kind) &&
           explains(ref_of(other), ref_of(problem));
  });
  const auto* const record =
      cause_of(ref_of(outage == all.end() ? problem : *outage), past.causes, at);
  // While another problem hides it, it is not known to last longer than its cause.
  if (record == nullptr || (problem.is_hidden && at && !record->overlaps(*at, *at))) return {};
  return record->diagnosis;
}

std::vector<ExplainedProblem> with_causes(const std::vector<Problem>& problems,
                                          const RecordedPast& past, std::optional<WallTime> at) {
  std::vector<ExplainedProblem> listed;
  for (const auto& problem : problems) {
    if (listed.size() == kMostProblems) break;
    auto same = std::ranges::find_if(
        listed, [&problem](const ExplainedProblem& one) { return is_listed_as(one, problem); });
    if (same == listed.end()) {
      listed.push_back({.text = text_of_problem(problem),
                        .rule = problem.cause ? std::string() : problem.rule,
                        .subject = problem.subject,
                        .severity = problem.severity,
                        .since = problem.since.value_or(past.at),
                        .until = alert::is_loss(problem) ? problem.since : problem.until});
      same = std::prev(listed.end());
      same->rank = listed.size();
      if (problem.until) same->past_text = alert::describe_past(problem);
    }
    if (!problem.alert_id.empty()) same->alerts.push_back(problem.alert_id);
    if (!same->cause.is_known()) same->cause = cause_at(at, problem, problems, past);
  }
  for (auto& one : listed) {
    if (!one.cause.is_known())
      one.observations =
          alert::observations_for(past.causes, one.rule, one.subject, one.since, one.until);
  }
  return listed;
}

}  // namespace

void add_problems(const RecordedPast& past, Explanation& explanation) {
  auto all = all_problems(past);
  const auto at = moment_meant(past, all);
  auto [present, ended] = alert::problems_at(std::move(all), at);
  std::erase_if(ended, [at](const Problem& problem) { return problem.until < at - kSearched; });
  std::ranges::stable_sort(ended, std::greater(), &Problem::since);
  std::vector<Problem> worst;
  for (const auto i : alert::worst_first(ended)) worst.push_back(ended[i]);
  explanation.problems = with_causes(present, past, at);
  explanation.earlier = with_causes(worst, past, std::nullopt);
  std::ranges::stable_sort(explanation.earlier, {}, &ExplainedProblem::since);
}

}  // namespace etcdmon::insight
