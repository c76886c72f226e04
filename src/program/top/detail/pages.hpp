// top/detail/pages.hpp: answers of the monitor's API, which are the source of all that is
// shown.
#pragma once

#include "openapi/answers.hpp"
#include "top/detail/history.hpp"

namespace etcdmon::top {

/// A page that is false is not known.
struct Pages {
  openapi::Clusters clusters;
  openapi::Monitors monitors;  ///< the active one and its standbys
  openapi::ClusterStatus status;
  openapi::Members members;
  openapi::Leader leader;
  openapi::Peers peers;
  openapi::CurrentMetrics metrics;
  openapi::Alerts alerts;
  openapi::Acknowledgements acknowledgements;
  openapi::Incidents incidents;
  openapi::IncidentStory incident;  ///< the worst that is open, with its timeline
  openapi::Events events;
  openapi::MaintenanceList maintenance;
  History history;
};

}  // namespace etcdmon::top
