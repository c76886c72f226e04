#include "backup/jobs/upkeep.hpp"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <utility>

#include "backup/changes/capture_directory.hpp"
#include "backup/data_loss.hpp"
#include "backup/expiry.hpp"
#include "backup/folder_notes.hpp"
#include "backup/space_release.hpp"
#include "backup/volume.hpp"
#include "backup/work_directory.hpp"

namespace etcdmon::backup {

namespace {

void remove_interrupted(const Archive& archive) {
  launcher::ScratchDir::remove_orphans(archive.job().local_scratch_directory());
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

// nullopt: it is unknown which files are the cluster's own.
std::optional<StoredFiles> list_for_release(Archive& archive) {
  const auto catalogue = archive.read_catalogue();
  if (!catalogue || !catalogue->require_one_cluster()) return std::nullopt;
  return catalogue->files();
}

// Returns the backup if it was deleted.
std::optional<BackupRecord> replace_backup(Archive& archive, const std::string& added,
                                           std::uint64_t database_bytes, std::string_view purpose) {
  const auto volume = archive.is_local() ? inspect_volume(archive, database_bytes) : std::nullopt;
  const auto files = volume ? list_for_release(archive) : std::nullopt;
  if (!files) return std::nullopt;
  auto replaced = replaced_backup(added, *files, *volume, archive.job().settings());
  if (!replaced) return std::nullopt;
  SpaceRelease release(archive, *volume, {});
  release.remove(*replaced);
  release.warn(purpose);
  if (release.deleted_backups().empty()) return std::nullopt;
  return replaced;
}

}  // namespace

Result<BackupsPage> read_page(Archive& archive) {
  // The monitor lists the backups when it starts, and after each failure.
  remove_interrupted(archive);
  ETCDMON_TRY(const auto listing, list_own(archive));
  archive.warn_about_unreadable_records();
  const auto& settings = archive.job().settings();
  const auto& backups = listing.catalogue.files().backups;
  std::set<std::string> deleted;
  Result<RetentionValues> recorded;
  if (!backups.empty()) {
    deleted = read_deleted_backups(archive);
    recorded = use_recorded_retention(archive);
    if (!recorded) archive.job().warn(recorded.error().message);
  }
  auto log = status_of(listing.catalogue.coverage(), backups, settings.changes);
  log.other_clusters = other_clusters_in(listing.catalogue);
  auto volume = inspect_volume(archive, backups.empty() ? 0 : backups.front().bytes);
  if (volume && archive.is_local()) {
    log.max_bytes = std::min(
        log.max_bytes, room_on_volume(listing.catalogue.files(), log.bytes, *volume, settings));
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
                     .changes = std::move(log),
                     .volume = std::move(volume),
                     .deleted = std::move(deleted),
                     .unread = archive.describe_unreadable_records(),
                     .recorded_retention = recorded.value_or(RetentionValues())};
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
  const auto inherited = settle_retention(archive);
  if (!inherited) return Deletion{.warning = "nothing expires: " + inherited.error().message};
  using Segments = Result<std::vector<StoredSegment>>;
  auto expired = backups_to_delete(
      files.backups, listing.segment_error ? Segments(*listing.segment_error) : files.segments,
      settings, now, uptime);
  Deletion deletion{.warning = std::move(expired.warning),
                    .recorded_retention = describe_retention(*inherited)};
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
                       "the record's owner, or move both files elsewhere";
  }
  const auto removed =
      archive.remove(segments_to_delete(files, !unreadable.empty(), settings.changes, now, uptime));
  if (!outcome || !removed) return outcome ? removed.error() : outcome.error();
  deletion.notice = clock_notice(files.backups, now);
  return deletion;
}

Result<std::vector<std::string>> make_space(Archive& archive, std::uint64_t database_bytes) {
  auto& job = archive.job();
  const auto& settings = job.settings();
  std::vector<std::string> names;
  const auto volume = inspect_volume(archive, database_bytes);
  if (!volume) return names;
  // Nothing is deleted for a snapshot that cannot be received.
  if (!volume->receives_snapshots) {
    const auto granted =
        job.grant_space(job.local_work_directory(), database_bytes, database_bytes);
    if (!granted) return granted.error();
  }
  if (auto files = archive.is_local() ? list_for_release(archive) : std::nullopt) {
    SpaceRelease release(archive, *volume, {});
    release.make_room(*std::move(files));
    release.warn("this backup");
    names = release.deleted_backups();
  }
  auto granted =
      job.grant_space(volume->directory, space_to_take(*volume, settings), database_bytes);
  if (granted) return names;
  if (volume->keeps_deleted) granted.error().message += ". " + std::string(kNothingFreed);
  return granted.error();
}

std::optional<std::string> replace_old_backup(Archive& archive, const BackupRecord& added) {
  const auto replaced = replace_backup(archive, added.name, added.bytes, "this backup");
  return replaced ? std::optional(replaced->name) : std::nullopt;
}

std::uint64_t give_way_to_changes(Archive& archive, std::uint64_t database_bytes) {
  const auto replaced = replace_backup(archive, {}, database_bytes, "the change log");
  return replaced ? replaced->file_bytes() : 0;
}

}  // namespace etcdmon::backup
