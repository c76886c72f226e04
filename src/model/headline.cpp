#include "model/headline.hpp"

#include <algorithm>
#include <array>
#include <chrono>

#include "base/calendar.hpp"
#include "base/time_zone.hpp"

namespace etcdmon::model {

namespace {

constexpr std::array<std::string_view, 5> kImpactNames{"none", "slow", "some_fail", "writes_fail",
                                                       "wrong_data"};
constexpr std::array<std::string_view, 5> kToneNames{"ok", "notice", "warning", "critical",
                                                     "unknown"};

std::string local_moment(WallTime time, WallTime now) {
  const auto zone = TimeZone::local();
  const auto local = zone.to_local(time);
  const auto today = zone.to_local(now);
  using std::chrono::days;
  const bool is_today = std::chrono::floor<days>(local) == std::chrono::floor<days>(today);
  const bool is_this_week = std::chrono::abs(local - today) < days(6);

  const auto* const format = is_today ? "%H:%M" : is_this_week ? "%a %H:%M" : "%a %-d %b, %H:%M";
  return calendar_text(local, format);
}

void replace(std::string& text, std::string_view name, const std::optional<WallTime>& time,
             WallTime now) {
  const auto at = text.find(name);
  if (at != std::string::npos)
    text.replace(at, name.size(), time ? local_moment(*time, now) : "an unknown time");
}

}  // namespace

std::string_view name_of(Impact impact) {
  return kImpactNames.at(static_cast<std::size_t>(impact));
}

Impact parse_impact(std::string_view name) {
  const auto found = std::ranges::find(kImpactNames, name);
  return found == kImpactNames.end() ? Impact::kNone
                                     : static_cast<Impact>(found - kImpactNames.begin());
}

std::string_view name_of(Tone tone) {
  return kToneNames.at(static_cast<std::size_t>(tone));
}

Tone parse_tone(std::string_view name) {
  const auto found = std::ranges::find(kToneNames, name);
  return found == kToneNames.end() ? Tone::kUnknown : static_cast<Tone>(found - kToneNames.begin());
}

std::string with_times(std::string text, const Headline& headline, WallTime now) {
  replace(text, "{since}", headline.since, now);
  replace(text, "{until}", headline.until, now);
  return text;
}

}  // namespace etcdmon::model
