// backup/plain_files.hpp: the files that are still readable although encryption is on. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "backup/record.hpp"
#include "backup/settings.hpp"

namespace etcdmon::backup {

struct PlainFiles {
  /// Why they are not encrypted yet.
  enum class State : std::uint8_t {
    kUntestedKey,  ///< see is_key_tested()
    kInProgress,
    kFailed,
  };

  std::vector<std::string> backups{};  ///< their names, the newest first
  std::size_t segments = 0;
  State state = State::kInProgress;
  std::string why{};  ///< of kFailed

  bool empty() const { return backups.empty() && segments == 0; }
  bool operator==(const PlainFiles&) const = default;
};

/// Whether every key that decrypts `backup` also decrypts the files that are encrypted now.
bool can_test_key(const BackupRecord& backup, const EncryptionSettings& encryption);
/// Whether `backup verify` has decrypted such a backup. Until then, the secret key may be lost or
/// wrong, and the plain files may be the only ones that can be restored.
bool is_key_tested(const std::vector<BackupRecord>& backups, const EncryptionSettings& encryption);

std::string to_json_text(const PlainFiles& files);
/// Errors: kInternal.
Result<PlainFiles> parse_plain_files(std::string_view text);

}  // namespace etcdmon::backup
