// backup/changes/point_in_time.hpp: what `--at` and `--rev` mean in the change log. Every command
// with these flags uses this file, so they cannot disagree. Pure: the caller reads the segments.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "backup/changes/coverage.hpp"
#include "base/result.hpp"
#include "snapshot/segment.hpp"

namespace etcdmon::backup {

/// A time or a revision. parse_moment() of base/moment.hpp parses the value of `--at`.
struct PointInTime {
  std::optional<WallTime> time{};
  std::int64_t revision = 0;  ///< if there is no time
  bool is_latest = false;     ///< instead of both: the end of the log
};

/// A sentence with the times and revisions that can be restored, or that there are none.
std::string describe_usable(const Coverage& coverage);

/// The restorable stretch that has `point`. After a restore, several may have one revision: then
/// the newest of them. Errors: kOutOfRange, with the reason and describe_usable().
Result<const Stretch*> find_stretch(const Coverage& coverage, const PointInTime& point);

/// "BACKUP --rev=N", for printed advice. A revision alone means the newest history that has it,
/// which is another one after a restore.
std::string revision_arguments(const Stretch& stretch, std::int64_t revision);

/// The state of a cluster at a time: the last revision that had arrived by then.
struct ResolvedTime {
  std::int64_t revision = 0;
  /// A sentence if later revisions may be older than that time, since they arrived late; else
  /// empty. Show it to the user.
  std::string doubt{};
  std::int64_t latest_revision = 0;  ///< with a doubt: the last one that may be older
};

/// Finds the revision of a time, usually with one or two segments:
///
///     while (const auto* const stored = search.next()) search.add(read(*stored));
///
/// Lifetime: `stretch` must outlive it. It need not be restorable.
class TimeSearch {
 public:
  TimeSearch(const Stretch& stretch, WallTime time);

  /// The segment to add; null: the search is over.
  const StoredSegment* next() const;
  void add(const snapshot::Segment& segment);
  ResolvedTime result() const;

 private:
  const Stretch& stretch_;
  WallTime time_;
  std::size_t unread_;  ///< the segments before this index; the last of them is next
  std::int64_t revision_ = 0;
  std::optional<snapshot::RevisionStamp> following_;  ///< the oldest one after `time_`
  std::int64_t last_late_ = 0;  ///< of the late revisions that begin with `following_`
};

/// A segment, and its revisions that no earlier segment has.
struct SegmentPart {
  StoredSegment segment{};
  std::int64_t first = 0;
  std::int64_t last = 0;  ///< less than `first`: it only repeats others, so just compare it
};
/// Has each revision from `oldest` to `newest` once, in order. The stretch must have them.
std::vector<SegmentPart> parts_of(const Stretch& stretch, std::int64_t oldest, std::int64_t newest);

}  // namespace etcdmon::backup
