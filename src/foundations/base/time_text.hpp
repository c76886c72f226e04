// base/time_text.hpp: prints times so that parse_time() reads them as the same time in any zone.
#pragma once

#include <string>

#include "base/clock.hpp"
#include "base/time_zone.hpp"

namespace etcdmon {

/// RFC 3339 with as many digits as the time has, for a time that selects a state:
/// "2026-03-02T03:12:44.120375Z". to_rfc3339() rounds down, and may select the state before.
std::string exact_time(WallTime time);
/// The same for people, in a zone: "2026-03-01 22:12:44 -05:00".
std::string exact_time(WallTime time, const TimeZone& zone);

/// For sentences, to the minute: "14:32 UTC-5" today, otherwise "2026-03-01 14:32 UTC-5".
std::string brief_time(WallTime time, WallTime now, const TimeZone& zone);
/// "UTC", "UTC-5" or "UTC+5:30".
std::string zone_text(WallTime time, const TimeZone& zone);

/// How a typed time was understood: "2026-03-02 03:12:00 UTC (2026-03-01 22:12:00 -05:00 local
/// time), 23 h ago".
std::string explain_time(WallTime time, WallTime now, const TimeZone& local);

}  // namespace etcdmon
