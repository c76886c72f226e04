// store/saved_alerts.hpp: the pending and firing alerts in state.db, for commands.
#pragma once

#include <string>
#include <vector>

#include "model/alert.hpp"

namespace etcdmon::store {

/// Reads the file without changing it, whether a monitor uses it or not. Leaves out what it cannot
/// read.
std::vector<model::Alert> read_saved_alerts(const std::string& state_path);

}  // namespace etcdmon::store
