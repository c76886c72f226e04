#include "model/headline.hpp"

#include <algorithm>
#include <array>

#include "base/time_text.hpp"
#include "base/time_zone.hpp"

namespace etcdmon::model {

namespace {

constexpr std::array<std::string_view, 5> kImpactNames{"none", "slow", "some_fail", "writes_fail",
                                                       "wrong_data"};
constexpr std::array<std::string_view, 5> kToneNames{"ok", "notice", "warning", "critical",
                                                     "unknown"};

void replace(std::string& text, std::string_view name, const std::optional<WallTime>& time,
             WallTime now) {
  const auto at = text.find(name);
  if (at != std::string::npos)
    text.replace(at, name.size(),
                 time ? brief_time(*time, now, TimeZone::local()) : "an unknown time");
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
