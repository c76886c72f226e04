// insight/incident/facts.hpp: the timeline that people read: one line for each fact. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "alert/problem/problem.hpp"
#include "base/clock.hpp"
#include "insight/incident/failures.hpp"
#include "insight/incident/timeline.hpp"
#include "model/incident.hpp"
#include "model/recorded_cause.hpp"

namespace etcdmon::insight {

/// An event, an alert and a diagnosis may all report that a member is down, and each of them
/// reports its end too. A fact is what they have in common: one statement, with a start and an end.
struct IncidentFact {
  enum class Kind : std::uint8_t {
    kImpact,  ///< the problem of the headline
    kProblem,
    kCause,
    kEvent,
    kNotification,
    kAcknowledgement,  ///< `text` is the comment
    kNote,
  };
  enum class End : std::uint8_t {
    kNone,  ///< it happened at one moment
    kEnded,
    kOngoing,
    kUnknown,  ///< it is over, or was no longer observed
  };

  WallTime since{};
  End end = End::kNone;
  std::optional<WallTime> until{};   ///< set if `end` is kEnded
  bool is_to_the_minute = false;     ///< the seconds of its times are not known
  bool is_start_unobserved = false;  ///< it began at `since` or earlier
  Kind kind = Kind::kEvent;
  model::Severity severity = model::Severity::kInfo;
  std::string text{};
  std::string by{};  ///< of notes and acknowledgements: the user
};
std::string_view name_of(IncidentFact::Kind kind);  ///< "impact"
std::string_view name_of(IncidentFact::End end);    ///< "ongoing"

/// What was recorded around an incident, apart from its IncidentLogs.
struct IncidentRecords {
  std::vector<alert::Problem> problems{};      ///< of its cluster, the oldest first
  std::vector<model::RecordedCause> causes{};  ///< the oldest first
  std::vector<FailedRequests> failures{};
};

/// What ended earlier than this before the first sign of an incident is not among its facts.
inline constexpr std::chrono::minutes kFactsBefore{5};

/// The oldest first.
std::vector<IncidentFact> facts_of(const model::Incident& incident, const IncidentLogs& logs,
                                   const IncidentRecords& records);

}  // namespace etcdmon::insight
