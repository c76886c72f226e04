// backup/restore_needs.hpp: what the restore of a backup needs that no snapshot contains. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "backup/record.hpp"

namespace etcdmon::backup {

inline constexpr std::string_view kNeedsEncryptionKey =
    "Kubernetes has encrypted values in it. They can be read only with the keys in the API "
    "server's --encryption-provider-config, or with its KMS.";

/// Sentences to show when the backup is taken, while those files can still be saved.
std::vector<std::string> restore_needs(const BackupRecord& backup);

}  // namespace etcdmon::backup
