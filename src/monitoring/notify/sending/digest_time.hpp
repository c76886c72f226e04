// notify/sending/digest_time.hpp: the time of the day at which channels receive the digest.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "base/clock.hpp"
#include "base/result.hpp"
#include "base/time_zone.hpp"
#include "config/schema.hpp"

namespace etcdmon::notify {

/// "09:00" is minutes after midnight; "off" is nullopt. Errors: kInvalidArgument.
Result<std::optional<std::chrono::minutes>> parse_digest_time(std::string_view text);
config::ValueError digest_time_error(const std::string& text);

/// The latest moment until `now` with this time of the day.
WallTime last_digest_time(std::chrono::minutes time_of_day, const TimeZone& zone, WallTime now);

}  // namespace etcdmon::notify
