// top/detail/pages.hpp: answers of the monitor's API, which are the source of all that is
// shown.
#pragma once

#include <nlohmann/json.hpp>

#include "top/detail/history.hpp"

namespace etcdmon::top {

/// Null: not known.
struct Pages {
  nlohmann::json clusters;
  nlohmann::json monitors;  ///< the active one and its standbys
  nlohmann::json status;
  nlohmann::json members;
  nlohmann::json leader;
  nlohmann::json peers;
  nlohmann::json metrics;
  nlohmann::json limits;  ///< of the metrics
  nlohmann::json alerts;
  nlohmann::json acknowledgements;
  nlohmann::json incidents;
  nlohmann::json incident;  ///< the worst that is open, with its timeline
  nlohmann::json events;
  nlohmann::json maintenance;
  History history;
};

}  // namespace etcdmon::top
