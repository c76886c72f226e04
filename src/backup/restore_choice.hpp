// backup/restore_choice.hpp: the backup that a restore uses.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "backup/record.hpp"

namespace etcdmon::backup {

inline constexpr std::string_view kNoBackup = "there is no backup";

struct RestoreChoice {
  BackupRecord backup{};
  std::vector<std::string> notes{};  ///< other backups to consider
};

/// The newest backup that was restored in a test or could not be tested, else the newest one that
/// is not damaged, of the restore_candidates().
/// `backups`: the newest first; `name`: of a certain one, or empty.
/// Errors: kNotFound; kDataLoss: it is damaged, with the name of the newest good one;
///         kFailedPrecondition: it lacks data of an earlier one, so the user must name one.
Result<RestoreChoice> choose_for_restore(const std::vector<BackupRecord>& backups,
                                         const std::string& name);

}  // namespace etcdmon::backup
