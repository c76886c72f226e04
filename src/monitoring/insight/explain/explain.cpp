#include "insight/explain/explain.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "alert/cause/cause_of.hpp"
#include "alert/rules/explains.hpp"
#include "alert/rules/reported.hpp"
#include "base/units.hpp"
#include "insight/explain/occurrences.hpp"

namespace etcdmon::insight {

namespace {

using model::RecordedCause;
using std::chrono::minutes;

// With less, a monitor has hardly looked at the cluster.
constexpr minutes kLeastHistory{2};
constexpr std::size_t kMostFindings = 50;
// A shorter gap at the start of the history is not worth mentioning.
constexpr minutes kLateBegin{10};
// Diagnoses and alerts read the values of a minute, so they begin and end up to this far apart.
constexpr std::chrono::seconds kValuesLag{75};

// A cause that comes and goes is listed once, from its first start to its last end.
struct Listed {
  RecordedCause record;
  int times = 1;
  bool was_corrected = false;
};

// Without times of day: each client shows them in its own time zone.
std::string summary_of(const ExplainedProblem& problem) {
  const auto& cause = problem.cause;
  if (!cause.is_known())
    return problem.text + " The cause is not known." + alert::meanwhile(problem.observations);
  return fmt::format("{} {}: {}.", problem.text, label_of(cause.certainty),
                     as_phrase(cause.text, cause.members));
}

Occurrence occurrence_of(const Listed& listed) {
  const auto& [record, times, was_corrected] = listed;
  const auto& cause = record.diagnosis;
  auto text = as_phrase(cause.text, cause.members);
  if (record.is_cause()) text.insert(0, cause.is_confident() ? "diagnosed: " : "possible cause: ");
  if (was_corrected)
    text += " (a first guess that was corrected later)";
  else if (times > 1)
    text += fmt::format(" ({} times{})", times, record.until ? ", now ended" : "");
  else if (record.until && record.is_end_known && record.is_cause())
    text += fmt::format(" (ended after {})", human_duration(*record.until - record.since));
  else if (record.until && !record.is_end_known)
    text += " (its end was not recorded)";
  return {.at = record.since,
          .cause = record.is_cause()                         ? cause.kind
                   : record.load == model::RisenLoad::kOther ? model::CauseKind::kOther
                                                             : model::CauseKind::kLoad,
          .member = cause.member,
          .text = std::move(text),
          .event_type = std::string(name_of(record.start_event())),
          .certainty = record.is_cause() ? std::optional(cause.certainty) : std::nullopt,
          .until = record.until,
          .alerts = record.alerts};
}

// In the order of the problems that they explain.
std::vector<Occurrence> list_causes(const std::vector<RecordedCause>& records,
                                    const std::vector<ExplainedProblem>& problems, WallTime at) {
  std::vector<Listed> listed;
  for (const auto& record : records) {
    if (!record.is_cause()) continue;
    const auto same = std::ranges::find_if(listed, [&](const Listed& one) {
      // Joined, they would seem to hold at the time in question.
      const bool has_gap = one.record.until.value_or(at) < at && record.since > at;
      return !has_gap && one.record.diagnosis.key() == record.diagnosis.key();
    });
    const bool was_corrected = alert::correction_of(record, records) != nullptr;
    if (same == listed.end()) {
      listed.push_back({.record = record, .was_corrected = was_corrected});
      continue;
    }
    ++same->times;
    same->was_corrected = same->was_corrected && was_corrected;
    auto& joined = same->record;
    joined.until = record.until;
    joined.diagnosis.certainty = std::max(joined.diagnosis.certainty, record.diagnosis.certainty);
    joined.alerts.insert(joined.alerts.end(), record.alerts.begin(), record.alerts.end());
  }
  const auto place = [&problems](const Listed& one) {
    return std::ranges::find_if(problems, [&one](const ExplainedProblem& problem) {
      return problem.cause.is_known() && problem.cause.key() == one.record.diagnosis.key();
    });
  };
  std::ranges::stable_sort(listed, {}, place);
  std::vector<Occurrence> occurrences;
  for (const auto& one : listed)
    occurrences.emplace_back(occurrence_of(one)).is_of_problem = place(one) != problems.end();
  return occurrences;
}

// The recorded observations, the nearest to `at` first.
std::vector<Occurrence> list_rises(std::vector<RecordedCause> records, WallTime at) {
  std::erase_if(records, [](const RecordedCause& record) { return record.is_cause(); });
  std::ranges::stable_sort(records, {}, [at](const RecordedCause& record) {
    const auto last = std::max(record.since, record.until.value_or(at));
    return std::chrono::abs(at - std::clamp(at, record.since, last));
  });
  std::vector<Occurrence> occurrences;
  for (auto& record : records) occurrences.push_back(occurrence_of({.record = std::move(record)}));
  return occurrences;
}

// Whether an event that is no alert states the same as the problem.
bool states_problem(const Occurrence& event, const ExplainedProblem& problem) {
  if (event.at > problem.until.value_or(event.at) + kValuesLag ||
      event.until.value_or(event.at) < problem.since - kValuesLag)
    return false;
  const auto& type = event.event_type;
  if (type == "keys_deleted") return problem.rule == alert::kKeysDeleted;
  if (type == "leases_expired") return problem.rule == alert::kLeasesExpired;
  return type == "member_down" && problem.subject == event.member &&
         alert::kinds::kLostMember.has(alert::ref_of(problem.rule, {}).kind);
}

bool is_shown_by(const Occurrence& finding, const ExplainedProblem& problem) {
  if (finding.certainty)
    return finding.cause == problem.cause.kind && finding.member == problem.cause.member;
  return std::ranges::find_first_of(finding.alerts, problem.alerts) != finding.alerts.end() ||
         states_problem(finding, problem);
}

void mark_shown(Explanation& explanation) {
  for (auto& finding : explanation.occurrences) {
    const auto shows = [&finding](const ExplainedProblem& one) {
      return is_shown_by(finding, one);
    };
    finding.is_of_problem = finding.is_of_problem ||
                            std::ranges::any_of(explanation.problems, shows) ||
                            std::ranges::any_of(explanation.earlier, shows);
  }
}

// `ranked`: in the order of their ranks.
void link_alerts(std::vector<Occurrence>& ranked) {
  for (auto& alert : ranked) {
    if (alert.certainty) continue;
    const auto cause = std::ranges::find_if(ranked, [&alert](const Occurrence& each) {
      // The same alert may have fired at another time, for another reason.
      return each.certainty && each.until.value_or(alert.at) >= alert.at &&
             each.at <= alert.until.value_or(alert.at) + kReadAfter &&
             std::ranges::find_first_of(each.alerts, alert.alerts) != each.alerts.end();
    });
    if (cause != ranked.end()) alert.explained_by = cause->rank;
  }
}

std::string nothing_found(const RecordedPast& past, const Explanation& explanation) {
  if (!past.first_value || past.at - *past.first_value < kLeastHistory) {
    return explanation.history_begins
               ? "The history does not go back far enough to explain this time."
               : "There is no history for this time.";
  }
  const auto searched = std::chrono::round<minutes>(past.at - explanation.searched_from);
  return fmt::format("No problem or change was recorded in the preceding {} min.",
                     searched.count());
}

// A member that is stopped as planned is a change, not a problem that needs a cause.
RecordedPast without_planned_work(RecordedPast past) {
  std::erase_if(past.causes, [&past](const RecordedCause& record) {
    const auto is_planned = [&](const std::string& alert_id) {
      return std::ranges::any_of(past.problems, [&](const alert::Problem& problem) {
        return problem.is_planned && problem.alert_id == alert_id &&
               record.overlaps(problem.since.value_or(past.at),
                               problem.until.value_or(WallTime::max()));
      });
    };
    return !record.alerts.empty() && std::ranges::all_of(record.alerts, is_planned);
  });
  std::erase_if(past.problems, [](const alert::Problem& problem) { return problem.is_planned; });
  return past;
}

}  // namespace

Explanation explain(const RecordedPast& recorded) {
  const auto past = without_planned_work(recorded);
  Explanation out;
  const auto& begins = past.first_value;
  out.searched_from =
      std::clamp<WallTime>(begins.value_or(past.from), past.at - kSearched, past.at);
  if (!begins || *begins > past.from + kLateBegin)
    out.history_begins = begins ? begins : past.history_begins;
  add_problems(past, out);
  auto records = past.causes;
  std::erase_if(records, [&past](const RecordedCause& record) {
    return !record.overlaps(past.at - kSearched, past.at + kReadAfter);
  });
  auto& all = out.occurrences = list_causes(records, out.problems, past.at);
  const auto changes = list_rises(records, past.at);
  all.insert(std::ranges::find(all, false, &Occurrence::is_of_problem), changes.begin(),
             changes.end());
  auto events = find_events(past);
  // Of too many events, the last ones are listed.
  const auto room = kMostFindings - std::min(kMostFindings, all.size());
  const auto omitted = static_cast<std::ptrdiff_t>(events.size() - std::min(events.size(), room));
  std::move(events.begin() + omitted, events.end(), std::back_inserter(all));
  for (std::size_t i = 0; i < all.size(); ++i) all[i].rank = i + 1;
  link_alerts(all);
  mark_shown(out);
  if (!out.problems.empty())
    out.summary = summary_of(out.problems.front());
  else if (all.empty() && out.earlier.empty())
    out.summary = nothing_found(past, out);
  else
    out.summary = "No problem was recorded at this time.";
  std::ranges::stable_sort(all, {}, &Occurrence::at);
  return out;
}

}  // namespace etcdmon::insight
