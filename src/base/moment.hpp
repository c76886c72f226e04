// base/moment.hpp: the time in question, as operators write it.
#pragma once

#include <string>
#include <string_view>

#include "base/clock.hpp"
#include "base/result.hpp"

namespace etcdmon {

/// In UTC, as in notifications: "03:12" (the last one before `now`), "2026-12-20 03:12 UTC",
/// "2026-12-20T03:12Z", every time of RFC 3339, or how long ago: "2h" or "-2h". Errors:
/// kInvalidArgument, also for times after `now`.
Result<WallTime> parse_moment(std::string_view text, WallTime now);

}  // namespace etcdmon
