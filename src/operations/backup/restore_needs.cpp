#include "backup/restore_needs.hpp"

#include "backup/distribution/distribution.hpp"

namespace etcdmon::backup {

std::vector<std::string> restore_needs(const BackupRecord& backup) {
  std::vector<std::string> needs;
  const auto* const distribution = find_distribution(backup.distribution);
  if (backup.has_kubernetes_keys && distribution != nullptr && !distribution->lacks.empty())
    needs.emplace_back(distribution->lacks);
  if (backup.has_encrypted_values) needs.emplace_back(kNeedsEncryptionKey);
  return needs;
}

}  // namespace etcdmon::backup
