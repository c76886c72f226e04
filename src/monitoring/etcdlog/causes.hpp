// etcdlog/causes.hpp: which problem in a log led to which.
#pragma once

#include <cstddef>
#include <vector>

#include "etcdlog/explanation.hpp"

namespace etcdmon::etcdlog {

/// Sets `cause` of each episode that another one explains to the beginning of the chain. Only
/// order, time, members, kinds and severities count, so it is a conclusion, not a fact.
void link_causes(std::vector<LoggedProblem>& problems);

/// Merges the episodes of a message that have the same kind of cause, or none. Removes normal
/// operation, unless it is an effect or the log has no problem at all.
void merge_episodes(std::vector<LoggedProblem>& problems);

/// Keeps the `limit` most severe problems, and orders them: causes by the highest severity among
/// them and their effects, then by time, each followed by its effects. Returns those that were left
/// out.
std::vector<LoggedProblem> keep_important(std::vector<LoggedProblem>& problems, std::size_t limit);

}  // namespace etcdmon::etcdlog
