// backup/uptime.hpp: the time since the machine started, which no change of the date affects.
#pragma once

#include <optional>

#include "base/clock.hpp"
#include "os/machine.hpp"

namespace etcdmon::backup {

using os::read_uptime;
using os::Uptime;

/// nullopt: the machine was restarted in between, or it is another one.
std::optional<Duration> time_between(const Uptime& earlier, const Uptime& later);

}  // namespace etcdmon::backup
