// alert/cause/observations.hpp: what was measured during a problem whose cause is not known. Pure.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/conclusion.hpp"
#include "model/recorded_cause.hpp"
#include "model/verdict.hpp"

namespace etcdmon::alert {

struct Symptoms;  // alert/cause/diagnosis.hpp

using model::SideObservation;
using model::SideObservations;

/// All that hold now, the most telling first.
SideObservations observe(const Symptoms& symptoms);

/// Those to show for a problem that began at `since`: at most two, first those of its member, and
/// none that began clearly before it.
SideObservations observations_for(SideObservations all, std::string_view member, WallTime since);
/// The same for a problem of the past. Empty if its rule has no causes, like one of a user.
SideObservations observations_for(std::span<const model::RecordedCause> records,
                                  std::string_view rule, std::string_view member, WallTime since,
                                  std::optional<WallTime> until);
/// When a problem that no alert reports yet has begun: a diagnosis reads the values of a minute.
WallTime start_of_diagnosed_problem(const model::Assessment& assessment);

/// " Meanwhile, logins on m1 rose from 0 to 40 per second." Empty if there are none.
std::string meanwhile(const SideObservations& observations);

}  // namespace etcdmon::alert
