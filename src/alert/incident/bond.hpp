// alert/incident/bond.hpp: whether two problems belong to one incident. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/clock.hpp"
#include "model/alert.hpp"
#include "model/diagnosis.hpp"

namespace etcdmon::alert {

/// What an incident remembers of the problem of one alert.
struct IncidentPart {
  std::string rule{};
  std::string subject{};
  model::Severity severity = model::Severity::kInfo;
  bool fires = false;
  bool hidden = false;  ///< as Evidence::kHidden: it may continue, but explains nothing
  WallTime since{};
  std::optional<WallTime> until{};         ///< from then on, an alert that fires is an aftermath
  std::optional<model::CauseKey> cause{};  ///< nullopt: not known, or only possible
};
/// Of an alert that fires.
IncidentPart part_of(const model::Alert& alert);

/// What connects a new problem to a known one, from the weakest to the strongest.
enum class Bond : std::uint8_t {
  kNone,
  /// The known one has ended, and the new one is of its kind and may have its cause. This is the
  /// only bond to an aftermath.
  kReturns,
  kFollows,      ///< the known one explains it, because it began first
  kSharesCause,  ///< the same cause was diagnosed for both
  kExplains,     ///< the new one explains the known one
  kIsExplained,  ///< the known one explains it, whichever began first
  kOtherOutage,  ///< both stop writes, each for a reason of its own
  kSameOutage,
  kSameProblem,  ///< reported by another rule, or by another member
};
Bond bond_between(const IncidentPart& added, const IncidentPart& known);

/// Whether `added` says better what an incident is about than the `known` part that names it.
bool names_better(const IncidentPart& added, const IncidentPart& known);

}  // namespace etcdmon::alert
