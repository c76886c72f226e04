#include "backup/changes/storage_thread.hpp"

#include <algorithm>
#include <filesystem>
#include <utility>

#include <fmt/format.h>

#include "async/run_on.hpp"
#include "backup/bucket_storage.hpp"
#include "backup/changes/segment_store.hpp"
#include "backup/directory_storage.hpp"
#include "backup/encryption.hpp"
#include "base/units.hpp"

namespace etcdmon::backup {

struct StorageThread::Stores {
  Loop loop{1};
  std::vector<std::string> recipients;
  std::unique_ptr<SegmentStore> segments;
  std::unique_ptr<BackupStorage> backups;
  bool is_directory = false;

  Result<StorageListing> list() {
    StorageListing listing;
    ETCDMON_TRY(listing.segments, run_on(loop, segments->list()));
    ETCDMON_TRY(listing.backups, run_on(loop, backups->list()));
    return listing;
  }

  // `files`: below the folder of the backups.
  StorageProbe probe(const std::vector<std::filesystem::path>& files) const {
    if (!is_directory) return {};
    const std::filesystem::path folder = backups->location();
    return {.free_bytes = backups->free_bytes(),
            .lacks_files = std::ranges::any_of(files, [&folder](const auto& file) {
              std::error_code unknown;
              return !std::filesystem::exists(folder / file, unknown) && !unknown;
            })};
  }

  Result<std::uint64_t> add(FinishedSegment segment) {
    // Encryption adds 16 bytes to each 64 KiB, and a header.
    if (segment.bytes.size() > kMaxSegmentFile - kMaxSegmentFile / 100) {
      return Error{
          ErrorCode::kOutOfRange,
          fmt::format("the revisions {} to {} are too large to store: {}", segment.name.first,
                      segment.name.last, human_bytes(segment.bytes.size()))};
    }
    if (segment.name.is_encrypted) {
      ETCDMON_TRY(segment.bytes, run_on(loop, encrypt_bytes(recipients, std::move(segment.bytes))));
    }
    const std::uint64_t size = segment.bytes.size();
    auto added = run_on(loop, segments->add(segment.name, std::move(segment.bytes)));
    if (added) return size;
    return Error{ErrorCode::kUnavailable, added.error().message};
  }
};

StorageThread::StorageThread(const BackupSettings& settings, const std::string& cluster)
    : stores_(std::make_shared<Stores>()) {
  const auto executor = stores_->loop.get_executor();
  stores_->recipients = settings.encryption.recipients;
  stores_->segments = open_segment_store(executor, settings, cluster);
  stores_->is_directory = settings.s3.bucket.empty();
  if (stores_->is_directory) {
    stores_->backups = std::make_unique<DirectoryStorage>(settings.directory, cluster);
  } else {
    stores_->backups = std::make_unique<BucketStorage>(
        executor, BucketStorage::Options{.bucket = settings.s3, .cluster = cluster});
  }
}

Task<Result<StorageListing>> StorageThread::list() {
  return pool_.run([stores = stores_] { return stores->list(); });
}

Task<Result<StorageProbe>> StorageThread::probe(const StorageListing& listing) {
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

Task<Result<void>> StorageThread::remove(SegmentName name) {
  return pool_.run([stores = stores_, own = std::move(name)] {
    return run_on(stores->loop, stores->segments->remove(own));
  });
}

}  // namespace etcdmon::backup
