// alert/problem/record/restored_alerts.hpp: what the evaluation continues with after a restart.
#pragma once

#include <utility>
#include <vector>

#include "alert/engine/engine_state.hpp"
#include "alert/problem/incident/incident_book.hpp"
#include "alert/problem/record/problem_book.hpp"

namespace etcdmon::alert {

struct RestoredAlerts {
  EngineState alerts{};
  IncidentBook incidents{};
  ProblemBook problems{};

  /// Call it once `alerts` is complete. Sets Alert::incident of all that fire.
  void continue_incidents(std::vector<IncidentRecord> open, Now now) {
    const auto joined = incidents.restore(std::move(open), problems.resume(alerts, now), now);
    for (const auto& [id, incident] : joined) alerts.at(id).alert.incident = incident;
  }
};

}  // namespace etcdmon::alert
