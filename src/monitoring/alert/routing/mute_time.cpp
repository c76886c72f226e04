#include "alert/routing/mute_time.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <optional>
#include <string_view>

#include <fmt/format.h>

#include "base/ascii_case.hpp"
#include "config/time_zones.hpp"

namespace etcdmon::alert {

namespace {

constexpr int kMinutesOfDay = 24 * 60;
constexpr std::array<std::string_view, 7> kWeekdays{"sunday",   "monday", "tuesday", "wednesday",
                                                    "thursday", "friday", "saturday"};
constexpr std::array<std::string_view, 12> kMonths{"january",   "february", "march",    "april",
                                                   "may",       "june",     "july",     "august",
                                                   "september", "october",  "november", "december"};

Error wrong(std::string_view what, std::string_view text, std::string_view expected) {
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("\"{}\" is not a valid {}: use {}", text, what, expected)};
}

std::optional<int> number(std::string_view text) {
  int value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return value;
}

// Accepts full names and their first three letters.
template <std::size_t N>
std::optional<int> find_name(const std::array<std::string_view, N>& names, std::string_view text) {
  const auto lower = to_lower(text);
  for (std::size_t i = 0; i < N; ++i) {
    if (names[i] == lower || (lower.size() == 3 && names[i].starts_with(lower)))
      return static_cast<int>(i);
  }
  return std::nullopt;
}

// Of "a-b" or "a". A dash at the beginning is a sign.
std::pair<std::string_view, std::string_view> ends_of(std::string_view text) {
  const auto dash = text.find('-', 1);
  if (dash == std::string_view::npos) return {text, text};
  return {text.substr(0, dash), text.substr(dash + 1)};
}

std::optional<int> minute_of_day(std::string_view text) {
  const auto colon = text.find(':');
  if (colon == std::string_view::npos) return std::nullopt;
  const auto hours = number(text.substr(0, colon));
  const auto minutes = number(text.substr(colon + 1));
  if (!hours || !minutes || *hours < 0 || *minutes < 0 || *minutes > 59) return std::nullopt;
  const int minute = *hours * 60 + *minutes;
  return minute <= kMinutesOfDay ? std::optional(minute) : std::nullopt;
}

std::optional<int> month_of(std::string_view text) {
  if (const auto name = find_name(kMonths, text)) return *name + 1;
  const auto value = number(text);
  return value && *value >= 1 && *value <= 12 ? value : std::nullopt;
}

std::optional<int> day_of_month(std::string_view text) {
  const auto value = number(text);
  const bool valid = value && *value != 0 && *value >= -31 && *value <= 31;
  return valid ? value : std::nullopt;
}

using Ranges = std::vector<std::pair<int, int>>;

template <class Parse>
Result<Ranges> parse_ranges(const std::vector<std::string>& texts, Parse parse, int least, int most,
                            std::string_view what, std::string_view expected) {
  Ranges ranges;
  for (const auto& text : texts) {
    const auto [first, last] = ends_of(text);
    const std::optional<int> from = parse(first);
    const std::optional<int> to = parse(last);
    if (!from || !to) return wrong(what, text, expected);
    // A range that passes the end of the week or year becomes two ranges.
    ranges.emplace_back(*from, *from <= *to ? *to : most);
    if (*from > *to) ranges.emplace_back(least, *to);
  }
  return ranges;
}

bool is_met(const Ranges& ranges, int value) {
  return ranges.empty() || std::ranges::any_of(ranges, [value](const auto& range) {
           return range.first <= value && value <= range.second;
         });
}

Result<TimeZone> zone_of(const TimeInterval::Text& text) {
  if (text.location.empty()) return text.local ? TimeZone::local() : TimeZone::utc();
  if (text.local)
    return Error{ErrorCode::kInvalidArgument, "set either `location` or `local`, not both"};
  return config::find_time_zone(text.location);
}

}  // namespace

Result<TimeInterval> TimeInterval::parse(const Text& text) {
  TimeInterval interval;
  ETCDMON_TRY(interval.zone_, zone_of(text));
  for (const auto& range : text.times) {
    const auto [first, last] = ends_of(range);
    const auto from = minute_of_day(first);
    const auto to = minute_of_day(last);
    if (!from || !to || *from == *to) return wrong("time of day", range, "09:00-17:30");
    // 09:00-10:00 does not contain 10:00.
    if (*from < *to) {
      interval.minutes_.emplace_back(*from, *to - 1);
    } else {
      interval.minutes_.emplace_back(*from, kMinutesOfDay - 1);
      if (*to > 0) interval.after_midnight_.emplace_back(0, *to - 1);
    }
  }
  const auto weekday_of = [](std::string_view name) { return find_name(kWeekdays, name); };
  ETCDMON_TRY(interval.weekdays_,
              parse_ranges(text.weekdays, weekday_of, 0, 6, "day of the week", "monday, mon-fri"));
  for (const auto& range : text.days_of_month) {
    const auto [first, last] = ends_of(range);
    const auto from = day_of_month(first);
    const auto to = day_of_month(last);
    const bool valid = from && to && (*from > 0) == (*to > 0) && *from <= *to;
    if (!valid) return wrong("day of the month", range, "1, 1-7, or -3--1 for the last three");
    interval.days_.emplace_back(*from, *to);
  }
  ETCDMON_TRY(interval.months_,
              parse_ranges(text.months, month_of, 1, 12, "month", "12, december, june-august"));
  return interval;
}

bool TimeInterval::contains(WallTime at) const {
  const auto time = zone_.to_local(at);
  const auto date = std::chrono::floor<std::chrono::days>(time);
  const auto minute =
      static_cast<int>(std::chrono::floor<std::chrono::minutes>(time - date).count());
  if (is_met(minutes_, minute) && has_day(date)) return true;
  return !after_midnight_.empty() && is_met(after_midnight_, minute) &&
         has_day(date - std::chrono::days(1));
}

bool TimeInterval::has_day(std::chrono::local_days date) const {
  const std::chrono::year_month_day parts(date);
  const auto day = static_cast<int>(static_cast<unsigned>(parts.day()));
  const auto month = static_cast<int>(static_cast<unsigned>(parts.month()));
  const auto weekday = static_cast<int>(std::chrono::weekday(date).c_encoding());
  const auto last =
      std::chrono::year_month_day_last(parts.year(), parts.month() / std::chrono::last);
  const auto from_end = day - static_cast<int>(static_cast<unsigned>(last.day())) - 1;
  const bool is_day = days_.empty() || std::ranges::any_of(days_, [&](const auto& range) {
                        const int value = range.first < 0 ? from_end : day;
                        return range.first <= value && value <= range.second;
                      });
  return is_day && is_met(weekdays_, weekday) && is_met(months_, month);
}

bool MuteTime::contains(WallTime at) const {
  return std::ranges::any_of(intervals,
                             [at](const TimeInterval& interval) { return interval.contains(at); });
}

}  // namespace etcdmon::alert
