#include "backup/changes/room.hpp"

#include <algorithm>
#include <limits>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "backup/ages.hpp"
#include "base/units.hpp"

namespace etcdmon::backup {

namespace {

constexpr std::uint64_t kSmallestRoom = 256'000'000;
constexpr std::uint64_t kRoomInBackups = 12;
constexpr auto kNoEnd = std::numeric_limits<std::int64_t>::max();

// Segments that are deleted together.
struct SegmentGroup {
  std::vector<StoredSegment> segments{};
  WallTime until{};
  const BackupRecord* base = nullptr;  // null: it continues no backup
  const BackupRecord* next = nullptr;  // the first later one; null: there is none
};

// By revisions and chains, since the clock may have been wrong.
const BackupRecord* backup_after(std::span<const Stretch> stretches, std::int64_t revision) {
  for (const auto& stretch : stretches) {
    const auto found =
        std::ranges::lower_bound(stretch.backups, revision, {}, &BackupRecord::revision);
    if (found != stretch.backups.end()) return &*found;
    revision = 0;
  }
  return nullptr;
}

// Without the backups from before the log: after a reboot, the week between two weekly ones would
// make a jump of the clock look usual.
std::map<std::string, Duration> ages_within(const Coverage& coverage,
                                            std::span<const BackupRecord> backups, WallTime now,
                                            const Uptime& uptime) {
  auto first = WallTime::max();
  for (const auto& stretch : coverage.stretches)
    for (const auto& backup : stretch.backups) first = std::min(first, backup.order_time());
  std::vector<BackupRecord> later;
  for (const auto& backup : backups)
    if (backup.order_time() >= first) later.push_back(backup);
  return ages_by_name(std::move(later), now, uptime);
}

std::vector<SegmentGroup> groups_of(const Coverage& coverage) {
  std::vector<SegmentGroup> groups;
  for (std::span rest(coverage.stretches); !rest.empty(); rest = rest.subspan(1)) {
    const auto& stretch = rest.front();
    for (const auto& segment : stretch.segments) {
      const auto* const base = stretch.base_of(segment.name.last - 1);
      if (base == nullptr || groups.empty() || groups.back().base != base)
        groups.push_back({.base = base, .next = backup_after(rest, segment.name.last)});
      auto& group = groups.back();
      group.segments.push_back(segment);
      group.until = std::max(group.until, segment.name.until);
    }
  }
  return groups;
}

bool is_last(const StoredSegment& segment, const Coverage& coverage) {
  const auto& last = coverage.stretches.back();
  return segment.name.chain == last.chain && segment.name.last == last.last;
}

// A backup that awaits its verification may still turn out to be damaged.
const BackupRecord& last_reliable_backup(const Stretch& stretch) {
  const auto& backups = stretch.backups;
  const auto tested = std::find_if(backups.rbegin(), backups.rend(), [](const auto& backup) {
    return backup.verification.state != Verification::State::kPending;
  });
  return *stretch.base_of((tested == backups.rend() ? backups.back() : *tested).revision);
}

std::uint64_t bytes_since_backup(const Stretch& stretch) {
  std::uint64_t bytes = 0;
  // Without the segment that spans the backup, or one large segment would ask for backups forever.
  for (const auto& segment : stretch.segments)
    if (segment.name.first > stretch.backups.back().revision) bytes += segment.bytes;
  return bytes;
}

}  // namespace

std::uint64_t room_for_changes(const ChangeLogSettings& settings,
                               std::span<const BackupRecord> backups) {
  if (settings.max_size.value > 0) return settings.max_size.value;
  auto room = kSmallestRoom;
  for (const auto& backup : backups) room = std::max(room, kRoomInBackups * backup.bytes);
  return room;
}

std::string describe_room(const BackupSettings& settings, std::span<const BackupRecord> backups) {
  const auto room = room_for_changes(settings.changes, backups);
  auto text = "up to " + human_bytes(room);
  if (settings.changes.max_size.value == 0) {
    text += room > kSmallestRoom ? " (twelve times the largest backup)"
                                 : ", or twelve times the largest backup if that is more";
  }
  if (!backs_up_for_changes(settings)) return text;
  const auto extra = settings.retention().keep_extra;
  if (extra == 0) return text + ", and the extra backups that it needs";
  return fmt::format("{}, and up to {} extra backup{}", text, extra, extra == 1 ? "" : "s");
}

std::vector<StoredSegment> expired_segments(const Coverage& coverage,
                                            std::span<const BackupRecord> backups,
                                            const ChangeLogSettings& settings, WallTime now,
                                            const Uptime& uptime) {
  std::vector<StoredSegment> expired;
  const auto* const newest = coverage.newest();
  const auto room = room_for_changes(settings, backups);
  const auto ages = ages_within(coverage, backups, now, uptime);
  auto bytes = coverage.bytes;
  for (const auto& group : groups_of(coverage)) {
    if (newest != nullptr && group.base == &last_reliable_backup(*newest)) break;
    const bool is_old = group.next != nullptr && ages.at(group.next->name) >= settings.keep_for;
    if (bytes <= room && !is_old) continue;
    for (const auto& segment : group.segments) {
      if (is_last(segment, coverage)) continue;
      bytes -= segment.bytes;
      expired.push_back(segment);
    }
  }
  return expired;
}

std::vector<StoredSegment> segments_before_backups(const Coverage& coverage,
                                                   std::span<const BackupRecord> all_backups) {
  std::vector<StoredSegment> found;
  if (all_backups.empty()) return found;
  const auto oldest = std::ranges::min_element(all_backups, {}, &BackupRecord::taken_at)->taken_at;
  for (const auto& group : groups_of(coverage)) {
    if (group.base != nullptr || group.until >= oldest) continue;
    for (const auto& segment : group.segments)
      if (!is_last(segment, coverage)) found.push_back(segment);
  }
  return found;
}

bool backs_up_for_changes(const BackupSettings& settings) {
  return settings.interval.count() > 0 || settings.changes.enabled == true;
}

RoomPlan plan_room(std::vector<StoredSegment> segments, std::span<const BackupRecord> backups,
                   const UnsavedChanges& unsaved, const ChangeLogSettings& settings, WallTime now,
                   const Uptime& uptime) {
  const auto resume_point = last_segment(segments);
  // Any backup that is taken from now on falls into this segment.
  segments.push_back(
      {.name = {.chain = unsaved.chain, .first = unsaved.first, .last = kNoEnd, .until = now},
       .bytes = unsaved.bytes});
  auto coverage = coverage_of(std::move(segments), backups);
  RoomPlan plan{.expired = expired_segments(coverage, backups, settings, now, uptime)};
  std::erase_if(plan.expired, [&](const StoredSegment& segment) {
    return segment.name == resume_point || segment.name.last == kNoEnd;
  });
  // Another monitor may write a later chain to the same place.
  const auto& own = *std::ranges::find(coverage.stretches, kNoEnd, &Stretch::last);
  const auto room = room_for_changes(settings, backups);
  if (own.is_restorable()) {
    plan.base_revision = own.backups.front().revision;
    if (bytes_since_backup(own) > room / 4) plan.need = BackupNeed::kRoom;
  } else {
    plan.need = BackupNeed::kBase;
  }
  for (const auto& segment : plan.expired) coverage.bytes -= segment.bytes;
  plan.is_full = coverage.bytes > room && plan.need != BackupNeed::kNone;
  plan.gaps = std::move(coverage.gaps);
  plan.open_gap = std::move(coverage.open_gap);
  return plan;
}

}  // namespace etcdmon::backup
