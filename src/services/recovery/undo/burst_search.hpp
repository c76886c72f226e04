// recovery/undo/burst_search.hpp: finds bursts of changes, the newest first, and reads only as much
// of the history as that takes.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <vector>

#include "recovery/history/bursts.hpp"
#include "recovery/history/history_reader.hpp"

namespace etcdmon::recovery {

/// Both ends belong to it.
struct Period {
  std::optional<backup::PointInTime> from{};
  std::optional<backup::PointInTime> to{};

  /// The last moment before `from`, which must be set.
  backup::PointInTime before() const;
  /// An unknown time may be in any period.
  bool overlaps(RevisionRange revisions, const std::optional<ChangeTime>& time) const;
  Placement place(std::int64_t revision, const std::optional<ChangeTime>& time) const;
};

/// The revisions to which a restore may have returned, since nothing records that. `before`: the
/// end of the log before the restore; `first_seen`: where the log continued; `compactions`: of the
/// snapshots of the restored cluster.
std::set<std::int64_t> possible_restore_points(const backup::Stretch& before,
                                               std::int64_t first_seen,
                                               const std::vector<std::int64_t>& compactions);

struct BurstSearchEnd {
  std::size_t bursts = 0;
  std::int64_t revision = 0;  ///< the oldest one that was searched; 0: none
  std::optional<WallTime> time{};
  bool has_older = false;  ///< it has stopped before the beginning of the history
  std::vector<RevisionRange> gaps{};
  RoutineChanges routine{};
};

/// Calls `on_bursts` for about an hour at a time, with those that may be in `period`, cut at its
/// ends; false ends the search.
/// Without `period.from`, it ends with the first hour that has any.
/// What has changed in a gap of the history is one burst, if the states around it are stored.
/// `reader`: it has read the present, or has an earlier timeline. Errors: those of the reader.
Result<BurstSearchEnd> search_bursts(
    HistoryReader& reader, const KeyTarget& target, const Period& period,
    const std::function<bool(const std::vector<Burst>&)>& on_bursts);

/// The burst that has changes both up to `revision` and after it; nullopt: there is none.
Result<std::optional<Burst>> find_burst_across(HistoryReader& reader, const KeyTarget& target,
                                               std::int64_t revision);

/// "r48211", as in the names of backups, or what parse_moment() accepts. Errors: kInvalidArgument.
Result<backup::PointInTime> parse_point_in_time(std::string_view text, WallTime now);

}  // namespace etcdmon::recovery
