// alert/cause/observations.hpp: what was measured during a problem whose cause is not known. Pure.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "alert/cause/diagnosis.hpp"
#include "model/recorded_cause.hpp"

namespace etcdmon::alert {

/// A measurement that only coincides with a problem, such as a rise of reads or a slow link.
/// Harmless traffic and a member without CPU look the same, so it claims nothing: it has no remedy,
/// does not group alerts, and does not notify anyone.
struct SideObservation {
  std::string text{};               ///< "Logins on m1 rose from 0 to 40 per second."
  std::string member{};             ///< name; empty: the cluster
  std::optional<WallTime> since{};  ///< nullopt: a present value, whose start is not known
  model::RisenLoad load = model::RisenLoad::kOther;  ///< decides how to find the client
  std::string_view name{};  ///< of what was measured; empty: it has a record of its own
  double size = 0;          ///< comparable between observations with the same name

  bool operator==(const SideObservation&) const = default;
};
using SideObservations = std::vector<SideObservation>;

/// All that hold now, the most telling first.
SideObservations observe(const Symptoms& symptoms);

/// Those to show for a problem that began at `since`: at most two, first those of its member, and
/// none that began clearly before it.
SideObservations observations_for(SideObservations all, std::string_view member, WallTime since);
/// The same for a problem of the past. Empty if its rule has no causes, like one of a user.
SideObservations observations_for(std::span<const model::RecordedCause> records,
                                  std::string_view rule, std::string_view member, WallTime since,
                                  std::optional<WallTime> until);
/// For the problem that the next step is about. Empty if its cause is known.
SideObservations observations_of_status(const model::ClusterView& view);
/// When a problem that no alert reports yet has begun: a diagnosis reads the values of a minute.
WallTime start_of_diagnosed_problem(const model::Assessment& assessment);

/// " Meanwhile, logins on m1 rose from 0 to 40 per second." Empty if there are none.
std::string meanwhile(const SideObservations& observations);

}  // namespace etcdmon::alert
