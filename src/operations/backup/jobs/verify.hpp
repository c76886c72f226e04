// backup/jobs/verify.hpp: restores a backup in a test, and proves the changes before it.
#pragma once

#include <string>

#include "backup/archive.hpp"
#include "etcd/client.hpp"

namespace etcdmon::backup {

struct VerifiedBackup {
  BackupRecord record{};  ///< keeps an earlier result that could not be repeated
  Verification result{};  ///< of this attempt
  Result<void> saved{};   ///< whether the stored record has it
  bool has_checksum = true;
  /// The backup is encrypted and there is no key, so only the stored file's SHA-256 was compared.
  bool is_checksum_only = false;
};

// An encrypted backup is decrypted with age_key_file(), if that is set.
// Errors: also kCancelled; kPermissionDenied: that key cannot decrypt the backup.

/// `name` empty: the newest. Errors: kNotFound; those of the archive.
Result<VerifiedBackup> verify_stored(Archive& archive, const std::string& name);
/// A snapshot or a member's database anywhere. Errors: those of read_database_file().
Result<VerifiedBackup> verify_file(Job& job, const std::string& path);
/// A snapshot that is not stored yet. By default, it is restored beside the file.
Result<Verification> verify_received(Archive& archive, const BackupRecord& record,
                                     const std::string& file);

}  // namespace etcdmon::backup
