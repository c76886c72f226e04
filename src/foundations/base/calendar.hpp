// base/calendar.hpp: calendar dates without the C library, whose range depends on the platform.
#pragma once

#include <chrono>
#include <cstdint>
#include <ctime>
#include <optional>
#include <string>

namespace etcdmon {

/// Like gmtime(), for the years -32767 to 32767.
std::tm calendar_time(std::int64_t unix_time);
/// Its inverse, like timegm().
std::chrono::sys_seconds from_calendar(const std::tm& parts);
/// Like strftime(), up to 63 characters. "%-d" is the day without a leading zero.
std::string calendar_text(std::chrono::local_seconds time, std::string format);
/// Like strptime() for a whole text, in UTC. Missing parts are those of 1970-01-01 00:00.
std::optional<std::chrono::sys_seconds> parse_calendar_text(const std::string& text,
                                                            const char* format);

}  // namespace etcdmon
