// recovery/history/read_plan.hpp: what a command needs of the past, and which source is read next
// for that. No other code chooses a source. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "etcd/kv.hpp"
#include "recovery/history/change_filter.hpp"
#include "recovery/history/inventory.hpp"

namespace etcdmon::recovery {

/// What the history that was read so far says about the wanted deletions.
struct DeletionFindings {
  enum class Arguments : std::uint8_t {
    kResolved,
    kUnknown,  ///< an older source may have such keys
    kInvalid,
  };
  struct Match {
    std::int64_t first = 0;  ///< revisions
    std::int64_t last = 0;
    std::int64_t ended_by = 0;  ///< `last`, or the end of its cascade
    bool is_cascade = false;
    bool is_of_target = false;  ///< the target is a namespace or definition, and this deleted it
  };

  Arguments arguments = Arguments::kResolved;
  std::optional<Match> match{};  ///< the deletion that was asked for, or else the newest one
  /// No change before this revision can add to the answer; 0: any may.
  std::int64_t needed_from = 0;
  bool is_cut = false;  ///< a deletion that may be undone borders on revisions that no part has
  bool has_obstacle = false;  ///< see Cascades
  bool is_one_key = false;
  bool has_vanished_keys = false;
  etcd::KeyRange keys = etcd::KeyRange::all();  ///< those that are needed to undo it
};

struct DeletionNeed {
  enum class Purpose : std::uint8_t {
    kList,    ///< all deletions
    kRecent,  ///< those of the last hour at least, and further back until there are any
    kChoose,  ///< the latest ones, among which the user chooses
    kUndo,    ///< the latest one
  };

  Purpose purpose = Purpose::kList;
  std::int64_t revision = 0;  ///< the keys that existed then, instead of deletions; 0: not asked
  std::int64_t deletion = 0;  ///< a revision of the wanted deletion; 0: any
  std::optional<backup::PointInTime> since{};  ///< for kList: older ones are not needed
  DeletionFindings found{};

  bool is_list() const { return purpose == Purpose::kList || purpose == Purpose::kRecent; }
};

struct Need {
  enum class Kind : std::uint8_t {
    kLiveNames,  ///< a place to look up keys: the cluster, or a backup if the cluster is down
    kPresent,    ///< what the cluster has since `revisions.first`; of another timeline, its end
    kPastNames,  ///< the same, and the deleted keys that saved files have
    kCoverage,   ///< only the list of the monitor's files
    kSearch,     ///< what a backward search of `revisions` goes through
    kState,      ///< all keys at `revisions.last`
    kVersions,   ///< every version of `key` from `since` on, and the stored ones of `keys`
    kRevert,     ///< the writes of a revert in `revisions`, and the values before them
    kDeletions,
  };

  Kind kind = Kind::kPresent;
  /// With kCoverage: a user who may not read other keys identifies the cluster by these.
  etcd::KeyRange keys = etcd::KeyRange::all();
  RevisionRange revisions = kAllRevisions;
  std::optional<backup::PointInTime> since{};
  std::string key{};
  WallTime exact_times_until{};  ///< only stored changes have exact times
  bool is_optional = false;      ///< with kCoverage: the command can do without the list
  std::uint64_t revert_id = 0;
  DeletionNeed deletions{};
};

/// Changes within this time of a period show where its bursts begin and end. It is longer than the
/// time between two status reports of a node.
inline constexpr std::chrono::minutes kContextOfBursts{10};

struct Read {
  /// A search for deletions goes through them in this order.
  enum class Source : std::uint8_t {
    kProbe,          ///< whether the cluster works
    kSample,         ///< some of its keys, which tell the files of its history from others
    kKeyVersions,    ///< its versions of one key
    kClusterState,   ///< its keys at one revision; nothing if that is compacted, or costs too much
    kRecentCluster,  ///< its history since just before the last deletion of a key or object
    kCluster,        ///< its history since the compaction, or at least since `revisions.first`
    kTimeline,       ///< the list of the monitor's files, for an earlier timeline
    kEndOfTimeline,
    kNewestBackup,
    kSavedValues,     ///< of deleted keys
    kSavedSnapshots,  ///< and other saved files that have all keys of the scope
    kSavedFiles,      ///< both
    kSavedRevert,
    kList,      ///< of the monitor's files
    kStoreNow,  ///< has the monitor store its newest changes, and lists the files again
    kTimes,     ///< nothing is joined, but the times of the deletions in `revisions` are wanted
    kChangeLog,
    kBackups,
  };

  Source source = Source::kCluster;
  /// Saved files must have the state at `first`, unless that is 0.
  RevisionRange revisions = kAllRevisions;
  NeededChanges changes = NeededChanges::kAll;
  etcd::KeyRange keys = etcd::KeyRange::all();
  bool is_optional = false;         ///< the list gets only a few seconds
  std::optional<WallTime> since{};  ///< of the backup at which a list of deletions stops
  std::vector<std::string> backups{};
  /// The next candidates. The reader moves those of `backups` here that exceed its limit.
  std::vector<std::string> postponed{};

  bool asks_cluster() const { return source <= Source::kCluster; }
};

/// The next read; nullopt: the need is met, or no source can add to it. `done`: the earlier reads
/// for this need. It plans one read at a time, because each one changes what is known: a file may
/// be damaged, and a deletion may begin earlier than it seemed.
std::optional<Read> plan_read(const Inventory& inventory, const Need& need,
                              std::span<const Read> done);

struct SearchStep {
  enum class Source : std::uint8_t { kChangeLog, kSnapshot, kGap };

  Source source = Source::kGap;
  RevisionRange revisions{};  ///< a stretch of the change log may end before the first one
  std::size_t index = 0;      ///< in the inventory's stretches or parts
  std::optional<WallTime> gap_began{};
};

/// The next step of a backward search of `wanted`, after a read of Need::Kind::kSearch; nullopt: no
/// source has an older revision. `reached`: the oldest revision of the steps so far; 0: none.
std::optional<SearchStep> plan_search_step(const Inventory& inventory, RevisionRange wanted,
                                           std::int64_t reached);

/// Whether a search for deletions has ended although the backups that it has postponed may have
/// more.
bool has_skipped_backups(const Inventory& inventory, const DeletionNeed& need, const Read& last);

}  // namespace etcdmon::recovery
