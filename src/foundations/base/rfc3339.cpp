#include "base/rfc3339.hpp"

#include <chrono>

#include <absl/time/time.h>
#include <fmt/format.h>

namespace etcdmon {

Result<WallTime> parse_rfc3339(std::string_view text) {
  // A 64-bit count of nanoseconds covers the years 1677 to 2262.
  constexpr absl::CivilYear kFirstYear(1678);
  constexpr absl::CivilYear kLastYear(2261);
  for (const auto* const format : {absl::RFC3339_full, "%Y-%m-%d %H:%M:%E*S%Ez", "%Y-%m-%d"}) {
    absl::Time time;
    if (!absl::ParseTime(format, {text.data(), text.size()}, &time, nullptr)) continue;
    const auto year = absl::ToCivilYear(time, absl::UTCTimeZone());
    if (year < kFirstYear || year > kLastYear) break;
    return WallTime(std::chrono::nanoseconds(absl::ToUnixNanos(time)));
  }
  return Error{
      ErrorCode::kInvalidArgument,
      fmt::format("\"{}\" is not a valid time; use the format 2026-11-23T15:00:00Z", text)};
}

}  // namespace etcdmon
