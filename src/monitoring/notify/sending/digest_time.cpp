#include "notify/sending/digest_time.hpp"

#include <fmt/format.h>

#include "base/calendar.hpp"

namespace etcdmon::notify {

Result<std::optional<std::chrono::minutes>> parse_digest_time(std::string_view text) {
  if (text == "off") return std::optional<std::chrono::minutes>();
  const auto time = parse_calendar_text(std::string(text), "%H:%M");
  if (!time)
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("\"{}\" is not a valid time of day: use 09:00, or off", text)};
  return std::optional(std::chrono::floor<std::chrono::minutes>(time->time_since_epoch()));
}

config::ValueError digest_time_error(const std::string& text) {
  const auto time = parse_digest_time(text);
  return time ? std::nullopt : config::ValueError(time.error().message);
}

WallTime last_digest_time(std::chrono::minutes time_of_day, const TimeZone& zone, WallTime now) {
  const auto today = std::chrono::floor<std::chrono::days>(zone.to_local(now));
  const auto time = zone.to_wall(today + time_of_day);
  // A day may have 23 or 25 hours.
  return time <= now ? time : zone.to_wall(today - std::chrono::days(1) + time_of_day);
}

}  // namespace etcdmon::notify
