// base/time_unit.hpp: how precisely a typed time was given.
#pragma once

#include <string_view>

#include "base/clock.hpp"

namespace etcdmon {

/// What a period that ends at this time includes in full: a day for a date, a minute for "03:12",
/// and a second for "03:12:44". Zero for a time with a fraction, a Unix time, a relative time, and
/// what parse_time() rejects.
Duration last_unit_of(std::string_view text);

}  // namespace etcdmon
