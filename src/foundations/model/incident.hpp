// model/incident.hpp: alerts that have one cause.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "model/diagnosis.hpp"
#include "model/headline.hpp"
#include "model/outages.hpp"
#include "model/verdict.hpp"

namespace etcdmon::model {

/// What an incident means for applications: the level is that of its worst alert, the other fields
/// are of the alert that decides the headline.
struct IncidentEffect {
  Impact level = Impact::kNone;
  std::string rule;     ///< empty: unknown, since release 0.2.0 did not save it
  std::string subject;  ///< as in Alert
  std::optional<double> threshold;
  WallTime since;                     ///< when the problem began
  std::optional<WallTime> until;      ///< when it ended
  Duration paused{0};                 ///< how long it was over between `since` and `until`
  State member_state = State::kDown;  ///< as in Alert
  bool is_start_unobserved = false;   ///< as in Alert

  bool operator==(const IncidentEffect&) const = default;
};

/// What an operator wrote about an incident.
struct IncidentNote {
  WallTime at;
  std::string by;
  std::string text;           ///< of an acknowledgement also empty
  bool acknowledges = false;  ///< the comment of an acknowledgement
  /// The loss of data that its author accepted (see loss_id()); empty: none.
  std::string accepted_loss{};

  bool operator==(const IncidentNote&) const = default;
};

/// How long a cluster may still be unavailable in the period of its objective.
struct ErrorBudget {
  double left_seconds = 0;  ///< negative if it is exceeded
  double seconds = 0;
  double period_seconds = 0;

  bool operator==(const ErrorBudget&) const = default;
};

/// What the history says about an incident. It is saved with the incident, since the history is
/// deleted earlier.
struct IncidentAnalysis {
  Diagnosis cause;
  std::string ended_by;               ///< what happened before the problem ended; empty: not known
  std::optional<ErrorBudget> budget;  ///< when it ended
  /// Of the record that `cause` is from. Releases up to 0.5.0 did not save them.
  std::optional<WallTime> cause_since{};
  std::optional<WallTime> cause_until{};

  /// The cluster worked until the script of a restore stopped it.
  bool is_restore() const {
    return cause.kind == CauseKind::kChange && cause.culprit == culprits::kRestore;
  }
  bool operator==(const IncidentAnalysis&) const = default;
};

struct Incident {
  std::string id;       ///< `key` and the start: unique, also among incidents of the past
  std::string key;      ///< id of the alert that opened it; never changes
  std::string cluster;  ///< its alerts are all of this cluster
  std::string cause;    ///< id of the alert that explains the others
  std::string title;    ///< the summary of that alert when it fired or became more severe
  Severity severity = Severity::kInfo;  ///< the highest that any of its alerts has had
  /// When the earliest of its alerts became pending. Releases up to 0.3.0 did not save it.
  std::optional<WallTime> began_at{};
  WallTime started_at;               ///< when its first alert fired
  std::optional<WallTime> ended_at;  ///< when the last of its alerts was resolved
  std::vector<std::string> alerts;   ///< ids, in the order in which they joined
  IncidentEffect effect{};
  /// Also those that ended before an alert fired. nullopt: an earlier release did not save them.
  std::optional<Outages> outages = Outages{};
  std::vector<IncidentNote> notes{};           ///< the oldest first
  std::optional<IncidentAnalysis> analysis{};  ///< nullopt: not analysed yet
  std::int64_t expired_leases = 0;             ///< because the cluster was slow or unavailable
  /// As in Alert, for the problem of `effect` or for an outage.
  bool is_end_unobserved = false;

  /// Its lengths are lower bounds.
  bool has_blind_spot() const { return effect.is_start_unobserved || is_end_unobserved; }
  bool operator==(const Incident&) const = default;
};

}  // namespace etcdmon::model
