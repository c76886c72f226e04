// backup/summary.hpp: what the backups of a cluster mean for alerts and operators.
#pragma once

#include <optional>
#include <vector>

#include "backup/record.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::backup {

/// The newest backup that can be relied on: one that was restored, or that could not be verified.
/// Neither a damaged one counts nor one whose verification is still to come. `backups`: the newest
/// first; `location`: where they are.
model::BackupFacts summarize(const std::vector<BackupRecord>& backups, const std::string& location);

}  // namespace etcdmon::backup
