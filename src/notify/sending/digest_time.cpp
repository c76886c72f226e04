#include "notify/sending/digest_time.hpp"

#include <ctime>

#include <fmt/format.h>

namespace etcdmon::notify {

Result<std::optional<std::chrono::minutes>> parse_digest_time(std::string_view text) {
  if (text == "off") return std::optional<std::chrono::minutes>();
  const std::string copy(text);
  std::tm time{};
  const char* const rest = ::strptime(copy.c_str(), "%H:%M", &time);
  if (rest == nullptr || *rest != '\0')
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("\"{}\" is not a valid time of day: use 09:00, or off", text)};
  return std::optional(std::chrono::minutes(time.tm_hour * 60 + time.tm_min));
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
