#include "insight/explain/explain.hpp"

#include <algorithm>
#include <cctype>
#include <cmath>
#include <iterator>
#include <tuple>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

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
};

std::vector<RecordedCause> records_around(const RecordedPast& past) {
  std::vector<RecordedCause> records;
  std::ranges::copy_if(past.causes, std::back_inserter(records), [&past](const auto& record) {
    return record.overlaps(past.at - kSearched, past.at + kReadAfter);
  });
  return records;
}

// When the last alert, election or outage before the time in question began.
WallTime last_problem(const RecordedPast& past, const std::vector<Occurrence>& events) {
  auto last = past.from;
  for (const auto& event : events) {
    const bool is_problem = event.event_type == "alert_firing" ||
                            event.cause == model::CauseKind::kLeader ||
                            event.event_type == "member_down";
    for (const auto at : {event.at, event.until.value_or(event.at)}) {
      if (is_problem && at <= past.at) last = std::max(last, at);
    }
  }
  return last;
}

// The cause at the time in question; else one that was found just after it; else the one that ended
// last, unless another problem has begun since. nullptr: there is none.
const RecordedCause* main_cause(const RecordedPast& past, const std::vector<RecordedCause>& records,
                                WallTime last_problem_at) {
  const auto best_in = [&](WallTime from, WallTime to) {
    const auto weight = [&past](const RecordedCause& record) {
      return std::tuple(record.since >= past.at - kSearched, record.severity,
                        !model::is_symptom(record.diagnosis.kind), record.diagnosis.is_confident());
    };
    const RecordedCause* best = nullptr;
    for (const auto& record : records) {
      if (record.is_cause() && record.overlaps(from, to) &&
          (best == nullptr || weight(record) > weight(*best)))
        best = &record;
    }
    return best;
  };
  if (const auto* const found = best_in(past.at, past.at)) return found;
  if (const auto* const found = best_in(past.at, past.at + kValuesLag)) return found;
  auto last_end = past.from;
  for (const auto& record : records) {
    if (record.is_cause() && record.until && *record.until < past.at)
      last_end = std::max(last_end, *record.until);
  }
  if (last_problem_at > last_end + kValuesLag) return nullptr;
  return best_in(last_end - kValuesLag, last_end);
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
  }
  return fmt::format("{}{}: {}.", label, when, as_phrase(with_evidence(cause)));
}

Occurrence occurrence_of(const Listed& listed) {
  const auto& [record, times] = listed;
  const auto& cause = record.diagnosis;
  auto text = as_phrase(cause.text);
  if (record.is_cause()) text.insert(0, cause.is_confident() ? "diagnosed: " : "possible cause: ");
  if (times > 1)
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
    if (same == listed.end() || !record.is_cause()) {
      listed.push_back({record});
      continue;
    }
    ++same->times;
    auto& joined = same->record;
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

// Its sentence says more than the values that changed with it. nullptr: there is none.
const Occurrence* nearest_change_of_clients(const std::vector<Occurrence>& ranked, WallTime at) {
  const auto distance = [at](const Occurrence& each) {
    const auto end = each.until.value_or(each.event_type == "leases_expired" ? each.at : at);
    return std::chrono::abs(at - std::clamp(at, each.at, std::max(each.at, end)));
  };
  const Occurrence* nearest = nullptr;
  for (const auto& each : ranked) {
    const auto& type = each.event_type;
    if ((type == "writes_rose" || type == "reads_rose" || type == "leases_expired") &&
        (nearest == nullptr || distance(each) < distance(*nearest)))
      nearest = &each;
  }
  return nearest;
}

std::string summary_of_changes(const std::vector<Occurrence>& ranked, WallTime at) {
  if (const auto* const change = nearest_change_of_clients(ranked, at))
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
  const auto* const main = main_cause(past, records, last_problem(past, events));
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
  else
    out.summary = all.empty() ? nothing_found(past, out) : summary_of_changes(all, past.at);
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
