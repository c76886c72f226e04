// store/leader_changes.hpp: the leader changes of the last hour, so that a restart does not end
// their count.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "model/verdict.hpp"
#include "store/state_store.hpp"

namespace etcdmon::store {

/// Saves those of the last hour before the newest one.
Change save_leader_changes(const std::string& cluster,
                           const std::vector<model::LeaderChange>& history);
/// By cluster, oldest first, without steady times. Blocks. Errors: kDataLoss.
Result<std::map<std::string, std::vector<model::LeaderChange>>> load_leader_changes(
    StateStore& store);

}  // namespace etcdmon::store
