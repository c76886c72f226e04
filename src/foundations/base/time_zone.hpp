// base/time_zone.hpp: local times of named time zones.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/result.hpp"

namespace etcdmon {

/// A time zone with its changes of the clock.
///
/// Threads: immutable, may be shared.
class TimeZone {
 public:
  static TimeZone utc();
  /// That of this process: `TZ`, else /etc/localtime.
  static TimeZone local() { return TimeZone({}); }
  /// `name` is one of the IANA time zone database, such as "Europe/Berlin", or "Local".
  /// Errors: kNotFound: no such zone, or the database is not installed.
  static Result<TimeZone> find(const std::string& name);

  std::chrono::local_seconds to_local(WallTime time) const;
  /// The first moment with this local time. If clocks skip it, the moment is as much later.
  WallTime to_wall(std::chrono::local_seconds time) const;

 private:
  struct Zone;
  explicit TimeZone(std::shared_ptr<const Zone> zone) : zone_(std::move(zone)) {}
  std::chrono::seconds offset_at(std::chrono::sys_seconds time) const;

  std::shared_ptr<const Zone> zone_;  ///< null: the zone of this process
};

/// The names of all zones in the database; empty if it is not installed.
std::vector<std::string> time_zone_names();

/// Whether the C library knows the time zone `value` of the variable TZ: a name, a file, or a rule
/// such as "CET-1CEST". It takes every other value for UTC.
bool is_known_tz(const std::string& value);

}  // namespace etcdmon
