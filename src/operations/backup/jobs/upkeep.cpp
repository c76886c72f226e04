#include "backup/jobs/upkeep.hpp"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "backup/changes/capture_directory.hpp"
#include "backup/changes/volume.hpp"
#include "backup/data_loss.hpp"
#include "backup/expiry.hpp"
#include "backup/work_directory.hpp"
#include "base/units.hpp"

namespace etcdmon::backup {

namespace {

void remove_interrupted(const Archive& archive) {
  const auto& scratch = archive.job().settings().scratch_directory;
  if (!scratch.empty()) launcher::ScratchDir::remove_orphans(scratch);
  for (const auto& directory : {archive.work_directory(), archive.job().local_work_directory()}) {
    std::error_code ignored;
    if (!std::filesystem::is_directory(directory, ignored)) continue;
    launcher::ScratchDir::remove_orphans(directory);
    // Deletes the files, unless a backup is being made.
    (void)WorkDirectory::claim(directory);
  }
}

// `stored`: the records as they were read. The catalogue may have withdrawn a loss.
Result<void> record_losses(Archive& archive, const std::vector<BackupRecord>& stored,
                           std::vector<BackupRecord>& backups) {
  for (const auto& loss : find_losses(backups)) {
    if (loss.is_lasting)
      std::ranges::find(backups, loss.backup, &BackupRecord::name)->loss_after = loss.what;
  }
  for (const auto& backup : backups) {
    const auto before = std::ranges::find(stored, backup.name, &BackupRecord::name);
    if (before->loss_after == backup.loss_after) continue;
    if (auto saved = archive.update(backup); !saved) return saved;
  }
  return {};
}

// The backups and, as far as they can be listed, the segments of the job's cluster.
struct Listing {
  Catalogue catalogue;
  std::vector<BackupRecord> stored{};  // of all clusters
  std::optional<Error> segment_error{};
};

Result<Listing> list_own(Archive& archive) {
  ETCDMON_TRY(auto backups, archive.list_backups());
  const auto segments = archive.list_segments();
  Catalogue catalogue({backups, segments.value_or(std::vector<StoredSegment>())},
                      archive.job().options().identity);
  return Listing{std::move(catalogue), std::move(backups),
                 segments ? std::nullopt : std::optional(segments.error())};
}

}  // namespace

Result<BackupsPage> read_page(Archive& archive) {
  // The monitor lists the backups when it starts, and after each failure.
  remove_interrupted(archive);
  ETCDMON_TRY(const auto listing, list_own(archive));
  archive.warn_about_unreadable_records();
  const auto& settings = archive.job().settings();
  const auto& backups = listing.catalogue.files().backups;
  auto log = status_of(listing.catalogue.coverage(), backups, settings.changes);
  log.other_clusters = other_clusters_in(listing.catalogue);
  if (const auto free_bytes = archive.free_bytes(); free_bytes && !backups.empty()) {
    log.max_bytes = std::min(
        log.max_bytes, space_for_changes(*free_bytes + log.bytes, backups.front().bytes, settings));
  }
  if (auto stall = CaptureDirectory(archive.job().options()).read_stall()) {
    log.state = CaptureState::kStalled;
    log.why = std::move(stall->why);
  }
  if (!settings.logs_changes()) set_off(log, settings);
  if (listing.segment_error) log.why = "cannot be read: " + listing.segment_error->message;
  return BackupsPage{.cluster = archive.job().cluster(),
                     .location = archive.location(),
                     .backups = backups,
                     .changes = std::move(log)};
}

Result<Deletion> delete_expired(Archive& archive, WallTime now, const Uptime& uptime) {
  const auto& settings = archive.job().settings();
  ETCDMON_TRY(const auto listing, list_own(archive));
  if (!listing.catalogue.require_one_cluster())
    return Deletion{
        .warning =
            "nothing expires: two clusters share the folder, and it is unknown which one is meant"};
  auto files = listing.catalogue.files();
  // First, since the backup that shows a loss may be deleted now.
  if (const auto recorded = record_losses(archive, listing.stored, files.backups); !recorded)
    return recorded.error();
  using Segments = Result<std::vector<StoredSegment>>;
  auto expired = backups_to_delete(
      files.backups, listing.segment_error ? Segments(*listing.segment_error) : files.segments,
      settings, now, uptime);
  Deletion deletion{.warning = std::move(expired.warning)};
  Result<void> outcome;
  for (const auto& backup : expired.backups) {
    const auto removed = archive.remove(backup);
    if (outcome) outcome = removed;
    if (!removed) continue;
    deletion.names.push_back(backup.name);
    std::erase(files.backups, backup);
  }
  const auto unreadable = archive.describe_unreadable_records();
  if (!unreadable.empty() && deletion.warning.empty()) {
    deletion.warning = unreadable +
                       ". A backup without a readable record is neither listed nor deleted: check "
                       "the record's owner, or delete both files";
  }
  const auto removed =
      archive.remove(segments_to_delete(files, !unreadable.empty(), settings.changes, now, uptime));
  if (!outcome || !removed) return outcome ? removed.error() : outcome.error();
  deletion.notice = clock_notice(files.backups, now);
  return deletion;
}

void make_space(Archive& archive, std::uint64_t database_bytes) {
  const auto free_bytes = archive.free_bytes();
  if (!free_bytes) return;
  const auto catalogue = archive.read_catalogue();
  if (!catalogue || !catalogue->require_one_cluster()) return;
  const auto& [backups, segments] = catalogue->files();
  const auto released =
      give_way(segments, backups, *free_bytes, database_bytes, archive.job().settings());
  std::uint64_t bytes = 0;
  for (const auto& segment : released.segments)
    if (archive.remove(std::span(&segment, 1))) bytes += segment.bytes;
  for (const auto& backup : released.backups)
    if (archive.remove(backup)) bytes += backup.file_bytes();
  if (bytes == 0) return;
  archive.job().warn(fmt::format(
      "{} had only {} free, so the oldest {} of the change log were deleted for this backup",
      archive.location(), human_bytes(*free_bytes), human_bytes(bytes)));
}

}  // namespace etcdmon::backup
