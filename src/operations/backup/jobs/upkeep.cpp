#include "backup/jobs/upkeep.hpp"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <optional>
#include <thread>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "backup/changes/capture_directory.hpp"
#include "backup/data_loss.hpp"
#include "backup/expiry.hpp"
#include "backup/volume.hpp"
#include "backup/work_directory.hpp"
#include "base/units.hpp"

namespace etcdmon::backup {

namespace {

constexpr std::chrono::minutes kLongestRelease{1};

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
  auto volume = archive.volume(backups.empty() ? 0 : backups.front().bytes);
  if (volume && archive.is_local()) {
    log.max_bytes =
        std::min(log.max_bytes, budget_of(*volume, backups, log.bytes, settings).max_log_bytes);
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
                     .volume = std::move(volume)};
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

Result<std::vector<std::string>> make_space(Archive& archive, std::uint64_t database_bytes) {
  auto& job = archive.job();
  const auto& settings = job.settings();
  std::vector<std::string> names;
  const auto volume = archive.volume(database_bytes);
  if (!volume) return names;
  // Nothing is deleted for a snapshot that cannot be received.
  if (!volume->receives_snapshots) {
    const auto granted =
        job.grant_space(job.local_work_directory(), database_bytes, database_bytes);
    if (!granted) return granted.error();
  }
  ReleasedFiles released;
  if (archive.is_local()) {
    if (const auto catalogue = archive.read_catalogue();
        catalogue && catalogue->require_one_cluster())
      released =
          give_way(catalogue->files().segments, catalogue->files().backups, *volume, settings);
  }
  std::uint64_t bytes = 0;
  for (const auto& segment : released.segments)
    if (archive.remove(std::span(&segment, 1))) bytes += segment.bytes;
  for (const auto& backup : released.backups)
    if (archive.remove(backup)) names.push_back(backup.name);
  auto deleted = names;
  if (bytes > 0)
    deleted.push_back(fmt::format("the oldest {} of the change log", human_bytes(bytes)));
  if (!deleted.empty()) {
    job.warn(fmt::format("deleted {} to make room for this backup: {} had only {} free",
                         fmt::join(deleted, ", "), volume->directory,
                         human_bytes(volume->disk.available)));
  }
  // A verification may still have a deleted file open, and some file systems free its space late.
  const auto deadline = std::chrono::steady_clock::now() + kLongestRelease;
  while (true) {
    const auto granted =
        job.grant_space(volume->directory, space_to_take(*volume, settings), database_bytes);
    if (granted) return names;
    if (deleted.empty() || !job.check() || std::chrono::steady_clock::now() > deadline)
      return granted.error();
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
}

std::optional<std::string> replace_old_backup(Archive& archive, const BackupRecord& added) {
  const auto volume = archive.is_local() ? archive.volume(added.bytes) : std::nullopt;
  if (!volume) return std::nullopt;
  const auto catalogue = archive.read_catalogue();
  if (!catalogue || !catalogue->require_one_cluster()) return std::nullopt;
  const auto replaced =
      replaced_backup(added.name, catalogue->files().backups, catalogue->coverage().bytes, *volume,
                      archive.job().settings());
  if (!replaced || !archive.remove(*replaced)) return std::nullopt;
  archive.job().warn(fmt::format(
      "this backup replaces {}: {} had only {} of {} free", replaced->name, volume->directory,
      human_bytes(volume->disk.available), human_bytes(volume->disk.capacity)));
  return replaced->name;
}

}  // namespace etcdmon::backup
