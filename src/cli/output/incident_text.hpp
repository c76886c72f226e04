// cli/output/incident_text.hpp: an incident as text: what the dashboard's page of it shows.
#pragma once

#include <string>

#include <nlohmann/json.hpp>

#include "base/clock.hpp"
#include "base/time_zone.hpp"

namespace etcdmon::cli {

/// `story`: the response of /api/v1/incidents/{id}. Times are those of `zone`.
std::string incident_text(const nlohmann::json& story, WallTime now, const TimeZone& zone);

/// "Quorum is lost. All writes have failed since 01:48.", from the member `headline`.
std::string headline_text(const nlohmann::json& object, WallTime now);

}  // namespace etcdmon::cli
