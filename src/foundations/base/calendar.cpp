#include "base/calendar.hpp"

#include <array>
#include <chrono>
#include <cstdint>
#include <ctime>
#include <optional>
#include <string>

#include <absl/time/time.h>

namespace etcdmon {

namespace chrono = std::chrono;

std::tm calendar_time(std::int64_t unix_time) {
  const chrono::sys_seconds time{chrono::seconds(unix_time)};
  const auto day = chrono::floor<chrono::days>(time);
  const chrono::year_month_day date(day);
  const auto second = static_cast<int>((time - day).count());
  std::tm parts{};
  parts.tm_year = static_cast<int>(date.year()) - 1900;
  parts.tm_mon = static_cast<int>(static_cast<unsigned>(date.month())) - 1;
  parts.tm_mday = static_cast<int>(static_cast<unsigned>(date.day()));
  parts.tm_wday = static_cast<int>(chrono::weekday(day).c_encoding());
  parts.tm_yday = static_cast<int>((day - chrono::sys_days(date.year() / 1 / 1)).count());
  parts.tm_hour = second / 3600;
  parts.tm_min = second / 60 % 60;
  parts.tm_sec = second % 60;
  return parts;
}

chrono::sys_seconds from_calendar(const std::tm& parts) {
  return chrono::sys_days(chrono::year(parts.tm_year + 1900) / (parts.tm_mon + 1) / parts.tm_mday) +
         chrono::seconds(parts.tm_sec) + chrono::minutes(parts.tm_min) +
         chrono::hours(parts.tm_hour);
}

std::string calendar_text(chrono::local_seconds time, std::string format) {
  const auto parts = calendar_time(time.time_since_epoch().count());
  if (const auto day = format.find("%-d"); day != std::string::npos)
    format.replace(day, 3, std::to_string(parts.tm_mday));
  std::array<char, 64> out{};
  return {out.data(), std::strftime(out.data(), out.size(), format.c_str(), &parts)};
}

std::optional<chrono::sys_seconds> parse_calendar_text(const std::string& text,
                                                       const char* format) {
  absl::Time time;
  if (!absl::ParseTime(format, text, &time, nullptr) || time == absl::InfiniteFuture() ||
      time == absl::InfinitePast())
    return std::nullopt;
  return chrono::sys_seconds(chrono::seconds(absl::ToUnixSeconds(time)));
}

}  // namespace etcdmon
