// alert/restored_alerts.hpp: what the evaluation continues with after a restart.
#pragma once

#include "alert/engine_state.hpp"
#include "alert/incident/incident_book.hpp"
#include "alert/problem/problem_book.hpp"

namespace etcdmon::alert {

struct RestoredAlerts {
  EngineState alerts{};
  IncidentBook incidents{};
  ProblemBook problems{};
};

}  // namespace etcdmon::alert
