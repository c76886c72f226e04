// Finds the problems at the time in question, each with its recorded cause.
#include <algorithm>
#include <chrono>
#include <functional>
#include <iterator>
#include <memory>
#include <utility>

#include <fmt/format.h>

#include "alert/problem/cause_problem.hpp"
#include "alert/problem/failed_requests.hpp"
#include "alert/problem/recorded_order.hpp"
#include "alert/rules/explains.hpp"
#include "alert/words/headline/cause_headline.hpp"
#include "alert/words/headline/headline.hpp"
#include "base/units.hpp"
#include "insight/explain/occurrences.hpp"
#include "model/texts.hpp"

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
  alert::add_implied_problems(past.causes, past.at, all);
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

void fold_problems(std::vector<ExplainedProblem>& listed) {
  std::vector<Problem> problems;
  for (const auto& one : listed) {
    auto& problem =
        problems.emplace_back(alert::problem_of(one.rule, one.subject, one.severity, one.since));
    problem.until = one.until;
    if (one.cause.is_confident()) problem.confirmed_cause = one.cause.key();
    if (one.rule.empty()) problem.cause = std::make_shared<const model::Diagnosis>(one.cause);
  }
  const auto leaders = alert::leaders_among(problems);
  for (std::size_t i = 0; i < listed.size(); ++i) {
    if (leaders[i] != i) listed[i].shown_with = leaders[i];
  }
}

// A restart shows in the member's next page of metrics.
bool is_restart(const ExplainedProblem& problem, const RecordedPast& past) {
  return alert::kinds::kLostMember.has(alert::ref_of(problem.rule, {}).kind) &&
         std::ranges::any_of(past.events, [&problem](const store::EventLogEntry& event) {
           return event.type == "member_restarted" && event.subject == problem.subject &&
                  event.at >= problem.since && event.at <= *problem.until + alert::kMeasuredWithin;
         });
}

// `steps`: positions in `earlier`.
void sum_up_restarts(const std::vector<std::size_t>& steps,
                     std::vector<ExplainedProblem>& earlier) {
  if (steps.size() < 2) return;
  auto& first = earlier[steps.front()];
  std::vector<std::string> members;
  Duration longest = std::chrono::seconds(1);
  for (const auto i : steps) {
    auto& step = earlier[i];
    members.push_back(step.subject);
    longest = std::max<Duration>(longest, *step.until - step.since);
    first.rank = std::min(first.rank, step.rank);
    if (&step != &first) step.shown_with = steps.front();
  }
  first.past_text = fmt::format("{} were restarted one at a time, each down for up to {}.",
                                model::join_names(members), exact_duration(longest));
}

// Different members that were restarted one after another are one entry. `earlier` is sorted.
void sum_up_rolling_restarts(const RecordedPast& past, std::vector<ExplainedProblem>& earlier) {
  constexpr std::chrono::minutes kLongestPause{10};
  // Records have whole seconds.
  constexpr std::chrono::seconds kRounding{1};
  std::vector<std::size_t> steps;
  for (std::size_t i = 0; i < earlier.size(); ++i) {
    const auto& problem = earlier[i];
    if (problem.shown_with || !is_restart(problem, past)) continue;
    const auto is_its_member = [&](std::size_t step) {
      return earlier[step].subject == problem.subject;
    };
    const auto pause = steps.empty() ? Duration(0) : problem.since - *earlier[steps.back()].until;
    if (pause < -kRounding || pause > kLongestPause || std::ranges::any_of(steps, is_its_member))
      sum_up_restarts(std::exchange(steps, {}), earlier);
    steps.push_back(i);
  }
  sum_up_restarts(steps, earlier);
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
  fold_problems(explanation.problems);
  fold_problems(explanation.earlier);
  sum_up_rolling_restarts(past, explanation.earlier);
}

}  // namespace etcdmon::insight
