// insight/explain/explain.hpp: the problems at a time with their causes, and what changed.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "alert/headline/problem.hpp"
#include "base/clock.hpp"
#include "insight/incident/failures.hpp"
#include "model/diagnosis.hpp"
#include "model/metric.hpp"
#include "model/recorded_cause.hpp"
#include "store/history/events.hpp"

namespace etcdmon::insight {

/// Values of one metric at a regular distance; NaN: missing.
struct RecordedSeries {
  model::Metric metric = model::Metric::kUp;
  std::string member;  ///< name; empty: the cluster
  std::chrono::seconds step{10};
  std::vector<double> values;
};

struct KnownCertificate {
  std::string member;
  WallTime expires;
};

/// What is known of the hours before the time in question, and of the minutes after it.
struct RecordedPast {
  WallTime at;    ///< the time in question
  WallTime from;  ///< of the first value of each series
  std::vector<RecordedSeries> series;
  std::vector<store::EventLogEntry> events;  ///< in any order
  std::vector<KnownCertificate> certificates;
  std::optional<WallTime> history_begins;      ///< if `series` has no values
  std::vector<model::RecordedCause> causes{};  ///< the oldest first
  std::vector<alert::Problem> problems{};      ///< see recorded_problems()
  std::vector<FailedRequests> failures{};
};
/// Of all series; nullopt: there are no values.
std::optional<WallTime> first_value(const RecordedPast& past);

/// Read from the history before and after the time in question.
inline constexpr std::chrono::minutes kReadBefore{180};
inline constexpr std::chrono::minutes kReadAfter{5};
/// An explanation covers this time before the time in question. Values are searched only in the
/// last quarter of a shorter history, since what was earlier must show what is usual.
inline constexpr std::chrono::minutes kSearched{30};

/// A metric that an explanation needs.
struct NeededMetric {
  model::Metric metric = model::Metric::kUp;
  std::chrono::seconds step{10};
  bool of_members = false;  ///< false: the cluster's value
};
std::vector<NeededMetric> needed_metrics();
/// The types of events that it needs.
std::vector<std::string> needed_events();

/// A value that left its usual range.
struct Deviation {
  model::Metric metric = model::Metric::kUp;
  double usual = 0;     ///< median of the time before
  double value = 0;     ///< the furthest from it
  double surprise = 0;  ///< how far, in multiples of the usual variation
};

/// A recorded cause, an event or an unusual value.
struct Occurrence {
  WallTime at{};             ///< when it began
  model::CauseKind cause{};  ///< what it concerns; only with a `certainty` is it a cause
  std::string member{};      ///< name; empty: the cluster
  std::string text{};        ///< "p99 fsync time of m1 rose from 3 ms to 0.26 s"
  /// The causes of the problems, what changed most, the other recorded causes, and then the events.
  std::size_t rank = 0;
  std::size_t explained_by = 0;          ///< of an alert: the rank of its recorded cause; 0: none
  std::optional<Deviation> deviation{};  ///< nullopt: an event
  std::string event_type{};              ///< of an event in the event log; else empty
  std::optional<model::Certainty> certainty{};  ///< of a recorded cause
  /// Of a recorded cause or rise of writes that is over. Of a repeated event: the last one.
  std::optional<WallTime> until{};
  std::vector<std::string> alerts{};  ///< ids of the alerts that it stands for, or that it explains
  bool is_of_problem = false;         ///< it is a listed problem, or the cause of one
};

struct ExplainedProblem {
  std::string text{};  ///< "m2 of prod is down."
  std::string rule{};  ///< empty: only a diagnosis shows it
  std::string subject{};
  model::Severity severity = model::Severity::kWarning;
  WallTime since{};
  std::optional<WallTime> until{};    ///< nullopt: it lasts; `since`: a sudden loss
  model::Diagnosis cause{};           ///< may be unknown
  std::vector<std::string> alerts{};  ///< ids of those that report it
};

struct Explanation {
  std::string summary;  ///< the first problem with its cause
  std::vector<ExplainedProblem>
      problems;                           ///< at the time in question, in the order of the headline
  std::vector<ExplainedProblem> earlier;  ///< ended in the kSearched before it; the oldest first
  std::vector<Occurrence> occurrences;    ///< in the order of time
  WallTime searched_from;                 ///< of the values; what was earlier is usual
  std::optional<WallTime> history_begins;  ///< set if it is later than the history that was needed
};

/// Pure. It shows the problems and causes that were recorded, and neither chooses nor concludes
/// one.
Explanation explain(const RecordedPast& past);

/// The few changes that were largest from `since` on, for a problem without a recorded cause.
std::vector<model::CauseEvidence> largest_changes(const RecordedPast& past, WallTime since);

}  // namespace etcdmon::insight
