#include "cli/command/time_flag.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "base/moment.hpp"
#include "base/printable_text.hpp"
#include "base/time_text.hpp"
#include "base/units.hpp"

namespace etcdmon::cli {

namespace {

constexpr std::string_view kStartExamples = "22:00 (UTC), 2026-12-20T22:00+01:00 or 2h (from now)";

// `from`: the start of the period that `text` ends, or null.
Result<std::string> time_for_monitor(const std::string& text, const TimeFlag* from) {
  if (const auto age = parse_age(text)) return format_duration(*age);
  const auto now = SystemClock{}.now().wall;
  auto start = WallTime::min();
  if (from != nullptr && from->is_given()) start = parse_time(from->text(), now).value_or(start);
  ETCDMON_TRY(const auto time, parse_end_time(text, start, now));
  return exact_time(time);
}

}  // namespace

TimeFlag::TimeFlag(Options& owner, std::string name, const std::string& what,
                   const std::string& more, std::string default_value)
    : TextFlag(
          owner,
          {std::move(name), "time",
           fmt::format("{}, such as {}.{}{}", what, kTimeExamples, more.empty() ? "" : " ", more),
           std::move(default_value)},
          [](const std::string& text) { return time_for_monitor(text, nullptr); }) {}

TimeFlag::TimeFlag(Options& owner, const TimeFlag& from)
    : TextFlag(owner, {"to", "time", "End time, in the same format. Default: now."},
               [&from](const std::string& text) { return time_for_monitor(text, &from); }) {}

Result<WallTime> parse_start(std::string_view text, WallTime now) {
  if (const auto wait = parse_duration(text.starts_with("in ") ? text.substr(3) : text))
    return now + *wait;
  // Someone who types 12:00 at 12:00:30 does not mean tomorrow.
  const auto earliest = now - std::chrono::minutes(1);
  const auto time = parse_end_time(text, earliest, now);
  if (time && *time >= earliest) return std::max(*time, now);
  return usage_error("\"{}\" is {}; use a time such as {}", printable_line(text),
                     time ? "in the past" : "not a time", kStartExamples);
}

StartFlag::StartFlag(Options& owner)
    : Flag(owner,
           {"start", "time", fmt::format("Start time, such as {}. Default: now.", kStartExamples)},
           [](const std::string& text) { return parse_start(text, SystemClock{}.now().wall); }) {}

}  // namespace etcdmon::cli
