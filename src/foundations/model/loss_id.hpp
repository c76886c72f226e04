// model/loss_id.hpp: the name under which an operator accepts one loss of data.
#pragma once

#include <string>

#include "base/stable_hash.hpp"

namespace etcdmon::model {

/// Eight hex digits. `report` is the verdict or the alert DataLost or DataRolledBack. Its texts
/// name the cluster and the revisions, and are saved with the alert, so the ID survives a restart.
std::string loss_id(const auto& report) {
  return stable_hash(report.summary + '\n' + report.detail).substr(8);
}

}  // namespace etcdmon::model
