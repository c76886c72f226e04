#include "alert/problem/occurrences.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include "alert/problem/ranking.hpp"
#include "alert/rules/impact.hpp"

namespace etcdmon::alert {

namespace {

// A problem that returns within this time continues its record.
constexpr std::chrono::seconds kRecordContinues{30};
constexpr std::chrono::seconds kShortestWithoutAlert{5};
// A crash loses at most a twentieth of a problem's length, or a second.
constexpr int kSavesPerLength = 20;
// After that, the monitor's routine mark that it is running is exact enough.
constexpr std::chrono::minutes kYoungProblem{5};

bool is_built_in(const Problem& record) {
  return record.meaning != nullptr;
}

// An alert counts the pauses since its own start, which may be that of an earlier record.
void date_later_outage(const Problem& record, Problem& problem, WallTime now) {
  const bool returns = record.until && !problem.until;
  problem.paused = record.paused + (returns ? now - *record.until : Duration(0));
  // The proof of an outage comes a few seconds after its start.
  const auto& start = problem.returned_at;
  if (start && problem.paused == Duration(0) &&
      std::chrono::abs(*start - *record.since) < kRecordContinues)
    problem.since = start;
}

void continue_record(Problem& record, Problem problem, WallTime now) {
  const bool is_later_outage =
      stops_writes(problem.rule) && *record.since > *problem.since + kRecordContinues;
  problem.since = record.since;
  if (is_later_outage) date_later_outage(record, problem, now);
  problem.is_start_unobserved = record.is_start_unobserved;
  // A problem that began before a maintenance, or that outlasts it, was not planned.
  problem.is_planned = record.is_planned && (problem.is_planned || problem.until);
  if (record.fires) {
    problem.summary = std::move(record.summary);
    problem.severity = record.severity;
  }
  if (!problem.confirmed_cause) problem.confirmed_cause = std::move(record.confirmed_cause);
  if (problem.is_end_unobserved) record.until.reset();
  if (problem.until)
    problem.until = record.until.value_or(std::max(*problem.until, *problem.since));
  record = std::move(problem);
}

// For a record that begins later than its alert.
void begin_at(WallTime since, Problem& problem) {
  problem.since = since;
  problem.paused = {};
  problem.is_start_unobserved = false;
}

}  // namespace

bool is_worth_recording(const Problem& record) {
  return record.fires || record.is_planned ||
         *record.until - *record.since >= kShortestWithoutAlert;
}

void Occurrences::restore(SavedProblems saved) {
  for (auto& record : saved.logged) {
    ended_.insert(record.alert_id);
    logged_[record.alert_id] = record;
  }
  open_ = std::move(saved.open);
}

// No alert or verdict reports the problem of the record.
void Occurrences::end_missing(Problem& record, WallTime now, FirstLook* look) {
  if (look == nullptr || !look->misses(record))
    record.until = now;
  else if (!look->give_up_on(record))
    return;
  is_unsaved_ |= is_built_in(record);
  // In its last seconds, a member that starts seems to be only out of the monitor's reach.
  if (kind_of(record.rule, record.subject) != HeadlineKind::kMemberDown) return;
  record.kind = HeadlineKind::kMemberDown;
  add_past_state(record.member_state, record);
}

void Occurrences::add(Problem problem, WallTime now, std::vector<Problem>& complete) {
  const auto record = std::ranges::find(open_, problem.alert_id, &Problem::alert_id);
  if (record == open_.end()) {
    const bool has_ended_before = ended_.contains(problem.alert_id);
    if (problem.until && has_ended_before) return;
    // Restarts or elections were not a problem until there were too many.
    if (has_ended_before || kinds::kRepetitions.has(ref_of(problem).kind))
      begin_at(problem.until.value_or(now), problem);
    is_unsaved_ |= is_built_in(problem);
    open_.push_back(std::move(problem));
  } else if (const bool fires_anew =
                 record->fires && problem.since > *record->since + kRecordContinues;
             fires_anew || (!problem.until && is_next_fault(problem, *record, now))) {
    if (!fires_anew) begin_at(now, problem);
    record->until = record->until.value_or(*problem.since);
    complete.push_back(std::exchange(*record, std::move(problem)));
  } else {
    is_unsaved_ |= is_built_in(problem) && (problem.fires != record->fires ||
                                            problem.until.has_value() != record->until.has_value());
    continue_record(*record, std::move(problem), now);
  }
}

std::vector<Problem> Occurrences::note(std::vector<Problem>& reported,
                                       const model::ClusterView& view, FirstLook* look) {
  const auto now = view.assessment.at.wall;
  const auto is_gone = [&reported](const std::string& alert_id) {
    return std::ranges::count(reported, alert_id, &Problem::alert_id) == 0;
  };
  std::erase_if(ended_, is_gone);
  // What began like an election, and has not elected a leader, is the start of an outage.
  is_unsaved_ |= std::erase_if(open_, [&](const Problem& record) {
                   return record.kind == HeadlineKind::kElection && !record.until &&
                          !record.fires && is_gone(record.alert_id) &&
                          view.assessment.quorum.has_quorum == false;
                 }) > 0;
  for (auto& record : open_) {
    if (!record.until && is_gone(record.alert_id)) end_missing(record, now, look);
  }
  std::vector<Problem> complete;
  for (const auto& problem : reported) {
    if (look != nullptr) look->confirm(problem.alert_id);
    add(problem, now, complete);
  }
  std::erase_if(open_, [&](const Problem& record) {
    if (!record.until || now - *record.until < kRecordContinues) return false;
    ended_.insert(record.alert_id);
    is_unsaved_ |= is_built_in(record);
    if (is_worth_recording(record)) complete.push_back(record);
    return true;
  });
  for (const auto& record : complete) {
    is_unsaved_ |= is_built_in(record);
    logged_[record.alert_id] = record;
  }
  forget_logged(view);
  // An alert may still fire after the end of the maintenance that caused it.
  for (auto& problem : reported)
    problem.is_planned |= problem.until && was_planned(problem.alert_id);
  return complete;
}

bool Occurrences::was_planned(const std::string& alert_id) const {
  const auto logged = logged_.find(alert_id);
  const auto open = std::ranges::find(open_, alert_id, &Problem::alert_id);
  return (logged != logged_.end() && logged->second.is_planned) ||
         (open != open_.end() && open->is_planned);
}

void Occurrences::forget_logged(const model::ClusterView& view) {
  // Thousands of users' rules may end at once, and the status names only one of them.
  const Problem* last_of_user = nullptr;
  for (const auto& [alert_id, record] : logged_) {
    if (!is_built_in(record) && (last_of_user == nullptr || record.until > last_of_user->until))
      last_of_user = &record;
  }
  const auto shown_of_user = last_of_user == nullptr ? std::string() : last_of_user->alert_id;
  const auto is_needed = [&](const Problem& record) {
    if (record.is_planned)
      return std::ranges::count(*view.alerts, record.alert_id, &model::Alert::id) > 0;
    const bool may_be_shown = is_built_in(record) || record.alert_id == shown_of_user;
    return (may_be_shown && view.assessment.at.wall - *record.until <= kEndedIsShown) ||
           (!record.incident.empty() &&
            std::ranges::count(*view.alerts, record.incident, &model::Alert::incident) > 0);
  };
  std::erase_if(logged_, [&](const auto& last) {
    if (is_needed(last.second)) return false;
    is_unsaved_ |= is_built_in(last.second);
    return true;
  });
}

std::optional<SavedProblems> Occurrences::take_unsaved(Now now) {
  const auto is_due = [&](const Problem& record) {
    const Duration age = now.wall - *record.since;
    return !record.until && is_built_in(record) && age < kYoungProblem &&
           now.steady - saved_at_ >=
               std::max<Duration>(age / kSavesPerLength, std::chrono::seconds(1)) &&
           !is_standing(record);
  };
  if (!std::exchange(is_unsaved_, false) && std::ranges::none_of(open_, is_due))
    return std::nullopt;
  saved_at_ = now.steady;
  SavedProblems saved;
  std::ranges::copy_if(open_, std::back_inserter(saved.open), is_built_in);
  for (const auto& [alert_id, record] : logged_) {
    if (is_built_in(record)) saved.logged.push_back(record);
  }
  return saved;
}

std::shared_ptr<const std::vector<Problem>> Occurrences::current() const {
  std::vector<Problem> all;
  for (const auto& [alert_id, record] : logged_) all.push_back(record);
  all.insert(all.end(), open_.begin(), open_.end());
  return all.empty() ? nullptr : std::make_shared<const std::vector<Problem>>(std::move(all));
}

}  // namespace etcdmon::alert
