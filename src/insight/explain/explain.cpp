#include "insight/explain/explain.hpp"

#include <algorithm>
#include <cctype>
#include <cmath>
#include <iterator>
#include <tuple>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alert/cause/leading_cause.hpp"
#include "alert/headline/headline.hpp"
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
// A diagnosis needs some pages of metrics.
constexpr std::chrono::seconds kFoundAtOnce{30};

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

// When the last cause before the time in question ended; nullopt: none did.
std::optional<WallTime> last_end_of(const std::vector<RecordedCause>& records, WallTime at) {
  std::optional<WallTime> last;
  for (const auto& record : records) {
    if (record.is_cause() && record.until && *record.until < at)
      last = std::max(last, record.until);
  }
  return last;
}

// Whether an alert, election or outage began between `after` and the time in question.
bool has_problem_after(const std::vector<Occurrence>& events, WallTime after, WallTime at) {
  return std::ranges::any_of(events, [&](const Occurrence& event) {
    const bool is_problem = event.event_type == "alert_firing" ||
                            event.cause == model::CauseKind::kLeader ||
                            event.event_type == "member_down";
    const auto is_between = [&](WallTime time) { return time > after && time <= at; };
    return is_problem && (is_between(event.at) || is_between(event.until.value_or(event.at)));
  });
}

// The requests that failed between some time and the time in question.
struct FailedRequests {
  std::optional<WallTime> last{};  ///< nullopt: none did
  double highest_share = 0;
};

FailedRequests failed_requests_since(const RecordedPast& past, WallTime since) {
  constexpr double kLeastFailedShare = 0.01;
  FailedRequests failed;
  for (const auto& series : past.series) {
    if (series.metric != model::Metric::kErrorRatio) continue;
    auto at = past.from;
    for (std::size_t i = 0; i < series.values.size() && at <= past.at; ++i, at += series.step) {
      if (at >= since && series.values[i] > kLeastFailedShare) {
        failed.last = std::max(failed.last, std::optional(at));
        failed.highest_share = std::max(failed.highest_share, series.values[i]);
      }
    }
  }
  return failed;
}

// The newest point may be missing yet.
bool fails_requests_at_the_time(const RecordedPast& past) {
  return failed_requests_since(past, past.from).last > past.at - std::chrono::seconds(30);
}

// What an explanation begins with.
struct Lead {
  const RecordedCause* cause = nullptr;
  /// Without a cause: how requests have suffered since the last one ended.
  std::optional<Occurrence> problem{};
};

// The cause at the time in question; else one that was found just after it; else the one that ended
// last, unless another problem has begun since.
Lead find_lead(const RecordedPast& past, const std::vector<RecordedCause>& records,
               const std::vector<Occurrence>& events, WallTime searched_from) {
  for (const auto to : {past.at, WallTime(past.at + kValuesLag)}) {
    if (const auto* const found = alert::leading_cause(records, {.from = past.at, .to = to}))
      return {found};
  }
  const auto last_end = last_end_of(records, past.at);
  if (!last_end) return {};
  if (has_problem_after(events, *last_end + kValuesLag, past.at)) {
    return {.problem = fails_requests_at_the_time(past) ? find_pending_problem(past, *last_end)
                                                        : std::nullopt};
  }
  auto problem = find_new_deviation(past, searched_from, *last_end);
  if (!problem) problem = find_pending_problem(past, *last_end);
  if (problem) return {.problem = std::move(problem)};
  const auto* const last =
      alert::leading_cause(records, {.from = *last_end - kValuesLag, .to = *last_end});
  // It does not explain failures that began before it and outlasted it.
  problem = find_pending_problem(past, past.at - kSearched);
  if (last != nullptr && problem && problem->at < last->since - kValuesLag &&
      failed_requests_since(past, past.from).last > last_end)
    return {.problem = std::move(problem)};
  return {last};
}

std::string rough_duration(Duration duration) {
  return human_duration(std::max<Duration>(duration, std::chrono::seconds(1)));
}

std::string with_evidence(const model::Diagnosis& cause) {
  return cause.evidence.empty() ? cause.text
                                : fmt::format("{} {}.", cause.text, cause.evidence.front().text);
}

