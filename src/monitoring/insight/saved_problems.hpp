// insight/saved_problems.hpp: keeps the records of present problems in state.db, so that a restart
// continues them.
#pragma once

#include <map>
#include <string>

#include "alert/problem/occurrences.hpp"
#include "store/state_store.hpp"

namespace etcdmon::insight {

/// Replaces those of the cluster.
store::Change save_problems(const std::string& cluster, const alert::SavedProblems& problems);
/// By cluster. Blocks. Errors: those of StateStore::load().
Result<std::map<std::string, alert::SavedProblems>> load_problems(store::StateStore& store);

}  // namespace etcdmon::insight
