// backup/changes/room.hpp: how much room the change log may take, and which segments are deleted.
// Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "backup/changes/coverage.hpp"
#include "backup/settings.hpp"

namespace etcdmon::backup {

/// `max_size`, or twelve times the largest backup but at least 256 MB. The newest backup would be
/// the wrong measure: after a mass deletion, the room would shrink when the log is needed most.
std::uint64_t room_for_changes(const ChangeLogSettings& settings,
                               std::span<const BackupRecord> backups);

/// "up to 256 MB, or twelve times the largest backup if that is more, and up to 6 extra backups".
/// `backups` may be empty if they are unknown.
std::string describe_room(const BackupSettings& settings, std::span<const BackupRecord> backups);

/// The segments to delete, the oldest first. Those between two backups go together, so that the
/// remaining ones still continue a backup. Those after the newest backup that does not await its
/// verification stay, and so does the last one, from which the capture resumes.
///
/// The age of segments is that of the next backup, which a jump of the clock does not affect. If
/// there is none, only the lack of room deletes them.
std::vector<StoredSegment> expired_segments(const Coverage& coverage,
                                            std::span<const BackupRecord> backups,
                                            const ChangeLogSettings& settings, WallTime now,
                                            const Uptime& uptime);

/// The segments whose backups have been deleted, except for the last one. Those that merely follow
/// a gap are not among them, since they still have the values of keys.
std::vector<StoredSegment> segments_before_backups(const Coverage& coverage,
                                                   std::span<const BackupRecord> all_backups);

/// Why the change log needs a backup before the scheduled one.
enum class BackupNeed : std::uint8_t {
  kNone,
  kBase,  ///< the changes that arrive now do not continue any backup
  kRoom,  ///< those since the last backup take more than a quarter of the room
};

/// Whether the monitor takes those backups. Without a schedule, another program decides when
/// backups are taken, unless the change log is turned on by name.
bool backs_up_for_changes(const BackupSettings& settings);

/// What a running capture is going to store next.
struct UnsavedChanges {
  Chain chain{};
  std::int64_t first = 0;   ///< revision
  std::uint64_t bytes = 0;  ///< of the next segment
};

struct RoomPlan {
  std::vector<StoredSegment> expired{};
  BackupNeed need = BackupNeed::kNone;
  bool is_full = false;  ///< the next segment must wait for that backup
  /// Of the first backup that the unsaved changes continue; nullopt: they continue none.
  std::optional<std::int64_t> base_revision{};
  /// As in Coverage, but they include a gap before the unsaved changes.
  std::vector<ChangeGap> gaps{};
  std::optional<ChangeGap> open_gap{};
};
RoomPlan plan_room(std::vector<StoredSegment> segments, std::span<const BackupRecord> backups,
                   const UnsavedChanges& unsaved, const ChangeLogSettings& settings, WallTime now,
                   const Uptime& uptime);

}  // namespace etcdmon::backup
