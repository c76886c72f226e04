// backup/changes/storage_thread.hpp: the capture's calls to the storage, on a thread of their own,
// so that a disk that hangs does not keep it from reading the watch.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "async/blocking_pool.hpp"
#include "backup/changes/spool.hpp"
#include "backup/job.hpp"
#include "backup/volume.hpp"

namespace etcdmon::backup {

/// Changes when a backup is added or deleted.
std::string fingerprint_of(const std::vector<BackupRecord>& backups);

/// What a quick look shows. In a bucket, that is one request every ten minutes.
struct StorageProbe {
  std::optional<Volume> volume{};  ///< nullopt: unknown, or a bucket
  bool lacks_files = false;        ///< the listing is outdated
  bool has_other_writer = false;   ///< another process has changed the segments in a directory
};

struct StorageListing {
  StoredFiles files{};
  /// With the retention that the folder has recorded; nullopt: that is unknown.
  std::optional<ChangeLogSettings> retention{};
};

/// Threads:  the loop only.
/// Lifetime: as async::BlockingPool.
/// Errors:   those of Archive.
class StorageThread {
 public:
  /// `job`: with a place for backups.
  explicit StorageThread(Job::Options job);

  Task<Result<StorageListing>> list();
  /// Looks for the backups and the last segment of `listing`, and for other backups in a bucket.
  Task<Result<StorageProbe>> probe(const StoredFiles& listing);
  /// Encrypts the segment if its name says so. Returns the size of the file.
  /// Errors: also kOutOfRange: it is too large ever to be stored; those of grant_space().
  Task<Result<std::uint64_t>> add(FinishedSegment segment);
  /// See give_way_to_changes().
  Task<Result<std::uint64_t>> release_backup(ClusterId cluster, std::uint64_t database_bytes);
  void remove_copies() const;
  Task<Result<void>> remove(std::vector<StoredSegment> segments);

 private:
  struct Stores;

  std::shared_ptr<Stores> stores_;  ///< used only on the thread
  async::BlockingPool pool_{{.name = "storage", .threads = 1}};
};

}  // namespace etcdmon::backup
