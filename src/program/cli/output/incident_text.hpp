// cli/output/incident_text.hpp: an incident as text: what the dashboard's page of it shows.
#pragma once

#include <string>

#include "base/clock.hpp"
#include "base/time_zone.hpp"
#include "cli/output/screen.hpp"
#include "openapi/answers.hpp"

namespace etcdmon::cli {

/// Times are those of `zone`.
std::string incident_text(const openapi::IncidentStory& story, WallTime now, const TimeZone& zone,
                          Detail detail);

/// "Quorum is lost. All writes have failed since 01:48 UTC."
std::string headline_text(const openapi::Headline& sent, WallTime now = SystemClock{}.now().wall);

}  // namespace etcdmon::cli
