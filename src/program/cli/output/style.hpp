// cli/output/style.hpp: how text output shows tables, times and severities.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>

#include "base/clock.hpp"
#include "base/time_zone.hpp"
#include "model/headline.hpp"

namespace etcdmon::cli {

/// Colours are off until this is called.
void enable_colours(bool enabled);
std::string coloured(std::string_view text, model::Tone tone);

/// Columns are as wide as their widest cell, separated by two spaces, without trailing spaces. Each
/// cell is on one line, without control characters. A cell that names a severity or a failure is
/// coloured.
std::string columns(std::vector<std::vector<std::string>> rows);

/// For lists: "3 min 40 s ago" or "in 2 h". Empty if the time is unknown.
std::string relative_time(std::optional<WallTime> time, WallTime now = SystemClock{}.now().wall);
/// For timelines, whose entries may be seconds apart: "2026-03-02 03:12:44 +01:00". Empty if the
/// time is unknown.
std::string timeline_time(std::optional<WallTime> time, const TimeZone& zone = TimeZone::local());
/// For a time whose seconds are not known: "2026-03-02 03:12 +01:00".
std::string timeline_minute(WallTime time, const TimeZone& zone);

/// The number with all its digits, or `unknown`.
template <class T>
std::string exact_number(const std::optional<T>& number, const char* unknown = "") {
  return number ? fmt::format("{}", *number) : unknown;
}

/// "-" for an empty text.
std::string text_or_dash(const std::string& text);

}  // namespace etcdmon::cli
