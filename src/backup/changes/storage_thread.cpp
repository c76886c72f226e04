#include "backup/changes/storage_thread.hpp"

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

  Result<StorageListing> list() {
    StorageListing listing;
    ETCDMON_TRY(listing.segments, run_on(loop, segments->list()));
    ETCDMON_TRY(listing.backups, run_on(loop, backups->list()));
    return listing;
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
  if (settings.s3.bucket.empty()) {
    stores_->backups = std::make_unique<DirectoryStorage>(settings.directory, cluster);
  } else {
    stores_->backups = std::make_unique<BucketStorage>(
        executor, BucketStorage::Options{.bucket = settings.s3, .cluster = cluster});
  }
}

Task<Result<StorageListing>> StorageThread::list() {
  return pool_.run([stores = stores_] { return stores->list(); });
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
