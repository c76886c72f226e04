// backup/changes/key_balance.hpp: finds mass deletions in the change log, so that a restore does
// not repeat one unnoticed. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "base/clock.hpp"
#include "snapshot/segment.hpp"

namespace etcdmon::backup {

struct MassDeletion {
  WallTime began{};
  std::int64_t intact_revision = 0;  ///< the last one before it
  std::int64_t keys = 0;             ///< less those that were created meanwhile
  std::int64_t keys_before = 0;
  bool is_made_up = false;  ///< at the end, there are at least as many keys as before
};
/// "a mass deletion: 50 of 52 keys were deleted, beginning at TIME".
std::string describe(const MassDeletion& deletion,
                     const std::function<std::string(WallTime)>& format_time);

/// How the number of keys changed in each second. Events of Kubernetes do not count, since they
/// are meant to disappear.
class KeyBalance {
 public:
  /// Each revision once, in any order.
  void add(const snapshot::Segment& segment, std::int64_t first, std::int64_t last);
  /// The largest fall that is a mass deletion, if the cluster had `keys` before all revisions.
  std::optional<MassDeletion> largest_fall(std::int64_t keys) const;

 private:
  struct Second {
    WallTime time{};
    std::int64_t growth = 0;
    /// The highest growth within the second, and the last revision with it.
    std::int64_t peak = 0;
    std::int64_t peak_revision = 0;
    std::int64_t low = 0;  ///< the lowest growth after the peak
  };

  std::map<std::int64_t, Second> seconds_;  ///< by first revision
};

}  // namespace etcdmon::backup
