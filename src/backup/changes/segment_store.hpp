// backup/changes/segment_store.hpp: where the change log of one cluster is stored: the folder
// `changes` beside its backups.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "async/task.hpp"
#include "backup/changes/segment_name.hpp"
#include "backup/settings.hpp"
#include "base/result.hpp"
#include "snapshot/segment.hpp"

namespace etcdmon::backup {

/// Of a stored segment. Only a single revision of that size leads to a larger one.
inline constexpr std::size_t kMaxSegmentFile = std::size_t{64} << 20U;

/// Only lists and deletes files with the name of a segment. A segment never changes.
///
/// Threads:  one; calls may block, so it belongs into a process or a thread of its own.
/// Lifetime: must outlive its coroutines.
class SegmentStore {
 public:
  virtual ~SegmentStore() = default;

  /// For people: "/var/backups/etcd/prod/changes".
  virtual std::string location() const = 0;
  /// Ordered by chain and first revision. Empty if there is no change log.
  virtual Task<Result<std::vector<StoredSegment>>> list() = 0;
  /// The segment appears in list() once it is complete and durable.
  /// Errors: kResourceExhausted: the disk is full.
  virtual Task<Result<void>> add(SegmentName name, std::string bytes) = 0;
  /// The stored bytes, which may be encrypted. Errors: kNotFound.
  virtual Task<Result<std::string>> fetch(StoredSegment segment) = 0;
  /// A segment that does not exist is no error.
  virtual Task<Result<void>> remove(SegmentName name) = 0;
  /// Why the last request to the service failed; empty: it succeeded. Explains a time-out.
  virtual std::string trouble() const { return {}; }
};

/// In the directory or the bucket of `settings`, which must be configured. Creates nothing.
std::unique_ptr<SegmentStore> open_segment_store(Executor executor, const BackupSettings& settings,
                                                 const std::string& cluster);

/// Fetches, decrypts and checks a segment. `key_file` has the secret key for `age`, and is needed
/// only for an encrypted segment. The plain text is not written to a disk.
///
/// Errors, which name the file: kFailedPrecondition: it is encrypted, and `key_file` is empty;
/// kPermissionDenied: the key does not fit; kDataLoss: it is damaged, or its chain, cluster or
/// revisions are not those of its name; those of fetch() and snapshot::Segment::read().
Task<Result<snapshot::Segment>> read_segment(SegmentStore& store, StoredSegment segment,
                                             std::string key_file);
/// The two halves of read_segment(). The second one only computes, so any thread may call it.
/// `location`: of the store.
Task<Result<std::string>> fetch_decrypted(SegmentStore& store, StoredSegment segment,
                                          std::string key_file);
Result<snapshot::Segment> check_segment(const std::string& location, const SegmentName& name,
                                        const Result<std::string>& decrypted);

}  // namespace etcdmon::backup
