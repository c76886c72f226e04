// recovery/history/change_log_reader.hpp: reads those segments of the change log that a question
// needs, and joins them to backups.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "backup/catalogue.hpp"
#include "base/result.hpp"
#include "recovery/history/change_filter.hpp"
#include "recovery/history/key_generations.hpp"
#include "recovery/history/monitor_data.hpp"
#include "snapshot/key_log.hpp"

namespace etcdmon::recovery {

/// Hashes of what the cluster has. Without any, nothing contradicts them.
class KnownChanges {
 public:
  KnownChanges() = default;
  /// From a snapshot of the cluster.
  static Result<KnownChanges> of(const snapshot::KeyLog& log);
  /// From some keys that exist at `revision`. Their values are ignored.
  static KnownChanges of(std::span<const snapshot::KeyEntry> keys, std::int64_t revision);

  /// `changes`: all of one revision.
  bool contradict(std::span<const snapshot::KeyEntry> changes) const;

 private:
  using Hashed = std::pair<std::int64_t, std::size_t>;  ///< with its revision

  std::size_t hash_of(const snapshot::KeyEntry& entry) const;

  std::vector<Hashed> changes_;  ///< sorted
  /// The hashes of keys that did not change from their revision up to `unchanged_until_`; sorted.
  std::vector<std::pair<std::size_t, std::int64_t>> unchanged_;
  std::int64_t unchanged_until_ = 0;
  bool has_values_ = false;
};

class ChangeSpoolWriter;

struct ChangeQuery {
  RevisionRange revisions{};  ///< the result may begin earlier, at a backup
  NeededChanges needed = NeededChanges::kAll;
  etcd::KeyRange keys = etcd::KeyRange::all();
};

/// Goes from the newest change to the oldest, and holds none of them.
struct BackwardSearch {
  KeySet keys{};
  RevisionRange revisions = kAllRevisions;
  /// In any order between two calls of `on_reached`.
  std::function<void(const snapshot::KeyEntry&, const std::optional<ChangeTime>&)> on_change{};
  /// All changes since `revision` were visited. False ends the search. May be empty.
  std::function<bool(std::int64_t revision, std::optional<WallTime> time)> on_reached{};
  /// No source has these revisions, and older ones follow. It may use the reader. `time`: when the
  /// gap began, if that is known. May be empty.
  std::function<Result<void>(RevisionRange gap, std::optional<WallTime> time)> on_gap{};
};

/// The keys at an earlier moment, and what the catalogue says about it.
struct PastState {
  SharedDatabase file{};
  /// Above the file's revision if the changes up to this one arrived late, so they may be older.
  std::int64_t latest_revision = 0;
  bool is_foreign = false;
  bool is_before_restore = false;  ///< its revisions may now stand for other changes
};

/// A time may name any stored state. Revisions, lists and searches are limited to one timeline,
/// where each revision has one meaning: the present one, unless select() names another. A file that
/// cannot be used is reported, and discarded from the catalogue.
///
/// Threads:  one; the calls block.
/// Lifetime: the monitor and the times must outlive it.
/// Errors:   kCancelled; those of ChangeSpoolWriter.
class ChangeLogReader {
 public:
  struct Reports {
    Notes note{};
    Notes problem{};  ///< the answer is incomplete; a clause
    Notes doubt{};    ///< the answer may be wrong; the sentences of a Recoverability
    /// In stored bytes, and with 0 and 0 afterwards. May be empty.
    std::function<void(std::uint64_t done, std::uint64_t total)> on_progress{};
  };

  /// Adds the times of the changes that it reads to `times`. Without an ID in `files`, the cluster
  /// is that of the newest backup.
  ChangeLogReader(const MonitorData& monitor, StoredFiles files, RevisionTimes& times,
                  Reports reports);

  const backup::Catalogue& catalogue() const { return catalogue_; }
  /// Of the timeline, the oldest first.
  std::vector<const backup::Stretch*> stretches() const;
  /// Those that may belong to the timeline, the newest first.
  std::vector<backup::BackupRecord> backups() const;

  /// Call it before the present history is read: segments that contradict `known` are not used.
  /// Says which part of the log is left out.
  void set_present_history(KnownChanges known);
  /// Instead of that: reads one of Catalogue::earlier_timelines().
  void select(backup::Timeline timeline) { earlier_ = std::move(timeline); }
  /// Null: it reads the present timeline.
  const backup::Timeline* earlier() const { return earlier_ ? &*earlier_ : nullptr; }

  /// One part for each stretch that has some of the revisions, the newest first.
  /// `later`: for the keys that were deleted after them.
  Result<std::vector<KeyHistory::Part>> read(const ChangeQuery& query, const KeyHistory& later);
  /// `revisions`: sorted. An answer is complete without times, so a failure is only noted.
  Result<void> read_times(std::span<const std::int64_t> revisions);
  /// Errors: also those of Recoverability::error(); kUnavailable: the log cannot be read.
  Result<PastState> state_at(WallTime time);
  /// Begins at `search.revisions.last`, which `stretch` must have. Ends early at an unusable
  /// segment, and the stretches are then others.
  Result<void> search_backwards(const backup::Stretch& stretch, const BackwardSearch& search);
  /// Reports the segments with some of these revisions that were lost.
  void report_missing(RevisionRange revisions);

 private:
  bool is_selected(const backup::Stretch& stretch) const;
  Result<std::vector<backup::SegmentFault>> walk(const std::vector<backup::SegmentPart>& parts,
                                                 const backup::Walk& how,
                                                 const backup::SegmentVisitor& visitor);
  Result<bool> walk_needed(const std::vector<backup::SegmentPart>& parts, const backup::Walk& how,
                           const backup::SegmentVisitor& visitor);
  Result<void> check_history(const backup::StoredSegment& stored,
                             const snapshot::Segment& segment) const;
  void add_times(const backup::Stretch& stretch, const snapshot::Segment& segment,
                 std::span<const std::int64_t> revisions);
  Result<const backup::BackupRecord*> spool_changes(const backup::Stretch& stretch,
                                                    RevisionRange revisions, bool is_checked,
                                                    ChangeFilter& filter, ChangeSpoolWriter& spool);
  Result<std::optional<KeyHistory::Part>> join(const backup::Stretch& stretch,
                                               const ChangeQuery& query, const KeyHistory* later);
  void report_unproven(const backup::Stretch& stretch, RevisionRange revisions) const;
  void show_progress(std::uint64_t done, std::uint64_t total) const;

  const MonitorData& monitor_;
  backup::Catalogue catalogue_;
  ClusterId cluster_;
  std::optional<backup::Timeline> earlier_;
  std::string scratch_directory_;
  RevisionTimes& times_;
  Reports reports_;
  KnownChanges known_;
  std::optional<Error> failure_;  ///< of all segments, such as a missing key
  std::vector<backup::SegmentName> unusable_;
  std::set<std::int64_t> reported_holes_;  ///< by their first revision
  /// `history` asks for the time of each change separately.
  std::optional<std::pair<backup::SegmentName, snapshot::Segment>> last_timed_;
  std::set<backup::SegmentName> untimed_;  ///< their times cannot be read
  bool is_too_large_ = false;
};

}  // namespace etcdmon::recovery
