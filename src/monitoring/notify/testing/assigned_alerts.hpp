// notify/testing/assigned_alerts.hpp: for tests that construct the events and the state of an
// engine: the incidents that the evaluation would choose.
#pragma once

#include <vector>

#include "alert/problem/record/restored_alerts.hpp"

namespace etcdmon::notify {

/// Sets Alert::incident in `events` and `state`, and returns the changed incidents.
inline std::vector<alert::IncidentRecord> assign_incidents(alert::IncidentBook& book,
                                                           alert::ProblemBook& problems,
                                                           std::vector<model::AlertEvent>& events,
                                                           alert::EngineState& state, Now now) {
  for (const auto& [id, incident] : book.step(problems.follow(events, state, now), events, now))
    state.at(id).alert.incident = incident;
  return book.take_changes();
}

}  // namespace etcdmon::notify
