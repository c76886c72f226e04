#include "top/values.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>

#include <fmt/format.h>

#include "base/calendar.hpp"
#include "base/time_text.hpp"
#include "base/time_zone.hpp"

namespace etcdmon::top {

namespace {

constexpr double kMinute = 60;
constexpr double kHour = 60 * kMinute;
constexpr double kDay = 24 * kHour;

std::string format_time(WallTime time, const char* format) {
  return calendar_text(TimeZone::local().to_local(time), format);
}

// The screen has little room, and a time without a zone is read as UTC.
std::string with_zone(WallTime time, const char* format) {
  const auto zone = zone_text(time, TimeZone::local());
  return format_time(time, format) + (zone == "UTC" ? "" : " " + zone);
}

bool is_same_day(WallTime a, WallTime b) {
  return format_time(a, "%Y %j") == format_time(b, "%Y %j");
}

bool is_same_week(WallTime time, WallTime now) {
  return now - time < std::chrono::hours(6 * 24);
}

}  // namespace

std::string count_text(double count, std::string_view one) {
  return fmt::format("{} {}{}", count, one, count == 1 ? "" : "s");
}

std::string digits(double value, int count) {
  if (value == 0) return "0";
  const int whole = std::max(1, static_cast<int>(std::floor(std::log10(std::abs(value)))) + 1);
  return fmt::format("{:.{}f}", value, std::clamp(count - whole, 0, 3));
}

std::string milliseconds_text(std::optional<double> seconds) {
  if (!seconds) return std::string(kUnknownValue);
  return digits(*seconds * 1e3, *seconds < 0.01 ? 2 : 3);
}

std::string percent_text(std::optional<double> part, std::optional<double> whole) {
  if (!part || !whole || *whole <= 0) return std::string(kUnknownValue);
  const double percent = 100 * *part / *whole;
  return percent > 0 && percent < 1 ? "under 1 %" : fmt::format("{:.0f} %", percent);
}

std::string age_text(double seconds, AgeForm form) {
  const double age = std::max(0.0, std::floor(seconds));
  const auto text = [age](double unit, std::string_view name) {
    return fmt::format("{:.0f} {}", std::floor(age / unit), name);
  };
  if (age < 2 * kMinute) return text(1, "s");
  if (age < 2 * kHour) return text(kMinute, form == AgeForm::kBrief ? "m" : "min");
  return age < 2 * kDay ? text(kHour, "h") : text(kDay, "d");
}

std::string window_text(std::optional<double> seconds) {
  return seconds ? fmt::format("last {:g} s", *seconds) : std::string();
}

SizeUnit unit_of_size(double bytes) {
  constexpr std::array<SizeUnit, 5> kUnits = {
      {{"B", 1}, {"kB", 1e3}, {"MB", 1e6}, {"GB", 1e9}, {"TB", 1e12}}};
  const auto* unit = kUnits.begin();
  while (unit + 1 != kUnits.end() && std::abs(bytes) >= 999.5 * unit->bytes) ++unit;
  return *unit;
}

std::string size_text(std::optional<double> bytes) {
  if (!bytes) return std::string(kUnknownValue);
  const auto unit = unit_of_size(*bytes);
  return fmt::format("{} {}", digits(*bytes / unit.bytes), unit.name);
}

bool is_before_by_name(std::string_view one, std::string_view other) {
  const auto padded = [](std::string_view name) {
    constexpr std::size_t kWidth = 20;
    std::string key;
    while (!name.empty()) {
      const auto number = name.substr(0, name.find_first_not_of("0123456789"));
      key += number.empty() ? std::string(1, name.front()) : fmt::format("{:0>{}}", number, kWidth);
      name.remove_prefix(std::max<std::size_t>(number.size(), 1));
    }
    return key;
  };
  return padded(one) < padded(other);
}

std::string clock_text(WallTime time) {
  return with_zone(time, "%H:%M:%S");
}

std::string hour_minute_text(WallTime time) {
  return with_zone(time, "%H:%M");
}

std::string moment_text(WallTime time, WallTime now) {
  if (is_same_day(time, now)) return clock_text(time);
  return is_same_week(time, now) ? with_zone(time, "%a %H:%M") : format_time(time, "%-d %b");
}

std::string since_text(WallTime time, WallTime now) {
  if (is_same_day(time, now)) return hour_minute_text(time);
  return is_same_week(time, now) ? with_zone(time, "%a %H:%M") : format_time(time, "%-d %b");
}

}  // namespace etcdmon::top
