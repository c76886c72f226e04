#include "alert/headline/problem_recorder.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "alert/headline/present_problems.hpp"

namespace etcdmon::alert {

namespace {

// A problem that returns within this time continues its record.
constexpr std::chrono::seconds kRecordContinues{30};
// An election, or one late check, is an event and not a problem.
constexpr std::chrono::seconds kShortestWithoutAlert{5};

void continue_record(Problem& record, Problem problem) {
  problem.since = record.since;
  // A problem that began before a maintenance, or that outlasts it, was not planned.
  problem.is_planned = record.is_planned && (problem.is_planned || problem.until);
  if (record.fires) {
    problem.summary = std::move(record.summary);
    problem.severity = record.severity;
  }
  if (!problem.confirmed_cause) problem.confirmed_cause = std::move(record.confirmed_cause);
  if (problem.is_end_unobserved) record.until.reset();
  if (problem.until) problem.until = record.until.value_or(std::max(*problem.until, *record.since));
  record = std::move(problem);
}

}  // namespace

std::vector<Problem> ProblemRecorder::note(const model::ClusterView& view) {
  const auto now = view.assessment.at.wall;
  auto found = reported_problems(view);
  const auto is_gone = [&found](const std::string& alert_id) {
    return std::ranges::count(found, alert_id, &Problem::alert_id) == 0;
  };
  std::erase_if(ended_, is_gone);
  for (auto& record : open_) {
    if (!record.until && is_gone(record.alert_id)) record.until = now;
  }
  std::vector<Problem> complete;
  for (auto& problem : found) {
    const auto record = std::ranges::find(open_, problem.alert_id, &Problem::alert_id);
    const bool has_ended_before = ended_.contains(problem.alert_id);
    if (record == open_.end()) {
      if (problem.until && has_ended_before) continue;
      // Restarts or elections were not a problem until there were too many.
      if (has_ended_before || kinds::kRepetitions.has(ref_of(problem).kind))
        problem.since = problem.until.value_or(now);
      open_.push_back(std::move(problem));
    } else if (const bool fires_anew =
                   record->fires && problem.since > *record->since + kRecordContinues;
               fires_anew || (!problem.until && is_next_fault(problem, *record, now))) {
      if (!fires_anew) problem.since = now;
      record->until = record->until.value_or(*problem.since);
      complete.push_back(std::exchange(*record, std::move(problem)));
    } else {
      continue_record(*record, std::move(problem));
    }
  }
  std::erase_if(open_, [&](const Problem& record) {
    if (!record.until || now - *record.until < kRecordContinues) return false;
    ended_.insert(record.alert_id);
    if (record.fires || record.is_planned || *record.until - *record.since >= kShortestWithoutAlert)
      complete.push_back(record);
    return true;
  });
  for (const auto& record : complete) logged_[record.alert_id] = record;
  std::erase_if(logged_, [&view](const auto& last) {
    if (last.second.is_planned)
      return std::ranges::count(*view.alerts, last.first, &model::Alert::id) == 0;
    const auto& id = last.second.incident;
    return id.empty() || std::ranges::count(*view.alerts, id, &model::Alert::incident) == 0;
  });
  return complete;
}

std::shared_ptr<const std::vector<Problem>> ProblemRecorder::current() const {
  std::vector<Problem> all;
  for (const auto& [alert_id, record] : logged_) all.push_back(record);
  all.insert(all.end(), open_.begin(), open_.end());
  return all.empty() ? nullptr : std::make_shared<const std::vector<Problem>>(std::move(all));
}

}  // namespace etcdmon::alert
