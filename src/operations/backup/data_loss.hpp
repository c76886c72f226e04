// backup/data_loss.hpp: finds the backups after which a cluster lost data or was replaced.
#pragma once

#include <string>
#include <vector>

#include "backup/record.hpp"

namespace etcdmon::backup {

struct DataLoss {
  std::string backup{};  ///< name of the last one before
  std::string what{};    ///< "the revision fell from 4711 to 1"
  /// The cluster got another id or a lower revision. Later backups will no longer show that, so it
  /// belongs into BackupRecord::loss_after. False: keys are missing, and may come back.
  bool is_lasting = false;
};

/// The newest first. Ignores damaged backups, and those that follow a deletion.
std::vector<DataLoss> find_losses(std::vector<BackupRecord> backups);

/// Another cluster's first backup looks like a loss until the files show that both clusters run.
/// Clears each BackupRecord::loss_after that one of the `foreign` backups explains.
void forget_losses_to(const std::vector<BackupRecord>& foreign, std::vector<BackupRecord>& backups);

/// Whether `later` has a lower revision than `earlier`, or less than half of its keys.
bool lacks_data_of(const BackupRecord& later, const BackupRecord& earlier);

}  // namespace etcdmon::backup
