// backup/changes/coverage.hpp: which times the backups and the change log of a cluster cover, from
// the names of the segments and the records of the backups. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "backup/changes/segment_name.hpp"
#include "backup/record.hpp"

namespace etcdmon::backup {

/// The `until` of a segment is rounded down to a millisecond, but its changes have microseconds.
bool is_after_log(WallTime time, WallTime until);

/// Changes that arrived late cover their revisions, but not their times.
struct LateSpan {
  WallTime from{};  ///< the states at both ends are known
  WallTime until{};
  std::int64_t after_revision = 0;  ///< the state at `from`
  std::int64_t last_revision = 0;   ///< the state at `until`

  bool operator==(const LateSpan&) const = default;
};

/// Segments of one chain without a missing revision, and the backups that they continue.
struct Stretch {
  Chain chain{};
  /// Ordered by `first`; never empty. They may overlap, as after a take-over.
  std::vector<StoredSegment> segments{};
  std::int64_t first = 0;  ///< revisions of the segments
  std::int64_t last = 0;
  WallTime until{};  ///< it has every change up to this time
  /// Backups of this history that are not known to be damaged, with revisions from `first` - 1 to
  /// `last`; the oldest first. Empty: it has changes, but cannot restore a whole cluster.
  std::vector<BackupRecord> backups{};
  std::vector<LateSpan> late{};  ///< the oldest first; only those that the names show

  bool is_restorable() const { return !backups.empty(); }
  /// The time of the first backup, from which on every state can be restored. Requires
  /// is_restorable().
  WallTime from() const;
  /// The newest of `backups` that is not after `revision`; null: there is none.
  const BackupRecord* base_of(std::int64_t revision) const;
  /// The same, but not taken after `time` unless all are. Users and roles change without a new
  /// revision, so a later backup with the same revision may have others.
  const BackupRecord* base_of(std::int64_t revision, WallTime time) const;
  /// The segments that have any of the revisions from `oldest` to `newest`, in order.
  std::vector<StoredSegment> segments_of(std::int64_t oldest, std::int64_t newest) const;
};

/// The time between two restorable stretches. A backup from that time still has its own state.
struct ChangeGap {
  WallTime from{};
  WallTime until{};
  std::int64_t after_revision = 0;  ///< the last one that can be restored before it
  std::string why{};                ///< a clause: "etcd compacted its history before …"

  bool operator==(const ChangeGap&) const = default;
};

struct Coverage {
  std::vector<Stretch> stretches{};  ///< the oldest first
  std::vector<ChangeGap> gaps{};     ///< the oldest first
  std::uint64_t bytes = 0;           ///< of all segments
  /// After the last restorable stretch, if later ones still lack a backup. It has no `until`.
  std::optional<ChangeGap> open_gap{};

  /// The restorable stretch that has this time; null: there is none.
  const Stretch* at(WallTime time) const;
  /// The last restorable stretch; null: there is none.
  const Stretch* newest() const;
};

/// Both in any order. A backup belongs to a stretch only if its cluster id, its revision and its
/// time all fit, since a restored cluster may have the same id and the same revisions.
Coverage coverage_of(std::vector<StoredSegment> segments, std::span<const BackupRecord> backups);

/// The segment after which a capture resumes; nullopt: there is none.
std::optional<SegmentName> last_segment(std::span<const StoredSegment> segments);

/// A clause for ChangeGap::why.
std::string_view explanation_of(ChainCause cause);

}  // namespace etcdmon::backup
