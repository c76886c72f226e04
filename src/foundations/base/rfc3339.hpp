// base/rfc3339.hpp: parses times in the format of RFC 3339.
#pragma once

#include <string_view>

#include "base/clock.hpp"
#include "base/result.hpp"

namespace etcdmon {

/// "2026-11-23T15:00:00Z", "2026-11-23T16:00:00.25+01:00", "2026-11-23" (midnight UTC). Digits
/// beyond nanoseconds are ignored. Errors: kInvalidArgument. The inverse is to_rfc3339().
Result<WallTime> parse_rfc3339(std::string_view text);

}  // namespace etcdmon
