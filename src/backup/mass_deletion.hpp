// backup/mass_deletion.hpp: when a fall in the number of keys is a mass deletion. The alert
// KeysDeleted and the restore from the change log share this rule. Pure.
#pragma once

#include <cstdint>

namespace etcdmon::backup {

/// A smaller fall counts only if it takes nearly all lasting keys.
inline constexpr std::int64_t kFewestDeletedKeys = 20;
/// One Patroni cluster has four keys without a lease.
inline constexpr std::int64_t kFewestOfAllKeys = 3;
/// The default limit of KeysDeleted.
inline constexpr double kMassDeletionPercent = 20;

/// The share of the `lasting` keys that is `missing`; 0: the fall is too small to count.
constexpr double deleted_percent(std::int64_t missing, std::int64_t lasting) {
  constexpr double kNearlyAllPercent = 75;
  if (missing < kFewestOfAllKeys) return 0;
  const double share =
      missing >= lasting ? 100 : 100 * static_cast<double>(missing) / static_cast<double>(lasting);
  return missing >= kFewestDeletedKeys || share >= kNearlyAllPercent ? share : 0;
}

}  // namespace etcdmon::backup
