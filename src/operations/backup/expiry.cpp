#include "backup/expiry.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "backup/ages.hpp"
#include "backup/changes/room.hpp"

namespace etcdmon::backup {

namespace {

// Without the list of segments, any backup may be one of Retention::bases. Older ones can begin
// only expired changes, so the backups do not fill the disk if the listing always fails.
std::set<std::string> possible_bases(std::vector<BackupRecord> backups,
                                     const BackupSettings& settings, WallTime now,
                                     const Uptime& uptime) {
  if (settings.retention().keep_daily == 0) return {};
  std::erase_if(backups, [](const auto& backup) { return backup.is_bad(); });
  const auto ages = ages_by_name(std::move(backups), now, uptime);
  auto oldest = settings.keep_for > Duration(0) ? Duration(settings.keep_for) : Duration::max();
  for (const auto& [name, age] : ages)
    if (age >= settings.changes.keep_for) oldest = std::min(oldest, age);
  std::set<std::string> names;
  for (const auto& [name, age] : ages)
    if (age <= oldest) names.insert(name);
  return names;
}

Retention retention_beside(const Coverage& coverage, const BackupSettings& settings) {
  auto retention = settings.retention();
  auto& in_log = retention.in_change_log.emplace();
  for (const auto& stretch : coverage.stretches) {
    for (const auto& backup : stretch.backups) in_log.insert(backup.name);
    if (stretch.is_restorable() && stretch.last > stretch.backups.front().revision)
      retention.bases.insert(retention.bases.begin(), stretch.backups.front().name);
  }
  return retention;
}

std::string listing_warning(const Error& error, std::size_t kept) {
  auto text = fmt::format("the change log cannot be listed: {}", error.message);
  if (kept > 0) {
    text +=
        fmt::format("; keeping {} expired backup{} that it may need", kept, kept == 1 ? "" : "s");
  }
  if (error.code == ErrorCode::kPermissionDenied)
    text += ". Grant access to it, or set `backup.changes.enabled` to false";
  return text;
}

}  // namespace

ExpiredBackups backups_to_delete(const std::vector<BackupRecord>& backups,
                                 const Result<std::vector<StoredSegment>>& segments,
                                 const BackupSettings& settings, WallTime now,
                                 const Uptime& uptime) {
  // If the log is off, its folder need not be accessible.
  const bool is_unknown = !segments && (settings.logs_changes() ||
                                        segments.error().code != ErrorCode::kPermissionDenied);
  auto retention = retention_beside(
      coverage_of(segments.value_or(std::vector<StoredSegment>()), backups), settings);
  if (is_unknown) retention.in_change_log.reset();
  ExpiredBackups expired{.backups = expired_backups(backups, retention, now, uptime)};
  if (!is_unknown) return expired;
  const auto bases = possible_bases(backups, settings, now, uptime);
  const auto kept = std::erase_if(expired.backups,
                                  [&bases](const auto& each) { return bases.contains(each.name); });
  expired.warning = listing_warning(segments.error(), kept);
  return expired;
}

std::vector<StoredSegment> segments_to_delete(const StoredFiles& files, bool has_unreadable_record,
                                              const ChangeLogSettings& settings, WallTime now,
                                              const Uptime& uptime) {
  const auto coverage = coverage_of(files.segments, files.backups);
  std::set<StoredSegment> expired;
  for (auto& segment : expired_segments(coverage, files.backups, settings, now, uptime))
    expired.insert(std::move(segment));
  if (!has_unreadable_record) {
    for (auto& segment : segments_before_backups(coverage, files.backups))
      expired.insert(std::move(segment));
  }
  return {expired.begin(), expired.end()};
}

}  // namespace etcdmon::backup
