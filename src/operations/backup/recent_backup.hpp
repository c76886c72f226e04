// backup/recent_backup.hpp: whether a cluster has a recent backup that passed a test restore. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "backup/page.hpp"

namespace etcdmon::backup {

/// The default limit of BackupAge.
inline constexpr std::chrono::hours kRecentBackup{36};

struct RecentBackup {
  enum class Outcome : std::uint8_t { kOk, kFailed, kUnknown };

  Outcome outcome = Outcome::kFailed;
  std::string summary{};  ///< whole sentences
  std::string backup{};   ///< the name or path of the one that `summary` is about; empty: none
  std::optional<Duration> age{};
};

/// `watched_test`: the test restore of the newest watched snapshot; nullopt: there was none.
RecentBackup find_recent_backup(const BackupsPage& page, Duration max_age, WallTime now,
                                const std::optional<Verification>& watched_test = std::nullopt);

}  // namespace etcdmon::backup
