// alert/cause/searches.hpp: the searches for each kind of cause.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "alert/cause/diagnosis.hpp"
#include "alert/rules/measurements.hpp"

namespace etcdmon::alert {

/// Each search below returns an unknown cause if the measurements do not show its own.
using model::Diagnosis;

/// Sorts the members of `key`. If there is only one, the next step is taken there.
Diagnosis make_cause(model::CauseKey key, std::string text, std::vector<std::string> evidence,
                     model::Certainty certainty = model::Certainty::kLikely);
/// Of equally certain ones, the first. Unknown if all are.
Diagnosis most_certain(std::vector<Diagnosis> causes);
inline model::Certainty likely_if(bool is_confirmed) {
  return is_confirmed ? model::Certainty::kLikely : model::Certainty::kPossible;
}

// resources.cpp: disks, CPU, and etcd's own upkeep of its database.
Diagnosis find_stalled_disks(const Measurements& cluster);
Diagnosis find_disk_pauses(const Measurements& cluster);
Diagnosis find_slow_resource(const Measurements& cluster);
/// See is_mere_slowness().
Diagnosis find_slow_member(const Measurements& cluster);
// stated.cpp
Diagnosis find_elections(const Measurements& cluster);
// network.cpp
Diagnosis find_cut_links(const Measurements& cluster);
Diagnosis find_lossy_monitor_link(const Measurements& cluster);
// members.cpp: a member that does not answer, or has too many connections or slow watchers.
Diagnosis find_why_member_is_lost(const Measurements& cluster, std::size_t member);
Diagnosis find_expired_certificate(const Measurements& cluster, std::size_t member);
Diagnosis find_slow_watchers(const Measurements& cluster, std::size_t member);
Diagnosis find_excess_connections(const Measurements& cluster, std::size_t member);
/// For a problem of the whole cluster. `found`: its cause apart from the members that are missing.
Diagnosis with_missing_members(const Measurements& cluster, Diagnosis found, bool needs_majority);
// database.cpp
Diagnosis find_database_content(const Measurements& cluster);
/// `prefix`: the keys whose growth is to be explained; nullopt: that of the whole database.
Diagnosis find_database_growth(const Measurements& cluster, std::optional<std::string_view> prefix);

}  // namespace etcdmon::alert
