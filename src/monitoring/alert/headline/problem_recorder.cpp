#include "alert/headline/problem_recorder.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include "alert/headline/headline.hpp"
#include "alert/headline/present_problems.hpp"
#include "alert/headline/ranking.hpp"

namespace etcdmon::alert {

namespace {

// A problem that returns within this time continues its record.
constexpr std::chrono::seconds kRecordContinues{30};
constexpr std::chrono::seconds kShortestWithoutAlert{5};
// Once the cluster is known to be unhealthy, the proof of its other problems takes up to this long.
constexpr std::chrono::seconds kFirstProofsTake{5};
// If no member responds.
constexpr std::chrono::seconds kLongestFirstLook{30};
// The judge dates some verdicts from before their first evidence, such as the loss of a leader.
constexpr std::chrono::seconds kDatedBackBy{4};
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

void ProblemRecorder::restore(SavedProblems saved, std::optional<WallTime> watched_until, Now now) {
  look_ = Look{.times = {now.steady - kDatedBackBy, now.steady},
               .deadline = now.steady + kLongestFirstLook,
               .blind_spot = {}};
  if (watched_until)
    look_->blind_spot = BlindSpot{.since = std::min(*watched_until, now.wall), .until = now.wall};
  for (auto& record : saved.logged) {
    ended_.insert(record.alert_id);
    logged_[record.alert_id] = record;
  }
  for (auto& record : saved.open) {
    if (!record.until) {
      if (!watched_until) continue;
      look_->had_problems = true;
      unconfirmed_.insert(record.alert_id);
      const auto age = std::max<Duration>(now.wall - *record.since, Duration(0));
      continued_.push_back({record.rule, record.subject, now.steady - age});
    }
    open_.push_back(std::move(record));
  }
}

std::optional<BlindSpot> ProblemRecorder::date(model::Assessment& assessment) {
  if (!look_) return std::nullopt;
  auto& look = *look_;
  const auto now = assessment.at;
  const bool was_over = look.is_over;
  if (!was_over) {
    look.times.until = now.steady;
    if (assessment.healthy)
      look.deadline = std::min<SteadyTime>(look.deadline, now.steady + kFirstProofsTake);
    look.is_over = assessment.healthy == true || now.steady >= look.deadline;
  }
  if (look.has_missed_time()) assessment.first_look = look.times;
  backdate(assessment);
  if (was_over || !look.is_over || !look.blind_spot) return std::nullopt;
  look.blind_spot->first_look_until = now.wall;
  return look.has_missed_time() || look.had_problems ? look.blind_spot : std::nullopt;
}

// The judge knows only when it found a problem, and keeps that time for as long as it lasts.
void ProblemRecorder::backdate(model::Assessment& assessment) {
  const auto move_back = [this](SteadyTime& since, SteadyTime to) {
    if (since <= look_->times.until) since = std::min(since, to);
  };
  std::erase_if(continued_, [&](const Continued& problem) {
    const auto verdict = std::ranges::find_if(assessment.verdicts, [&](const model::Verdict& one) {
      return rule_of(one) == problem.rule && one.subject == problem.subject;
    });
    if (verdict == assessment.verdicts.end()) return look_->is_over;
    move_back(verdict->since, problem.since);
    for (auto& member : assessment.members) {
      if (member.id != verdict->member || !member.state.is_silent() ||
          !kinds::kLostMember.has(ref_of(problem.rule, {}).kind))
        continue;
      move_back(member.since, problem.since);
      move_back(member.state.since, problem.since);
    }
    return false;
  });
}

// No alert or verdict reports the problem of the record.
void ProblemRecorder::end_missing(Problem& record, WallTime now) {
  if (unconfirmed_.contains(record.alert_id)) {
    if (!look_->is_over) return;
    unconfirmed_.erase(record.alert_id);
    record.until = std::max(look_->blind_spot->since, *record.since);
    record.is_end_unobserved = look_->has_missed_time();
  } else {
    record.until = now;
  }
  is_unsaved_ |= is_built_in(record);
  // In its last seconds, a member that starts seems to be only out of the monitor's reach.
  if (kind_of(record.rule, record.subject) != HeadlineKind::kMemberDown) return;
  record.kind = HeadlineKind::kMemberDown;
  add_past_state(record.member_state, record);
}

std::vector<Problem> ProblemRecorder::note(const model::ClusterView& view) {
  const auto now = view.assessment.at.wall;
  auto found = reported_problems(view);
  const auto is_gone = [&found](const std::string& alert_id) {
    return std::ranges::count(found, alert_id, &Problem::alert_id) == 0;
  };
  std::erase_if(ended_, is_gone);
  for (auto& record : open_) {
    if (!record.until && is_gone(record.alert_id)) end_missing(record, now);
  }
  std::vector<Problem> complete;
  for (auto& problem : found) {
    unconfirmed_.erase(problem.alert_id);
    const auto record = std::ranges::find(open_, problem.alert_id, &Problem::alert_id);
    const bool has_ended_before = ended_.contains(problem.alert_id);
    if (record == open_.end()) {
      if (problem.until && has_ended_before) continue;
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
      is_unsaved_ |=
          is_built_in(problem) && (problem.fires != record->fires ||
                                   problem.until.has_value() != record->until.has_value());
      continue_record(*record, std::move(problem), now);
    }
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
  return complete;
}

void ProblemRecorder::forget_logged(const model::ClusterView& view) {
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

std::optional<SavedProblems> ProblemRecorder::take_unsaved(Now now) {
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

std::shared_ptr<const std::vector<Problem>> ProblemRecorder::current() const {
  std::vector<Problem> all;
  for (const auto& [alert_id, record] : logged_) all.push_back(record);
  all.insert(all.end(), open_.begin(), open_.end());
  return all.empty() ? nullptr : std::make_shared<const std::vector<Problem>>(std::move(all));
}

}  // namespace etcdmon::alert
