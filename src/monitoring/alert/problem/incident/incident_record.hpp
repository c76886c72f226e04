// alert/problem/incident/incident_record.hpp: an incident as the evaluation hands it on, and as it
// is saved.
#pragma once

#include <chrono>

#include "model/incident.hpp"
#include "promql/label_matcher.hpp"

namespace etcdmon::alert {

/// The same kind of problem continues an incident if it fires this soon after the end.
inline constexpr std::chrono::minutes kIncidentReopens{10};

struct IncidentRecord {
  model::Incident incident;
  /// The labels of the alert that opened it. They decide its group of messages.
  promql::Labels opened_by;

  bool operator==(const IncidentRecord&) const = default;
};

}  // namespace etcdmon::alert
