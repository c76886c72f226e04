// insight/incident/times.hpp: the times of an incident, as all outputs show them.
#pragma once

#include <optional>

#include "base/clock.hpp"
#include "model/incident.hpp"

namespace etcdmon::insight {

/// Durations are measured from `began`. nullopt: it has not happened, or is not known.
struct IncidentTimes {
  WallTime began;  ///< the first sign of a problem, before any alert fired
  std::optional<Duration> detected{};
  std::optional<Duration> notified{};
  std::optional<Duration> acknowledged{};
  /// The problem of the headline began; nullopt also if applications do not notice it.
  std::optional<Duration> impact_began{};
  std::optional<Duration> recovered{};  ///< the problem of the headline ended
  std::optional<Duration> resolved{};   ///< the last alert ended
  /// Not from `began`: how long all writes failed, until now if they still do.
  std::optional<Duration> without_writes{};
};

/// `notified_at` is from the log of deliveries, which not all outputs read. Pure.
IncidentTimes times_of(const model::Incident& incident, WallTime now,
                       std::optional<WallTime> notified_at = {});

/// When the stored cause ended, at the latest with the problem; nullopt: it is current.
std::optional<WallTime> end_of_cause(const model::Incident& incident);

}  // namespace etcdmon::insight
