#include "base/moment.hpp"

#include <algorithm>
#include <cctype>
#include <chrono>
#include <optional>

#include <fmt/format.h>

#include "base/rfc3339.hpp"
#include "base/units.hpp"

namespace etcdmon {

namespace {

constexpr std::size_t kDateLength = std::string_view("2026-12-20").size();
constexpr std::size_t kMinuteLength = std::string_view("03:12").size();

// `form` has a 0 for each digit.
bool has_form(std::string_view text, std::string_view form) {
  return std::ranges::equal(text, form, [](char c, char expected) {
    return expected == '0' ? std::isdigit(static_cast<unsigned char>(c)) != 0 : c == expected;
  });
}

// Adds what RFC 3339 needs: the T, the seconds and the zone.
std::string completed(std::string text) {
  if (text.ends_with(" UTC")) text.replace(text.size() - 4, 4, "Z");
  if (text.size() > kDateLength && text[kDateLength] == ' ') text[kDateLength] = 'T';
  const auto minute_end = kDateLength + 1 + kMinuteLength;
  if (text.size() >= minute_end && (text.size() == minute_end || text[minute_end] != ':'))
    text.insert(minute_end, ":00");
  if (has_form(text, "0000-00-00T00:00:00")) text += 'Z';
  return text;
}

std::optional<WallTime> time_of_day(const std::string& text, WallTime now) {
  if (!has_form(text, "00:00") && !has_form(text, "00:00:00")) return std::nullopt;
  const auto today = to_rfc3339(now).substr(0, kDateLength);
  const auto at = parse_rfc3339(completed(today + 'T' + text));
  if (!at) return std::nullopt;
  return *at > now ? *at - std::chrono::hours(24) : *at;
}

}  // namespace

Result<WallTime> parse_moment(std::string_view text, WallTime now) {
  const std::string given(text);
  if (const auto at = time_of_day(given, now)) return *at;
  if (const auto ago = parse_duration(text.starts_with('-') ? text.substr(1) : text))
    return now - *ago;
  const auto at = parse_rfc3339(completed(given));
  if (!at) {
    return Error{
        ErrorCode::kInvalidArgument,
        fmt::format("\"{}\" is not a time; use 03:12 or 2026-12-20T03:12Z (UTC), or how long "
                    "ago: 2h",
                    text)};
  }
  if (*at > now) {
    return Error{ErrorCode::kInvalidArgument, fmt::format("{} is in the future", to_rfc3339(*at))};
  }
  return *at;
}

}  // namespace etcdmon
