// alert/engine/engine_state.hpp: the alerts of one cluster, as they must survive a restart.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "alert/engine/end_evidence.hpp"
#include "alert/engine/step_key.hpp"
#include "alert/rules/rule.hpp"
#include "model/alert.hpp"
#include "model/diagnosis.hpp"

namespace etcdmon::alert {

/// The values of model::Alert::member_state.
inline constexpr std::array kSilentStates{model::State::kUnknown, model::State::kOutOfReach,
                                          model::State::kDown};

/// A value that can be copied and saved.
struct AlertRecord {
  static constexpr SteadyTime kNotHeld = SteadyTime::max();

  model::Alert alert;
  SteadyTime pending_since;
  SteadyTime last_found;  ///< when the condition last held, or was last known to hold
  SteadyTime last_true;  ///< as `last_found`, but by the values of the last minute if there are any
  Duration end_delay{0};  ///< how long `last_true` still moves after the end of the problem
  /// Since when the condition has held with at least this severity, by severity.
  std::array<SteadyTime, kSeverities> held_since{kNotHeld, kNotHeld, kNotHeld};
  model::Severity at_most = model::Severity::kCritical;  ///< as in the last Reading
  /// How long its findings have had each of kSilentStates. Even a dead member seems to work for a
  /// few seconds: until its peers notice, and between its start and the monitor's next attempt.
  std::array<Duration, kSilentStates.size()> time_by_state{};
  model::CauseKey first_cause{};      ///< the first confirmed one of its problem, after corrections
  std::optional<Now> paused_until{};  ///< unless the problem that has returned was identified
  /// When the monitor stopped, unless the problem was seen after its restart.
  std::optional<WallTime> unobserved_since{};
  StepKey step_key{};                   ///< of the next step of `alert`
  bool remembered = false;              ///< restored after a restart and not found since
  bool has_own_next = false;            ///< the last Finding had a next step
  Obstacle obstacle = Obstacle::kNone;  ///< while the problem of `alert` is hidden
  model::AlertPtr shown;  ///< `alert` as it was last published; null: it has changed since
};
using EngineState = std::map<std::string, AlertRecord>;  ///< by alert id
using IncidentIds = std::map<std::string, std::string>;  ///< by alert id

/// Id of an alert: 16 hex digits of a stable hash over cluster, rule and subject.
std::string fingerprint(std::string_view cluster, std::string_view rule, std::string_view subject);

/// The label `instance` of an alert whose rule sets none: "prod/m1", or "prod". Names and addresses
/// of members repeat between clusters.
std::string instance_label(std::string_view cluster, std::string_view subject);
/// Adds the configured labels of its cluster. Those that a user rule sets take precedence.
void add_cluster_labels(model::Alert& alert, const std::map<std::string, std::string>& labels);

}  // namespace etcdmon::alert
