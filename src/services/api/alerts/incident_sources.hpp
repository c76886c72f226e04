// api/alerts/incident_sources.hpp: what incidents are read from.
#pragma once

#include "api/alerts/alerting.hpp"
#include "api/past/objectives.hpp"
#include "base/clock.hpp"
#include "interfaces/view_source.hpp"
#include "store/history/history_store.hpp"

namespace etcdmon::api {

/// Everything outlives its users.
struct IncidentSources {
  AlertService& alerts;
  const ObjectiveService& objectives;
  store::HistoryStore& log;
  bool keeps_metrics;  ///< `log` has metrics, and not only events
  const interfaces::ViewSource& views;
  const Clock& clock;
};

}  // namespace etcdmon::api
