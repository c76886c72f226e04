#include "backup/changes/storage_thread.hpp"

#include <algorithm>
#include <filesystem>
#include <utility>

#include <fmt/format.h>

#include "backup/archive.hpp"
#include "backup/changes/room.hpp"
#include "backup/encryption.hpp"
#include "backup/folder_notes.hpp"
#include "backup/jobs/upkeep.hpp"
#include "backup/space_release.hpp"
#include "base/units.hpp"

namespace etcdmon::backup {

namespace {

constexpr std::chrono::minutes kBucketProbeInterval{10};

// The proof reads the changes between two backups. An extra backup keeps them near a quarter of the
// room.
CopyLimits copies_for_proof(const BackupSettings& settings,
                            const std::vector<BackupRecord>& backups) {
  CopyLimits limits;
  if (settings.verify.enabled)
    limits.bytes = std::max(limits.bytes, room_for_changes(settings.changes, backups) / 3);
  // A verification has the backup, the previous one and the restored data on the same disk.
  if (!backups.empty()) limits.reserved_bytes += 4 * backups.front().bytes;
  limits.reserved_bytes += settings.min_free_space.value;
  if (settings.interval.count() > 0)
    limits.age = std::min<Duration>(limits.age, settings.interval + std::chrono::hours(1));
  return limits;
}

}  // namespace

std::string fingerprint_of(const std::vector<BackupRecord>& backups) {
  return fmt::format("{} {}", backups.size(), backups.empty() ? "" : backups.front().name);
}

struct StorageThread::Stores {
  explicit Stores(Job::Options options)
      : job(std::move(options)),
        archive(Archive::open(job, {.attempts = 4, .adds_copies = true}).value()) {}

  Job job;
  Archive archive;
  std::string listed;  // the fingerprint of the last list()
  SteadyTime next_probe{};
  std::optional<Volume> volume;  // of a directory; only its free space is read between listings
  std::uint64_t database_bytes = 0;
  std::filesystem::file_time_type known_change{};  // see last_change()

  // Of the folder with the segments. A bucket has no such time.
  std::filesystem::file_time_type last_change() const {
    if (!archive.is_local()) return {};
    std::error_code missing;
    return std::filesystem::last_write_time(
        std::filesystem::path(archive.location()) / kChangesFolder, missing);
  }

  Result<StorageListing> list() {
    StoredFiles listing;
    known_change = last_change();
    ETCDMON_TRY(listing.segments, archive.list_segments());
    ETCDMON_TRY(listing.backups, archive.list_backups());
    const auto retention = settle_retention(archive);
    if (!retention) job.warn("no changes expire: " + retention.error().message);
    listed = fingerprint_of(listing.backups);
    database_bytes = listing.backups.empty() ? 0 : listing.backups.front().bytes;
    volume.reset();
    archive.limit_copies(copies_for_proof(job.settings(), listing.backups));
    next_probe = std::chrono::steady_clock::now() + kBucketProbeInterval;
    return StorageListing{std::move(listing),
                          retention ? std::optional(job.settings().changes) : std::nullopt};
  }

  StorageProbe probe_bucket() {
    const auto now = std::chrono::steady_clock::now();
    if (now < next_probe) return {};
    next_probe = now + kBucketProbeInterval;
    const auto backups = archive.list_backups();
    return {.lacks_files = backups && fingerprint_of(*backups) != listed};
  }

  std::optional<Volume> measure_volume() {
    if (!volume) return volume = inspect_volume(archive, database_bytes);
    const auto disk = archive.disk_space();
    if (!disk) return std::nullopt;
    volume->disk = *disk;
    return volume;
  }

  Result<void> grant_segment(std::uint64_t bytes) const {
    if (!archive.is_local()) return {};
    const auto known = volume.value_or(Volume{.database_bytes = database_bytes});
    return grant_space(std::filesystem::path(archive.location()) / kChangesFolder,
                       known.request(bytes, job.settings()));
  }

  // `files`: below the folder of the backups.
  StorageProbe probe(const std::vector<std::filesystem::path>& files) {
    if (!archive.is_local()) return probe_bucket();
    const std::filesystem::path folder = archive.location();
    return {.volume = measure_volume(),
            .lacks_files = std::ranges::any_of(
                files,
                [&folder](const auto& file) {
                  std::error_code unknown;
                  return !std::filesystem::exists(folder / file, unknown) && !unknown;
                }),
            .has_other_writer = last_change() != known_change};
  }

  Result<std::uint64_t> add(FinishedSegment segment) {
    // Encryption adds 16 bytes to each 64 KiB, and a header.
    if (segment.bytes.size() > kMaxSmallFile - kMaxSmallFile / 100) {
      return Error{
          ErrorCode::kOutOfRange,
          fmt::format("the revisions {} to {} are too large to store: {}", segment.name.first,
                      segment.name.last, human_bytes(segment.bytes.size()))};
    }
    if (segment.name.is_encrypted && !segment.is_sealed) {
      ETCDMON_TRY(segment.bytes, job.wait(encrypt_bytes(job.settings().encryption.recipients,
                                                        std::move(segment.bytes))));
    }
    const std::uint64_t size = segment.bytes.size();
    if (const auto granted = grant_segment(size); !granted) return granted.error();
    const bool is_known = last_change() == known_change;
    auto added = archive.add(segment.name, std::move(segment.bytes));
    if (is_known) known_change = last_change();
    if (added) return size;
    return Error{ErrorCode::kUnavailable, added.error().message};
  }
};

StorageThread::StorageThread(Job::Options job) {
  job.has_timeout = false;
  stores_ = std::make_shared<Stores>(std::move(job));
}

Task<Result<StorageListing>> StorageThread::list() {
  return pool_.run([stores = stores_] { return stores->list(); });
}

Task<Result<StorageProbe>> StorageThread::probe(const StoredFiles& listing) {
  std::vector<std::filesystem::path> files;
  files.reserve(listing.backups.size() + 1);
  for (const auto& backup : listing.backups) files.emplace_back(backup.file_name());
  if (!listing.segments.empty())
    files.push_back(std::filesystem::path(kChangesFolder) /
                    to_string(listing.segments.back().name));
  return pool_.run([stores = stores_, own = std::move(files)] { return stores->probe(own); });
}

Task<Result<std::uint64_t>> StorageThread::add(FinishedSegment segment) {
  return pool_.run([stores = stores_, own = std::move(segment)]() mutable {
    return stores->add(std::move(own));
  });
}

Task<Result<std::uint64_t>> StorageThread::release_backup(ClusterId cluster,
                                                          std::uint64_t database_bytes) {
  return pool_.run([stores = stores_, cluster, database_bytes]() -> Result<std::uint64_t> {
    stores->job.identify(cluster);
    return give_way_to_changes(stores->archive, database_bytes);
  });
}

// It reads only options of the job that never change.
void StorageThread::remove_copies() const {
  Archive::remove_copies(stores_->job);
}

Task<Result<void>> StorageThread::remove(std::vector<StoredSegment> segments) {
  return pool_.run(
      [stores = stores_, own = std::move(segments)] { return stores->archive.remove(own); });
}

}  // namespace etcdmon::backup