// Without times of day: each client shows them in its own time zone.
std::string summary_of_cause(const RecordedCause& record, WallTime at) {
  const auto& cause = record.diagnosis;
  const auto* const label = cause.is_confident() ? "Most likely root cause" : "Possible cause";
  std::string when;
  if (record.until && *record.until < at) {
    const auto before = rough_duration(at - *record.until);
    when = record.is_end_known ? fmt::format(" (ended {} earlier)", before)
                               : fmt::format(" (last seen {} earlier)", before);
  } else if (record.since > at + kFoundAtOnce) {
    when = fmt::format(" (found {} later)", rough_duration(record.since - at));
  }
  return fmt::format("{}{}: {}.", label, when, as_phrase(with_evidence(cause)));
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

// `main` first, and the rises of writes last: of those, the nearest to `at` first.
std::vector<Occurrence> list_records(const std::vector<RecordedCause>& records,
                                     const RecordedCause* main, WallTime at) {
  std::vector<Listed> listed;
  for (const auto& record : records) {
    const auto same =
        std::ranges::find(listed, record.diagnosis.statement(),
                          [](const Listed& one) { return one.record.diagnosis.statement(); });
    const bool was_corrected = alert::correction_of(record, records) != nullptr;
    if (same == listed.end() || !record.is_cause()) {
      listed.push_back({.record = record, .was_corrected = was_corrected});
      continue;
    }
    ++same->times;
    same->was_corrected = same->was_corrected && was_corrected;
    auto& joined = same->record;
    // The same cause may have had another culprit before.
    if (&record == main) joined.diagnosis.text = record.diagnosis.text;
    joined.until = record.until;
    joined.diagnosis.certainty = std::max(joined.diagnosis.certainty, record.diagnosis.certainty);
    joined.alerts.insert(joined.alerts.end(), record.alerts.begin(), record.alerts.end());
  }
  std::ranges::stable_sort(listed, {}, [main, at](const Listed& one) {
    const bool is_main =
        main != nullptr && one.record.diagnosis.statement() == main->diagnosis.statement();
    const auto& record = one.record;
    const auto nearest =
        std::clamp(at, record.since, std::max(record.since, record.until.value_or(at)));
    const auto distance = std::chrono::abs(at - nearest);
    return std::tuple(!is_main, !record.is_cause(),
                      record.is_cause() ? WallTime::duration() : distance);
  });
  std::vector<Occurrence> occurrences;
  std::ranges::transform(listed, std::back_inserter(occurrences), &occurrence_of);
  return occurrences;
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

// The text of a problem is that of its start, so it must not read as the present.
std::string summary_of_problem(const Occurrence& problem, const RecordedPast& past) {
  const auto failed = failed_requests_since(past, problem.at - kFoundAtOnce);
  std::string when;
  if (failed.last && !fails_requests_at_the_time(past))
    when = fmt::format(" (ended {} earlier)", rough_duration(past.at - *failed.last));
  else if (past.at - problem.at > kValuesLag)
    when = fmt::format(" (began {} earlier)", rough_duration(past.at - problem.at));
  auto text =
      fmt::format("No cause was diagnosed for the latest problem{}: {}.", when, problem.text);
  // A pending alert quotes an average that is mostly of the time before the failures.
  if (failed.last && problem.event_type == "alert_pending")
    text += fmt::format(" At the peak, {} of the cluster's requests failed.",
                        human_percent(100 * failed.highest_share));
  return text;
}

bool has_harmed_requests_after(const RecordedPast& past, WallTime after) {
  return after < past.at &&
         (fails_requests_at_the_time(past) ||
          std::ranges::any_of(
              past.events,
              [&](const store::EventLogEntry& event) {
                return event.type == "alert_firing" && event.at > after && event.at <= past.at &&
                       alert::impact_of(event.subject, {}) > model::Impact::kNone;
              }));
}

// Its sentence says more than the values that changed with it, but nothing about a later problem.
// nullptr: there is none.
const Occurrence* nearest_change_of_clients(const std::vector<Occurrence>& ranked,
                                            const RecordedPast& past) {
  const Occurrence* nearest = nullptr;
  auto least_distance = WallTime::duration::max();
  for (const auto& each : ranked) {
    const bool is_rise = each.event_type == "writes_rose" || each.event_type == "reads_rose";
    if (!is_rise && each.event_type != "leases_expired") continue;
    const auto end = std::max(each.at, each.until.value_or(is_rise ? past.at : each.at));
    const auto distance = std::chrono::abs(past.at - std::clamp(past.at, each.at, end));
    if (distance >= least_distance ||
        has_harmed_requests_after(past, is_rise ? end + kValuesLag : end))
      continue;
    nearest = &each;
    least_distance = distance;
  }
  return nearest;
}

std::string summary_of_changes(const std::vector<Occurrence>& ranked, const RecordedPast& past) {
  if (const auto* const change = nearest_change_of_clients(ranked, past))
    return fmt::format("No cause was diagnosed. What changed most: {}.", change->text);
  std::vector<std::string_view> changes;
  const Occurrence* last_event = nullptr;
  for (const auto& each : ranked) {
    if (each.certainty) continue;
    if (!each.deviation)
      last_event = &each;
    else if (changes.size() < kMostChangesInSummary)
      changes.emplace_back(each.text);
  }
  if (!changes.empty())
    return fmt::format("No cause was diagnosed. What changed most: {}.", fmt::join(changes, "; "));
  if (last_event == nullptr) return "No cause was diagnosed for this time.";
  return fmt::format("No cause was diagnosed. The last event: {}.", last_event->text);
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
  const auto records = records_around(past);
  auto events = find_events(past);
  const auto lead = find_lead(past, records, events, out.searched_from);
  const auto* const main = lead.cause;
  auto& all = out.occurrences = list_records(records, main, past.at);
  std::ranges::move(find_deviations(past, out.searched_from), std::back_inserter(all));
  // Of too many events, the last ones are listed.
  const auto room = kMostFindings - std::min(kMostFindings, all.size());
  const auto omitted = static_cast<std::ptrdiff_t>(events.size() - std::min(events.size(), room));
  std::move(events.begin() + omitted, events.end(), std::back_inserter(all));
  for (std::size_t i = 0; i < all.size(); ++i) all[i].rank = i + 1;
  link_alerts(all);
  if (main != nullptr)
    out.summary = summary_of_cause(*main, past.at);
  else if (lead.problem)
    out.summary = summary_of_problem(*lead.problem, past);
  else
    out.summary = all.empty() ? nothing_found(past, out) : summary_of_changes(all, past);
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
