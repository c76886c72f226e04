#include "insight/explain/explain.hpp"

#include <algorithm>
#include <cctype>
#include <cmath>
#include <iterator>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alert/cause/explains.hpp"
#include "alert/rules/reported.hpp"
#include "base/units.hpp"
#include "insight/explain/occurrences.hpp"
#include "insight/explain/signals.hpp"

namespace etcdmon::insight {

namespace {

using model::RecordedCause;
using std::chrono::minutes;

// With less, nothing is known to be usual.
constexpr minutes kLeastHistory{2};
constexpr std::size_t kMostFindings = 50;
// A shorter gap at the start of the history is not worth mentioning.
constexpr minutes kLateBegin{10};
constexpr std::size_t kMostChangesInSummary = 3;
constexpr std::size_t kMostChangesOfIncident = 4;
// Diagnoses and alerts read the values of a minute, so they begin and end up to this far apart.
constexpr std::chrono::seconds kValuesLag{75};

// A cause that comes and goes is listed once, from its first start to its last end.
struct Listed {
  RecordedCause record;
  int times = 1;
  bool was_corrected = false;
};

std::vector<RecordedCause> records_around(const RecordedPast& past) {
  std::vector<RecordedCause> records;
  std::ranges::copy_if(past.causes, std::back_inserter(records), [&past](const auto& record) {
    return record.overlaps(past.at - kSearched, past.at + kReadAfter);
  });
  return records;
}

std::string rough_duration(Duration duration) {
  return human_duration(std::max<Duration>(duration, std::chrono::seconds(1)));
}

// Without times of day: each client shows them in its own time zone.
std::string summary_of(const ExplainedProblem& problem) {
  const auto& cause = problem.cause;
  if (!cause.is_known()) return problem.text + " The cause is not known.";
  return fmt::format("{} {}: {}.", problem.text, label_of(cause.certainty), as_phrase(cause.text));
}

Occurrence occurrence_of(const Listed& listed) {
  const auto& [record, times, was_corrected] = listed;
  const auto& cause = record.diagnosis;
  auto text = as_phrase(cause.text);
  if (record.is_cause()) text.insert(0, cause.is_confident() ? "diagnosed: " : "possible cause: ");
  if (was_corrected)
    text += " (a first guess that was corrected later)";
  else if (times > 1)
    text += fmt::format(" ({} times{})", times, record.until ? ", now ended" : "");
  else if (record.until && record.is_end_known && !record.is_cause())
    text += fmt::format(" (ended within {})",
                        rough_duration(std::chrono::ceil<minutes>(*record.until - record.since)));
  else if (record.until && record.is_end_known)
    text += fmt::format(" (ended after {})", rough_duration(*record.until - record.since));
  else if (record.until)
    text += " (its end was not recorded)";
  return {.at = record.since,
          .cause = record.is_cause() ? cause.kind : model::CauseKind::kLoad,
          .member = cause.member,
          .text = std::move(text),
          .event_type = record.is_cause()           ? "cause_found"
                        : record.is_rise_of_reads() ? "reads_rose"
                                                    : "writes_rose",
          .certainty = record.is_cause() ? std::optional(cause.certainty) : std::nullopt,
          .until = record.until,
          .alerts = record.alerts};
}

// The index of the first problem with this cause; the number of problems: none has it.
std::size_t problem_caused_by(const RecordedCause& record,
                              const std::vector<ExplainedProblem>& problems) {
  const auto found = std::ranges::find_if(problems, [&record](const ExplainedProblem& problem) {
    return problem.cause.is_known() && problem.cause.key() == record.diagnosis.key();
  });
  return static_cast<std::size_t>(found - problems.begin());
}

// In the order of the problems that they explain.
std::vector<Occurrence> list_causes(const std::vector<RecordedCause>& records,
                                    const std::vector<ExplainedProblem>& problems) {
  std::vector<Listed> listed;
  for (const auto& record : records) {
    if (!record.is_cause()) continue;
    const auto same = std::ranges::find_if(listed, [&record](const Listed& one) {
      return one.record.diagnosis.key() == record.diagnosis.key();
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
    return problem_caused_by(one.record, problems);
  };
  std::ranges::stable_sort(listed, {}, place);
  std::vector<Occurrence> occurrences;
  for (const auto& one : listed)
    occurrences.emplace_back(occurrence_of(one)).is_of_problem = place(one) < problems.size();
  return occurrences;
}

// Of writes and reads, the nearest to `at` first.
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
  const auto* const rule = alert::find_rule(problem.rule);
  return type == "member_down" && problem.subject == event.member && rule != nullptr &&
         rule->topic == alert::Topic::kLostMember;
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

std::string summary_without_problem(const std::vector<Occurrence>& ranked, WallTime at) {
  const std::string_view none = "No problem was recorded at this time.";
  std::vector<std::string_view> changes;
  for (const auto& each : ranked) {
    if (each.until && *each.until < at) continue;
    const bool is_rise = each.event_type == "writes_rose" || each.event_type == "reads_rose";
    if (is_rise || each.deviation) changes.emplace_back(each.text);
    // The sentence of a rise says more than the values that changed with it.
    if (is_rise || changes.size() == kMostChangesInSummary) break;
  }
  return changes.empty() ? std::string(none)
                         : fmt::format("{} What changed most: {}.", none, fmt::join(changes, "; "));
}

std::string nothing_found(const RecordedPast& past, const Explanation& explanation) {
  if (!first_value(past) || past.at - first_value(past).value() < kLeastHistory) {
    return explanation.history_begins
               ? "The history does not go back far enough to explain this time."
               : "There is no history for this time.";
  }
  const auto searched = std::chrono::round<minutes>(past.at - explanation.searched_from);
  return fmt::format("Nothing unusual happened in the preceding {} min.", searched.count());
}

WallTime searched_from(const RecordedPast& past) {
  const auto start = std::clamp(first_value(past).value_or(past.from), past.from, past.at);
  return std::max<WallTime>(past.at - kSearched, past.at - (past.at - start) / 4);
}

std::string unit_name(ValueUnit unit) {
  switch (unit) {
    case ValueUnit::kNumber:
      return {};
    case ValueUnit::kSeconds:
      return "seconds";
    case ValueUnit::kBytes:
      return "bytes";
    case ValueUnit::kBytesPerSecond:
      return "bytes_per_second";
    case ValueUnit::kPerSecond:
      return "per_second";
    case ValueUnit::kShare:
      return "ratio";
  }
  return {};
}

model::CauseEvidence evidence_of(const Occurrence& value, const Deviation& deviation) {
  const auto& signal = *std::ranges::find(signals(), deviation.metric, &Signal::metric);
  std::string name(signal.name);
  name.front() = static_cast<char>(std::toupper(static_cast<unsigned char>(name.front())));
  return {.text = value.member.empty() ? name : fmt::format("{} of {}", name, value.member),
          .metric = std::string(name_of(signal.metric)),
          .member = value.member,
          .before = deviation.usual,
          .now = deviation.value,
          .unit = unit_name(signal.unit),
          .at = value.at};
}

}  // namespace

std::optional<WallTime> first_value(const RecordedPast& past) {
  std::optional<WallTime> first;
  for (const auto& series : past.series) {
    const auto found =
        std::ranges::find_if(series.values, [](double value) { return !std::isnan(value); });
    if (found == series.values.end()) continue;
    const auto at = past.from + (found - series.values.begin()) * series.step;
    first = first ? std::min(*first, at) : at;
  }
  return first;
}

std::vector<NeededMetric> needed_metrics() {
  std::vector<NeededMetric> needed;
  for (const auto& signal : signals())
    needed.push_back({signal.metric, signal.step, signal.of_members});
  return needed;
}

Explanation explain(const RecordedPast& past) {
  Explanation out;
  const auto begins = first_value(past);
  out.searched_from = searched_from(past);
  if (!begins) {
    out.history_begins = past.history_begins;
  } else if (*begins > past.from + kLateBegin) {
    out.history_begins = begins;
  }
  add_problems(past, out);
  const auto records = records_around(past);
  auto& all = out.occurrences = list_causes(records, out.problems);
  auto changes = list_rises(records, past.at);
  std::ranges::move(find_deviations(past, out.searched_from), std::back_inserter(changes));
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
    out.summary = summary_without_problem(all, past.at);
  std::ranges::stable_sort(all, {}, &Occurrence::at);
  return out;
}

std::vector<model::CauseEvidence> largest_changes(const RecordedPast& past, WallTime since) {
  std::vector<model::CauseEvidence> changes;
  for (const auto& record : past.causes) {
    if (record.is_cause() || !record.overlaps(since, past.at + kValuesLag)) continue;
    auto text = record.diagnosis.text;
    if (text.ends_with('.')) text.pop_back();
    changes.push_back({.text = std::move(text), .at = record.since});
  }
  for (const auto& value : find_deviations(past, searched_from(past))) {
    if (changes.size() < kMostChangesOfIncident && value.at >= since &&
        value.at <= past.at + kValuesLag)
      changes.push_back(evidence_of(value, *value.deviation));
  }
  return changes;
}

}  // namespace etcdmon::insight
