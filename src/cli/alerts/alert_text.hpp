// cli/alerts/alert_text.hpp: alerts as text.
#pragma once

#include <string>

#include <nlohmann/json.hpp>

#include "base/clock.hpp"
#include "base/time_zone.hpp"

namespace etcdmon::cli {

/// Adds `acknowledged_by` and `silenced_by` to each alert; null if there is no acknowledgement or
/// silence.
void add_handling(nlohmann::json& alerts, const nlohmann::json& acknowledged,
                  const nlohmann::json& silences);

/// The output of `alerts list`: one line for each alert, followed by its summary and
/// acknowledgement, the most severe first.
std::string alerts_text(const nlohmann::json& alerts, WallTime now);

/// The output of `alerts show`: the current state, then the events, the oldest first.
std::string story_text(const nlohmann::json& story, WallTime now, const TimeZone& zone);

}  // namespace etcdmon::cli
