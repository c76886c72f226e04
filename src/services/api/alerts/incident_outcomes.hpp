// api/alerts/incident_outcomes.hpp: saves with each incident what ended it and the error budget at
// that time, since the history is deleted earlier.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "api/alerts/incident_sources.hpp"
#include "async/task.hpp"
#include "model/incident.hpp"

namespace etcdmon::api {

/// Reads the history once after the end of each incident.
///
/// Threads:  the loop only.
/// Lifetime: outlives the loop's last run(); the references outlive it.
class IncidentOutcomes {
 public:
  explicit IncidentOutcomes(const IncidentSources& sources) : sources_(sources) {}

  /// Until it is cancelled.
  Task<> run();
  /// Saves all outcomes that are due.
  Task<> step();

 private:
  Task<> save_outcome(model::Incident incident);

  IncidentSources sources_;
  std::map<std::string, WallTime> saved_;  ///< the ends that have an outcome, by incident
  std::uint64_t seen_version_ = 0;         ///< of the incidents, at the last look at all
  WallTime next_due_ = WallTime::min();    ///< of those incidents, if they do not change
};

}  // namespace etcdmon::api
