// backup/restore_choice.hpp: the backup that a restore uses.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "backup/record.hpp"

namespace etcdmon::backup {

struct RestoreChoice {
  BackupRecord backup{};
  std::vector<std::string> notes{};  ///< other backups to consider
  std::string note_on_loss{};        ///< the one of `notes` about a loss or a restore; may be empty
};

/// What the restore of a backup would be.
struct RestoreOffer {
  std::string command{};
  std::int64_t revision = 0;  ///< with the change log after the backup
};
using OfferForBackup = std::function<RestoreOffer(const BackupRecord& backup)>;

/// The newest backup that was restored in a test or could not be tested, else the newest one that
/// is neither damaged nor doubtful, of the restore_candidates().
/// `backups`: the newest first; `name`: of a certain one, or empty.
/// Errors: kNotFound; kDataLoss: it is damaged, with the name of the newest good one;
///         kFailedPrecondition: it lacks data of an earlier one, and no restore explains that. The
///         message has a command for each of the two.
Result<RestoreChoice> choose_for_restore(const std::vector<BackupRecord>& backups,
                                         const std::string& name,
                                         const OfferForBackup& offer_for = {});

}  // namespace etcdmon::backup
