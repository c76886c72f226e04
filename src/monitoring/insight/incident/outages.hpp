// insight/incident/outages.hpp: each time without writes in an incident, with its own cause. Pure.
#pragma once

#include <optional>
#include <vector>

#include "base/clock.hpp"
#include "insight/incident/facts.hpp"
#include "model/diagnosis.hpp"
#include "model/incident.hpp"

namespace etcdmon::insight {

struct ExplainedOutage {
  WallTime since{};
  std::optional<WallTime> until{};  ///< nullopt: writes still fail
  model::Diagnosis cause{};         ///< may be unknown
};

/// The oldest first.
std::vector<ExplainedOutage> outages_of(const model::Incident& incident,
                                        const IncidentRecords& records);

}  // namespace etcdmon::insight
