// insight/explain/explain.hpp: the problems at a time with their causes, and what changed.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "alert/cause/observations.hpp"
#include "alert/problem/problem.hpp"
#include "base/clock.hpp"
#include "insight/incident/failures.hpp"
#include "model/diagnosis.hpp"
#include "model/recorded_cause.hpp"
#include "store/history/events.hpp"

namespace etcdmon::insight {

struct KnownCertificate {
  std::string member;
  WallTime expires;
};

/// What is known of the hours before the time in question, and of the minutes after it.
struct RecordedPast {
  WallTime at;                          ///< the time in question
  WallTime from;                        ///< events and values were read from here on
  std::optional<WallTime> first_value;  ///< of the metrics since `from`; nullopt: there are none
  std::vector<store::EventLogEntry> events;  ///< in any order
  std::vector<KnownCertificate> certificates;
  std::optional<WallTime> history_begins;      ///< if there is no `first_value`
  std::vector<model::RecordedCause> causes{};  ///< the oldest first
  std::vector<alert::Problem> problems{};      ///< see recorded_problems()
  std::vector<FailedRequests> failures{};
  bool has_seconds = false;  ///< `at` was typed with seconds, so 03:12:00 is not a whole minute
};

/// Read from the history before and after the time in question.
inline constexpr std::chrono::minutes kReadBefore{180};
inline constexpr std::chrono::minutes kReadAfter{5};
/// An explanation covers this time before the time in question.
inline constexpr std::chrono::minutes kSearched{30};

/// The types of events that an explanation needs.
std::vector<std::string> needed_events();

/// A recorded cause, a recorded observation or an event.
struct Occurrence {
  WallTime at{};             ///< when it began
  model::CauseKind cause{};  ///< what it concerns; only with a `certainty` is it a cause
  std::string member{};      ///< name; empty: the cluster
  std::string text{};        ///< "the leader changed 5 times"
  /// The causes of the problems, the observations, the other recorded causes, and then the events.
  std::size_t rank = 0;
  std::size_t explained_by = 0;  ///< of an alert: the rank of its recorded cause; 0: none
  std::string event_type{};      ///< of an event in the event log; else empty
  std::optional<model::Certainty> certainty{};  ///< of a recorded cause
  /// Of a recorded cause or observation that is over. Of a repeated event: the last one.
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
  std::optional<WallTime> until{};         ///< nullopt: it lasts; `since`: a sudden loss
  model::Diagnosis cause{};                ///< may be unknown
  std::vector<std::string> alerts{};       ///< ids of those that report it
  alert::SideObservations observations{};  ///< if the cause is not known
  std::string past_text{};                 ///< "m2 was down for 40 s."; empty: it lasts
  std::size_t rank = 0;                    ///< in its list: 1 is the worst, or the newest of those
  /// The position in its list of the problem whose entry also covers this one; nullopt: its own.
  std::optional<std::size_t> shown_with{};
};

struct Explanation {
  std::string summary;  ///< the first problem with its cause
  std::vector<ExplainedProblem>
      problems;                           ///< at the time in question, in the order of the headline
  std::vector<ExplainedProblem> earlier;  ///< ended in the kSearched before it; the oldest first
  std::vector<Occurrence> occurrences;    ///< in the order of time
  WallTime searched_from;                 ///< kSearched before it, or where the history begins
  std::optional<WallTime> history_begins;  ///< set if it is later than the history that was needed
};

/// Pure. It shows the problems and causes that were recorded, and neither chooses nor concludes
/// one.
Explanation explain(const RecordedPast& recorded);

}  // namespace etcdmon::insight
