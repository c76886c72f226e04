#include "base/time_text.hpp"

#include <chrono>
#include <cstdlib>

#include <fmt/format.h>

#include "base/calendar.hpp"
#include "base/units.hpp"

namespace etcdmon {

namespace {

// Some historical offsets have seconds, which RFC 3339 cannot express.
std::chrono::minutes printed_offset(WallTime time, const TimeZone& zone) {
  return std::chrono::duration_cast<std::chrono::minutes>(
      zone.to_local(time).time_since_epoch() -
      std::chrono::floor<std::chrono::seconds>(time).time_since_epoch());
}

std::string text_at_offset(WallTime time, std::chrono::minutes offset, const char* format) {
  const auto seconds = std::chrono::floor<std::chrono::seconds>(time).time_since_epoch();
  return calendar_text(std::chrono::local_seconds(seconds + offset), format);
}

// ".120375"; empty for a whole second.
std::string fraction_text(WallTime time) {
  auto digits =
      fmt::format("{:09}", (time - std::chrono::floor<std::chrono::seconds>(time)).count());
  while (digits.ends_with("000")) digits.resize(digits.size() - 3);
  return digits.empty() ? digits : '.' + digits;
}

}  // namespace

std::string exact_time(WallTime time) {
  return text_at_offset(time, {}, "%Y-%m-%dT%H:%M:%S") + fraction_text(time) + 'Z';
}

std::string exact_time(WallTime time, const TimeZone& zone) {
  const auto offset = printed_offset(time, zone);
  const auto text = text_at_offset(time, offset, "%Y-%m-%d %H:%M:%S") + fraction_text(time);
  const auto minutes = std::abs(offset.count());
  if (minutes == 0) return text + " UTC";
  return fmt::format("{} {}{:02}:{:02}", text, offset.count() < 0 ? '-' : '+', minutes / 60,
                     minutes % 60);
}

std::string brief_time(WallTime time, WallTime now, const TimeZone& zone) {
  const auto offset = printed_offset(time, zone);
  const auto date = text_at_offset(time, offset, "%Y-%m-%d ");
  return fmt::format("{}{} {}", date == text_at_offset(now, offset, "%Y-%m-%d ") ? "" : date,
                     text_at_offset(time, offset, "%H:%M"), zone_text(time, zone));
}

std::string zone_text(WallTime time, const TimeZone& zone) {
  const auto offset = printed_offset(time, zone).count();
  if (offset == 0) return "UTC";
  const auto minutes = std::abs(offset);
  auto text = fmt::format("UTC{}{}", offset < 0 ? '-' : '+', minutes / 60);
  if (minutes % 60 != 0) text += fmt::format(":{:02}", minutes % 60);
  return text;
}

std::string explain_time(WallTime time, WallTime now, const TimeZone& local) {
  auto text = exact_time(time, TimeZone::utc());
  if (const auto there = exact_time(time, local); there != text)
    text += fmt::format(" ({} local time)", there);
  // In seconds, since the nanoseconds between distant times overflow.
  using std::chrono::seconds;
  const auto age = std::chrono::round<seconds>(now) - std::chrono::round<seconds>(time);
  return fmt::format("{}, {} ago", text, human_duration(age));
}

}  // namespace etcdmon
