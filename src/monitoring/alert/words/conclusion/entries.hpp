// alert/words/conclusion/entries.hpp: one entry for each problem, however many alerts report it.
// Pure.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "alert/words/headline/ranked_view.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::alert {

std::vector<model::StatusEntry> status_entries(const model::ClusterView& cluster,
                                               const RankedView& ranked);

std::optional<model::EndedProblem> ended_problem(const model::ClusterView& cluster,
                                                 const Problems& problems);

/// The problem of each alert of a built-in rule: the present ones, then the ended ones, each the
/// worst first.
std::vector<Problem> problems_of_alerts(const model::ClusterView& cluster);
/// Those of `previous` are shared if they are still right; nullptr: there is no earlier view.
SharedValue<model::AlertEntries> alert_entries(std::span<const Problem> ranked,
                                               const model::ClusterView* previous);

}  // namespace etcdmon::alert
