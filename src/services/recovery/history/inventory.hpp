// recovery/history/inventory.hpp: which source has which revisions, as far as a reader knows. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "backup/changes/point_in_time.hpp"
#include "base/ids.hpp"
#include "recovery/history/revision_times.hpp"

namespace etcdmon::recovery {

/// The monitor's backups and change log, of one timeline.
struct StoredInventory {
  struct Segment {
    std::int64_t last = 0;  ///< revision
    WallTime until{};
  };
  /// Segments without a gap between them.
  struct Stretch {
    RevisionRange revisions{};
    WallTime until{};
  };
  /// A backup that the change log continues.
  struct Base {
    std::int64_t revision = 0;
    WallTime taken_at{};
  };
  struct Backup {
    std::string name{};
    std::int64_t compact_revision = 0;
    std::int64_t revision = 0;
    bool follows_deletion = false;
    bool follows_mass_deletion = false;
  };
  /// The end of the change log, or a later backup.
  struct End {
    std::int64_t revision = 0;
    WallTime time{};
    std::optional<ClusterId> cluster{};
  };

  bool is_listed = false;
  bool was_given_up = false;         ///< the list was optional, and did not come in time
  bool was_asked_to_store = false;   ///< the monitor, for its newest changes
  bool can_read_backups = true;      ///< false: the limit for one command is reached
  std::vector<Segment> segments{};   ///< the oldest first
  std::vector<Stretch> stretches{};  ///< the oldest first
  std::vector<Base> bases{};         ///< the newest first
  std::vector<Backup> backups{};     ///< those that may add to the history, the newest first
  std::optional<End> end{};

  /// The revisions that arrived within `span` of `point`. Without a segment beyond them, the range
  /// is open at that end.
  RevisionRange around(const backup::PointInTime& point, Duration span) const;
};

struct Inventory {
  /// What the user has selected.
  enum class Origin : std::uint8_t { kCluster, kFile, kEarlierTimeline };
  /// How much is known of the cluster.
  enum class Contact : std::uint8_t { kNone, kDown, kReachable, kSampled, kRead };
  /// Of the history that was read so far.
  struct Part {
    std::int64_t compact_revision = 0;
    std::int64_t revision = 0;
    std::int64_t base_revision = 0;  ///< the change log has the later ones
    bool is_partial = false;
    bool has_logged_changes = false;
  };

  Origin origin = Origin::kCluster;
  Contact contact = Contact::kNone;
  /// These two are the cluster's. While they are unknown, any revision may be compacted.
  std::int64_t revision = kAllRevisions.last;
  std::int64_t compact_revision = kAllRevisions.last;
  std::int64_t skipped_until = 0;  ///< see snapshot::ExcerptFacts
  std::vector<Part> parts{};       ///< the oldest first
  std::int64_t end_of_gaps = 0;    ///< see KeyHistory
  bool has_revert_record = false;
  /// The cluster has the versions of the wanted key from this revision on; 0: they were not read.
  std::int64_t versions_from = 0;
  StoredInventory stored{};

  bool is_live() const { return contact == Contact::kSampled || contact == Contact::kRead; }
  /// These two answer like those of KeyHistory.
  bool contains(std::int64_t first, std::int64_t last) const;
  const Part& part_at(std::int64_t wanted) const;
  /// What etcd has compacted after the end of the change log. If a monitor is running, only its
  /// memory has these revisions.
  std::optional<RevisionRange> unstored() const;
  /// The first revision from `wanted` on whose state a part or a backup has; 0: there is none.
  std::int64_t first_state_from(std::int64_t wanted) const;
};

}  // namespace etcdmon::recovery
