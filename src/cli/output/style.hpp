// cli/output/style.hpp: how text output shows tables, times and severities.
#pragma once

#include <string>
#include <string_view>
#include <vector>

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

/// For lists: "3 min 40 s ago" or "in 2 h", from a time in RFC 3339. Other text is unchanged.
std::string relative_time(const std::string& time, WallTime now = SystemClock{}.now().wall);
/// For timelines, whose entries may be seconds apart: "2026-03-02 03:12:44".
std::string timeline_time(const std::string& time, const TimeZone& zone = TimeZone::local());

}  // namespace etcdmon::cli
