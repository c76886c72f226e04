// backup/changes/storage_thread.hpp: the capture's calls to the storage, on a thread of their own,
// so that a disk that hangs does not keep it from reading the watch.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "async/blocking_pool.hpp"
#include "backup/changes/spool.hpp"
#include "backup/record.hpp"
#include "backup/settings.hpp"

namespace etcdmon::backup {

struct StorageListing {
  std::vector<StoredSegment> segments{};
  std::vector<BackupRecord> backups{};
};

/// Threads:  the loop only.
/// Lifetime: as async::BlockingPool.
/// Errors:   those of SegmentStore and BackupStorage.
class StorageThread {
 public:
  StorageThread(const BackupSettings& settings, const std::string& cluster);

  Task<Result<StorageListing>> list();
  /// Encrypts the segment if its name says so. Returns the size of the file.
  /// Errors: also kOutOfRange: it is too large ever to be stored.
  Task<Result<std::uint64_t>> add(FinishedSegment segment);
  Task<Result<void>> remove(SegmentName name);

 private:
  struct Stores;

  std::shared_ptr<Stores> stores_;  ///< used only on the thread
  async::BlockingPool pool_{{.name = "storage", .threads = 1}};
};

}  // namespace etcdmon::backup
