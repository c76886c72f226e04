// backup/catalogue.hpp: what can be had from the folder of a cluster, and which files give a
// moment. Every command asks it, so they cannot disagree. Pure: it knows only names and records.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "backup/changes/coverage.hpp"
#include "backup/changes/point_in_time.hpp"
#include "backup/record.hpp"

namespace etcdmon::backup {

struct StoredFiles {
  std::vector<BackupRecord> backups{};  ///< the newest first
  std::vector<StoredSegment> segments{};
};

/// The cluster that a command is about.
struct ClusterIdentity {
  ClusterId id{};                        ///< none(): unknown
  std::vector<std::string> endpoints{};  ///< the configured ones
  /// These two tell it from a cluster with the same ID: see backup/rivals.hpp.
  std::vector<Chain> chains{};  ///< that the monitor on this machine has written
  std::string backup{};         ///< that the user has named
};

/// One cluster, through all its restores. A restore gives it a new ID. The new ID continues the
/// history only if the old one had stopped, the two share a member's name or peer URL, and its
/// first state could have come from one of the older backups.
struct History {
  std::vector<ClusterId> ids{};  ///< the oldest first
  WallTime from{};
  WallTime until{};
  std::string newest_backup{};  ///< empty: it has none
  /// It ran at the same time as another one, and is not that of the ClusterIdentity.
  bool is_foreign = false;
};

/// The life of a cluster between two restores. A revision has one meaning within a timeline, and
/// may have another one in the next. Users read of it as "the history before a restore".
struct Timeline {
  std::vector<Chain> chains{};
  WallTime from{};  ///< the first and the last state that can be restored
  WallTime until{};
  std::int64_t last_revision = 0;
  std::string last_backup{};       ///< which the changes up to `last_revision` continue
  std::int64_t next_revision = 0;  ///< at which the next timeline was first seen; 0: unknown
  bool is_related = true;          ///< false: nothing shows that the present cluster continues it

  bool has(const Stretch& stretch) const;
  bool has(WallTime time) const;
};

/// Whether the state of a moment is known.
struct Recoverability {
  /// If several apply, the later one is given, and `text` describes them all.
  enum class Kind : std::uint8_t {
    kCovered,
    kLate,      ///< the state is one of those from `revision` to `latest_revision`
    kUnproven,  ///< it needs changes whose proof has failed
    /// It is another cluster's. It is readable if that one had stopped before this one began.
    kForeign,
    kMissing,  ///< no files give it
    kDamaged,  ///< those that would give it cannot be used
  };

  Kind kind = Kind::kMissing;
  /// Null: the moment cannot be read. Valid until the catalogue changes.
  const Stretch* stretch = nullptr;
  std::int64_t revision = 0;  ///< 0: only the segments can tell; see resolve()
  std::int64_t latest_revision = 0;
  /// The cluster was restored since, so these revisions may now stand for other changes.
  bool is_before_restore = false;
  /// Empty for kCovered. If the moment is readable, sentences to show; otherwise an error message.
  std::string text{};

  bool is_readable() const { return stretch != nullptr; }
  /// For a moment that is not readable: kOutOfRange, kDataLoss or kFailedPrecondition.
  Error error() const;
};
std::string_view name_of(Recoverability::Kind kind);  ///< "covered", "late", …

/// A segment that a reader has found to be unusable.
struct SegmentFault {
  StoredSegment segment{};
  Error error{};  ///< names the file
  /// It differs from another segment with the same revisions. Which one is right is unknown.
  bool is_conflict = false;
};

class Catalogue {
 public:
  explicit Catalogue(StoredFiles files = {}, const ClusterIdentity& cluster = {});

  /// Of the whole folder, the oldest first.
  const std::vector<History>& histories() const { return histories_; }
  /// Without those of foreign histories, and without the discarded ones.
  const StoredFiles& files() const { return files_; }
  /// Of files(), also before a restore.
  const Coverage& coverage() const { return coverage_; }
  /// Errors: kFailedPrecondition: the folder has two clusters, and it is unknown which one is
  /// meant. files() then has both.
  Result<void> require_one_cluster() const;

  /// A clause if the newest files may be another cluster's although nothing proves it: another
  /// monitor wrote them, for a cluster with the same ID and another history. Otherwise empty.
  const std::string& doubt_about_writer() const { return doubt_about_writer_; }

  Recoverability judge(const PointInTime& point) const;
  /// For a time whose revision a TimeSearch has found in `stretch`.
  Recoverability judge(const Stretch& stretch, const ResolvedTime& time) const;
  /// For a reader of the changes from `first` to `last`, rather than of one state.
  Recoverability judge_changes(const Stretch& stretch, std::int64_t first, std::int64_t last) const;
  /// Whether the revisions of `stretch` may now stand for other changes.
  bool precedes_restore(const Stretch& stretch) const;
  /// Those that a restore has ended and that have a backup, the newest first.
  std::vector<Timeline> earlier_timelines() const;

  /// From now on, only the states that follow this backup are covered.
  void start_from(const std::string& backup);
  /// From now on, the file counts as damaged.
  void discard(const std::vector<SegmentFault>& faults);
  void discard(const BackupRecord& backup, const Error& error);
  /// Why each discarded file is unusable.
  const std::vector<std::string>& faults() const { return faults_; }

 private:
  void separate_same_id(const ClusterIdentity& cluster);
  void update_coverage();
  bool begins_with_restore(const Chain& chain) const;
  bool is_restored_between(const Stretch& before, const Stretch& after) const;
  Recoverability judge_uncovered(const PointInTime& point, const Error& error) const;
  /// `base`: the revision of the backup from which the state is made.
  void add_doubts(Recoverability& verdict, std::int64_t base, std::int64_t revision) const;

  std::vector<History> histories_;
  std::vector<ClusterId> present_;  ///< the IDs of the history that runs now
  bool is_ambiguous_ = false;
  std::string doubt_about_writer_;
  StoredFiles files_;
  StoredFiles foreign_;
  std::vector<Chain> returns_;  ///< they began when the endpoints led back from a foreign cluster
  std::string start_;
  Coverage coverage_;
  std::vector<std::string> faults_;
};

}  // namespace etcdmon::backup
