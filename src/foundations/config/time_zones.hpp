// config/time_zones.hpp: time zones as users write them.
#pragma once

#include <string>

#include "base/time_zone.hpp"
#include "config/field.hpp"

namespace etcdmon::config {

/// As TimeZone::find(), with a suggestion for a misspelt name.
Result<TimeZone> find_time_zone(const std::string& name);

/// For an option with the name of a time zone; empty: none.
ValueError time_zone_error(const std::string& name);

/// Why `value` of the environment variable TZ is invalid. The C library would use UTC instead.
ValueError tz_error(const std::string& value);

}  // namespace etcdmon::config
