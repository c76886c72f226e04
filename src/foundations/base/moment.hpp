// base/moment.hpp: parses the times that people type or paste, as in docs/reference/cli.md.
#pragma once

#include <optional>
#include <string_view>

#include "base/clock.hpp"
#include "base/result.hpp"

namespace etcdmon {

/// For help texts and errors.
inline constexpr std::string_view kTimeExamples =
    "03:12 (UTC), 2026-12-20T04:12:44+01:00 or 10m (ago)";

/// The parser of every flag and query parameter that takes a time. A time without a zone is in UTC.
/// Without a date or a year, it is the most recent such time. Errors: kInvalidArgument.
Result<WallTime> parse_time(std::string_view text, WallTime now);
/// As parse_time(), but a time after `now` is an error.
Result<WallTime> parse_moment(std::string_view text, WallTime now);
/// As parse_time(), but a time of day is not before `start`: at 03:20, the period from 03:10 to
/// 03:30 does not end yesterday.
Result<WallTime> parse_end_time(std::string_view text, WallTime start, WallTime now);

/// Only the forms that count back from now: "2h", "now-1h", "10 minutes ago".
std::optional<Duration> parse_age(std::string_view text);
/// Only the forms that have a date with a year.
std::optional<WallTime> parse_timestamp(std::string_view text);

}  // namespace etcdmon
