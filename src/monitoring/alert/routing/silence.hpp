// alert/routing/silence.hpp: silences and acknowledgements of operators.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "model/headline.hpp"
#include "model/verdict.hpp"
#include "promql/label_matcher.hpp"

namespace etcdmon::alert {

/// No message is sent for alerts that match, from `starts_at` until `ends_at`, except the resolved
/// messages of alerts that were sent before. A maintenance window is a silence for a whole cluster.
struct Silence {
  std::string id;                              ///< set by the router
  std::vector<promql::LabelMatcher> matchers;  ///< never empty
  WallTime starts_at;
  WallTime ends_at;
  std::string created_by;
  std::string comment;

  bool active(WallTime at) const { return starts_at <= at && at < ends_at; }
};

/// Stops reminders and the escalation of an alert and of its incident. It ends with the last alert
/// of the same problem or at `until`, and does not cover alerts with a worse impact.
struct Acknowledgement {
  std::string alert_id;
  std::string by;
  std::string comment;
  WallTime at;
  std::optional<WallTime> until;
  /// Of the incident and of the alert, when it was acknowledged. nullopt: as now; release 0.2.0 did
  /// not save them.
  std::optional<model::Impact> impact{};
  std::optional<model::Severity> severity{};

  bool active(WallTime now) const { return !until || now < *until; }
};

}  // namespace etcdmon::alert
