// insight/incident/charts.hpp: the metrics and writes that show the cause of an incident.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "model/diagnosis.hpp"
#include "model/incident.hpp"
#include "model/metric.hpp"

namespace etcdmon::insight {

/// The metrics that a diagnosis of this kind rests on, the most telling first. Empty: none shows
/// it.
std::span<const model::Metric> metrics_behind(model::CauseKind kind);

struct IncidentChart {
  model::Metric metric{};
  std::string member{};    ///< name; empty: the cluster, or all members
  bool by_member = false;  ///< a line for each member, since the diagnosis compares them

  bool operator==(const IncidentChart&) const = default;
};

/// What the page of an incident draws, while it is open and as a post-mortem.
struct IncidentCharts {
  std::vector<IncidentChart> charts{};  ///< those of the cause, then those of the effect
  /// The incident, with a margin that shows the usual values.
  WallTime from{};
  std::optional<WallTime> to{};  ///< nullopt: it is open
  /// The writes that may have caused it. They end with its impact, since alerts resolve later.
  WallTime writes_from{};
  std::optional<WallTime> writes_to{};  ///< nullopt: it is open
  bool is_about_space = false;          ///< the size of the writes matters, and not their number
};

/// `last_end`: when the problem of the previous incident ended; the writes until then are its.
/// Pure.
IncidentCharts charts_of(const model::Incident& incident, WallTime now,
                         std::optional<WallTime> last_end = {});

}  // namespace etcdmon::insight
