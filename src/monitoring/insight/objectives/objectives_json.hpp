// insight/objectives/objectives_json.hpp: the objectives of a cluster as JSON, for the API.
#pragma once

#include <string>
#include <string_view>

#include "insight/objectives/service_level.hpp"
#include "insight/objectives/settings.hpp"

namespace etcdmon::insight {

/// An object with the budgets and the days of the period.
std::string objectives_json(std::string_view cluster, const ServiceLevel& level,
                            const ObjectiveSettings& objective, WallTime now);

}  // namespace etcdmon::insight
