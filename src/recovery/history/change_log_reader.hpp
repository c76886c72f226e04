// recovery/history/change_log_reader.hpp: reads those segments of the change log that a question
// needs, and joins them to backups.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "backup/changes/point_in_time.hpp"
#include "recovery/history/change_filter.hpp"
#include "recovery/history/key_history.hpp"
#include "recovery/history/known_changes.hpp"
#include "recovery/history/monitor_data.hpp"

namespace etcdmon::recovery {

struct RevisionRange {
  std::int64_t first = 0;
  std::int64_t last = 0;  ///< inclusive

  bool operator==(const RevisionRange&) const = default;
};

struct ChangeQuery {
  RevisionRange revisions{};  ///< the result may begin earlier, at a backup
  NeededChanges needed = NeededChanges::kAll;
  etcd::KeyRange keys = etcd::KeyRange::all();
};

/// A segment or a backup that cannot be read is reported, and from then on treated as missing, so
/// coverage() has the times that remain usable.
///
/// Threads:  one; the calls block.
/// Lifetime: the monitor and the times must outlive it.
/// Errors:   kCancelled; those of ChangeSpoolWriter.
class ChangeLogReader {
 public:
  struct Reports {
    Notes note{};
    Notes problem{};  ///< the answer is incomplete; a clause
  };

  /// Adds the times of the changes that it reads to `times`.
  ChangeLogReader(const MonitorData& monitor, StoredFiles files, RevisionTimes& times,
                  Reports reports);

  const backup::Coverage& coverage() const { return coverage_; }
  /// The newest first.
  const std::vector<backup::BackupRecord>& backups() const { return files_.backups; }

  /// From now on, ignores what is from another cluster or from before a restore. Without an ID, the
  /// cluster is that of the newest backup.
  void keep_present_history(std::optional<std::uint64_t> cluster_id, KnownChanges known);

  /// One part for each stretch that has some of the revisions, the newest first.
  /// `later`: for the keys that were deleted after them.
  Result<std::vector<KeyHistory::Part>> read(const ChangeQuery& query, const KeyHistory& later);
  /// `revisions`: sorted. An answer is complete without times, so a failure is only noted.
  Result<void> read_times(std::span<const std::int64_t> revisions);
  /// The state at that time, also in an earlier history of the cluster.
  /// Errors: also kOutOfRange: the log does not cover it; those of unusable segments.
  Result<SharedDatabase> state_at(WallTime time);

  /// Whether the revisions of that time may now stand for other changes.
  bool is_before_restore(WallTime time) const;
  /// The revisions that arrived within `span` of `revision`. Without a segment beyond them, the
  /// range is open at that end.
  RevisionRange around(std::int64_t revision, Duration span) const;
  /// The revisions of the backups that the log continues, the newest first.
  std::vector<std::int64_t> base_revisions() const;

 private:
  struct Failure {
    std::vector<backup::StoredSegment> segments{};
    std::string clause{};
  };

  Result<std::vector<Failure>> visit(const std::vector<backup::SegmentPart>& parts,
                                     const backup::SegmentVisitor& visitor) const;
  Result<bool> visit_needed(const std::vector<backup::SegmentPart>& parts,
                            const backup::SegmentVisitor& visitor);
  Result<void> check_history(const backup::StoredSegment& stored,
                             const snapshot::Segment& segment) const;
  void add_times(const backup::Stretch& stretch, const snapshot::Segment& segment,
                 std::span<const std::int64_t> revisions);
  Result<std::optional<KeyHistory::Part>> join(const backup::Stretch& stretch,
                                               const ChangeQuery& query, const KeyHistory& later);
  void report_missing(RevisionRange revisions);
  void update_coverage();

  const MonitorData& monitor_;
  StoredFiles files_;
  RevisionTimes& times_;
  Reports reports_;
  backup::Coverage coverage_;
  KnownChanges known_;
  std::set<backup::SegmentName> unusable_;
  std::set<std::int64_t> reported_holes_;  ///< by their first revision
  /// `history` asks for the time of each change separately.
  std::optional<std::pair<backup::SegmentName, snapshot::Segment>> last_timed_;
  std::set<backup::SegmentName> untimed_;  ///< their times cannot be read
  bool is_too_large_ = false;
};

}  // namespace etcdmon::recovery
