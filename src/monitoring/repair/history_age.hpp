// repair/history_age.hpp: how long the history of a cluster has not been compacted. Pure.
#pragma once

#include <cstdint>

#include "base/clock.hpp"
#include "repair/settings.hpp"

namespace etcdmon::repair {

/// What the monitor remembers of the revisions of a cluster.
struct HistoryAge {
  struct Mark {
    std::int64_t revision = 0;
    WallTime at{};

    bool operator==(const Mark&) const = default;
  };

  Mark compacted{};  ///< the revision of the last compaction, and when it was first seen
  /// Revisions at two moments that are at least `compact.keep` apart.
  Mark older{};
  Mark newer{};

  /// `revision` is the current one, `compacted_revision` that of the last compaction; 0: none.
  /// True: the marks have changed, and have to be saved.
  bool add(std::int64_t revision, std::int64_t compacted_revision, const CompactSettings& settings,
           WallTime now);
  /// The history up to this revision can be deleted, because no other program does it; 0: none.
  std::int64_t compactable(const CompactSettings& settings, WallTime now) const;

  bool operator==(const HistoryAge&) const = default;
};

}  // namespace etcdmon::repair
