// backup/jobs/plan_restore.hpp: the whole work of `backup restore-plan`.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "backup/jobs/find_source.hpp"
#include "backup/restore/proposal.hpp"
#include "backup/restore_scripts.hpp"

namespace etcdmon::backup {

struct PlanOrder {
  /// If it has a `directory`, the scripts are written there. It must be new or empty.
  SourceOrder source{};
  RestorePlanOptions plan{};  ///< see complete_options()
  ScriptOptions scripts{};
  /// Asks these endpoints of the cluster, as the scripts will. Empty for a rehearsal.
  std::function<Survey(const std::vector<std::string>& endpoints)> survey{};
  bool has_v2_data = false;          ///< the cluster now serves keys of the v2 API
  bool may_have_had_v2_data = true;  ///< false: it runs without that API
};

struct PlannedRestore {
  RestoreSource source{};
  std::vector<RestoreCandidate> candidates{};
  std::string summary{};
  RestorePlan plan{};
  bool has_scripts = false;
};

/// After an error, the directory is empty.
/// Errors: those of find_restore_source(), restore_plan() and restore_scripts().
Result<PlannedRestore> plan_restore(Job& job, const PlanOrder& order);

}  // namespace etcdmon::backup
