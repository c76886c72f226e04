// backup/changes/reader.hpp: reads the segments that the catalogue names, with every check.
// `extract`, the proof and `ctl` all use this one loop.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string_view>
#include <vector>

#include "backup/catalogue.hpp"
#include "snapshot/segment.hpp"

namespace etcdmon::backup {

struct SnapshotBytes {
  std::string_view bytes{};
  std::shared_ptr<const void> owner{};
};

/// The checked content of an archive's files. ArchiveReader implements it. Calls block.
///
/// Errors, which name the file: those for which is_fault_of_file() is true, so another file may
/// still serve; kFailedPrecondition: it is encrypted, and there is no key; others: this machine or
/// the storage has failed.
class HistoryFiles {
 public:
  virtual ~HistoryFiles() = default;

  virtual Result<snapshot::Segment> read(const StoredSegment& segment) = 0;
  /// These segments are read next, in this order. Replaces the earlier announcement.
  virtual void expect(const std::vector<StoredSegment>& /*segments*/) {}
  /// Decrypted, unpacked, and compared with the hash in its record.
  virtual Result<SnapshotBytes> open(const BackupRecord& backup) = 0;
  /// This backup is opened after the segments.
  virtual void prepare(const BackupRecord& /*backup*/) {}
};

/// The file is damaged, foreign, deleted, or of a later format.
bool is_fault_of_file(const Error& error);

struct Walk {
  enum class Order : std::uint8_t { kNewestFirst, kOldestFirst };
  enum class AfterFault : std::uint8_t {
    kStop,
    /// The visitor is not called again, but the other segments are checked. The times that are
    /// then called usable really are, and the caller has to start again only once.
    kCheckRest,
    kContinue,  ///< for a search that can do with holes
  };

  Order order = Order::kNewestFirst;
  AfterFault after_fault = AfterFault::kCheckRest;
  /// A further check of each segment. An error is a fault of that segment.
  std::function<Result<void>(const StoredSegment&, const snapshot::Segment&)> check{};
  /// After each segment, in stored bytes.
  std::function<void(std::uint64_t done, std::uint64_t total)> on_progress{};
};

enum class Next : std::uint8_t { kContinue, kStop };
/// Must use only the revisions of the part, which are never empty. An error ends the walk.
using SegmentVisitor = std::function<Result<Next>(const SegmentPart&, const snapshot::Segment&)>;

/// `parts`: in ascending order, as from parts_of(). Revisions that two segments have are compared.
/// Holds only the current segment; `files` may read some more ahead.
///
/// Returns the unusable segments, for Catalogue::discard().
/// Errors: those of the visitor; those of `files` that are not the fault of one file.
Result<std::vector<SegmentFault>> walk_segments(HistoryFiles& files,
                                                const std::vector<SegmentPart>& parts,
                                                const Walk& walk, const SegmentVisitor& visitor);

/// Catalogue::judge(), with the revision of a time. That usually takes one or two segments.
/// Unusable ones are discarded from the catalogue. `check`: see Walk.
/// Errors: those of walk_segments().
Result<Recoverability> resolve(Catalogue& catalogue, HistoryFiles& files, const PointInTime& point,
                               const decltype(Walk::check)& check = {});

}  // namespace etcdmon::backup
