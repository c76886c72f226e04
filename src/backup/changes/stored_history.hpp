// backup/changes/stored_history.hpp: the backups and segments of a cluster, for code that applies
// the changes and does not care where they are stored.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "backup/changes/segment_name.hpp"
#include "backup/record.hpp"
#include "snapshot/segment.hpp"

namespace etcdmon::backup {

struct StoredFiles {
  std::vector<BackupRecord> backups{};
  std::vector<StoredSegment> segments{};
};

struct SnapshotBytes {
  std::string_view bytes{};
  std::shared_ptr<const void> owner{};
};

/// Calls block.
///
/// Errors, which name the file: kDataLoss: it is damaged, missing or foreign, so another file may
/// still serve; kFailedPrecondition: it is encrypted, and there is no key; others: this machine or
/// the storage has failed.
class HistoryFiles {
 public:
  virtual ~HistoryFiles() = default;

  virtual Result<snapshot::Segment> read(const StoredSegment& segment) = 0;
  /// Decrypted, unpacked, and compared with the hash in its record.
  virtual Result<SnapshotBytes> open(const BackupRecord& backup) = 0;
  /// These files are read next, the last segment first and the backup at the end.
  virtual void expect(const BackupRecord&, const std::vector<StoredSegment>&) {}
};

}  // namespace etcdmon::backup
