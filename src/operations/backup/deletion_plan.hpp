// backup/deletion_plan.hpp: whether a backup may be deleted by hand, and what is lost with it.
// Pure.
#pragma once

#include <string>
#include <vector>

#include "backup/catalogue.hpp"

namespace etcdmon::backup {

struct DeletionPlan {
  BackupRecord backup{};
  std::vector<std::string> effects{};  ///< sentences about what can be restored afterwards

  bool operator==(const DeletionPlan&) const = default;
};

/// `name`: of the backup, or of its file.
/// Errors: kNotFound; kFailedPrecondition: it is last_verified_backup(), or the change log since
///         that backup needs it.
Result<DeletionPlan> plan_deletion(const StoredFiles& files, const std::string& name);

}  // namespace etcdmon::backup
